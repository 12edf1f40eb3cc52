#include "core/state/views/obstacles.hpp"

#include "core/base/duration.hpp"

namespace lock {
namespace {

std::optional<Obstacle> obstacle_at(const State& state, const Wanted& wanted, WaitQueue::Place place,
                                    LogTime now) {
  if (state.locks.is_available(wanted, place)) return std::nullopt;
  const LockState& lock = state.locks.names().at(wanted.name);
  Obstacle obstacle{wanted.name, {}, Millis(0), lock.queue.ahead_of(place)};
  if (!lock.holders.empty()) {
    const Hold& hold = state.locks.holds().at(lock.holders.front().token);
    obstacle.holder = hold.who.view();
    obstacle.held_for = state.head.age_of(hold.since, hold.wall_since, now);
  } else if (!lock.blocked_by.empty()) {
    const Millis left = time_between(now, blocked_until(state, lock));
    obstacle.holder = is_endless(left) ? "nobody (blocked until the owner of a broken hold releases it)"
                                       : "nobody (blocked after a hold that did not end well, for another " +
                                             base::format_duration(left) + ")";
  } else {
    const Session& first = state.sessions.at(lock.queue.begin()->session);
    obstacle.holder = "nobody (" + std::string(first.who.view()) + " is first in line)";
  }
  return obstacle;
}

}  // namespace

void append_endless_holds(const State& state, const Waiting& request, std::vector<Token>& tokens) {
  for (const Wanted& wanted : request.locks) {
    const LockState* lock = state.locks.find(wanted.name);
    if (lock == nullptr || lock->holders.empty()) continue;
    const Token oldest = lock->holders.begin()->token;
    if (state.locks.holds().at(oldest).is_endless()) tokens.push_back(oldest);
  }
}

Obstacle obstacle_of(const State& state, const Waiting& request, LogTime now) {
  std::optional<Obstacle> found;
  for (const Wanted& wanted : request.locks) {
    auto obstacle = obstacle_at(state, wanted, request.place, now);
    if (obstacle && (!found || obstacle->ahead < found->ahead)) found = std::move(obstacle);
    if (found && (request.any() == 0 || found->ahead == 0)) break;
  }
  if (found) return *std::move(found);
  const std::string& first = request.first_name();
  const auto& grace = state.head.grace_period;
  if (request.locks.size() < request.any()) {
    const WaitQueue* queue = request.pool() != nullptr ? state.locks.find_pool_queue(first) : nullptr;
    return {first, "nobody (too few members of the pool are enabled)", Millis(0),
            queue == nullptr ? 0 : queue->ahead_of(request.place)};
  }
  if (!grace) return {first, "nobody", Millis(0), 0};
  const LockState* lock = state.locks.find(first);
  const std::string left = !state.head.rules().reports_grace_as_holder
                               ? ""
                               : ", for another " + base::format_duration(time_between(now, grace->until));
  return {first, "nobody (after a forced recovery" + left + ")", time_between(grace->since, now),
          lock == nullptr ? 0 : lock->queue.ahead_of(request.place)};
}

Queued queued(const State& state, const Waiting& request, LogTime now) {
  Obstacle obstacle = obstacle_of(state, request, now);
  return Queued{std::move(obstacle.holder), obstacle.held_for, obstacle.ahead};
}

LogTime blocked_until(const State& state, const LockState& lock) {
  LogTime until;
  for (const Blocked& blocked : lock.blocked_by)
    until = std::max(until, state.locks.blocks().at(blocked.token).until);
  return until;
}

}  // namespace lock
