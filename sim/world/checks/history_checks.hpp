// Checks the history that the clients of a simulated or real run have recorded.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/expiry.hpp"
#include "sim/check/linearizability.hpp"
#include "sim/client/history_recorder.hpp"
#include "sim/engine/violation.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/checks/log_order.hpp"

namespace sim {

struct HistoryResult {
  std::optional<Violation> violation;
  std::optional<std::string> inconclusive;  // why the history could not be checked
  std::uint64_t stale_reads = 0;            // how many were checked
  bool has_writes = false;                  // A client has requested a lock or a write.
  std::vector<std::string> without_input;   // the checks that had nothing to check
};

// Rewrites a line of the checker with the client names and times that a trace uses. They differ because a
// client continues under a new number after an unknown outcome. `names` is History::names().
std::string in_trace_terms(std::string line, const std::vector<std::string>& names);

// Returns what the order of tokens says about the order of grants.
check::TokenOrder token_order(const Checks& checks);

// Checks stale reads and then linearizability, if the scenario asks for them. With `until`, later requests
// are left out, and requests with later replies count as open. With `elapsed`, it also checks that records
// and outcomes expired on time.
HistoryResult check_client_history(const Checks& checks, const History& history,
                                   std::optional<Time> until = {}, const check::ElapsedLogTime& elapsed = {},
                                   const LogOrder* order = nullptr);

// Checks that all transactions on keys have a single order. Sets `inconclusive` if the checker cannot decide.
std::optional<Violation> check_transaction_history(const KeyHistory& keys, const History& history,
                                                   std::optional<std::string>& inconclusive);

// Requires a history in which check_client_history() finds a violation. Returns the reply that ends its
// shortest failing prefix.
struct ReplyTime {
  Time at{0};
  std::uint64_t client = 0;  // its number in the history
};
ReplyTime first_contradiction(const Checks& checks, const History& history, std::optional<Time> until = {});

}  // namespace sim
