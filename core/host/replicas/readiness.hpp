// Decides whether this server is caught up, from the states of its replicas, and reports that to the first
// group. After a start the server waits until it has all its replicas and they have caught up. From then on
// only a lagging voter counts: elections, moves and groups without a majority affect many servers at once,
// and a load balancer would drop them all.
#pragma once

#include <cstddef>
#include <string>

#include "core/host/replicas/local_groups.hpp"

namespace host {

class Readiness {
 public:
  explicit Readiness(LocalGroups& groups);

  void run(Instant now);

 private:
  // These return why the server is not caught up, or an empty text.
  std::string check_start(Instant now);
  std::string check_lag() const;
  // Returns true if the planner will add a replica to the group, and may choose this server.
  bool may_receive(GroupId group, const lock::Replicas& replicas) const;

  LocalGroups& groups_;
  node::ServerReadiness reported_;
  bool has_started_ = false;
  // The start waits only for this many replicas without a leader, and has done so since then.
  std::size_t leaderless_ = 0;
  Instant leaderless_since_;
};

}  // namespace host
