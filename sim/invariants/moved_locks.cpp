#include "sim/invariants/moved_locks.hpp"

#include <algorithm>

#include "core/state/types/hasher.hpp"

namespace check {

namespace {

bool is_in(const std::vector<lock::KeyRange>& ranges, const std::string& name) {
  return std::ranges::any_of(ranges,
                             [&](const lock::KeyRange& range) { return lock::contains(range, name); });
}

class RowDigest {
 public:
  explicit RowDigest(lock::LogTime now) : now_(now) {}

  std::uint64_t of(const lock::Hold& hold) {
    hasher_(hold.note, hold.locks, hold.lock_delay, hold.once, hold.slots, hold.by, left(hold.detached_end),
            left(hold.max_end), left(hold.owed_until), hold.ended);
    return with(hold.entries);
  }
  std::uint64_t of(const lock::Block& block) {
    hasher_(block.names, block.confirmable, block.modes, block.slots, block.lock_delay, left(block.until),
            left(block.owed_until), block.ended);
    return with(block.entries);
  }
  std::uint64_t of(const lock::WaitQueue::Waiter& waiter, const lock::Waiting& request) {
    hasher_(waiter.session, waiter.sequence, waiter.mode, request.place.level, request.detached, request.note,
            request.max_hold, request.lock_delay, request.newest, request.once, request.any, request.origin,
            request.owner, request.is_pinned);
    return hasher_.value();
  }

 private:
  lock::Millis left(const std::optional<lock::LogTime>& end) const {
    return lock::time_between(now_, end.value_or(now_));
  }
  std::uint64_t with(const lock::HoldEntries& entries) {
    for (const auto& entry : entries)
      hasher_(entry.session, entry.acquire, entry.detached, entry.locks, left(entry.max_end), entry.origin,
              entry.owner, entry.mark, entry.is_pinned);
    return hasher_.value();
  }

  lock::LogTime now_;
  lock::Hasher hasher_{base::kLevelNewest};
};

}  // namespace

MovedLocks::Rows MovedLocks::rows_of(const lock::Machine& machine, const std::string& name) {
  Rows rows;
  const auto at = machine.locks().find(name);
  if (at == machine.locks().end()) return rows;
  const auto now = machine.stamp();
  for (const auto& holder : at->second.holders)
    rows.holds[holder.token] = RowDigest(now).of(machine.holds().at(holder.token));
  for (const auto& block : at->second.blocked_by)
    rows.blocks[block.token] = RowDigest(now).of(machine.blocks().at(block.token));
  for (const auto& waiter : at->second.queue) {
    const auto& request = machine.sessions().at(waiter.session).waiting.at(waiter.sequence);
    rows.waiters.push_back(RowDigest(now).of(waiter, request));
  }
  return rows;
}

// Waiters may leave on arrival. The end of a session may change any of its rows.
const char* MovedLocks::difference(const Rows& left, const Rows& came, const Transition& step) {
  auto next = left.waiters.begin();
  for (const auto waiter : came.waiters) {
    next = std::find(next, left.waiters.end(), waiter);
    if (next == left.waiters.end()) return "a waiter with other options or in another order";
  }
  const auto ends_session = [](const lock::Event& event) {
    return base::holds_alternative<lock::SessionEnded>(event);
  };
  if (std::ranges::any_of(step.applied.events, ends_session)) return nullptr;
  if (!std::ranges::includes(came.holds, left.holds)) return "a hold that is missing or has changed";
  return left.blocks == came.blocks ? nullptr : "a block that is missing or has changed";
}

std::optional<std::string> MovedLocks::follow(const Transition& step) {
  const auto& left = step.applied.left;
  const auto& came = step.applied.came;
  if (left.empty() && came.empty()) return std::nullopt;
  for (const auto& [name, rows] : in_transit_) {
    if (!is_in(came, name) || is_in(left, name)) continue;
    if (const char* what = difference(rows, rows_of(step.after, name), step))
      return "changed_by_a_move: " + name + " arrives with " + what;
  }
  std::erase_if(in_transit_,
                [&](const auto& row) { return is_in(came, row.first) || is_in(left, row.first); });
  // Only a step that does nothing but export leaves the rows as they were before it.
  if (!came.empty() || !step.applied.events.empty()) return std::nullopt;
  for (const auto& [name, lock] : step.before.locks()) {
    if (is_in(left, name)) in_transit_[name] = rows_of(step.before, name);
  }
  return std::nullopt;
}

}  // namespace check
