#include "core/state/snapshot/merged_rows.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "core/base/number_set.hpp"
#include "core/state/types/job_clock.hpp"

namespace lock {
namespace {

// Removes the elements at the positions for which `is_kept` is false. A list that is empty stays so.
template <class T>
void keep_positions(std::vector<T>& list, const std::vector<bool>& is_kept) {
  std::vector<T> kept;
  for (std::size_t i = 0; i < list.size(); ++i) {
    if (is_kept[i]) kept.push_back(std::move(list[i]));
  }
  list = std::move(kept);
}

template <class Row>
const Row* find_row(const base::CowMap<std::string, Row, 16>& rows, const std::string& name) {
  const auto at = rows.find(name);
  return at == rows.end() ? nullptr : &at->second;
}

template <class Row>
void put_row(base::CowMap<std::string, Row, 16>& rows, const std::string& name, Row row) {
  auto at = rows.try_emplace(name).first;
  rows.edit(at) = std::move(row);
}

class RowMerger {
 public:
  explicit RowMerger(const MergeSources& sources)
      : sources_(sources),
        first_(sources.newest.at(GroupId(0))),
        now_(first_.stamp()),
        rows_{first_.counters()} {
    std::set<std::size_t> chosen;
    for (const auto& name : sources.provenance.boundaries()) {
      if (const auto position = sources.provenance.position_of(name)) chosen.insert(*position);
    }
    for (std::size_t i = sources.all.size(); i-- > 0;) {
      const MergeSource& source = sources.all[i];
      const bool is_current =
          source.origin.kind == Origin::Kind::newest_replica && sources.newest.contains(source.origin.group);
      if (is_current || chosen.contains(i)) used_.push_back(&source);
      rows_.last.token = std::max(rows_.last.token, source.last.token);
      rows_.last.revision = std::max(rows_.last.revision, source.last.revision);
      rows_.last.audit = std::max(rows_.last.audit, source.last.audit);
      if (!owning_group_of(source.last.session))
        rows_.last.session = std::max(rows_.last.session, source.last.session);
    }
  }

  MergedRows merge() && {
    for (const MergeSource* source : used_) add_sessions(*source);
    finish_sessions();
    for (const MergeSource* source : used_) add_data(*source);
    for (const MergeSource& source : sources_.all) add_unowned_data(source);
    for (const MergeSource* source : used_) {
      for (const auto& [token, hold] : source->holds) add_hold(*source, token, hold);
      for (const auto& [token, block] : source->blocks) add_block(*source, token, block);
    }
    abandon_runs_without_hold();
    for (const MergeSource* source : used_) add_waiters(*source);
    set_expiries_of_onces();
    make_revisions_unique();
    return std::move(rows_);
  }

 private:
  ClockShift shift_of(const MergeSource& source) const { return {source.stamp, now_}; }
  const MergeSource* source_of(std::string_view name) const {
    const auto position = sources_.provenance.position_of(name);
    return position ? &sources_.all[*position] : nullptr;
  }

  void add_sessions(const MergeSource& source) {
    for (const auto& [id, from] : source.sessions) {
      const auto [at, is_new] = rows_.sessions.try_emplace(id);
      Session& session = at->second;
      if (is_new)
        session = {from.ttl, from.who, from.owner, from.ancestors, from.shown, from.by, {}, {}, {}, {},
                   {},       {},       {}};
      session.acknowledged = std::max(session.acknowledged, from.acknowledged);
      session.overflowed = std::max(session.overflowed, from.overflowed);
      // Only the group that owns the session has these.
      session.fingerprints.insert(from.fingerprints.begin(), from.fingerprints.end());
      if (session.nonce == 0) session.nonce = from.nonce;
      for (const auto& [sequence, outcome] : from.outcomes) {
        if (const auto [stored, is_added] = session.outcomes.emplace(sequence, outcome); is_added)
          shift_times(stored->second, shift_of(source));
      }
      for (const TakenEntry& entry : from.taken) {
        const auto is_same = [&](const TakenEntry& known) {
          return known.token == entry.token && known.acquire == entry.acquire;
        };
        if (session.taken.size() < first_.limits().tuning.lost_holds &&
            std::ranges::none_of(session.taken, is_same))
          session.taken.push_back(entry);
      }
    }
  }

  GroupId home_of(SessionId id) const {
    return first_.placement() != nullptr ? first_.placement()->owning_group(id) : owning_group_of(id);
  }
  bool is_missing(GroupId group) const {
    return !sources_.newest.contains(group) &&
           (first_.placement() == nullptr || !first_.placement()->is_gone(group));
  }
  // A session ends if a group has ended it, or if it may have had holds in a missing group. Its client learns
  // that with the next renewal.
  bool has_ended(SessionId id) const {
    if (ended_.contains(id) || is_missing(home_of(id))) return true;
    const Machine& home = sources_.newest.at(home_of(id));
    const Session* session = home.state().sessions.find(id);
    if (session == nullptr)
      return !home.shards().is_retired() &&
             (home.group() != owning_group_of(id) || id <= home.counters().session);
    return std::ranges::any_of(session->registrations, [&](const SessionRegistration& registration) {
      return !registration.is_inactive && is_missing(registration.to);
    });
  }

  void finish_sessions() {
    for (const auto& [group, machine] : sources_.newest) {
      if (machine.placement() == nullptr) continue;
      for (const auto& [id, ended] : machine.placement()->ended_sessions) ended_.insert(id);
    }
    for (auto& [id, session] : rows_.sessions) {
      session.outcomes.erase(session.outcomes.begin(), session.outcomes.upper_bound(session.acknowledged));
      const GroupId home = home_of(id);
      const Session* own = home ? nullptr : first_.state().sessions.find(id);
      session.end = has_ended(id) ? now_ + Millis(1) : own != nullptr ? own->end : now_ + session.ttl;
      // The client continues to measure by the clock of the group that opened the session.
      if (own != nullptr) session.client_clock = own->client_clock;
      if (home && !is_missing(home))
        session.client_clock = ClockShift{now_, sources_.newest.at(home).stamp()};
    }
  }

  void put_record(const MergeSource& source, const std::string& name, RecordState record) {
    shift_times(record, shift_of(source));
    if (!source.origin.keeps_last_use()) record.touched = ++rows_.last.touch;
    put_row(rows_.records, name, std::move(record));
  }
  void put_key(const MergeSource& source, const std::string& key, KeyState state) {
    shift_of(source)(state.end);
    put_row(rows_.keys, key, std::move(state));
  }

  void add_data(const MergeSource& source) {
    for (const auto& [name, record] : source.records) {
      if (source_of(name) == &source) put_record(source, name, record);
    }
    for (const auto& [key, state] : source.keys) {
      if (source_of(scoped(key)) == &source) put_key(source, key, state);
    }
    for (const auto& [name, job] : source.jobs) {
      if (source_of(name) == &source)
        shift_times(rows_.jobs.emplace(name, job).first->second, shift_of(source));
    }
    for (const auto& [name, member] : source.members) {
      if (source_of(name) == &source && ++pool_sizes_[member.pool] <= first_.limits().names_per_pool)
        rows_.members.emplace(name, member);
    }
  }

  // A copy counts if it was written after the state that was chosen for its name. That state has a counter
  // above every earlier write, so a copy cannot bring back what it has erased.
  void add_unowned_data(const MergeSource& source) {
    const auto is_later = [&](const std::string& name, Revision revision, const auto* known) {
      if (known != nullptr) return revision > known->revision;
      const MergeSource* chosen = source_of(name);
      return chosen == nullptr || revision > chosen->last.revision;
    };
    for (const auto& [name, record] : source.records) {
      if (!source.owned.contains(name) && is_later(name, record.revision, find_row(rows_.records, name)))
        put_record(source, name, record);
    }
    if (source.has_torn_keys && std::ranges::count(used_, &source) == 0) return;
    for (const auto& [key, state] : source.keys) {
      const auto name = scoped(key);
      if (source.owned.contains(name)) continue;
      const KeyState* known = find_row(rows_.keys, key);
      if ((source.has_torn_keys && known == nullptr) || is_later(name, state.revision, known))
        put_key(source, key, state);
    }
  }

  // Cuts the entry down to the names that this source provides. Returns false if the entry is dropped.
  bool fit_entry(const MergeSource& source, HoldEntry& entry) {
    shift_of(source)(entry.max_end);
    const auto is_foreign = [&](const Wanted& lock) { return source_of(lock.name) != &source; };
    if (std::erase_if(entry.locks, is_foreign) > 0 && entry.locks.empty()) return false;
    return granted_.emplace(entry.session, entry.acquire).second;
  }

  bool is_running(const std::string& name, Token token) const {
    const RecordState* record = find_row(rows_.records, name);
    return record != nullptr && record->once && record->state == "running" && record->token == token;
  }

  void add_hold(const MergeSource& source, Token token, Hold hold) {
    std::vector<bool> is_kept;
    for (const Wanted& lock : hold.locks) is_kept.push_back(source_of(lock.name) == &source);
    keep_positions(hold.locks, is_kept);
    keep_positions(hold.slots, is_kept);
    if (hold.locks.empty() || is_taken(token) || (hold.once && !is_running(hold.locks.front().name, token)))
      return;
    for (HoldEntry& entry : std::exchange(hold.entries, {})) {
      if (fit_entry(source, entry)) hold.entries.push_back(std::move(entry));
    }
    if (hold.entries.empty()) return;
    if (std::ranges::none_of(hold.entries, &HoldEntry::has_lease)) hold.detached_end.reset();
    shift_of(source)(hold.since, hold.detached_end, hold.max_end, hold.owed_until);
    for (const HoldEntry& entry : hold.entries) restore_reply(token, hold, entry);
    rows_.holds.emplace(token, std::move(hold));
  }

  // The reply to a grant may have been lost with the end of a log. A retry has to get it.
  void restore_reply(Token token, const Hold& hold, const HoldEntry& entry) {
    const auto session = rows_.sessions.find(entry.session);
    if (session == rows_.sessions.end() || entry.acquire <= session->second.acknowledged) return;
    // The client has acknowledged it selectively.
    if (Rules::at(first_.level()).passes_waiters && entry.acquire <= session->second.overflowed &&
        !session->second.outcomes.contains(entry.acquire))
      return;
    Outcome& outcome = session->second.outcomes[entry.acquire];
    if (const auto* granted = base::get_if<Granted>(&outcome); granted != nullptr && granted->token == token)
      return;
    auto ends_by = hold.max_end;
    if (entry.max_end) ends_by = std::min(*entry.max_end, ends_by.value_or(*entry.max_end));
    const LogTime end = entry.detached ? hold.lease_end(entry, now_) : session->second.end;
    outcome = Granted{token, {now_, std::min(end, ends_by.value_or(end))}, false, ends_by};
  }

  bool is_taken(Token token) const { return rows_.holds.contains(token) || rows_.blocks.contains(token); }

  void add_block(const MergeSource& source, Token token, Block block) {
    std::vector<bool> is_kept;
    for (const auto& name : block.names) is_kept.push_back(source_of(name) == &source);
    keep_positions(block.names, is_kept);
    keep_positions(block.modes, is_kept);
    keep_positions(block.slots, is_kept);
    if (block.names.empty() || is_taken(token)) return;
    const ClockShift shift = shift_of(source);
    shift(block.until, block.owed_until, block.leases_end);
    for (HoldEntry& entry : block.entries) shift(entry.max_end);
    rows_.blocks.emplace(token, std::move(block));
  }

  void abandon_runs_without_hold() {
    for (const auto& [name, record] : rows_.records) {
      if (record.once && !is_finished(record.state)) unfinished_onces_.push_back(name);
    }
    for (const auto& name : unfinished_onces_) {
      RecordState& record = rows_.records.edit(name);
      const auto hold = rows_.holds.find(record.token.value_or(Token()));
      const bool is_held =
          hold != rows_.holds.end() && hold->second.once && hold->second.locks.front().name == name;
      if (record.state == "running" && !is_held)
        record.state = record.attempt < record.once->attempts ? "pending" : "lost";
    }
  }

  bool can_wait(const MergeSource& source, const Waiting& request) const {
    const auto is_provided = [&](const Wanted& lock) {
      return source_of(lock.name) == &source &&
             (request.pool() == nullptr || rows_.members.contains(lock.name));
    };
    if (!std::ranges::all_of(request.locks, is_provided) || source_of(request.first_name()) != &source)
      return false;
    const RecordState* record = find_row(rows_.records, request.first_name());
    return !request.needs_record() || (record != nullptr && record->once && !is_finished(record->state));
  }

  // The client of a request that is dropped sends it again when it reconnects.
  void add_waiters(const MergeSource& source) {
    std::vector<std::tuple<std::uint64_t, SessionId, Sequence>> by_arrival;
    for (const auto& [id, session] : source.sessions) {
      for (const auto& [sequence, request] : session.waiting)
        by_arrival.emplace_back(request.place.arrival, id, sequence);
    }
    std::ranges::sort(by_arrival);
    for (const auto& [arrival, id, sequence] : by_arrival) {
      Waiting request = source.sessions.at(id).waiting.at(sequence);
      Session& session = rows_.sessions.at(id);
      const bool is_settled = sequence <= session.acknowledged || session.outcomes.contains(sequence) ||
                              session.waiting.contains(sequence);
      if (is_settled || !can_wait(source, request)) continue;
      request.place.arrival = ++rows_.last.arrival;
      if (ForJob* job = request.job()) shift_of(source)(job->arrived);
      if (request.needs_record()) awaited_onces_.insert(request.first_name());
      session.waiting.emplace(sequence, std::move(request));
    }
  }

  void set_expiries_of_onces() {
    for (const auto& name : unfinished_onces_) {
      RecordState& record = rows_.records.edit(name);
      const bool expires = record.state != "running" && !awaited_onces_.contains(name);
      record.end = expires ? std::optional(record.end.value_or(now_ + record.once->keep)) : std::nullopt;
    }
  }

  // A log entry that was never committed may have used the revision of another write.
  void make_revisions_unique() {
    base::NumberSet used;
    const auto renumber = [&](auto& rows) {
      std::vector<std::string> repeated;
      for (const auto& [name, row] : rows) {
        if (!used.insert(row.revision.value)) repeated.push_back(name);
      }
      for (const auto& name : repeated)
        rows.edit(name).revision = rows_.last.revision = rows_.last.revision.next();
    };
    renumber(rows_.records);
    renumber(rows_.keys);
  }

  const MergeSources& sources_;
  const Machine& first_;
  LogTime now_;
  MergedRows rows_;
  // The newest replica of each group, and the sources that provide names. The newest comes first.
  std::vector<const MergeSource*> used_;
  std::set<SessionId> ended_;
  std::set<std::pair<SessionId, Sequence>> granted_;
  std::map<std::string, std::size_t> pool_sizes_;
  std::vector<std::string> unfinished_onces_;
  std::set<std::string> awaited_onces_;
};

}  // namespace

MergedRows merge_rows(const MergeSources& sources) {
  return RowMerger(sources).merge();
}

}  // namespace lock
