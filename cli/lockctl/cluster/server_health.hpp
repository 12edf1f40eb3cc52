// What servers say of themselves.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/output/json.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// The endpoints, each asked itself, and behind them those members that only the servers know of.
std::vector<ServerHealth> health_of_cluster(const std::vector<std::string>& endpoints, base::Duration within);
// Without those others.
std::vector<ServerHealth> health_of(const std::vector<std::string>& endpoints, base::Duration within);

// The leader that a majority of its members follows in its own term; nothing: none.
const lock::Health* leader_of(const std::vector<ServerHealth>& servers);
// By way of one of those that know a leader; nothing: no answer in time.
std::optional<lock::Reply> ask_any(const std::vector<ServerHealth>& servers, const lock::Query& query,
                                   base::Duration within);
// A leader that doesn't answer here itself, but by way of a server that does, which takes a majority behind
// it; 0: none.
std::uint64_t leader_behind(const std::vector<ServerHealth>& servers, base::Duration within);

}  // namespace lockctl
