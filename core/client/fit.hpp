// Which answers can be answers to what. NotLeader and LeadershipLost, which answer anything, are not asked
// about.
#pragma once

#include <string>
#include <vector>

#include "core/api/request.hpp"

namespace client {

bool fits(const lock::Operation& operation, const lock::Reply& reply);
bool fits(const lock::Query& query, const lock::Reply& reply);
bool fits(const lock::Admin& request, const lock::Reply& reply);

// The names that an Acquire or a Once is for; of anything else none.
std::vector<std::string> names_of(const lock::Operation& operation);
// `told`: the names in its Granted.
std::vector<std::string> names_granted(const lock::Operation& operation,
                                       const std::vector<std::string>& told);
// Whether it only asks: it has no effect, so its outcome is never in doubt, and its answer is due at once.
bool only_asks(const lock::Admin& request);

// Returns true if the query is small, and loses nothing at the baseline level, which every server reads.
bool may_precede_hello(const lock::Query& query);
// Returns false if a newer level could add something to this reply to such a query.
bool is_complete_at_baseline(const lock::Reply& reply);

// See lock::memory_of().
std::size_t memory_of(const Question& question);

}  // namespace client
