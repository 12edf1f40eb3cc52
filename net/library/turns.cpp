#include "net/library/turns.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace lockd {

void Turns::enter(std::shared_ptr<const Hold> hold, std::optional<base::Duration> wait, OnTurn on_turn) {
  auto& queue = queues_[hold->name];
  auto& turn = queue.emplace_back(Turn{std::move(hold)});
  if (queue.size() == 1) return on_turn(true);
  turn.on_turn = std::move(on_turn);
  if (turn.hold->caller.is_blocking) blocked_[turn.hold->caller.thread] = turn.hold->name;
  if (wait) leave_after(*turn.hold, *wait);
}

void Turns::leave(const Hold& hold) {
  Turn* found = turn_of(hold);
  if (found == nullptr) return;
  const Turn left = std::move(*found);
  auto& queue = queues_.at(hold.name);
  const bool was_first = found == &queue.front();
  queue.erase(std::ranges::find(queue, nullptr, &Turn::hold));
  if (!was_first && hold.caller.is_blocking) blocked_.erase(hold.caller.thread);
  if (queue.empty()) {
    queues_.erase(hold.name);
  } else if (was_first) {
    Turn& next = queue.front();
    if (next.hold->caller.is_blocking) blocked_.erase(next.hold->caller.thread);
    start_timer(next, base::Duration(0), [&next] { std::exchange(next.on_turn, {})(true); });
  }
  if (left.on_turn) left.on_turn(false);
}

void Turns::leave_after(const Hold& hold, base::Duration time) {
  if (Turn* turn = turn_of(hold)) start_timer(*turn, time, [this, &hold] { leave(hold); });
}

void Turns::dismiss_waiters() {
  std::vector<std::shared_ptr<const Hold>> waiters;
  for (const auto& [name, queue] : queues_) {
    for (const Turn& turn : queue) {
      if (turn.on_turn) waiters.push_back(turn.hold);
    }
  }
  for (const auto& hold : waiters) leave(*hold);
}

const Hold* Turns::find(const std::string& name, std::uint64_t thread) const {
  const auto queue = queues_.find(name);
  if (queue == queues_.end()) return nullptr;
  const auto turn =
      std::ranges::find(queue->second, thread, [](const Turn& one) { return one.hold->caller.thread; });
  return turn == queue->second.end() ? nullptr : turn->hold.get();
}

// A lock that a callback has received belongs to no thread. The search ends, because no cycle is admitted.
bool Turns::would_deadlock(const std::string& name, std::uint64_t thread) const {
  for (auto queue = queues_.find(name); queue != queues_.end();) {
    const Caller& first = queue->second.front().hold->caller;
    if (!first.is_blocking) return false;
    if (first.thread == thread) return true;
    const auto wanted = blocked_.find(first.thread);
    queue = wanted == blocked_.end() ? queues_.end() : queues_.find(wanted->second);
  }
  return false;
}

Turns::Turn* Turns::turn_of(const Hold& hold) {
  const auto queue = queues_.find(hold.name);
  if (queue == queues_.end()) return nullptr;
  const auto turn = std::ranges::find(queue->second, &hold, [](const Turn& one) { return one.hold.get(); });
  return turn == queue->second.end() ? nullptr : &*turn;
}

void Turns::start_timer(Turn& turn, base::Duration time, std::function<void()> expired) {
  if (!turn.timer) turn.timer = loop_.make_timer();
  turn.timer->start(std::max(time, base::Duration(0)), std::move(expired));
}

}  // namespace lockd
