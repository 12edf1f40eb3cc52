// What the clients of a run saw, judged: the same for a simulated run and for a real one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/linearizability.hpp"
#include "sim/client/history_recorder.hpp"
#include "sim/engine/violation.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

struct Judgement {
  std::optional<Violation> violation;
  std::optional<std::string> inconclusive;  // why nothing can be said
  std::uint64_t stale_reads = 0;            // that were judged
  std::vector<std::string> unjudged;        // checks for which there was nothing to judge
};

// Whether the order of what was seen of that name is to be judged.
bool is_judged(const Checks& checks, const std::string& name);

// What tokens tell of the order of grants.
check::TokenOrder token_order(const Checks& checks);

// Stale reads first, where they are to be judged, then `linearizable`. `until`: only what clients had seen
// before; what was answered later is open, and what was asked later left out.
Judgement judge_clients(const Checks& checks, const History& history, std::optional<Time> until = {});

// As one order of all transactions on keys; nothing: there is one, or `inconclusive` says why nobody knows.
std::optional<Violation> judge_transactions(const check::History& transactions, const History& history,
                                            std::optional<std::string>& inconclusive);

// Of a history in which judge_clients() finds a violation: the first answer that no beginning without it
// explains.
struct Answered {
  Time at{0};
  std::uint64_t client = 0;  // by its number in the history
};
Answered first_contradiction(const Checks& checks, const History& history, std::optional<Time> until = {});

}  // namespace sim
