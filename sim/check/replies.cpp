// Finds replies that no server sends, in whatever order the requests arrive.
#include <set>

#include "sim/check/counterexample.hpp"
#include "sim/check/linearizability.hpp"
#include "sim/check/models/callers.hpp"

namespace check {

namespace {

// Without priorities, a request that does not wait is in a deadlock only as the upgrade of a shared hold.
// That hold may precede a history of lockctl.
bool needs_shared_hold(const Operation& operation) {
  const auto* denied = outcome<NotGranted>(operation);
  if (!denied || !denied->refused || denied->superseded || operation.group || is_from_lockctl(operation))
    return false;
  return !lock_request(operation)->wait && lock_request(operation)->of.empty();
}

bool is_truncated(const Operation& operation) {
  const auto* seen = outcome<StatusSeen>(operation);
  return seen && seen->record && seen->record->cut;
}

// Returns why no server sends this reply to this request, or null.
const char* flaw_of_reply(const Operation& operation) {
  if (const auto* granted = outcome<Granted>(operation)) {
    const auto* acquire = get_if<Acquire>(&operation.op);
    if (granted->token == 0) return "tokens begin at 1";
    return granted->slot() && acquire && acquire->mode != Mode::counted ? "only a semaphore has slots"
                                                                        : nullptr;
  }
  if (const auto* cleared = outcome<Cleared>(operation); cleared && !cleared->existed) {
    const auto* clear = get_if<StatusClear>(&operation.op);
    return clear && clear->if_revision > Revision{0} ? "a missing record does not have that revision"
                                                     : nullptr;
  }
  if (const auto* received = outcome<JobOutcome>(operation); received && received->state == "lost")
    return received->value.empty() ? nullptr : "a lost job has no output";
  const auto* seen = outcome<StatusSeen>(operation);
  if (!seen) return nullptr;
  if (seen->more && seen->holders.empty()) return "a shortened list of holders is not empty";
  const bool repeats = seen->holders.size() > 1 &&
                       std::set(seen->holders.begin(), seen->holders.end()).size() < seen->holders.size();
  return repeats ? "it lists a holder twice" : nullptr;
}

}  // namespace

bool is_odd_reply(const Operation& operation) {
  return flaw_of_reply(operation) != nullptr || is_truncated(operation) || needs_shared_hold(operation);
}

std::optional<NotLinearizable> check_replies(const History& history) {
  const auto wrong = [](const Operation& operation, const std::string& why) {
    return counterexample({operation}, operation.key + ": " + describe_call(operation) + ", but " + why);
  };
  std::set<std::pair<std::string_view, Revision>> plain_records;
  std::set<std::string_view> shared_names;
  // A grant that overtakes a waiter can close a cycle.
  std::set<std::string_view> prioritized_names;
  for (const auto& operation : history) {
    if (const auto* flaw = flaw_of_reply(operation)) return wrong(operation, flaw);
    if (const auto* written = outcome<StatusWritten>(operation))
      plain_records.emplace(operation.key, written->revision);
    const auto* request = lock_request(operation);
    if (holds_alternative<Downgrade>(operation.op) || (request && request->mode == Mode::shared))
      shared_names.insert(operation.key);
    if (request && (request->queue == "priority" || request->queue == "preempt"))
      prioritized_names.insert(operation.key);
  }
  for (const auto& operation : history) {
    if (needs_shared_hold(operation) && !prioritized_names.contains(operation.key) &&
        (lock_request(operation)->mode != Mode::exclusive || !shared_names.contains(operation.key)))
      return wrong(operation, "it neither waited nor upgraded a shared hold");
    if (is_truncated(operation) &&
        plain_records.contains({operation.key, outcome<StatusSeen>(operation)->record->revision}))
      return wrong(operation, "only the output of a job can be truncated");
  }
  return std::nullopt;
}

}  // namespace check
