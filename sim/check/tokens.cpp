#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/check/history/drawing.hpp"
#include "sim/check/linearizability.hpp"

namespace check {

namespace {

NotLinearizable complaint(const Operation& first, const Operation& second, std::string why) {
  History core{first, second};
  auto drawing = draw(core);
  return {second.key, std::move(why), std::move(core), std::move(drawing)};
}

std::string who(const Operation& operation) {
  return "client " + std::to_string(operation.client) + " on " + operation.key;
}

// Of a grant that is no re-entry.
std::optional<Token> token_of(const Operation& operation) {
  if (const auto* run = outcome<Run>(operation)) return run->token;
  const auto* granted = outcome<Granted>(operation);
  return granted && granted->entries() == 1 ? std::optional(granted->token) : std::nullopt;
}

// The parts of one request for several names.
bool are_one_request(const Operation& a, const Operation& b) {
  return a.group && b.group && a.client == b.client && a.start == b.start && a.end == b.end && a.key != b.key;
}

bool keeps_out(const Acquire& a, const Acquire& b) {
  if (a.mode != b.mode || a.mode == Mode::exclusive) return true;
  return a.mode == Mode::counted;
}

// `late` came when `early` stood in the queue already and must let it go first.
bool stands_behind(const Operation& late, const Operation& early) {
  const auto& a = get<Acquire>(early.op);
  const auto& b = get<Acquire>(late.op);
  if (b.queue == "barge" || b.queue == "newest" || !keeps_out(a, b)) return false;
  // Of several names one may be free for whoever needs but that.
  if (a.mode == Mode::counted && b.mode == Mode::counted && early.group) return false;
  return *early.queued < late.start && b.level <= a.level;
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
    if (const auto token = token_of(operation))
      grants.push_back({*token, operation.start, *operation.end, &operation});
  }
  if (!std::ranges::is_sorted(grants, {}, &Grant::token)) std::ranges::stable_sort(grants, {}, &Grant::token);
  return grants;
}

std::optional<NotLinearizable> check_order(const std::vector<Grant>& grants) {
  auto latest = std::numeric_limits<std::int64_t>::min();
  for (std::size_t i = 0; i < grants.size(); ++i) {
    const Operation& early = *grants[i].operation;
    // Most often nobody before him in the order of tokens came after he stood in line.
    for (std::size_t j = 0; early.queued && latest > *early.queued && j < i; ++j) {
      const Operation& late = *grants[j].operation;
      if (grants[j].token == grants[i].token || !stands_behind(late, early)) continue;
      return complaint(early, late,
                       "token " + std::to_string(grants[j].token) + " of " + who(late) +
                           " is lower than token " + std::to_string(grants[i].token) + " of " + who(early) +
                           ", which was already in the wait queue");
    }
    latest = std::max(latest, early.start);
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
    return complaint(first, operation,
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
      return complaint(*earliest->operation, operation,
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
  std::map<std::string_view, std::vector<Grant>> keys;
  for (const auto& grant : grants_of(history)) {
    if (holds_alternative<Acquire>(grant.operation->op)) keys[grant.operation->key].push_back(grant);
  }
  for (const auto& [key, grants] : keys) {
    if (const auto found = check_order(grants)) return found;
  }
  return std::nullopt;
}

}  // namespace check
