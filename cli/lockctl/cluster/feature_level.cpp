#include "cli/lockctl/cluster/feature_level.hpp"

#include <algorithm>

#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {

int request_level(const Global& global, lock::Consistency consistency,
                  const std::function<int(base::Level)>& on_level) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  const OneShot request{"health", lock::Query(lock::GetHealth{})};
  ClusterClient cluster(endpoints.value(), kSessionTtl, request.doing);
  // Any server replies to GetHealth, also one that lags. This query first takes the client to the leader.
  cluster.ask(lock::Query(lock::GetSettings{}),
              std::min<base::Duration>(global.timeout, std::chrono::seconds(1)), consistency);
  const auto finished = cluster.ask(request.question, global.timeout);
  return conclude(global, request, cluster, finished.outcome, [&](const lock::Reply& reply) -> int {
    const auto* health = base::get_if<lock::Health>(&reply);
    // A server of 0.1.0 reports no level.
    return health ? on_level(std::max(health->level, base::kLevelFirst)) : unexpected(reply);
  });
}

int require_level(const Global& global, lock::Consistency consistency, base::Level needed) {
  return request_level(global, consistency, [needed](base::Level level) -> int {
    if (level >= needed) return cli::kYes;
    return fail(lock::refusal(lock::Code::cluster_level_too_low, needed, level));
  });
}

}  // namespace lockctl
