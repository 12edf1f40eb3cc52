#include "core/state/views/name_views.hpp"

#include <algorithm>
#include <functional>

#include "core/state/types/job_periods.hpp"
#include "core/state/views/obstacles.hpp"

namespace lock {
namespace {

// Returns an upper bound of the encoded size.
std::size_t size_of(const NameView& row) {
  std::size_t bytes = row.name.size() + 144 + 24 * row.blocks.size();
  for (const Holder& holder : row.holders) {
    bytes += 64 + holder.who.size() + holder.note.size() + holder.by.size() + holder.kept_for.size() +
             holder.owner.size();
    for (const auto& name : holder.with) bytes += 8 + name.size();
  }
  for (const Waiter& waiter : row.line) {
    bytes += 17 + waiter.who.size() + waiter.note.size();
    for (const auto& name : waiter.with) bytes += 8 + name.size();
  }
  if (row.member)
    bytes += 64 + 16 * row.member->labels.size() + size_of(row.name, *row.member) +
             row.member->drained.value_or("").size();
  if (row.job) {
    bytes += 192 + row.job->period.schedule.size() + (row.job->result ? row.job->result->who.size() : 0);
    for (const JobRun& run : row.job->runs) bytes += 96 + run.who.size();
    bytes += bytes_of_details(*row.job);
  }
  if (!row.record) return bytes;
  bytes += row.record->state.size() + row.record->value.size() + row.record->writer.size() +
           row.record->warning.size();
  if (row.record->once) bytes += 32 + row.record->once->input.size();
  for (const LateResult& late : row.record->late) bytes += 48 + late.who.size();
  return bytes;
}

Record view_record(const Header& head, const RecordState& record, LogTime now) {
  Record view;
  view.state = record.state;
  view.code = record.code;
  view.value = record.value;
  view.writer = record.writer.view();
  view.token = record.token;
  view.attempt = record.attempt;
  view.revision = record.revision;
  view.age = head.age_of(record.written, record.wall_written, now);
  if (record.end) view.left = time_between(now, *record.end);
  view.cut = record.cut;
  view.warning = record.warning.view();
  if (const auto& terms = record.once) {
    view.once = OnceView{terms->attempts, terms->on_fail, terms->input, terms->period, {}};
    if (record.begun) view.once->begun = view.age + time_between(*record.begun, record.written);
  }
  for (const LateState& late : record.late)
    view.late.push_back(
        {late.token, late.code, std::string(late.who.view()), head.age_of(late.at, late.wall_at, now)});
  return view;
}

Holder view_holder(const State& state, const Holding& holding, const std::string& name, LogTime now) {
  const Hold& hold = state.locks.holds().at(holding.token);
  Holder view;
  view.token = holding.token;
  view.who = hold.who.view();
  view.note = hold.note;
  view.mode = holding.mode;
  view.detached = std::ranges::any_of(
      hold.entries, [](const HoldEntry& one) { return one.detached && !one.terms.is_pinned; });
  view.entries = static_cast<std::uint32_t>(hold.entries.size());
  view.held_for = state.head.age_of(hold.since, hold.wall_since, now);
  view.left = time_between(now, hold_end(hold, state.sessions, state.head.stamp));
  if (holding.slot != kNoSlot) view.slot = holding.slot;
  view.by = hold.by.view();
  view.kept_for = hold.kept_for.view();
  for (const HoldEntry& entry : hold.entries) {
    if (view.owner.empty() && entry.has_name(name)) view.owner = entry.terms.owner.view();
    if (entry.mark) ++view.marked_entries;
  }
  for (const Wanted& lock : hold.locks) {
    if (lock.name != name) view.with.push_back(lock.name);
  }
  return view;
}

std::vector<std::string> other_names(const State& state, const Waiting& request, const std::string& name) {
  const Tuning& tuning = state.head.limits.tuning;
  std::vector<std::string> names;
  for (const Wanted& lock : request.locks) {
    if (names.size() == tuning.waiter_names_shown) break;
    if (lock.name != name) names.push_back(lock.name);
  }
  return names;
}

Job view_job(const State& state, const std::string& name, Job job, LogTime now) {
  const Hold* hold = job.running() != nullptr ? state.locks.find_hold(name, job.running()->token) : nullptr;
  if (hold != nullptr) job.runs.back().duration = state.head.age_of(hold->since, hold->wall_since, now);
  return job;
}

void add_waiters(const State& state, const WaitQueue& queue, std::vector<Waiter>& line, std::size_t count) {
  for (std::size_t i = line.size(); i < std::min(queue.size(), count); ++i) {
    const auto& waiter = queue.begin()[i];
    line.push_back({std::string(state.sessions.at(waiter.session).who.view()),
                    state.sessions.request_of(waiter).note, waiter.mode});
  }
}

void add_pool(const State& state, NameView& view) {
  if (const auto& members = state.pools.members_of(view.name); !members.empty()) {
    PoolSummary& pool = view.pool.emplace();
    for (const auto& name : members) {
      const LockState* lock = state.locks.find(name);
      const bool is_held = lock != nullptr && !lock->holders.empty();
      ++pool.members;
      pool.held += is_held ? 1 : 0;
      pool.drained += !is_held && state.pools.find(name)->drained ? 1 : 0;
    }
  }
  const WaitQueue* queue = state.locks.find_pool_queue(view.member ? view.member->pool : view.name);
  if (queue == nullptr) return;
  view.pool_waiters = queue->size();
  add_waiters(state, *queue, view.pool_line, state.head.limits.tuning.waiters_shown);
}

NameView view_row(const State& state, const std::string& name, const LockState* lock,
                  const RecordState* record, LogTime now) {
  const Tuning& tuning = state.head.limits.tuning;
  NameView view;
  view.name = name;
  if (lock != nullptr) {
    for (std::size_t i = 0; i < std::min(lock->holders.size(), tuning.holders_shown); ++i)
      view.holders.push_back(view_holder(state, lock->holders[i], name, now));
    add_waiters(state, lock->queue, view.line, tuning.waiters_shown);
    if (!lock->queue.empty())
      view.line.front().with = other_names(state, state.sessions.request_of(*lock->queue.begin()), name);
    for (std::size_t i = 0; i < std::min(lock->blocked_by.size(), tuning.holders_shown); ++i) {
      const Token token = lock->blocked_by[i].token;
      const Block& block = state.locks.blocks().at(token);
      view.blocks.push_back({token, time_between(now, block.until), block.confirmable});
    }
    view.holder_count = lock->holders.size();
    view.waiters = lock->queue.size();
    if (!lock->blocked_by.empty()) view.blocked_for = time_between(now, blocked_until(state, *lock));
  }
  if (const auto& grace = state.head.grace_period) {
    view.grace_period = time_between(now, grace->until);
    view.blocked_for = std::max(view.blocked_for, view.grace_period);
  }
  if (record != nullptr) view.record = view_record(state.head, *record, now);
  if (const Job* job = state.jobs.find(name)) view.job = view_job(state, name, *job, now);
  if (const PoolMember* member = state.pools.find(name)) {
    view.member = *member;
    if (const WaitQueue* queue = state.locks.find_pool_queue(member->pool)) view.pool_waiters = queue->size();
  }
  return view;
}

std::string_view start_of(std::string_view pattern) {
  return pattern.ends_with('*') ? pattern.substr(0, pattern.size() - 1) : pattern;
}

// Only the last pattern that starts at or before a name can cover it.
bool is_visible(const std::string& name, const std::vector<std::string>& visible) {
  const auto next = std::ranges::upper_bound(visible, std::string_view(name), {}, start_of);
  return next != visible.begin() && covers(*std::prev(next), name);
}

// One page of a listing. The first row always fits.
class Page {
 public:
  Page(const State& state, const List& query, LogTime now) : state_(state), query_(query), now_(now) {}

  void add(const std::string& name) { add(name, state_.locks.find(name), state_.records.find(name)); }

  void add_all(const std::string& prefix) {
    if (!query_.owner.empty()) return add_owned(prefix);
    if (!query_.only) return add_locks_and_records(prefix, query_.after);
    if (query_.only == NameKind::locks) return add_rows(state_.locks.names(), prefix);
    if (query_.only == NameKind::jobs) return add_rows(state_.jobs.rows(), prefix);
    if (query_.pool.empty()) return add_rows(state_.pools.rows(), prefix);
    for (const auto& name : state_.pools.members_of(query_.pool)) {
      if (!listing.more && name > query_.after && name.starts_with(prefix)) add(name);
    }
  }

  Listing listing;

 private:
  bool is_wanted(const std::string& name, const LockState* lock, const RecordState* record) const {
    if (!query_.owner.empty() && !state_.locks.owned_names().contains({query_.owner, name})) return false;
    if (!query_.only) return lock != nullptr || record != nullptr;
    if (query_.only == NameKind::locks) return lock != nullptr;
    if (query_.only == NameKind::jobs) return state_.jobs.find(name) != nullptr;
    const PoolMember* member = state_.pools.find(name);
    return member != nullptr && (query_.pool.empty() || member->pool == query_.pool);
  }

  void add_rows(const auto& rows, const std::string& prefix) {
    for (auto at = query_.after < prefix ? rows.lower_bound(prefix) : rows.upper_bound(query_.after);
         !listing.more && at != rows.end() && std::string_view(at->first).starts_with(prefix); ++at)
      add(at->first);
  }

  void add_owned(const std::string& prefix) {
    const auto& rows = state_.locks.owned_names();
    const auto is_in_range = [&](const auto& key) {
      return key.first == query_.owner && key.second.starts_with(prefix);
    };
    for (auto at = query_.after < prefix ? rows.lower_bound({query_.owner, prefix})
                                         : rows.upper_bound({query_.owner, query_.after});
         !listing.more && at != rows.end() && is_in_range(at->first); ++at)
      add(at->first.second);
  }

  void add(const std::string& name, const LockState* lock, const RecordState* record) {
    if (!is_wanted(name, lock, record) || state_.shards.other_owner(name)) return;
    NameView row = view_row(state_, name, lock, record, now_);
    bytes_ += size_of(row);
    const Limits& limits = state_.head.limits;
    listing.more =
        !listing.names.empty() && (listing.names.size() >= limits.listed || bytes_ > limits.listed_bytes);
    if (!listing.more) listing.names.push_back(std::move(row));
  }

  void add_locks_and_records(const std::string& prefix, const std::string& after) {
    const auto& locks = state_.locks.names();
    const auto& records = state_.records.rows();
    auto lock = after < prefix ? locks.lower_bound(prefix) : locks.upper_bound(after);
    auto record = after < prefix ? records.lower_bound(prefix) : records.upper_bound(after);
    while (!listing.more) {
      record = skip_copies(record);
      const bool has_lock = lock != locks.end() && lock->first.str().starts_with(prefix);
      const bool has_record = record != records.end() && record->first.starts_with(prefix);
      if (!has_lock && !has_record) return;
      const std::string& name =
          has_lock && (!has_record || lock->first <= record->first) ? lock->first.str() : record->first;
      const LockState* its_lock = has_lock && lock->first == name ? &(lock++)->second : nullptr;
      const RecordState* its_record = has_record && record->first == name ? &(record++)->second : nullptr;
      add(name, its_lock, its_record);
    }
  }

  RecordStore::Rows::const_iterator skip_copies(RecordStore::Rows::const_iterator at) const {
    const auto& records = state_.records.rows();
    while (at != records.end() && state_.shards.other_owner(at->first)) {
      const auto end = state_.shards.placement()->places.range_at(at->first).end;
      at = end.empty() ? records.end() : records.lower_bound(end);
    }
    return at;
  }

  const State& state_;
  const List& query_;
  LogTime now_;
  std::size_t bytes_ = 0;
};

}  // namespace

NameView view_name(const State& state, const std::string& name, LogTime now) {
  NameView view = view_row(state, name, state.locks.find(name), state.records.find(name), now);
  add_pool(state, view);
  return view;
}

void list_waiters(const State& state, NameView& view, std::size_t count) {
  if (const LockState* lock = state.locks.find(view.name)) add_waiters(state, lock->queue, view.line, count);
}

NameView view_for_waiter(const State& state, const std::string& name, SessionId waiter, LogTime now) {
  if (const Session* session = state.sessions.find(waiter)) {
    for (const auto& [sequence, request] : session->waiting) {
      if (request.first_name() != name &&
          std::ranges::find(request.locks, name, &Wanted::name) == request.locks.end())
        continue;
      const Obstacle obstacle = obstacle_of(state, request, now);
      NameView view = view_name(state, obstacle.name, now);
      view.ahead = obstacle.ahead;
      return view;
    }
  }
  return view_name(state, name, now);
}

// The patterns are sorted and do not overlap, so the rows come out in order.
Listing list_names(const State& state, const List& query, const std::vector<std::string>& visible,
                   LogTime now) {
  if (!query.pool.empty() && !is_visible(query.pool, visible)) return {};
  const std::string& prefix = query.prefix;
  Page page(state, query, now);
  for (const auto& pattern : visible) {
    const std::string start(start_of(pattern));
    const std::string& longer = start.size() > prefix.size() ? start : prefix;
    if (!longer.starts_with(prefix) || !longer.starts_with(start)) continue;
    if (pattern.ends_with('*')) {
      page.add_all(longer);
    } else if (start > query.after && longer == start) {
      page.add(start);
    }
    if (page.listing.more) break;
  }
  for (auto& row : page.listing.names) redact(row, visible);
  return std::move(page.listing);
}

void redact(NameView& row, const std::vector<std::string>& visible) {
  const auto is_hidden = [&](const std::string& name) { return !is_visible(name, visible); };
  if (row.member && is_hidden(row.member->pool)) {
    row.member->pool.clear();
    row.pool_waiters = 0;
    row.pool_line.clear();
  }
  for (Holder& holder : row.holders) std::erase_if(holder.with, is_hidden);
  for (Waiter& waiter : row.line) std::erase_if(waiter.with, is_hidden);
}

}  // namespace lock
