#include "sim/world/checks/final_checks.hpp"

#include <utility>

#include "sim/check/redis/check.hpp"
#include "sim/workloads/redis/redis_run.hpp"
#include "sim/world/checks/convergence.hpp"
#include "sim/world/checks/history_checks.hpp"
#include "sim/world/checks/raft_checks.hpp"

namespace sim {

namespace {

Location locate_contradiction(const Checks& checks, const Deployment& deployment) {
  const auto reply = first_contradiction(checks, deployment.history, deployment.membership.recovered_at());
  Location location{reply.at};
  for (const auto& agent : deployment.clients.agents()) {
    if (agent->name() == deployment.history.name_of(reply.client)) location.place = agent->place();
  }
  return location;
}

void check_redis_clients(RunContext& run, const check::redis::History& history) {
  auto report = check::redis::check_operations(history, clock_drift_is_bounded(run.scenario));
  run.count("redis_commands", report.checked);
  if (report.undecided != 0) run.count("redis_commands_undecided", report.undecided);
  auto found = report.violation ? std::move(report.violation) : check::redis::check_messages(history);
  if (found) run.status.fail({"redis", std::move(found->what), std::move(found->lines)}, {});
}

}  // namespace

void check_workload(RunContext& run, const Deployment& deployment) {
  if (run.status.failed()) return;
  auto found = judge_availability(run.scenario, deployment.surroundings.experience);
  if (run.scenario.checks.each_once && !deployment.membership.recovered_at()) {
    if (!found) found = deployment.store.check_each_once();
    if (!found) found = deployment.store.violation();
  }
  // These violations concern the whole run, so they have no location.
  if (found) run.status.fail(std::move(*found), {});
}

std::vector<std::string> check_observations(RunContext& run, Deployment& deployment, const LockChecks& locks,
                                            bool locate) {
  // A client that is still paused has not yet recorded that its leases have expired.
  for (const auto& agent : deployment.clients.agents()) {
    if (agent->is_up()) agent->expire_holds();
  }
  const auto& checks = run.scenario.checks;
  const auto& watchers = deployment.surroundings.watchers;
  // A forced recovery may lose acknowledged writes, so the history is checked only up to it.
  const auto recovered_at = deployment.membership.recovered_at();
  const auto elapsed = [&](std::int64_t from, std::int64_t until) {
    return locks.elapsed_log_time(Time(from), Time(until));
  };
  auto result = check_client_history(checks, deployment.history, recovered_at, elapsed, &locks.log_order());
  if (result.stale_reads != 0) run.count("stale_reads", result.stale_reads);
  if (const auto changes = watchers.changes()) run.count("changes_watched", changes);
  const auto& failure = deployment.surroundings.program_failure;
  if (failure && !(recovered_at && failure->at >= *recovered_at)) {
    run.status.fail(failure->violation, {failure->at, failure->client});
  } else if (result.violation && locate) {
    run.status.fail(std::move(*result.violation), locate_contradiction(checks, deployment));
  } else if (result.violation) {
    run.status.fail(std::move(*result.violation));
  } else if (const auto& lost = locks.lost_hold()) {
    run.status.fail(lost->violation, lost->location);
  } else if (!recovered_at) {
    if (const auto missed = watchers.missed()) run.status.fail({"core_check", *missed});
  }
  const auto& redis = deployment.surroundings.redis;
  if (redis && !recovered_at && !run.status.failed()) check_redis_clients(run, redis->history);
  if (result.inconclusive) run.status.set_inconclusive(std::move(*result.inconclusive));
  // The history has no place for keys, for Redis, and for some requests of lockctl, such as that of `status`.
  const bool has_other_input = redis || !deployment.surroundings.keys.text().empty();
  const bool needs_writes = !run.scenario.has_scripts() && (checks.listed.contains("linearizable") ||
                                                            (checks.listed.empty() && !has_other_input));
  if (checks.linearizable && needs_writes && !result.has_writes)
    result.without_input.emplace_back(R"(linearizable: no client acquired or wrote a name that matches "*")");
  return std::move(result.without_input);
}

std::vector<std::string> checks_without_input(const Checks& checks, const ObjectStore& store) {
  if (store.objects() > 0) return {};
  std::vector<std::string> lines;
  const std::string why = " checks uploads, but there were none (use the program upload or upload_once)";
  for (const char* check : {"each_once", "fence_monotonic_at_store"}) {
    if (checks.listed.contains(check)) lines.push_back(check + why);
  }
  return lines;
}

}  // namespace sim
