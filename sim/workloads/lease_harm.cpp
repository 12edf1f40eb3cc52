#include "sim/workloads/lease_harm.hpp"

#include <algorithm>

#include "core/base/duration.hpp"

namespace sim {
namespace {

// Returns the time from SIGTERM to the end of the lease, as docs/reference/processes.md states it.
Duration promised_lead(Duration ttl, std::optional<Duration> kill_after) {
  using namespace std::chrono_literals;
  const auto margin = ttl < 2500ms ? ttl / 10 : std::max<Duration>(ttl / 50, 250ms);
  return kill_after.value_or(std::min<Duration>(5s, ttl / 3)) + margin;
}

}  // namespace

// A break and the maximum hold time are requests, and the servers report an expired session.
void report_lease_harm(Agent& agent, const holder::Notice& notice, std::optional<Instant> deadline,
                       Duration ttl, std::optional<Duration> kill_after, Time started) {
  const bool is_killed = notice.kind == holder::Notice::Kind::terminating_for_lease;
  if (!deadline || (!is_killed && notice.kind != holder::Notice::Kind::lease_ends_soon)) return;
  // The notice claims that the lease ends within the time for a kill, whatever the deadline says.
  const auto end =
      std::min(agent.clock().when(*deadline), agent.world_now() + promised_lead(ttl, kill_after));
  const auto from = std::max(started, end - renewal_window(ttl));
  agent.world().experience.on_harm({agent.place(), std::min(from, agent.world_now()), agent.world_now(),
                                    is_killed ? kCommandKilled : "'s command was told of a loss",
                                    "its lease is " + base::format_duration(ttl)});
}

}  // namespace sim
