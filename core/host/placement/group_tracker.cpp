#include "core/host/placement/group_tracker.hpp"

#include <algorithm>
#include <utility>

namespace host {
namespace {

// Reports arrive every second.
constexpr base::Duration kReportLifetime = std::chrono::seconds(3);
// Reports and the directory reflect a move of names after this long.
constexpr base::Duration kMoveSettleTime = std::chrono::seconds(2);
constexpr base::Duration kFirstPause = std::chrono::seconds(10);
constexpr base::Duration kLongestPause = std::chrono::minutes(10);

// Returns the group to which the decision moves names.
std::optional<GroupId> destination_of(const Decision& decision) {
  if (const auto* move = base::get_if<lock::StartMove>(&decision.action)) return move->to;
  const auto* move = base::get_if<lock::MoveNames>(&decision.action);
  return move != nullptr ? std::optional(move->to) : std::nullopt;
}

}  // namespace

void GroupTracker::on_report(Instant now, NodeId from, const wire::Report& report,
                             const lock::PlacementPolicy& policy) {
  for (const auto& row : report.groups) {
    if (row.group.value >= lock::kGroups) continue;
    State& state = states_[row.group];
    if (std::exchange(state.leader, from) != from) state.leader_since = now;
    state.reported = now;
    state.report = row;
    const auto track = [&](std::optional<Instant>& since, bool holds) {
      since = holds ? std::optional(since.value_or(now)) : std::nullopt;
    };
    track(state.hot_since, row.rate > policy.split_above);
    track(state.cold_since, row.rate < policy.merge_below);
  }
}

void GroupTracker::on_decided(Instant now, const Decision& decision) {
  const auto until = now + decision_timeout_;
  const bool adds_group = base::holds_alternative<lock::AddGroup>(decision.action);
  (adds_group ? adding_until_ : states_[decision.group].busy_until) = until;
  if (const auto to = destination_of(decision)) states_[*to].busy_until = until;
}

std::optional<base::Duration> GroupTracker::on_finished(Instant now, const Decision& decision,
                                                        bool is_refused) {
  const auto to = destination_of(decision);
  if (!to) {
    const bool adds_group = base::holds_alternative<lock::AddGroup>(decision.action);
    (adds_group ? adding_until_ : states_[decision.group].busy_until).reset();
    return std::nullopt;
  }
  for (const GroupId group : {decision.group, *to}) {
    State& state = states_[group];
    state.busy_until = now + kMoveSettleTime;
    state.hot_since = state.cold_since = std::nullopt;
  }
  State& source = states_[decision.group];
  source.pause = is_refused ? std::clamp(2 * source.pause, kFirstPause, kLongestPause) : base::Duration();
  source.paused_until = now + source.pause;
  return is_refused ? std::optional(source.pause) : std::nullopt;
}

bool GroupTracker::has_leader(Instant now, GroupId group) {
  const auto& reported = states_[group].reported;
  return reported && now - *reported < kReportLifetime;
}

bool GroupTracker::is_ready(Instant now, GroupId group) {
  return has_leader(now, group) && !is_busy(now, group);
}

}  // namespace host
