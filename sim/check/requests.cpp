// Checks the promises of a request for several names: all or nothing, and one token.
#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "sim/check/counterexample.hpp"
#include "sim/check/hold_names.hpp"
#include "sim/check/linearizability.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/occupancy.hpp"

namespace check {

namespace {

using Lines = std::vector<const Operation*>;

// Slots differ between names, and a pool request is denied the names that it did not get.
bool have_one_outcome(const Operation& a, const Operation& b) {
  const auto* x = outcome<Granted>(a);
  const auto* y = outcome<Granted>(b);
  if (x && y) return x->token == y->token && x->entries() == y->entries();
  return a.ret == b.ret;
}

bool is_passed_over(const Operation& line) {
  const auto* acquire = get_if<Acquire>(&line.op);
  const auto* denied = outcome<NotGranted>(line);
  return acquire && acquire->any > 0 && denied && !denied->refused;
}

std::optional<NotLinearizable> check_refusal(const Lines& lines, const Occupancy& occupancy) {
  const Operation& first = *lines.front();
  const auto is_denied = [](const Operation* line) { return outcome<NotGranted>(*line) != nullptr; };
  if (!std::ranges::all_of(lines, is_denied)) return std::nullopt;
  const auto& denied = *outcome<NotGranted>(first);
  const Acquire& request = *lock_request(first);
  if (is_for_members(request)) return std::nullopt;
  const bool deadlock = denied.refused && !denied.superseded;
  if (!deadlock && (request.wait || denied.refused)) return std::nullopt;
  // The lines of a request for one name of a pool have no group, and any of them may close the cycle.
  const auto is_used = [&](const std::string& name) { return occupancy.users(name, first) > 1; };
  if (deadlock && std::ranges::any_of(request.of, is_used)) return std::nullopt;
  const auto available = static_cast<std::size_t>(std::ranges::count_if(lines, [&](const Operation* line) {
    return occupancy.was_available(line->key, deadlock ? Acquire{} : *lock_request(*line), *line, line);
  }));
  if (available < (request.any > 0 && !deadlock ? request.any : lines.size())) return std::nullopt;
  History core;
  for (const auto* line : lines) core.push_back(*line);
  return counterexample(std::move(core),
                        client_of(first) + "'s request for " + first.key +
                            (deadlock ? " was refused as a deadlock, but no other request used its names"
                                      : " and other names was denied, although enough of them were "
                                        "available the whole time"));
}

// Returns the tokens that the reply shows to be in use on the operation's name.
std::vector<Token> tokens_in_use(const Operation& operation) {
  if (const auto* seen = outcome<StatusSeen>(operation)) return seen->holders;
  const bool succeeded =
      (outcome<Stood>(operation) && !has_failed(operation)) || outcome<Finished>(operation);
  auto token = succeeded
                   ? token_in<Release, Leave, Renew, CheckHold, Downgrade, Break, OnceFinish>(operation.op)
                   : std::nullopt;
  if (is_reentry(operation)) token = granted_token(operation);
  if (outcome<StatusWritten>(operation)) token = get<StatusSet>(operation.op).token;
  return token ? std::vector{*token} : std::vector<Token>();
}

}  // namespace

std::optional<NotLinearizable> check_requests(const History& history) {
  for (const auto& [id, lines] : groups_of(history)) {
    const Operation* first = nullptr;
    for (const auto* line : lines) {
      if (is_passed_over(*line)) continue;
      if (!first) first = line;
      if (have_one_outcome(*first, *line)) continue;
      return counterexample({*first, *line}, "one request of " + client_of(*line) + " returned \"" +
                                                 describe(first->ret) + "\" for " + first->key + " but \"" +
                                                 describe(line->ret) + "\" for " + line->key);
    }
  }
  return std::nullopt;
}

// The model of a single name accepts a foreign token only if a request with an unknown outcome can explain
// it.
std::optional<NotLinearizable> check_token_names(const History& history) {
  std::set<std::string_view> uncertain;
  std::vector<std::pair<Token, const Operation*>> grants;
  for (const auto& operation : history) {
    if (!operation.ret && lock_request(operation)) uncertain.insert(operation.key);
    if (const auto token = new_token(operation)) grants.emplace_back(*token, &operation);
  }
  const auto token_of_grant = &std::pair<Token, const Operation*>::first;
  std::ranges::stable_sort(grants, {}, token_of_grant);
  for (const auto& operation : history) {
    if (!uncertain.contains(operation.key)) continue;
    for (const auto token : tokens_in_use(operation)) {
      const auto [first, last] =
          std::equal_range(grants.begin(), grants.end(), std::pair(token, &operation),
                           [](const auto& a, const auto& b) { return a.first < b.first; });
      const auto has_name = [&](const auto& grant) { return grant.second->key == operation.key; };
      if (first == last || std::any_of(first, last, has_name)) continue;
      return counterexample({*first->second, operation},
                            client_of(operation) + " found token " + std::to_string(token) + " in use on " +
                                operation.key + ", but it was granted for " + first->second->key);
    }
  }
  return std::nullopt;
}

std::optional<NotLinearizable> check_refusals(const History& history) {
  const Occupancy occupancy(history);
  for (const auto& [id, lines] : groups_of(history)) {
    if (auto found = check_refusal(lines, occupancy)) return found;
  }
  for (const auto& operation : history) {
    const auto* denied = outcome<NotGranted>(operation);
    if (operation.group || !denied || !denied->refused) continue;
    if (auto found = check_refusal({&operation}, occupancy)) return found;
  }
  return std::nullopt;
}

}  // namespace check
