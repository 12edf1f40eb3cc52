#include "sim/world/checks/refusal_causes.hpp"

#include <algorithm>

namespace sim {
namespace {

template <class Predicate>
bool has_order(const Scenario& scenario, Predicate is_wanted) {
  return std::ranges::any_of(scenario.timeline, [&](const Step& step) {
    const auto* order = base::get_if<Order>(&step.action);
    return order != nullptr && is_wanted(*order);
  });
}

bool has_had_full_disk(const Scenario& scenario, const Deployment& deployment) {
  const auto was_full = [](const auto& server) { return server->disk().troubles().full.hits > 0; };
  return scenario.disk.full_at || std::ranges::any_of(deployment.servers, was_full);
}

bool has_old_version(const Scenario& scenario) {
  return scenario.program.newest < base::kLevelNewest ||
         has_order(scenario, [](const Order& order) { return order.program.has_value(); });
}

// The operator and these programs test the limits of requests on purpose, and a user's command line may.
bool sends_invalid_requests(const Scenario& scenario, Place client) {
  const auto number = client - scenario.machines() + 1;
  if (number > scenario.clients || scenario.runs_script(client)) return true;
  const auto& program = scenario.workload_of(number).tuning.program;
  return program == "general" || program == "http" || program == "redis" || program == "transactions";
}

bool has_other_limits(const Scenario& scenario, const Deployment& deployment) {
  return deployment.surroundings.has_tight_limits ||
         has_order(scenario, [](const Order& order) { return order.kind == Order::Kind::configure; });
}

// A server takes counters of 2^48 or more for those of a restored cluster, and these may rise that high.
bool starts_near_an_epoch(const Scenario& scenario) {
  return std::max(scenario.start.token, scenario.start.revision) > std::uint64_t{1} << 47;
}

const char* lack_unless(bool has_cause, const char* lack) {
  return has_cause ? nullptr : lack;
}

}  // namespace

const char* missing_cause(const lock::Refused& refused, Place client, const RunContext& run,
                          const Deployment& deployment, const std::function<bool()>& has_recovered) {
  const auto& scenario = run.scenario;
  const auto& world = deployment.surroundings;
  switch (refused.code) {
    using enum lock::Code;
    case disk_full:
    case server_disk_full:
      if (!has_had_full_disk(scenario, deployment)) return "no disk has been full";
      return lack_unless(deployment.disk_faults.full_at || !has_recovered(), "every disk has long had space");
    case paced:
      if (starts_near_an_epoch(scenario)) return nullptr;
      [[fallthrough]];
    case grace_period:
      return lack_unless(world.was_replaced || scenario.safe_start,
                         "the cluster was not recovered or restored");
    case grants_suspended:
      return lack_unless(world.has_strays, "no server has a clone");
    case waiter_disconnected:
      return lack_unless(run.coverage.contains("waiters_withdrawn"), "no waiter has lost its connection");
    case keys_are_moving:
      if (scenario.checks.names_move && has_recovered()) return "the last move has long ended";
      [[fallthrough]];
    case move_aborted:
    case keys_in_several_groups:
      return lack_unless(scenario.checks.names_move, "no names move between groups");
    case server_too_old:
    case joiner_too_old:
    case servers_too_old:
    case client_too_old:
      return lack_unless(has_old_version(scenario), "all programs have the newest version");
    // A tuning may lower these limits, which are no settings of the cluster.
    case request_too_large:
    case pool_too_large:
    case bad_member_count:
    case too_many_ancestors:
    case too_many_labels:
    case bad_label:
      return nullptr;
    default:
      break;
  }
  switch (refused.kind()) {
    using enum lock::RefusalKind;
    case unauthenticated:
    case forbidden:
    case quota:
    case rate:
      return lack_unless(scenario.has_accounts(), "the cluster has no access rules");
    case invalid:
      return lack_unless(sends_invalid_requests(scenario, client) || has_other_limits(scenario, deployment),
                         "its requests are valid");
    default:
      return nullptr;
  }
}

}  // namespace sim
