// What a cluster does with its groups by itself, and why: where replicas are, who leads, what is split and
// what is merged. It decides by the map and by the reports of the servers, and carries nothing out. As the
// placement drivers of TiKV and RheaKV, but it needs no service of its own: the first group's leader has it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "core/node/node.hpp"
#include "core/wire/peer/report.hpp"

namespace host {

using base::GroupId;
using base::Instant;
using base::NodeId;

struct Decision {
  using Action = base::Variant<lock::PlaceReplicas, lock::ReplicasPlaced, lock::TransferLeadership,
                               lock::MoveNames, lock::AddGroup, lock::ChangeMembers>;
  GroupId group;  // that is changed, or that the names leave
  Action action;
  std::string why;
};

class Planner {
 public:
  struct Cluster {
    const lock::GroupMap& map;
    const raft::Configuration& members;
    std::vector<node::Candidate> candidates;  // rising
  };

  void take(Instant now, NodeId from, const wire::Report& report,
            const lock::PlacementPolicy& placement_policy);
  // Nothing more is decided of their groups until they are done(), or for long.
  std::vector<Decision> decide(Instant now, const Cluster& cluster);
  // Well or badly.
  void done(Instant now, const Decision& decision);

 private:
  // A group as it was last reported.
  struct Seen {
    NodeId leader;
    Instant leader_since;
    std::optional<Instant> reported;
    wire::GroupReport report;
    std::optional<Instant> hot_since, cold_since;
    std::optional<Instant> busy_until;  // with a decision
    std::optional<Instant> placed_anew;
  };
  // One call of decide().
  struct Round {
    Instant now;
    const Cluster& cluster;
    std::map<NodeId, base::Duration> silence;  // of the candidates
    std::map<NodeId, std::size_t> replicas;    // on them
    std::size_t moving = 0;                    // groups that were placed anew lately and aren't there yet
    std::vector<Decision> decisions = {};
  };

  // planner.cpp
  bool is_busy(Instant now, GroupId group);
  // Led, and not busy.
  bool is_ready(Instant now, GroupId group);
  void decide(Round& round, GroupId group, Decision::Action action, std::string why);

  // plan_replicas.cpp
  void follow_servers(const Round& round);
  bool is_steady(Instant now, NodeId server) const;
  void repair(Round& round, GroupId group, const lock::Replicas& replicas);
  // Nothing: there is none.
  static std::optional<NodeId> emptiest(const Round& round, const lock::Replicas& replicas,
                                        const std::vector<NodeId>& taken, bool must_answer);
  void place(Round& round, GroupId group, std::vector<NodeId> servers, std::string why);
  void even_out_replicas(Round& round);
  void replace_voter(Round& round);
  void spread_leaders(Round& round, bool busy_ones);

  // plan_names.cpp
  void finish_key_move(Round& round);
  void plan_names(Round& round);
  void move(Round& round, GroupId from, const lock::MoveNames& names, std::string why);
  // Whether there was a group without names to move them to; else one is added.
  bool split(Round& round, const std::set<GroupId>& inhabited, GroupId group, const std::string& cut,
             const std::string& why);
  void merge(Round& round, const std::vector<lock::Directory::Range>& ranges, bool spares_first);

  std::map<GroupId, Seen> seen_;
  std::map<NodeId, Instant> answering_since_;
  std::optional<Instant> adding_until_;
  // While the keys are in several groups: the last step of their move, and when it was first seen.
  std::optional<std::pair<lock::Directory::Arrival, Instant>> key_move_;
};

}  // namespace host
