#include "sim/check/models/possible_states.hpp"

#include <algorithm>

#include "sim/check/models/callers.hpp"
#include "sim/check/models/job.hpp"

namespace check {

namespace {

void earlier(std::map<std::uint64_t, std::int64_t>& times, std::uint64_t key, std::int64_t time) {
  const auto known = times.try_emplace(key, time).first;
  known->second = std::min(known->second, time);
}

// Propagates each time to all lower keys.
void spread_down(std::map<std::uint64_t, std::int64_t>& times) {
  auto least = kNever;
  for (auto at = times.rbegin(); at != times.rend(); ++at) least = at->second = std::min(least, at->second);
}

std::int64_t first_above(const std::map<std::uint64_t, std::int64_t>& times, std::uint64_t key) {
  const auto above = times.upper_bound(key);
  return above == times.end() ? kNever : above->second;
}

// Returns the token of a hold that has certainly ended when the operation returns.
std::optional<Token> found_over(const Operation& operation) {
  const auto* stood = outcome<Stood>(operation);
  if (!stood) return std::nullopt;
  return stood->yes ? token_in<Break>(operation.op)
                    : token_in<Break, CheckHold, Renew, Release>(operation.op);
}

bool wrote(const Operation& operation, const RecordSeen& seen) {
  const auto& set = get<StatusSet>(operation.op);
  return set.state == seen.state && set.code == seen.code && set.value == seen.value;
}

}  // namespace

void Intervals::finalize() {
  std::ranges::sort(all_, {}, &Interval::from);
  reach_.clear();
  for (const auto& interval : all_)
    reach_.push_back(reach_.empty() ? interval.until : std::max(reach_.back(), interval.until));
}

std::int64_t Intervals::first_outside(std::int64_t at, const std::vector<Token>& allowed) const {
  const auto first = std::ranges::upper_bound(reach_, at) - reach_.begin();
  for (auto i = static_cast<std::size_t>(first); i < all_.size() && all_[i].from < at; ++i) {
    if (all_[i].until > at && !std::ranges::binary_search(allowed, all_[i].holder)) at = all_[i].until;
  }
  return at;
}

PossibleStates::Ends PossibleStates::ends_of(const History& history) {
  Ends ends;
  for (const auto& operation : history) {
    if (const auto token = token_in<Release, Leave, Break, Expire, OnceFinish>(operation.op))
      earlier(ends, *token, operation.start);
  }
  return ends;
}

void PossibleStates::learn(const Operation& operation) {
  const auto by = operation.ret ? *operation.end : kNever;
  if (const auto* set = get_if<StatusSet>(&operation.op)) {
    const auto* written = outcome<StatusWritten>(operation);
    if (written) writes_[written->revision] = &operation, earlier(revisions_, written->revision, by);
    if ((written || !operation.ret) && may_become_lost(*set))
      running_writes_.emplace(*set->token, &operation);
    if (!operation.ret) unknown_writes_.push_back(&operation);
    if (written || !operation.ret) written_.push_back({after(operation.start, set->ttl_ms), by});
  }
  if (holds_alternative<StatusClear>(operation.op)) written_.push_back({operation.start, by});
  if (const auto* differs = outcome<RevisionDiffers>(operation)) earlier(revisions_, differs->actual, by);
  if (const auto* seen = outcome<StatusSeen>(operation); seen && seen->record)
    earlier(revisions_, seen->record->revision, by);
  if (const auto* once = get_if<Once>(&operation.op)) {
    earliest_job_ = std::min(earliest_job_, operation.start);
    has_max_hold_ = has_max_hold_ || once->max_hold_ms > 0;
  }
  if (holds_alternative<OnceFinish>(operation.op) && !outcome<StaleToken>(operation))
    finishes_.emplace(get<OnceFinish>(operation.op).token, &operation);
  if (const auto* finished = outcome<Finished>(operation)) earlier(revisions_, finished->revision, by);
  if (const auto* acquire = lock_request(operation)) {
    if (!operation.ret) earliest_unknown_grant_ = std::min(earliest_unknown_grant_, operation.start);
    if (const auto token = granted_token(operation)) {
      // A re-acquisition does not reveal when the hold was granted.
      const auto from = is_reentry(operation) ? kNever : operation.start;
      auto& grant = grants_.try_emplace(*token, Interval{from, by, 0}).first->second;
      grant = {std::min(grant.from, from), std::min(grant.until, by), 0};
      if (!is_reentry(operation) && acquire->mode == Mode::exclusive) earlier(exclusive_, *token, by);
    }
  }
  if (const auto* expire = get_if<Expire>(&operation.op))
    grants_.try_emplace(expire->token, Interval{operation.start, kNever, 0});
  if (const auto over = found_over(operation)) earlier(found_over_, *over, by);
}

void PossibleStates::finalize(const Ends& ends) {
  spread_down(revisions_);
  spread_down(exclusive_);
  for (const auto& [token, grant] : grants_) {
    const auto end = ends.find(token);
    const auto until = end == ends.end() ? kNever : end->second;
    if (grant.until < until) with_holder_.add({grant.until, until, token});
  }
  // Any write that completed after this one began may have replaced it, and may expire before it.
  std::ranges::sort(written_, {}, &Written::by);
  std::vector<std::int64_t> vanishes(written_.size() + 1, kNever);
  for (auto i = written_.size(); i-- != 0;) vanishes[i] = std::min(vanishes[i + 1], written_[i].vanishes);
  for (const auto& [revision, write] : writes_) {
    const auto later = std::ranges::lower_bound(written_, write->start, {}, &Written::by) - written_.begin();
    const auto until = vanishes[static_cast<std::size_t>(later)];
    if (*write->end < until) with_record_.add({*write->end, until, 0});
  }
  with_holder_.finalize();
  with_record_.finalize();
}

// Returns the interval in which the record may have existed.
Interval PossibleStates::written(const RecordSeen& seen) const {
  const auto until = first_above(revisions_, seen.revision);
  const auto known = writes_.find(seen.revision);
  if (known != writes_.end()) return {wrote(*known->second, seen) ? known->second->start : kNever, until, 0};
  auto from = job_written_from(seen);
  for (const auto* write : unknown_writes_) {
    if (wrote(*write, seen)) from = std::min(from, write->start);
  }
  const auto [first, last] = running_writes_.equal_range(seen.token.value_or(0));
  for (auto at = first; at != last; ++at) {
    if (is_lost_form(get<StatusSet>(at->second->op), seen)) from = std::min(from, at->second->start);
  }
  return {from, until, 0};
}

// Returns the earliest time at which a job may have had this record.
std::int64_t PossibleStates::job_written_from(const RecordSeen& seen) const {
  const bool is_overlong =
      has_max_hold_ && seen.state == "failed" && seen.code == kOverlongCode && seen.value.empty();
  if (seen.state == "pending" || seen.state == "running" || seen.state == "lost" || is_overlong)
    return seen.token ? std::max(earliest_job_, held(*seen.token).from) : earliest_job_;
  auto from = kNever;
  const auto [first, last] = finishes_.equal_range(seen.token.value_or(0));
  for (auto at = first; at != last; ++at) {
    const auto& finish = get<OnceFinish>(at->second->op);
    const bool matches = seen.state == (finish.code == 0 ? "done" : "failed") && seen.code == finish.code &&
                         (seen.value == finish.value || seen.value.empty());
    if (matches) from = std::min(from, at->second->start);
  }
  return from;
}

Interval PossibleStates::held(Token holder) const {
  const auto found = found_over_.find(holder);
  const auto until =
      std::min(first_above(exclusive_, holder), found == found_over_.end() ? kNever : found->second);
  const auto known = grants_.find(holder);
  const bool is_known =
      known != grants_.end() && known->second.until != kNever && known->second.from != kNever;
  const auto from = known == grants_.end() ? kNever : known->second.from;
  return {is_known ? from : std::min(from, earliest_unknown_grant_), until, holder};
}

std::optional<std::int64_t> PossibleStates::moment_of(const StatusSeen& seen, std::int64_t until) const {
  auto at = kEver;
  const auto narrow = [&](const Interval& interval) {
    at = std::max(at, interval.from);
    until = std::min(until, interval.until);
  };
  if (seen.record) narrow(written(*seen.record));
  for (const auto holder : seen.holders) narrow(held(holder));
  for (auto before = kNever; before != at && at <= until;) {
    before = at;
    if (!seen.record) at = with_record_.first_outside(at, {});
    if (!seen.more) at = with_holder_.first_outside(at, seen.holders);
  }
  return at <= until ? std::optional(at) : std::nullopt;
}

}  // namespace check
