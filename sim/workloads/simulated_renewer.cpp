#include "sim/workloads/simulated_renewer.hpp"

#include <algorithm>

#include "core/base/duration.hpp"
#include "core/holder/lease_renewer.hpp"
#include "sim/workloads/holder_checks.hpp"

namespace sim {
namespace {

// The `progress` check shows that a pending renewal gets its reply while a majority is reachable.
void check_renewer_works(ProcessChecks& checks, const Belief& belief, Duration ttl) {
  const auto& calls = checks.calls();
  if (calls.last<lock::Release>())
    return checks.fail("renewer_failed", "released its hold while the script was running");
  const auto* last = calls.last<lock::Renew>();
  if ((last != nullptr && !last->outcome) || calls.reply<lock::Renew, lock::NotHeld>()) return;
  const auto idle =
      belief.agent.world_now() - std::max(last != nullptr ? last->ended : Time(0), belief.disturbed_at);
  if (idle <= std::max<Duration>(ttl / 2, std::chrono::milliseconds(150))) return;
  checks.fail("renewer_failed", "has not tried to renew its lease of " + base::format_duration(ttl) +
                                    " for " + base::format_duration(std::chrono::floor<lock::Millis>(idle)));
}

}  // namespace

base::Task<std::shared_ptr<SimulatedCommand>> renew_for_command(SimulatedProcess& process,
                                                                UserCommand& command,
                                                                const holder::LockOptions& held,
                                                                const holder::Grant& grant,
                                                                const RenewalOptions& options) {
  using Kind = holder::Notice::Kind;
  auto& agent = process.agent();
  auto& checks = process.checks();
  auto& holders = HolderChecks::of(agent.world());
  const bool kills = options.kills;
  const Duration ttl = grant.ttl.value();
  const auto plan = holder::plan_for(grant, process.now());
  auto deadline = grant.deadline;
  holder::Work work{held, grant.granted, {}, {ttl, plan, !kills}};
  work.lease.deadline = [&deadline] { return deadline; };
  const auto processes = process.create_processes(plan, command.script(work));
  auto belief = holders.believe(agent, grant.name, grant.granted.token, deadline);
  bool is_lost = false;
  const holder::OnNotice on_notice = [&, started = agent.world_now()](const holder::Notice& notice) {
    is_lost = is_lost || notice.kind == Kind::taken;
    if (!belief) return;
    checks.on_notice(work, notice, started);
    belief->warned_at = belief->warned_at.value_or(agent.world_now());
    if (notice.kind == Kind::renewed) belief->warned_at.reset();
  };
  const std::function<void(Instant)> on_renewed = [&](Instant until) {
    deadline = until;
    if (belief) belief->safe_until = agent.clock().when(until);
  };
  holder::LeaseRenewer renewer(process.driver(), process.loop(), *processes,
                               {grant, plan, kills, on_notice, on_renewed});
  bool is_done = false;
  renewer.start([&] { is_done = true; });
  checks.on_renewer_start(work, processes);
  command.on_start(work, *processes);
  const std::function<bool()> is_over = [&] {
    return is_done || options.is_dismissed() || !processes->is_running();
  };
  while (!is_over()) {
    co_await rely_on(*belief, plan, process.now() + ttl / 10, is_over);
    if (!is_over() && !is_lost) check_renewer_works(checks, *belief, ttl);
  }
  belief.reset();
  const bool is_dismissed = options.is_dismissed() && renewer.dismiss();
  // What follows a release is no longer work under the lock.
  if (is_dismissed) processes->exit(0);
  if (is_done && processes->is_running() && (kills || !is_lost))
    checks.fail("renewer_failed", "gave up its hold while the script was running");
  options.on_command_end();
  co_await process.until(is_done);
  checks.on_renewer_end();
  if (checks.calls().last<lock::Release>()) {
    agent.note("renewer_releases");
  } else if (!is_dismissed && !is_lost && !grant.granted.ends_by) {
    checks.fail("renewer_failed", "did not release its hold after the script exited");
  }
  co_return processes;
}

}  // namespace sim
