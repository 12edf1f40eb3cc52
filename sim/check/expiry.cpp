#include "sim/check/expiry.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <vector>

#include "sim/check/counterexample.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/models/overlap_index.hpp"
#include "sim/check/occupancy.hpp"

namespace check {

namespace {

constexpr auto kUnlimitedMs = std::numeric_limits<std::uint64_t>::max();

// The log clock advanced by at least `ms` between `start` and `end`.
struct Timer {
  std::int64_t start;
  std::int64_t end;
  std::uint64_t ms;
};

bool found_no_record(const Operation& operation) {
  if (const auto* seen = outcome<StatusSeen>(operation)) return !seen->record;
  if (const auto* differs = outcome<RevisionDiffers>(operation)) return differs->actual == 0;
  if (const auto* cleared = outcome<Cleared>(operation)) return !cleared->existed;
  return outcome<StatusWritten>(operation) && get<StatusSet>(operation.op).if_revision == Revision{0};
}

// A record that existed and is then missing has expired, unless a client may have cleared it.
void add_record_timers(const History& history, std::vector<Timer>& timers) {
  struct Name {
    std::uint64_t shortest_ms = kUnlimitedMs;
    std::map<std::int64_t, std::int64_t> writes;  // the start of each by its end
    std::vector<const Operation*> misses;
    OverlapIndex clears;
  };
  std::map<std::string_view, Name> names;
  for (const auto& operation : history) {
    Name& name = names[operation.key];
    if (const auto* set = get_if<StatusSet>(&operation.op))
      name.shortest_ms = std::min(name.shortest_ms, set->ttl_ms);
    if (const auto* once = get_if<Once>(&operation.op))
      name.shortest_ms = std::min(name.shortest_ms, once->keep_ms);
    const auto* finished = outcome<Finished>(operation);
    if (outcome<StatusWritten>(operation) || (finished && finished->revision != 0))
      name.writes.emplace(*operation.end, operation.start);
    if (found_no_record(operation)) {
      name.misses.push_back(&operation);
    } else if (holds_alternative<StatusClear>(operation.op) && !outcome<RevisionDiffers>(operation)) {
      name.clears.add(operation.start, operation.end.value_or(kNever), {});
    }
  }
  for (auto& [key, name] : names) {
    name.clears.finalize();
    for (const auto* miss : name.misses) {
      const auto next = name.writes.lower_bound(miss->start);
      if (next == name.writes.begin()) continue;
      const auto start = std::prev(next)->second;
      if (!name.clears.has_other(start, *miss->end, {1, 0}))
        timers.push_back({start, *miss->end, name.shortest_ms});
    }
  }
}

// A detached hold that no client ended has expired if the name was granted again.
void add_lease_timers(const History& history, std::vector<Timer>& timers) {
  std::set<Token> ended;
  std::map<Token, std::int64_t> deadlines;
  for (const auto& operation : history) {
    if (const auto token = ended_by(operation)) ended.insert(*token);
    if (const auto* expire = get_if<Expire>(&operation.op)) deadlines.emplace(expire->token, operation.start);
  }
  const auto exclusive = exclusive_grants_of(history);
  for (const auto& operation : history) {
    const auto token = new_token(operation);
    const auto* request = token ? lock_request(operation) : nullptr;
    if (!request || !request->detached_ms || request->max_hold_ms > 0 || ended.contains(*token)) continue;
    // A client that never relied on the hold may have cancelled it.
    const auto deadline = deadlines.find(*token);
    if (deadline == deadlines.end() || deadline->second <= *operation.end) continue;
    const auto end = succeeded_by(exclusive, operation.key, *token);
    if (end != kNever) timers.push_back({operation.start, end, *request->detached_ms});
  }
}

// Returns the timers by their ends. One that ran out too early is no evidence; the model reports it.
std::vector<Timer> timers_of(const History& history) {
  std::vector<Timer> timers;
  add_record_timers(history, timers);
  add_lease_timers(history, timers);
  std::erase_if(timers, [](const Timer& timer) { return after(timer.start, timer.ms) > timer.end; });
  std::ranges::stable_sort(timers, {}, &Timer::end);
  return timers;
}

// Returns the largest sum of timers that ran one after the other within the interval.
std::uint64_t longest_chain(const std::vector<Timer>& timers, std::int64_t from, std::int64_t until) {
  std::map<std::int64_t, std::uint64_t> best{{from, 0}};  // by the end of the chain; the sums increase
  for (auto at = std::ranges::upper_bound(timers, from, {}, &Timer::end);
       at != timers.end() && at->end < until; ++at) {
    if (at->start <= from) continue;
    const auto sum = std::prev(best.lower_bound(at->start))->second + at->ms;
    if (sum > best.rbegin()->second) best[at->end] = sum;
  }
  return best.rbegin()->second;
}

// Returns the revision that the operation found in the record, or 0.
Revision revision_found(const Operation& operation) {
  if (const auto* seen = outcome<StatusSeen>(operation)) return seen->record ? seen->record->revision : 0;
  if (const auto* received = outcome<JobOutcome>(operation)) return received->revision;
  if (const auto* differs = outcome<RevisionDiffers>(operation)) return differs->actual;
  if (outcome<StatusWritten>(operation)) return get<StatusSet>(operation.op).if_revision.value_or(0);
  const auto* cleared = outcome<Cleared>(operation);
  return cleared && cleared->existed ? get<StatusClear>(operation.op).if_revision.value_or(0) : 0;
}

// Histories of 0.2.0 have the smaller of `keep` and `fresh` in place of both.
std::uint64_t longest_retention(const Once& once) {
  return once.keep_ms == once.fresh_ms ? kUnlimitedMs : once.keep_ms;
}

// The longest time for which each revision of one name may exist.
class Lifetimes {
 public:
  struct Lifetime {
    const Operation* first = nullptr;  // the first reply that shows the revision
    std::uint64_t ms = kUnlimitedMs;
  };

  void learn_request(const Operation& operation) {
    const auto* set = get_if<StatusSet>(&operation.op);
    if (set && (!operation.ret || may_become_lost(*set)))
      unknown_ttl_ms_ = std::max(unknown_ttl_ms_, set->ttl_ms);
    const auto* once = get_if<Once>(&operation.op);
    if (!once) return;
    keep_ms_ = std::max(keep_ms_.value_or(0), longest_retention(*once));
    has_periods_ |= once->period.has_value();
    if (const auto* run = outcome<Run>(operation)) runs_.emplace(run->token, longest_retention(*once));
  }
  // Requires that all requests have been learned.
  void learn_reply(const Operation& operation) {
    if (const auto* written = outcome<StatusWritten>(operation))
      add(written->revision, operation, get<StatusSet>(operation.op).ttl_ms);
    if (const auto* received = outcome<JobOutcome>(operation)) add(received->revision, operation, *keep_ms_);
    if (const auto* finished = outcome<Finished>(operation); finished && finished->state != "pending") {
      // With periods, a caller may run under the options of another.
      const auto run = has_periods_ ? runs_.end() : runs_.find(get<OnceFinish>(operation.op).token);
      add(finished->revision, operation, run == runs_.end() ? keep_ms_.value_or(kUnlimitedMs) : run->second);
    }
    const auto* seen = outcome<StatusSeen>(operation);
    if (!seen || !seen->record) return;
    // The record of a job does not expire while the job runs or has waiters.
    const bool may_be_active =
        keep_ms_ && (seen->record->state == "running" || seen->record->state == "pending");
    if (!may_be_active && (keep_ms_ || unknown_ttl_ms_ > 0))
      unattributed_.emplace_back(seen->record->revision, &operation);
  }
  void finalize() {
    for (const auto& [revision, read] : unattributed_) {
      const auto known = all_.find(revision);
      add(revision, *read,
          known == all_.end() ? std::max(unknown_ttl_ms_, keep_ms_.value_or(0)) : kUnlimitedMs);
    }
  }
  Lifetime of(Revision revision) const {
    const auto known = all_.find(revision);
    return known == all_.end() ? Lifetime{} : known->second;
  }

 private:
  void add(Revision revision, const Operation& reply, std::uint64_t ms) {
    Lifetime& lifetime = all_[revision];
    if (!lifetime.first || *reply.end < *lifetime.first->end) lifetime.first = &reply;
    lifetime.ms = std::min(lifetime.ms, ms);
  }

  std::uint64_t unknown_ttl_ms_ = 0;      // the longest of the writes that may get a revision unseen
  std::optional<std::uint64_t> keep_ms_;  // the longest of all callers of the job
  bool has_periods_ = false;
  std::map<Token, std::uint64_t> runs_;
  std::vector<std::pair<Revision, const Operation*>> unattributed_;
  std::map<Revision, Lifetime> all_;
};

}  // namespace

// Most histories never need the timers, so they are collected on first use.
ElapsedLogTime elapsed_by_expiries(const History& history) {
  return [&history, timers = std::make_shared<std::optional<std::vector<Timer>>>()](std::int64_t from,
                                                                                    std::int64_t until) {
    if (!*timers) *timers = timers_of(history);
    return longest_chain(**timers, from, until);
  };
}

std::optional<NotLinearizable> check_expiry(const History& history, const ElapsedLogTime& elapsed) {
  std::map<std::string_view, Lifetimes> names;
  for (const auto& operation : history) names[operation.key].learn_request(operation);
  for (const auto& operation : history) names.at(operation.key).learn_reply(operation);
  for (auto& [name, lifetimes] : names) lifetimes.finalize();
  for (const auto& operation : history) {
    const auto revision = revision_found(operation);
    if (revision == 0) continue;
    auto [first, ms] = names.at(operation.key).of(revision);
    const auto* once = get_if<Once>(&operation.op);
    // Level 1 ignores `fresh`, and so does a claim.
    const bool knows_fresh = operation.asker && operation.asker->level >= 2;
    if (once && !once->claim && knows_fresh && once->fresh_ms > 0 && once->fresh_ms < ms)
      ms = once->fresh_ms + 1;
    if (!first || after(*first->end, ms) > operation.start) continue;
    const auto age = elapsed(*first->end, operation.start);
    if (age < ms) continue;
    return counterexample(
        {*first, operation},
        operation.key + ": " + client_of(operation) + "'s " + describe(operation.op) + " found revision " +
            std::to_string(revision) + " at least " + std::to_string(age) +
            "ms of log time after it was written, but it expires after " + std::to_string(ms) + "ms");
  }
  return std::nullopt;
}

}  // namespace check
