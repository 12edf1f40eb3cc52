#include "sim/invariants/moved_locks.hpp"

#include <algorithm>
#include <utility>

namespace check {

namespace {

bool is_in(const std::vector<lock::KeyRange>& ranges, const std::string& name) {
  return std::ranges::any_of(ranges,
                             [&](const lock::KeyRange& range) { return lock::contains(range, name); });
}

bool has_copies(const std::map<lock::Token, RowImage>& came, const std::map<lock::Token, RowImage>& left) {
  return std::ranges::all_of(left, [&](const auto& row) {
    return came.contains(row.first) && came.at(row.first).is_copy_of(row.second);
  });
}

bool is_copy(const std::optional<RowImage>& came, const std::optional<RowImage>& left) {
  return came && left ? came->is_copy_of(*left) : !came && !left;
}

}  // namespace

MovedLocks::Rows MovedLocks::rows_of(const lock::Machine& machine, const std::string& name,
                                     base::Level level) {
  Rows rows{level};
  const Viewpoint from{level, machine.stamp()};
  if (auto record = machine.records().find(name); record != machine.records().end()) {
    rows.record = image_of(record->second, from);
    // A large move copies the records ahead, and the clocks of the groups drift apart until it ends.
    rows.record->times.clear();
  }
  if (machine.jobs().contains(name)) {
    lock::Job job = machine.jobs().at(name);
    rows.job = image_of(job, from);
    job.periods.reset();
    rows.job_without_periods = image_of(std::move(job), from);
  }
  const auto at = machine.locks().find(name);
  if (at == machine.locks().end()) return rows;
  for (const auto& holder : at->second.holders)
    rows.holds[holder.token] = image_of(machine.holds().at(holder.token), from);
  for (const auto& block : at->second.blocked_by)
    rows.blocks[block.token] = image_of(machine.blocks().at(block.token), from);
  for (const auto& waiter : at->second.queue)
    rows.waiters.push_back(image_of(machine.sessions().at(waiter.session).waiting.at(waiter.sequence), from));
  return rows;
}

// Waiters may leave on arrival. The end of a session may change any of its rows, and a grant or an expiry
// changes the record and the job. A waiter that leaves gives up its period in the job.
const char* MovedLocks::difference(const Rows& left, const Rows& came, const Transition& step) {
  auto next = left.waiters.begin();
  for (const auto& waiter : came.waiters) {
    next =
        std::find_if(next, left.waiters.end(), [&](const RowImage& its) { return waiter.is_copy_of(its); });
    if (next == left.waiters.end()) return "a waiter with other options or in another order";
  }
  const auto ends_session = [](const lock::Event& event) {
    return base::holds_alternative<lock::SessionEnded>(event);
  };
  if (std::ranges::any_of(step.applied.events, ends_session)) return nullptr;
  if (!has_copies(came.holds, left.holds)) return "a hold that is missing or has changed";
  if (came.blocks.size() != left.blocks.size() || !has_copies(came.blocks, left.blocks))
    return "a block that is missing or has changed";
  if (!step.applied.events.empty()) return nullptr;
  const auto job = came.waiters.size() == left.waiters.size() ? &Rows::job : &Rows::job_without_periods;
  if (!is_copy(came.*job, left.*job)) return "a job that is missing or has changed";
  return came.record && !is_copy(came.record, left.record) ? "a record that has changed" : nullptr;
}

std::optional<std::string> MovedLocks::follow(const Transition& step) {
  const auto& left = step.applied.left;
  const auto& came = step.applied.came;
  if (left.empty() && came.empty()) return std::nullopt;
  for (const auto& [name, rows] : in_transit_) {
    if (!is_in(came, name) || is_in(left, name)) continue;
    if (const char* what = difference(rows, rows_of(step.after, name, rows.level), step))
      return "changed_by_a_move: " + name + " arrives with " + what;
  }
  std::erase_if(in_transit_,
                [&](const auto& row) { return is_in(came, row.first) || is_in(left, row.first); });
  // Only a step that does nothing but export leaves the rows as they were before it.
  if (!came.empty() || !step.applied.events.empty()) return std::nullopt;
  const auto add_names = [&](const auto& table) {
    for (const auto& [name, row] : table) {
      if (is_in(left, name) && !in_transit_.contains(name))
        in_transit_.emplace(name, rows_of(step.before, name, step.before.level()));
    }
  };
  add_names(step.before.locks());
  add_names(step.before.records());
  add_names(step.before.jobs());
  return std::nullopt;
}

}  // namespace check
