// Compares the locks in the servers' state with the holds that clients rely on.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/world/checks/log_order.hpp"
#include "sim/world/checks/token_history.hpp"
#include "sim/world/cluster/deployment.hpp"

namespace sim {

// Returns the part of a violation's text that identifies a hold which a client relies on.
inline std::string relies_on_hold(std::uint64_t token) {
  return " still relies on its hold with token " + std::to_string(token);
}

// Reports violations to the run's status, except for lost_hold().
class LockChecks {
 public:
  LockChecks(RunContext& run, const Deployment& deployment) : run_(run), deployment_(deployment) {}

  // Checks the wait queues, holds and records of a group, once for each state. RaftChecks compares the
  // replicas.
  void check_state(host::GroupId group, const node::Node& node);
  // Checks that no former cluster has issued a newer token. Every replica reports each grant.
  void check_token(const lock::LockGranted& grant);
  // Checks that a recovered cluster does not grant a lock that a client still holds from the former one.
  void check_grant(const lock::Machine& machine, const lock::LockGranted& grant);
  // A listing must contain every lock that was held from its request until its reply.
  void begin_listing() { held_at_listing_ = relied_on(); }
  void check_listing(const lock::Listing& listing);
  // A new cluster continues from a log or a backup that has tokens up to `last`.
  void on_new_cluster(lock::Token last);
  // Returns a lower limit on how far the log clock advanced between these times, in milliseconds. It covers
  // only the time in which the cluster had one group.
  std::uint64_t elapsed_log_time(Time from, Time until) const;
  void on_event(const lock::Event& event) { log_order_.add(event, run_.queue.now()); }
  const LogOrder& log_order() const { return log_order_; }

  struct LostHold {
    Violation violation;
    Location location;
  };
  // Returns the first hold that the servers ended while its client relied on it. It is reported only if the
  // history shows no violation, because a history explains more.
  const std::optional<LostHold>& lost_hold() const { return lost_hold_; }

 private:
  using Holds = std::set<std::pair<std::string, lock::Token>>;
  // Calls visit(agent, name, token) for each hold of a checked name that a running client relies on.
  template <class Visit>
  void for_each_hold(Visit visit) const;
  Holds relied_on() const;
  void find_lost_hold(const lock::Machine& machine);
  void check_grace_period(const lock::Machine& machine);
  void check_record_ages(host::GroupId group, const lock::Machine& machine);

  RunContext& run_;
  const Deployment& deployment_;
  std::map<host::GroupId, raft::Index> checked_through_;
  std::map<host::GroupId, lock::LogTime> ages_checked_at_;
  std::vector<std::pair<Time, lock::LogTime>> stamps_;  // when each stamp was first applied
  Time cluster_began_{0};
  TokenHistory tokens_;
  LogOrder log_order_;
  Holds held_at_listing_;
  std::optional<LostHold> lost_hold_;
};

}  // namespace sim
