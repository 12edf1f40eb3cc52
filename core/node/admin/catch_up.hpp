// Decides whether a replica keeps up with its leader. Lag is measured in time, because under load a healthy
// follower may always be hundreds of entries behind: the replica notes the cluster's commit index, and checks
// how long it takes to apply and store the log up to there.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/node/step/context.hpp"

namespace node {

class CatchUp {
 public:
  explicit CatchUp(Context& context) : context_(context) {}

  // A step calls these before its inputs, and after it has applied entries.
  void begin_step();
  void update();
  void set_server(const ServerReadiness& readiness) { server_waits_for_ = readiness.waiting_for; }

  // Returns true if the replica is a member, knows a leader, and has applied and stored what was committed a
  // moment ago. It then remains caught up until it is raft::Tuning::write_max behind.
  bool is_caught_up() const { return replica_waits_for().empty(); }
  // Returns true if the replica has voted under a leader for that long, and is not caught up. An election or
  // a group without a majority is therefore no lag.
  bool is_lagging() const;
  // Returns true if the replica votes, also in the former half of a joint configuration.
  bool is_settled_voter() const;
  // Returns why the server is not caught up, or an empty text if it is. Requires the first group.
  std::string_view server_waits_for() const;
  // Returns the same for a server that is neither outdated nor suspended.
  std::string_view lag_reason() const;
  // Returns the longest delay of a write or a commit that counts as slow rather than stalled.
  base::Duration lag_max() const;

 private:
  struct Goal {
    raft::Index commit;
    Instant since;
  };

  std::string_view replica_waits_for() const;
  void check_goal();

  Context& context_;
  std::optional<Goal> goal_;
  std::optional<Instant> current_as_of_;  // The replica has all that it then knew to be committed.
  std::optional<Instant> led_voter_since_;
  std::string server_waits_for_;
};

}  // namespace node
