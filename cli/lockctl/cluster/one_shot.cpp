#include "cli/lockctl/cluster/one_shot.hpp"

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/stall_notice.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/base/overload.hpp"

namespace lockctl {
namespace {

int handle_reply(const OneShot& request, const lock::Reply& reply,
                 const std::function<int(const lock::Reply&)>& on_reply) {
  if (const auto* refused = base::get_if<lock::Refused>(&reply)) return fail(*refused, request.refused_code);
  if (base::holds_alternative<lock::SessionExpired>(reply)) {
    return fail("the session expired before the request was applied; try again", cli::kFailed);
  }
  return on_reply(reply);
}

int late(const Global& global, const OneShot& request, const ClusterClient& cluster,
         const client::TimedOut& outcome) {
  if (outcome.why) return fail(*outcome.why);
  if (request.late.empty()) {
    print_error(why_not_reached(cluster.endpoints(), request.within.value_or(global.timeout)),
                cli::kNotInTime);
  } else {
    print_notice(global.quiet, request.late);
  }
  return cli::kNotInTime;
}

int unknown(const Global& global, const OneShot& request, const ClusterClient& cluster) {
  return fail("outcome unknown: the request may or may not have been applied; " +
                  why_not_reached(cluster.endpoints(), request.within.value_or(global.timeout)),
              cli::kUnknownOutcome);
}

}  // namespace

int conclude(const Global& global, const OneShot& request, ClusterClient& cluster,
             const client::Outcome& outcome, const std::function<int(const lock::Reply&)>& on_reply) {
  return base::visit(
      base::Overload{
          [&](const lock::Reply& reply) {
            cluster.dismiss();
            return handle_reply(request, reply, on_reply);
          },
          [&](const client::TimedOut& timed_out) { return late(global, request, cluster, timed_out); },
          [&](const client::Unknown&) { return unknown(global, request, cluster); }},
      outcome);
}

int request_once(const Global& global, const OneShot& request,
                 const std::function<int(const lock::Reply&)>& on_reply) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  ClusterClient cluster(endpoints.value(), kSessionTtl, request.doing);
  std::optional<StallNotice> stall_notice;
  // A query with its own timeout waits for a change, or is only an aside.
  if (base::holds_alternative<lock::Query>(request.question) && !request.within &&
      request.consistency != lock::Consistency::stale)
    stall_notice.emplace(cluster, global.quiet);
  const auto finished =
      cluster.ask(request.question, request.within.value_or(global.timeout), request.consistency);
  stall_notice.reset();
  return conclude(global, request, cluster, finished.outcome, on_reply);
}

int unexpected(const lock::Reply& reply) {
  return fail(std::string("unexpected reply from the server: ") + lock::name_of(reply), cli::kFailed);
}

}  // namespace lockctl
