// Reports the notices of a holder that mean harm to its command.
#pragma once

#include <optional>

#include "core/holder/lease.hpp"
#include "sim/client/agent.hpp"

namespace sim {

inline constexpr const char* kCommandKilled = "'s command was killed";

// `started` is when the command started, and `deadline` the end of its lease by the local clock. `ttl` and
// `kill_after` are the user's -t and -k.
void report_lease_harm(Agent& agent, const holder::Notice& notice, std::optional<Instant> deadline,
                       Duration ttl, std::optional<Duration> kill_after, Time started);

}  // namespace sim
