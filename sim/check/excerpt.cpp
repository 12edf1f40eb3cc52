#include "sim/check/excerpt.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "sim/check/history/drawing.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

using CallRole = Excerpt::Call::Role;

constexpr std::size_t kExcerptKeysMax = 8, kFirstCallsMax = 200, kNearCallsMax = 40;
// A call is near the violation if at most this many of its key's calls lie between them.
constexpr std::size_t kCallsBefore = 12, kCallsAfter = 6;

// A check may have changed the arguments of an operation.
bool is_same_call(const Operation& a, const Operation& b) {
  return a.client == b.client && a.start == b.start && a.key == b.key && a.op.index() == b.op.index();
}

struct CallOfKey {
  const Operation* operation;
  CallRole role;
};

std::vector<CallOfKey> calls_of_key(const Recording& recording, const std::string& key) {
  std::vector<CallOfKey> calls;
  for (const auto& [history, role] :
       {std::pair(&recording.history, CallRole::plain), {&recording.failed, CallRole::failed}}) {
    for (const auto& operation : *history) {
      if (operation.key == key) calls.push_back({&operation, role});
    }
  }
  std::ranges::stable_sort(calls, {}, [](const CallOfKey& call) { return call.operation->start; });
  return calls;
}

void add_order(const Linearization& order, Excerpt& excerpt) {
  excerpt.has_order = true;
  std::multimap<std::int64_t, Excerpt::Call*> by_start;
  for (auto& call : excerpt.calls) by_start.emplace(call.operation.start, &call);
  for (std::size_t i = 0; i < order.steps.size(); ++i) {
    const auto& [operation, state] = order.steps[i];
    for (auto [at, end] = by_start.equal_range(operation->start); at != end; ++at) {
      if (!is_same_call(at->second->operation, *operation) || at->second->rank != 0) continue;
      at->second->rank = i + 1;
      at->second->state = state;
      break;
    }
  }
}

Excerpt first_calls(const Recording& recording, std::optional<Model> model, const std::string& key) {
  Excerpt excerpt{key};
  const auto calls = calls_of_key(recording, key);
  for (const auto& [operation, role] : std::span(calls).first(std::min(calls.size(), kFirstCallsMax)))
    excerpt.calls.push_back({*operation, role});
  excerpt.omitted = calls.size() - excerpt.calls.size();
  if (const auto order = linearize(recording.history, model, key); order && !order->stuck)
    add_order(*order, excerpt);
  return excerpt;
}

// Adds the calls that were open during the conflict and the few before and after it, the latest first.
void add_near_calls(const std::vector<CallOfKey>& calls, Excerpt& excerpt) {
  const auto conflict = excerpt.calls;
  auto from = kNever, until = kEver;
  for (const auto& call : conflict) {
    from = std::min(from, call.operation.start);
    until = std::max(until, call.operation.end.value_or(call.operation.start));
  }
  const auto start_of = [](const CallOfKey& call) { return call.operation->start; };
  const auto first =
      static_cast<std::size_t>(std::ranges::lower_bound(calls, from, {}, start_of) - calls.begin());
  const auto end =
      static_cast<std::size_t>(std::ranges::upper_bound(calls, until, {}, start_of) - calls.begin());
  for (auto i = std::min(calls.size(), end + kCallsAfter);
       i-- > 0 && excerpt.calls.size() < conflict.size() + kNearCallsMax;) {
    const Operation& operation = *calls[i].operation;
    const auto is_shown = [&](const Excerpt::Call& call) { return is_same_call(call.operation, operation); };
    if ((i + kCallsBefore >= first || operation.end.value_or(kEver) >= from) &&
        std::ranges::none_of(conflict, is_shown))
      excerpt.calls.push_back({operation, calls[i].role});
  }
}

Excerpt around_violation(const Recording& recording, std::optional<Model> model,
                         const NotLinearizable& found) {
  const auto& core = found.core;
  Excerpt excerpt{std::string(core.back().key)};
  for (const auto& operation : drawn_part(core)) excerpt.calls.push_back({operation, CallRole::conflicting});
  const auto calls = calls_of_key(recording, excerpt.key);
  add_near_calls(calls, excerpt);
  excerpt.omitted = calls.size() - std::min(calls.size(), excerpt.calls.size());
  std::ranges::stable_sort(excerpt.calls, {}, [](const Excerpt::Call& call) { return call.operation.start; });
  const auto order = linearize(recording.history, model, excerpt.key);
  if (!order || !order->stuck) return excerpt;
  const auto is_stuck = [&](const Operation& one) { return is_same_call(one, *order->stuck); };
  // An order that ends at another reply would contradict the sentence.
  if (found.blamed ? !is_stuck(*found.blamed) : !order->is_longest && std::ranges::none_of(core, is_stuck))
    return excerpt;
  add_order(*order, excerpt);
  excerpt.stuck = *order->stuck;
  excerpt.states = order->states;
  const auto& steps = order->steps;
  for (auto i = steps.size(); i-- > 0 && steps[i].state == steps.back().state;)
    excerpt.last_change = *steps[i].operation;
  return excerpt;
}

}  // namespace

Excerpts excerpts_of(const Recording& recording, const Report& report) {
  const auto model = model_under(recording, report.reading);
  if (report.answer == Answer::violation) {
    if (!report.counterexample || report.counterexample->core.empty()) return {};
    return {{around_violation(recording, model, *report.counterexample)}};
  }
  std::set<std::string_view> keys;
  for (const auto& operation : recording.history) keys.insert(operation.key);
  Excerpts excerpts;
  for (const auto key : keys) {
    if (excerpts.keys.size() < kExcerptKeysMax)
      excerpts.keys.push_back(first_calls(recording, model, std::string(key)));
  }
  excerpts.omitted_keys = keys.size() - excerpts.keys.size();
  return excerpts;
}

}  // namespace check
