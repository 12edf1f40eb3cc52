// One Raft group's member on this server. Its node may step on another event loop: from begin_step() to
// finish_step() no other code touches the node, and new inputs wait for the next step.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/host/ports/tuning.hpp"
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
  // This is the state after the last step. Its ids are those of servers, not of replicas.
  struct Status {
    std::optional<NodeId> leader;
    bool is_leader = false;
    bool is_transferring = false;  // A transfer that awaits the first round of replies counts too.
    bool is_member = false;        // The replica's own log decides this.
    bool is_quiescent = false;
    std::size_t voters = 0;
    std::uint64_t placed = 0;   // See node::Node::placed().
    bool is_caught_up = false;  // See node::CatchUp for these three.
    bool is_lagging = false;
    bool is_settled_voter = false;
  };
  struct Frame {
    NodeId server;
    std::string bytes;
  };
  // The sends of the effects have been encoded as frames.
  struct Step {
    node::Effects effects;
    std::vector<Frame> frames;
  };

  Replica(const node::Config& config, const Tuning& tuning, node::Recovered recovered, Instant now);
  Replica(const Replica&) = delete;
  Replica& operator=(const Replica&) = delete;

  void enqueue(node::Input&& input);
  // Removes a queued Abandoned input, which the node must not get after the ticket's final reply.
  void drop_abandonment(node::Ticket ticket);

  void begin_step(Instant now, bool notes_events);
  void step();  // It may run on any loop.
  Step finish_step();
  bool is_stepping() const { return is_stepping_; }
  bool has_inputs() const { return !inputs_.empty(); }
  // Returns true if the next step may take as long as that many commands. The replica must not be stepping.
  bool has_work(std::size_t commands) const;
  Instant wake_at() const { return wake_at_; }

  NodeId id() const { return id_; }
  const Status& status() const { return status_; }
  // Returns nullopt if this replica leads or knows no leader.
  std::optional<NodeId> remote_leader() const { return status_.is_leader ? std::nullopt : status_.leader; }
  // Returns the group's other members as of the last step.
  const std::vector<NodeId>& peers() const { return peers_; }
  // The replica must not be stepping.
  const node::Node& node() const { return node_; }

  // The replica must be the leader.
  void add_to(wire::Report& report, Instant now);
  const wire::Waits& waits() const { return waits_; }

  std::optional<node::WantedMembers> wanted;  // The node has last received these.

 private:
  void update_status();

  GroupId group_;
  NodeId id_;
  base::Level newest_level_;
  Tuning tuning_;
  node::Node node_;
  std::vector<node::Input> inputs_;
  Instant wake_at_;

  bool is_stepping_ = false;
  Instant now_;  // The current or last step began then.
  std::vector<node::Input> taken_;
  Step step_;
  std::set<NodeId> too_large_for_;  // A MessageTooLarge was noted for these servers.

  Status status_;
  std::vector<NodeId> peers_;
  Load load_;
  wire::GroupReport summary_;
  Instant next_summary_;
  Instant next_wait_scan_;
  Waiters waiters_;  // These were waiting at the last scan.
  wire::Waits waits_;
};

using ReplicaMap = std::map<GroupId, std::unique_ptr<Replica>>;

}  // namespace host
