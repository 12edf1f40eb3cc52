#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/check/counterexample.hpp"
#include "sim/check/linearizability.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

std::string who(const Operation& operation) {
  return "client " + std::to_string(operation.client) + " on " + operation.key;
}

// The parts of one request for several names.
bool are_one_request(const Operation& a, const Operation& b) {
  return a.group && b.group && a.client == b.client && a.start == b.start && a.end == b.end && a.key != b.key;
}

bool keeps_out(const Acquire& a, const Acquire& b) {
  if (a.mode != b.mode || a.mode == Mode::exclusive) return true;
  return a.mode == Mode::counted;
}

// When a granted request joined the queue and when it was granted, each at the earliest.
struct Progress {
  std::int64_t joined;
  std::int64_t granted;
};

// Returns whether `late` had to let `early` go first.
bool stands_behind(const Operation& late, const Progress& progress, const Operation& early) {
  const auto& a = *lock_request(early);
  const auto& b = *lock_request(late);
  // A request for a pool has its place before a member is added, which may bring earlier waiters with it.
  if (is_for_members(b)) return false;
  // A request barges only on arrival. Once it is queued, it keeps its place.
  if ((b.queue == "barge" && !late.queued) || b.queue == "preempt" || !keeps_out(a, b)) return false;
  // Of several names one may be free for whoever needs but that.
  // If there is a slot for both, a request for several names may get its token through another name first.
  const bool has_other_names = early.group || late.group || b.any > 0;
  if (a.mode == Mode::counted && b.mode == Mode::counted && has_other_names && a.limit > 1) return false;
  if (b.level < a.level) return *early.queued < progress.granted;
  return *early.queued < progress.joined && b.level == a.level;
}

struct Grant {
  Token token;
  std::int64_t start;
  std::int64_t end;
  const Operation* operation;
};

// By token; of those of one token in the order of the history.
LargeArray<Grant> grants_of(const History& history) {
  LargeArray<Grant> grants;
  for (const auto& operation : history) {
    if (const auto token = new_token(operation))
      grants.push_back({*token, operation.start, *operation.end, &operation});
  }
  if (!std::ranges::is_sorted(grants, {}, &Grant::token)) std::ranges::stable_sort(grants, {}, &Grant::token);
  return grants;
}

struct Queue {
  std::vector<Grant> grants;
  // The intervals, by their starts, in which some `newest` request that was never granted may have waited.
  std::map<std::int64_t, std::int64_t> replaceable;
};

void merge_overlapping(std::map<std::int64_t, std::int64_t>& intervals) {
  for (auto at = intervals.begin(); at != intervals.end(); ++at) {
    for (auto next = std::next(at); next != intervals.end() && next->first <= at->second;
         next = intervals.erase(next))
      at->second = std::max(at->second, next->second);
  }
}

// A `newest` request inherits the place of the waiter that it replaces, which may have inherited it in turn.
std::int64_t earliest_place(const Operation& request, const Queue& queue) {
  const auto next = queue.replaceable.upper_bound(request.start);
  if (!lock_request(request)->is_newest() || next == queue.replaceable.begin()) return request.start;
  const auto [from, until] = *std::prev(next);
  return until >= request.start ? from : request.start;
}

// `ends`: the earliest time at which each hold may have ended or been downgraded.
std::optional<NotLinearizable> check_order(const Queue& queue, const std::map<Token, std::int64_t>& ends) {
  const auto& grants = queue.grants;
  std::vector<Progress> progress;
  for (std::size_t i = 0; i < grants.size(); ++i) {
    const Operation& early = *grants[i].operation;
    for (auto j = i; early.queued && j-- > 0 && progress[j].granted > *early.queued;) {
      const Operation& late = *grants[j].operation;
      if (grants[j].token == grants[i].token || !stands_behind(late, progress[j], early)) continue;
      return counterexample({early, late}, "token " + std::to_string(grants[j].token) + " of " + who(late) +
                                               " is lower than token " + std::to_string(grants[i].token) +
                                               " of " + who(early) + ", which was already in the wait queue");
    }
    auto granted = i == 0 ? early.start : std::max(early.start, progress.back().granted);
    const auto end = i == 0 ? ends.end() : ends.find(grants[i - 1].token);
    if (end != ends.end() && lock_request(*grants[i - 1].operation)->mode == Mode::exclusive)
      granted = std::max(granted, end->second);
    progress.push_back({earliest_place(early, queue), granted});
  }
  return std::nullopt;
}

}  // namespace

std::optional<NotLinearizable> check_tokens(const History& history, TokenOrder order) {
  const auto grants = grants_of(history);
  for (std::size_t i = 1; i < grants.size(); ++i) {
    if (grants[i].token != grants[i - 1].token) continue;
    const Operation& first = *grants[i - 1].operation;
    const Operation& operation = *grants[i].operation;
    if (are_one_request(first, operation)) continue;
    return counterexample({first, operation},
                          "token " + std::to_string(grants[i].token) + " was granted twice: to " + who(first) +
                              " and to " + who(operation));
  }
  // From the highest token down: none of those above may have returned before this one was asked for.
  std::map<std::string_view, const Grant*> earliest_of;
  for (auto grant = grants.rbegin(); grant != grants.rend(); ++grant) {
    const Grant*& earliest =
        earliest_of[order == TokenOrder::of_cluster ? std::string_view()
                                                    : std::string_view(grant->operation->key)];
    if (earliest && earliest->end < grant->start) {
      const Operation& operation = *grant->operation;
      return counterexample({*earliest->operation, operation},
                            "token " + std::to_string(grant->token) + " of " + who(operation) +
                                " was requested after token " + std::to_string(earliest->token) + " of " +
                                who(*earliest->operation) + " had been granted, so it must be higher");
    }
    if (!earliest || grant->end < earliest->end) earliest = &*grant;
  }
  return std::nullopt;
}

std::optional<NotLinearizable> check_queues(const History& history) {
  const bool any =
      std::ranges::any_of(history, [](const Operation& operation) { return operation.queued.has_value(); });
  if (!any) return std::nullopt;
  std::map<std::string_view, Queue> queues;
  for (const auto& grant : grants_of(history)) queues[grant.operation->key].grants.push_back(grant);
  std::map<Token, std::int64_t> ends;
  for (const auto& operation : history) {
    // An entry of a re-acquired hold may end without a line that says so.
    const auto token = is_reentry(operation)
                           ? granted_token(operation)
                           : token_in<Release, Leave, Downgrade, Break, Expire, OnceFinish>(operation.op);
    if (token) {
      auto& end = ends.try_emplace(*token, kNever).first->second;
      end = std::min(end, operation.start);
    }
    const auto* request = lock_request(operation);
    if (!request || !request->is_newest() || granted_token(operation)) continue;
    auto& until = queues[operation.key].replaceable.try_emplace(operation.start, kEver).first->second;
    until = std::max(until, operation.end.value_or(kNever));
  }
  for (auto& [key, queue] : queues) {
    merge_overlapping(queue.replaceable);
    if (auto found = check_order(queue, ends)) return found;
  }
  return std::nullopt;
}

}  // namespace check
