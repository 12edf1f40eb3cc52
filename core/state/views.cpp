#include <algorithm>
#include <functional>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "core/state/machine.hpp"

namespace lock {
namespace {

constexpr std::size_t kHoldersShown = 16;
constexpr std::size_t kWaitersShown = 8;

std::size_t bytes_of(const NameView& row) {
  std::size_t bytes = row.name.size() + 128;  // more than its numbers take
  for (const Holder& holder : row.holders) {
    bytes += 64 + holder.who.size() + holder.note.size() + holder.by.size();
    for (const auto& name : holder.with) bytes += 8 + name.size();
  }
  for (const Waiter& waiter : row.line) bytes += 16 + waiter.who.size() + waiter.note.size();
  if (!row.record) return bytes;
  bytes += row.record->state.size() + row.record->value.size() + row.record->writer.size();
  if (row.record->once) bytes += 32 + row.record->once->input.size();
  for (const LateResult& late : row.record->late) bytes += 48 + late.who.size();
  return bytes;
}

template <class Map>
auto* find_in(Map& map, const std::string& name) {
  const auto at = map.find(name);
  return at == map.end() ? nullptr : &at->second;
}

Record view_of(const RecordState& record, LogTime now) {
  Record view;
  view.state = record.state;
  view.code = record.code;
  view.value = record.value;
  view.writer = std::string(record.writer.view());
  view.token = record.token;
  view.attempt = record.attempt;
  view.revision = record.revision;
  view.age = time_between(record.written, now);
  if (record.end) view.left = time_between(now, *record.end);
  view.cut = record.cut;
  if (record.once) {
    view.once =
        OnceView{record.once->attempts, record.once->on_fail, record.once->input, record.once->period, {}};
    if (record.begun) view.once->begun = time_between(*record.begun, now);
  }
  for (const LateState& late : record.late)
    view.late.push_back({late.token, late.code, std::string(late.who.view()), time_between(late.at, now)});
  return view;
}

}  // namespace

// An answer to a listing, as long as rows fit; one always does.
class Machine::Rows {
 public:
  explicit Rows(const Limits& limits) : limits_(limits) {}

  // Whether it is in.
  bool add(NameView row) {
    bytes_ += bytes_of(row);
    const bool is_full = listing_.names.size() >= limits_.listed || bytes_ > limits_.listed_bytes;
    listing_.more = is_full && !listing_.names.empty();
    if (!listing_.more) listing_.names.push_back(std::move(row));
    return !listing_.more;
  }
  Listing finish() { return std::move(listing_); }

 private:
  const Limits& limits_;
  Listing listing_;
  std::size_t bytes_ = 0;
};

const LockState* Machine::find_lock(const std::string& name) const {
  return find_in(locks_, name);
}

NameView Machine::view(const std::string& name, LogTime now) const {
  return view(name, find_in(locks_, name), find_in(records_, name), now);
}

NameView Machine::view(const std::string& name, SessionId waiter, LogTime now) const {
  const auto wants = [&](const Wanted& wanted) { return wanted.name == name; };
  if (const auto session = sessions_.find(waiter); session != sessions_.end()) {
    for (const auto& [sequence, waiting] : session->second.waiting) {
      if (std::ranges::none_of(waiting.locks, wants)) continue;
      const Obstacle obstacle = obstacle_of(waiting, now);
      auto shown = view(obstacle.name, now);
      shown.ahead = obstacle.ahead;
      return shown;
    }
  }
  return view(name, now);
}

NameView Machine::view(const std::string& name, const LockState* lock, const RecordState* record,
                       LogTime now) const {
  NameView view;
  view.name = name;
  if (lock != nullptr) {
    for (std::size_t i = 0; i < std::min(lock->holders.size(), kHoldersShown); ++i)
      view.holders.push_back(view_of(lock->holders[i], name, now));
    view.holder_count = lock->holders.size();
    view.waiters = lock->queue.size();
    view.line = first_in(lock->queue);
    if (!lock->blocked_by.empty()) view.blocked_for = time_between(now, blocked_until(*lock));
  }
  if (rest_) {
    const Millis left = time_between(now, rest_->until);
    view.blocked_for = std::max(view.blocked_for.value_or(left), left);
  }
  if (record != nullptr) view.record = lock::view_of(*record, now);
  return view;
}

std::vector<Waiter> Machine::first_in(const WaitQueue& queue) const {
  std::vector<Waiter> line;
  for (const auto* next = queue.begin(); next != queue.end() && line.size() < kWaitersShown; ++next) {
    const Session& session = sessions_.at(next->session);
    line.push_back({std::string(session.who.view()), session.waiting.at(next->sequence).note, next->mode});
  }
  return line;
}

LogTime Machine::blocked_until(const LockState& lock) const {
  LogTime until;
  for (const Blocked& blocked : lock.blocked_by) until = std::max(until, blocks_.at(blocked.token).until);
  return until;
}

Holder Machine::view_of(const Holding& holding, const std::string& name, LogTime now) const {
  const Hold& hold = holds_.at(holding.token);
  Holder view;
  view.token = holding.token;
  view.who = std::string(hold.who.view());
  view.note = hold.note;
  view.mode = holding.mode;
  view.detached = hold.detached_end.has_value();
  view.entries = static_cast<std::uint32_t>(hold.entries.size());
  view.held_for = time_between(hold.since, now);
  view.left = time_between(now, end_of(hold));
  if (holding.slot != kNoSlot) view.slot = holding.slot;
  view.by = std::string(hold.by.view());
  for (const Wanted& lock : hold.locks) {
    if (lock.name != name) view.with.push_back(lock.name);
  }
  return view;
}

Listing Machine::list(const std::string& prefix, const std::string& after, LogTime now) const {
  Rows rows(limits_);
  add_rows(rows, prefix, after, now);
  return rows.finish();
}

// A pattern is a range of names, and those that the asker may see don't overlap.
Listing Machine::list(const std::string& prefix, const std::string& after, LogTime now,
                      const Identity& by) const {
  Rows rows(limits_);
  const auto account = policy_->account_of(by, now);
  const auto patterns = account ? policy_->seen_by(*account) : std::vector<std::string>();
  for (const auto& pattern : patterns) {
    const bool is_range = pattern.ends_with('*');
    const std::string from = is_range ? pattern.substr(0, pattern.size() - 1) : pattern;
    const std::string& longer = from.size() > prefix.size() ? from : prefix;
    if (!longer.starts_with(prefix) || !longer.starts_with(from)) continue;
    if (is_range ? !add_rows(rows, longer, after, now)
                 : from > after && longer == from && !add_row(rows, from, now))
      break;
  }
  auto listing = rows.finish();
  for (auto& row : listing.names) hide_unseen(row, patterns);
  return listing;
}

// Whether there was room for all of them.
bool Machine::add_rows(Rows& rows, const std::string& prefix, const std::string& after, LogTime now) const {
  const auto first_of = [&](const auto& map) {
    return after < prefix ? map.lower_bound(prefix) : map.upper_bound(after);
  };
  const auto in_reach = [&](const auto& map, const auto& at) {
    return at != map.end() && at->first.starts_with(prefix);
  };
  auto lock = first_of(locks_);
  auto record = first_of(records_);
  for (;;) {
    const bool has_lock = in_reach(locks_, lock);
    const bool has_record = in_reach(records_, record);
    if (!has_lock && !has_record) return true;
    const bool take_lock = has_lock && (!has_record || lock->first <= record->first);
    const bool take_record = has_record && (!has_lock || record->first <= lock->first);
    auto row = view(take_lock ? lock->first : record->first, take_lock ? &lock->second : nullptr,
                    take_record ? &record->second : nullptr, now);
    if (!rows.add(std::move(row))) return false;
    if (take_lock) ++lock;
    if (take_record) ++record;
  }
}

bool Machine::add_row(Rows& rows, const std::string& name, LogTime now) const {
  const LockState* lock = find_lock(name);
  const RecordState* record = find_record(name);
  return (lock == nullptr && record == nullptr) || rows.add(view(name, lock, record, now));
}

void Machine::hide_unseen(NameView& row, const Identity& by, LogTime now) const {
  if (policy_->is_open()) return;
  const auto account = policy_->account_of(by, now);
  hide_unseen(row, account ? policy_->seen_by(*account) : std::vector<std::string>());
}

void Machine::hide_unseen(NameView& row, const std::vector<std::string>& patterns) {
  // Patterns don't overlap, so that only the last one that begins before the name can cover it.
  const auto is_seen = [&](const std::string& name) {
    const auto behind = std::ranges::upper_bound(
        patterns, std::string_view(name), {},
        [](std::string_view one) { return one.ends_with('*') ? one.substr(0, one.size() - 1) : one; });
    return behind != patterns.begin() && covers(*std::prev(behind), name);
  };
  for (Holder& holder : row.holders) std::erase_if(holder.with, std::not_fn(is_seen));
}

std::optional<Millis> Machine::hold_left(const std::string& name, Token token, LogTime now) const {
  const Hold* hold = find_hold(name, token);
  if (hold == nullptr) return std::nullopt;
  return time_between(now, end_of(*hold));
}

bool Machine::wait_is_over(const WaitStatus& wait) const {
  const RecordState* record = find_record(wait.name);
  return record != nullptr && (is_finished(record->state) || (wait.after && record->revision > *wait.after));
}

std::optional<Queued> Machine::waiting(SessionId session, Sequence sequence, LogTime now) const {
  const auto at = sessions_.find(session);
  if (at == sessions_.end()) return std::nullopt;
  const auto waits = at->second.waiting.find(sequence);
  if (waits == at->second.waiting.end()) return std::nullopt;
  return queued(waits->second, now);
}

Queued Machine::queued(const Waiting& waiting, LogTime now) const {
  const Obstacle obstacle = obstacle_of(waiting, now);
  return Queued{obstacle.holder, obstacle.held_for, obstacle.ahead};
}

std::optional<Machine::Obstacle> Machine::obstacle_at(const Wanted& wanted, WaitQueue::Place place,
                                                      LogTime now) const {
  const LockState* lock = find_lock(wanted.name);
  if (lock == nullptr || can_have(wanted, place)) return std::nullopt;
  const std::uint64_t ahead = lock->queue.ahead_of(place);
  if (!lock->holders.empty()) {
    const Hold& hold = holds_.at(lock->holders.front().token);
    return Obstacle{wanted.name, std::string(hold.who.view()), time_between(hold.since, now), ahead};
  }
  if (!lock->blocked_by.empty()) {
    return Obstacle{wanted.name,
                    "nobody (blocked after a hold that did not end well, for another " +
                        base::format_duration(time_between(now, blocked_until(*lock))) + ")",
                    Millis(0), ahead};
  }
  return Obstacle{
      wanted.name,
      "nobody (" + std::string(sessions_.at(lock->queue.begin()->session).who.view()) + " is first in line)",
      Millis(0), ahead};
}

// What is in the way of the first name that something is in the way of; of a pool, of the one with the
// shortest line.
Machine::Obstacle Machine::obstacle_of(const Waiting& waiting, LogTime now) const {
  std::optional<Obstacle> found;
  for (const Wanted& wanted : waiting.locks) {
    auto obstacle = obstacle_at(wanted, waiting.place, now);
    if (obstacle && (!found || obstacle->ahead < found->ahead)) found = std::move(obstacle);
    if (found && (waiting.any == 0 || found->ahead == 0)) return *std::move(found);
  }
  if (found) return *std::move(found);
  const std::string& first = waiting.locks.front().name;
  if (!rest_) return {first, "nobody", Millis(0), 0};
  std::uint64_t ahead = 0;
  if (const LockState* lock = find_lock(first)) ahead = lock->queue.ahead_of(waiting.place);
  const std::string left = level_ == base::kLevelFirst
                               ? ""
                               : ", for another " + base::format_duration(time_between(now, rest_->until));
  return {first, "nobody (after a forced recovery" + left + ")", time_between(rest_->since, now), ahead};
}

// One more than an answer has rows.
std::vector<std::uint64_t> Machine::audit_numbers(const GetAudit& query) const {
  const std::size_t most = limits_.listed + 1;
  const std::uint64_t end = query.before == 0 ? last_.audit + 1 : query.before;
  const auto told = query.positions.find(group());
  const std::uint64_t begin = told != query.positions.end() ? told->second + 1
                              : query.after                 ? *query.after + 1
                                                            : 0;
  std::vector<std::uint64_t> numbers;
  if (query.name.empty()) {
    const auto& entries = audit_.entries();
    for (auto at = entries.lower_bound(begin); at != entries.end() && at->first < end; ++at) {
      if (query.after && numbers.size() == most) break;
      numbers.push_back(at->first);
    }
    if (!query.after) std::ranges::reverse(numbers);
  } else {
    for (auto number = audit_.last_before(query.name, end); number != 0 && number >= begin;
         number = audit_.next_before(query.name, number)) {
      if (!query.after && numbers.size() == most) break;
      numbers.push_back(number);
    }
    if (query.after) std::ranges::reverse(numbers);
  }
  if (numbers.size() > most) numbers.resize(most);
  return numbers;
}

AuditTrail Machine::audit(const GetAudit& query, LogTime now) const {
  AuditTrail trail;
  std::size_t bytes = 0;
  for (const std::uint64_t number : audit_numbers(query)) {
    const AuditRecord& record = audit_.at(number);
    auto why = why_of(record);
    bytes += 64 + record.name.size() + record.who.size() + why.size() + record.by.size();
    if (!trail.entries.empty() && (trail.entries.size() >= limits_.listed || bytes > limits_.listed_bytes)) {
      trail.more = true;
      return trail;
    }
    trail.entries.push_back({number, lock::name_of(record.what), record.token, std::string(record.who.view()),
                             std::move(why), time_between(record.at, now), record.name,
                             std::string(record.by.view())});
  }
  return trail;
}

}  // namespace lock
