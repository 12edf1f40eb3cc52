#include "core/node/admin/catch_up.hpp"

#include <algorithm>

namespace node {

base::Duration CatchUp::lag_max() const {
  const auto& tuning = context_.config().raft.tuning;
  return std::max(tuning.write_max, tuning.election_max);
}

// A quiescent group commits nothing, however long ago its last step was.
void CatchUp::begin_step() {
  if (current_as_of_ && context_.raft().rests()) current_as_of_ = context_.now();
}

void CatchUp::update() {
  auto& raft = context_.raft();
  const auto now = context_.now();
  if (!raft.leader() || !is_settled_voter()) {
    led_voter_since_.reset();
  } else if (!led_voter_since_) {
    led_voter_since_ = now;
  }
  check_goal();
  if (const auto commit = raft.cluster_commit(); commit && !goal_) {
    goal_ = Goal{*commit, now};
    check_goal();
  }
  // The leader stops sending entries to a disk that hangs, so the goal alone would not show that.
  const bool is_stalled = raft.write_age(now) >= lag_max() || context_.is_halted();
  if (is_stalled || raft.receives_snapshot() || (current_as_of_ && now - *current_as_of_ >= lag_max()))
    current_as_of_.reset();
  if (!context_.config().group) raft.set_catching_up(!server_waits_for().empty());
}

// Becoming caught up takes a smaller lag than remaining so, which keeps the state from flapping.
void CatchUp::check_goal() {
  if (!goal_ || std::min(context_.applied(), context_.raft().log().durable_index()) < goal_->commit) return;
  if (current_as_of_ || context_.now() - goal_->since < context_.config().raft.tuning.election_max)
    current_as_of_ = goal_->since;
  goal_.reset();
}

bool CatchUp::is_lagging() const {
  return led_voter_since_ && context_.now() - *led_voter_since_ >= lag_max() && !is_caught_up();
}

bool CatchUp::is_settled_voter() const {
  const auto& configuration = context_.raft().configuration();
  const auto* self = configuration.find(context_.raft().self());
  if (self == nullptr) return false;
  return configuration.is_joint() ? self->outgoing : self->suffrage == raft::Suffrage::voter;
}

std::string_view CatchUp::replica_waits_for() const {
  const auto& raft = context_.raft();
  if (!raft.leader()) return "no leader is known";
  if (raft.receives_snapshot()) return "a snapshot is being received";
  if (!current_as_of_) return "committed log entries are missing";
  if (raft.configuration().find(raft.self()) == nullptr) return "the server is not a member";
  return {};
}

std::string_view CatchUp::server_waits_for() const {
  if (context_.raft().is_outdated()) return "the server's data is outdated";
  if (const auto& suspension = context_.list_findings().suspension; !suspension.empty()) return suspension;
  return lag_reason();
}

std::string_view CatchUp::lag_reason() const {
  const auto own = replica_waits_for();
  return own.empty() ? std::string_view(server_waits_for_) : own;
}

}  // namespace node
