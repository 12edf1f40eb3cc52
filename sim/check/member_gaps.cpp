#include "sim/check/member_gaps.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/models/callers.hpp"
#include "sim/check/models/overlap_index.hpp"

namespace check {

namespace {

using NameSet = std::set<std::string_view>;

// Returns the tokens that the operation needs to have been granted on its name.
std::vector<Token> tokens_needed_by(const Operation& operation) {
  if (const auto* seen = outcome<StatusSeen>(operation)) {
    auto tokens = seen->holders;
    if (seen->record && seen->record->token) tokens.push_back(*seen->record->token);
    return tokens;
  }
  auto token = token_in<Release, Leave, Renew, CheckHold, Downgrade, Break>(operation.op);
  if (const auto* set = get_if<StatusSet>(&operation.op)) token = set->token;
  if (is_reentry(operation)) token = granted_token(operation);
  return token && !has_failed(operation) ? std::vector{*token} : std::vector<Token>();
}

// Returns the names on which a hold without a known grant may have left a trace.
NameSet names_with_unknown_holds(const History& history, const History& stale_reads) {
  std::set<std::pair<std::string_view, Token>> granted;
  for (const auto& operation : history) {
    if (const auto token = new_token(operation)) granted.emplace(operation.key, *token);
  }
  NameSet names;
  for (const History* lines : {&history, &stale_reads}) {
    for (const auto& operation : *lines) {
      const auto is_unknown = [&](Token token) { return !granted.contains({operation.key, token}); };
      // A job that waits for a holder leaves a pending record.
      if (holds_alternative<Once>(operation.op) ||
          std::ranges::any_of(tokens_needed_by(operation), is_unknown))
        names.insert(operation.key);
    }
  }
  return names;
}

// Adds a line for each of `names`, and for each name whose hold the request may have re-acquired.
void add_unknown_grants(const Operation& request, NameSet names, const History& history, History& filled) {
  names.insert(request.key);
  for (const auto& operation : history) {
    const auto token = granted_token(operation);
    if (token && may_reacquire({&request}, {&operation}, *token)) names.insert(operation.key);
  }
  for (const auto name : names) {
    filled.push_back(request);
    filled.back().key = std::string(name);
    if (lock_request(request)->any > 1) filled.back().group = 0;
  }
}

// Returns the names that the reply shows to have been unavailable.
std::vector<std::string> names_found_in_use(const Operation& operation) {
  const Acquire* request = lock_request(operation);
  if (!request || !operation.ret || is_for_members(*request)) return {};
  const auto* denied = outcome<NotGranted>(operation);
  if (!denied) return request->of;
  if (request->wait && !denied->refused) return {};
  return {std::string(operation.key)};
}

}  // namespace

History with_member_gaps_filled(const History& history, const History& stale_reads) {
  const auto suspects = names_with_unknown_holds(history, stale_reads);
  History filled;
  OverlapIndex waits;
  for (const auto& operation : history) {
    const Acquire* request = lock_request(operation);
    const bool is_for_pool = request && is_for_members(*request);
    if (is_for_pool && (request->wait || !operation.ret))
      waits.add(operation.start, operation.end.value_or(kNever), {});
    if (is_for_pool && !operation.ret) {
      add_unknown_grants(operation, suspects, history, filled);
    } else {
      filled.push_back(operation);
    }
  }
  waits.finalize();
  Acquire waiter;
  waiter.level = std::numeric_limits<std::int64_t>::max();
  for (const auto& witness : history) {
    if (!witness.end || !waits.has_other(witness.start, *witness.end, {1, 0})) continue;
    // Each of these lines lasts only as long as the request that it explains, and has a client of its own.
    for (const auto& name : names_found_in_use(witness)) {
      filled.push_back({~witness.client, name, waiter, witness.start, witness.end, NotGranted{}});
      filled.back().group = 0;
    }
  }
  return filled;
}

}  // namespace check
