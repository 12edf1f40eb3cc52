// Decides which servers have the replicas of each group, and which of them leads.
#pragma once

#include "core/host/placement/round.hpp"

namespace host {

class ReplicaPlanner {
 public:
  // Confirms finished placements, and replaces replicas that are missing or on servers that are being
  // removed.
  void repair(Round& round);
  // Spreads votes, replicas and leaders. It must follow repair() in the same round.
  void balance(Round& round);
  // The server gets no leadership for `steady_after`.
  void on_slow(Instant now, NodeId server) { slow_at_[server] = now; }

 private:
  void track_servers(const Round& round);
  bool is_steady(const Round& round, NodeId server) const;
  bool may_take_leadership(const Round& round, NodeId server) const;
  void repair(Round& round, GroupId group, const lock::Replicas& replicas);
  std::optional<NodeId> emptiest(const Round& round, const lock::Replicas& replicas,
                                 const std::vector<NodeId>& taken, bool must_respond) const;
  void place(Round& round, GroupId group, std::vector<NodeId> servers, std::string why);
  void balance_replicas(Round& round);
  void replace_voter(Round& round);
  void spread_leaders(Round& round, bool busy_ones);

  std::map<NodeId, Instant> responsive_since_;
  std::map<NodeId, Instant> slow_at_;  // It has the servers that were slow within `steady_after`.
  // These are computed again in every round.
  std::map<NodeId, std::size_t> replica_counts_;
  std::size_t moving_ = 0;  // It counts recent placements that are not finished.
};

}  // namespace host
