#include "sim/workloads/holder_checks.hpp"

#include <algorithm>

#include "core/base/duration.hpp"
#include "sim/workloads/command_checks.hpp"

namespace sim {

namespace {

constexpr Duration kSchedulingSlack = std::chrono::milliseconds(1);

std::string describe_hold(const std::string& name, lock::Token token) {
  return name + " (token " + std::to_string(token.value) + ")";
}

}  // namespace

HolderChecks& HolderChecks::of(Surroundings& world) {
  if (!world.holders) world.holders = std::make_shared<HolderChecks>(world);
  return *world.holders;
}

void HolderChecks::check_state(const lock::Machine& machine) {
  if (confirmed_names_.empty() || world_.program_failure) return;
  for (const auto& [token, hold] : machine.holds()) {
    const auto& name = hold.locks.front().name;
    const auto clients = confirmed_names_.find(name);
    if (clients == confirmed_names_.end()) continue;
    for (const auto& entry : hold.entries) {
      if (machine.sessions().contains(entry.session) || received_.contains({entry.session, entry.acquire}))
        continue;
      const auto client = world_.sessions.at(entry.session);
      if (!clients->second.contains(client)) continue;
      const auto now = world_.queue.now();
      const Violation violation{kCommandsCheck,
                                "unreceived_grant: at " + told(now) + " " + describe_hold(name, token) +
                                    " outlives its session, although no client has received it"};
      world_.program_failure = {violation, now, client};
      return;
    }
  }
}

void HolderChecks::on_reported(Agent& agent, const std::string& name, lock::Token token) {
  const auto expired = expired_at_.find(token);
  if (expired == expired_at_.end() || !world_.has_safe_leases) return;
  agent.fail(kCommandsCheck, "expired_grant: it reports the grant of " + describe_hold(name, token) +
                                 ", which expired at " + told(expired->second));
}

std::shared_ptr<Belief> HolderChecks::believe(Agent& agent, const std::string& name, lock::Token token,
                                              Instant deadline) {
  on_reported(agent, name, token);
  auto belief = std::make_shared<Belief>(Belief{agent, name, token, agent.clock().when(deadline)});
  belief->disturbed_at = agent.world_now();
  beliefs_.emplace(token, belief);
  return belief;
}

void HolderChecks::on_notice(Agent& agent, const std::string& name, lock::Token token,
                             holder::Notice::Kind kind, Instant deadline, Duration ttl) const {
  using enum holder::Notice::Kind;
  if (ended_.contains(token) || world_.was_replaced) return;
  const auto fail = [&](const std::string& what) {
    agent.fail(kCommandsCheck,
               "false_warning: the holder of " + describe_hold(name, token) + " is told " + what);
  };
  if (kind == taken) return fail("that it was taken, but the servers still have it");
  const auto left = deadline - agent.loop().now();
  const bool is_early = kind == lease_ends_soon || kind == max_hold_ends_soon
                            ? left > ttl / 2
                            : (kind == lease_expired || kind == max_hold_reached) && left > Duration(0);
  if (is_early)
    fail("of its end, although " + base::format_duration(std::chrono::ceil<lock::Millis>(left)) +
         " are left");
}

bool HolderChecks::has_ended_before_close(lock::Token token) const {
  const auto ended = ended_.find(token);
  return ended != ended_.end() && ended->second != lock::EndReason::session_closed;
}

void HolderChecks::on_ended(lock::Token token, lock::EndReason reason) {
  using enum lock::EndReason;
  ended_.try_emplace(token, reason);
  if (reason != session_expired && reason != lease_expired && reason != over_max) return;
  expired_at_.try_emplace(token, world_.queue.now());
  const auto [first, last] = beliefs_.equal_range(token);
  for (auto at = first; at != last; ++at) {
    if (const auto belief = at->second.lock(); belief && world_.has_safe_leases) check_expiry(*belief);
  }
  beliefs_.erase(first, last);
}

void HolderChecks::check_expiry(const Belief& belief) const {
  const auto now = world_.queue.now();
  const auto hold = describe_hold(belief.name, belief.token);
  if (now < belief.safe_until) {
    return belief.agent.fail(kCommandsCheck, "lease_overstated: " + hold +
                                                 " has expired, but was reported as safe until " +
                                                 told(belief.safe_until));
  }
  if (!belief.margin || now > belief.awake_until) return;
  const auto due = now - *belief.margin;
  if (due <= belief.disturbed_at + kSchedulingSlack) return;
  if (belief.warned_at && *belief.warned_at <= due) return belief.agent.note("holders_warned");
  belief.agent.fail(kCommandsCheck,
                    "holder_not_warned: " + hold + " has expired, and its holder was " +
                        (belief.warned_at ? "warned only at " + told(*belief.warned_at) : "not warned"));
}

// A pause that is too short to be seen here still leaves the margin.
Task rely_on(Belief& belief, const holder::KillPlan& plan, Instant until, std::function<bool()> is_over) {
  auto& agent = belief.agent;
  auto& loop = agent.loop();
  belief.margin = plan.margin;
  Agent::Until tick;
  tick.condition = std::move(is_over);
  while (!tick.condition() && loop.now() < until) {
    tick.time = std::min(std::max(plan.kill_after / 2, kSchedulingSlack), until - loop.now());
    const auto due = loop.now() + *tick.time + kSchedulingSlack;
    belief.awake_until = agent.clock().when(due);
    co_await agent.until(tick);
    if (loop.now() > due) belief.disturbed_at = agent.world_now();
  }
}

}  // namespace sim
