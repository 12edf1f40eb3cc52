// One Raft group's member on this server. Its node may step on another event loop: from begin_step() to
// finish_step() nobody else touches the node, and what comes in meanwhile waits for the next step.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/host/replicas/deadlocks.hpp"
#include "core/host/replicas/load.hpp"
#include "core/node/node.hpp"
#include "core/wire/peer/report.hpp"

namespace host {

using base::GroupId;
using base::Instant;
using base::NodeId;

class Replica {
 public:
  // As of its last step, in the numbers of servers.
  struct Standing {
    std::optional<NodeId> leader;
    bool leads = false;
    bool hands_over = false;  // or is about to, once its first round is answered
    bool is_member = false;   // as far as its own log tells
    bool rests = false;
    std::size_t voters = 0;
    std::uint64_t placed = 0;  // see node::Node::placed()
  };
  struct Frame {
    NodeId server;
    std::string bytes;
  };
  // Its sends have become frames.
  struct Step {
    node::Effects effects;
    std::vector<Frame> frames;
  };

  Replica(const node::Config& config, node::Recovered recovered, Instant now);
  Replica(const Replica&) = delete;
  Replica& operator=(const Replica&) = delete;

  void tell(node::Input input);
  // The last answer to a ticket has come too late: the node must not be told that it is abandoned.
  void never_mind(node::Ticket ticket);

  void begin_step(Instant now);
  void step();  // on any loop
  Step finish_step();
  bool is_stepping() const { return is_stepping_; }
  bool has_inputs() const { return !inputs_.empty(); }
  // Whether its next step may take as long as so many commands do. Not while it is stepping.
  bool has_work(std::size_t commands) const;
  Instant wake_at() const { return wake_at_; }

  NodeId id() const { return id_; }
  const Standing& standing() const { return standing_; }
  // Returns nullopt if this replica leads or knows no leader.
  std::optional<NodeId> remote_leader() const { return standing_.leads ? std::nullopt : standing_.leader; }
  // The other members of its group, as of its last step.
  const std::vector<NodeId>& peers() const { return peers_; }
  // Not while it is stepping.
  const node::Node& node() const { return node_; }

  // While it leads.
  void add_to(wire::Report& report, Instant now);

  std::optional<node::WantedMembers> wanted;  // as last told

 private:
  void look_at_node();

  GroupId group_;
  NodeId id_;
  base::Level newest_level_;
  node::Node node_;
  std::vector<node::Input> inputs_;
  Instant wake_at_;

  bool is_stepping_ = false;
  Instant now_;  // of that step
  std::vector<node::Input> taken_;
  Step step_;
  std::set<NodeId> too_large_for_;  // servers of which a MessageTooLarge was noted

  Standing standing_;
  std::vector<NodeId> peers_;
  Load load_;
  std::uint64_t names_ = 0;
  Instant waits_due_;
  Waiters waiters_;  // when waits_ were looked for
  wire::Waits waits_;
};

}  // namespace host
