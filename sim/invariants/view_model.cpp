#include "sim/invariants/view_model.hpp"

#include <algorithm>
#include <set>

#include "core/api/footprint.hpp"
#include "core/base/overload.hpp"

namespace check {

namespace {

class ViewModel {
 public:
  ViewModel(const lock::Machine& machine, const std::string& name, lock::LogTime now)
      : machine_(machine), tuning_(machine.limits().tuning), name_(name), now_(now) {}

  lock::NameView view() const {
    lock::NameView view;
    view.name = name_;
    if (machine_.rest()) view.blocked_for = view.grace_period = left(machine_.rest()->until);
    if (const auto lock = machine_.locks().find(name_); lock != machine_.locks().end())
      add_lock(lock->second, view);
    if (machine_.records().contains(name_)) view.record = record(machine_.records().at(name_));
    if (machine_.jobs().contains(name_)) view.job = job(machine_.jobs().at(name_));
    if (machine_.pool_members().contains(name_)) view.member = machine_.pool_members().at(name_);
    add_pool(view);
    return view;
  }

 private:
  lock::Millis left(lock::LogTime end) const { return lock::time_between(now_, end); }
  lock::Millis age(lock::LogTime since, std::int64_t wall_time = 0) const {
    return machine_.state().head.age_of(since, wall_time, now_);
  }

  std::vector<std::string> other_names(const std::vector<lock::Wanted>& locks, std::size_t most) const {
    std::vector<std::string> names;
    for (const auto& wanted : locks) {
      if (wanted.name != name_ && names.size() < most) names.push_back(wanted.name);
    }
    return names;
  }

  // A session of another group lasts until that group ends it.
  lock::LogTime end_of(const lock::Hold& hold, const lock::HoldEntry& entry) const {
    auto end = entry.is_endless ? machine_.stamp() + lock::kNoExpiry
               : entry.detached
                   ? *hold.detached_end
                   : std::max(machine_.sessions().at(entry.session).end, machine_.stamp() + lock::Millis(1));
    for (const auto& limit : {entry.max_end, hold.max_end}) end = std::min(end, limit.value_or(end));
    return end;
  }

  lock::Holder holder(const lock::Holding& holding) const {
    const auto& hold = machine_.holds().at(holding.token);
    lock::Holder shown{.token = holding.token,
                       .who = std::string(hold.who.view()),
                       .note = hold.note,
                       .mode = holding.mode,
                       .entries = 0,
                       .held_for = age(hold.since, hold.wall_since),
                       .with = other_names(hold.locks, hold.locks.size()),
                       .by = std::string(hold.by.view()),
                       .kept_for = std::string(hold.kept_for.view())};
    if (holding.slot != lock::kNoSlot) shown.slot = holding.slot;
    for (const auto& entry : hold.entries) {
      ++shown.entries;
      shown.marked_entries += entry.mark ? 1 : 0;
      shown.detached = shown.detached || (entry.detached && !entry.terms.is_pinned);
      shown.left = std::max(shown.left, left(end_of(hold, entry)));
      if (shown.owner.empty() && entry.has_name(name_)) shown.owner = entry.terms.owner.view();
    }
    return shown;
  }

  const lock::Waiting& request_of(const lock::WaitQueue::Waiter& waiter) const {
    return machine_.sessions().at(waiter.session).waiting.at(waiter.sequence);
  }

  std::vector<lock::Waiter> first_waiters(const lock::WaitQueue& queue) const {
    std::vector<lock::Waiter> shown;
    for (const auto& waiter : queue) {
      if (shown.size() == tuning_.waiters_shown) break;
      shown.push_back({std::string(machine_.sessions().at(waiter.session).who.view()),
                       request_of(waiter).note, waiter.mode});
    }
    return shown;
  }

  void add_lock(const lock::LockState& lock, lock::NameView& view) const {
    for (const auto& holding : lock.holders) {
      if (++view.holder_count <= tuning_.holders_shown) view.holders.push_back(holder(holding));
    }
    view.waiters = lock.queue.size();
    view.line = first_waiters(lock.queue);
    if (!view.line.empty())
      view.line.front().with = other_names(request_of(*lock.queue.begin()).locks, tuning_.waiter_names_shown);
    for (const auto& blocked : lock.blocked_by) {
      const auto& block = machine_.blocks().at(blocked.token);
      view.blocked_for = std::max(view.blocked_for.value_or(lock::Millis(0)), left(block.until));
      if (view.blocks.size() < tuning_.holders_shown)
        view.blocks.push_back({blocked.token, left(block.until), block.confirmable});
    }
  }

  lock::Record record(const lock::RecordState& row) const {
    lock::Record shown{.state = row.state,
                       .code = row.code,
                       .value = row.value,
                       .writer = std::string(row.writer.view()),
                       .token = row.token,
                       .attempt = row.attempt,
                       .revision = row.revision,
                       .age = age(row.written, row.wall_written),
                       .left = row.end ? std::optional(left(*row.end)) : std::nullopt,
                       .cut = row.cut,
                       .once = {},
                       .late = {},
                       .warning = std::string(row.warning.view())};
    if (row.once) {
      shown.once = {
          row.once->attempts, row.once->on_fail, row.once->input, row.once->period,
          row.begun ? std::optional(shown.age + lock::time_between(*row.begun, row.written)) : std::nullopt};
    }
    for (const auto& [token, code, who, at, wall_at] : row.late)
      shown.late.push_back({token, code, std::string(who.view()), age(at, wall_at)});
    return shown;
  }

  lock::Job job(lock::Job row) const {
    for (auto& run : row.runs) {
      if (run.state == "running" && machine_.holds().contains(run.token))
        run.duration = age(machine_.holds().at(run.token).since, machine_.holds().at(run.token).wall_since);
    }
    return row;
  }

  void add_pool(lock::NameView& view) const {
    for (const auto& [name, member] : machine_.pool_members()) {
      if (member.pool != name_) continue;
      if (!view.pool) view.pool.emplace();
      ++view.pool->members;
      const auto lock = machine_.locks().find(name);
      if (lock != machine_.locks().end() && !lock->second.holders.empty()) {
        ++view.pool->held;
      } else if (member.drained) {
        ++view.pool->drained;
      }
    }
    if (const auto* queue = machine_.state().locks.find_pool_queue(view.member ? view.member->pool : name_)) {
      view.pool_waiters = queue->size();
      view.pool_line = first_waiters(*queue);
    }
  }

  const lock::Machine& machine_;
  const lock::Tuning& tuning_;
  const std::string& name_;
  lock::LogTime now_;
};

const char* differing_part(const lock::NameView& shown, const lock::NameView& expected) {
  if (shown.holders != expected.holders) return "holders";
  if (shown.line != expected.line) return "waiters";
  if (shown.record != expected.record) return "record";
  return shown.job != expected.job ? "job" : "counts, blocks or pool";
}

}  // namespace

std::optional<std::string> wrong_view(const Transition& step) {
  std::set<std::string> names;
  if (step.request() != nullptr) names.insert(lock::name_in(step.request()->operation));
  for (const auto& event : step.applied.events) {
    base::visit(base::Overload{[&](const lock::LockGranted& granted) { names.insert(granted.name.str()); },
                               [&](const lock::HoldEnded& ended) { names.insert(ended.name.str()); },
                               [](const auto&) {}},
                event);
  }
  // A read comes later than the last entry.
  const auto now = step.after.stamp() + lock::Millis(1);
  for (const auto& name : names) {
    if (name.empty() || lock::is_scoped(name)) continue;
    const auto shown = step.after.view(name, now);
    if (const auto expected = ViewModel(step.after, name, now).view(); shown != expected)
      return "wrong_status: the status of " + name + " differs from the state in its " +
             differing_part(shown, expected);
  }
  return std::nullopt;
}

}  // namespace check
