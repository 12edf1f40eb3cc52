#include "cli/lockctl/cluster/one_shot.hpp"

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/stall_notice.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/holder/calls.hpp"
#include "core/holder/verbs/single_request.hpp"

namespace lockctl {
namespace {

void report_late(const Global& global, const OneShot& request, const ClusterClient& cluster,
                 const client::TimedOut& outcome) {
  if (outcome.why) {
    fail(*outcome.why);
  } else if (request.late.empty()) {
    print_error(why_not_reached(cluster.endpoints(), request.within.value_or(global.timeout)),
                cli::kNotInTime);
  } else {
    print_notice(global.quiet, request.late);
  }
}

}  // namespace

void report_failure(const Global& global, const OneShot& request, const ClusterClient& cluster,
                    const client::Outcome& outcome, int code) {
  if (const auto* refused = holder::reply_as<lock::Refused>(outcome)) {
    fail(*refused, code, request.refusal_context);
  } else if (holder::reply_as<lock::SessionExpired>(outcome)) {
    fail("the session expired before the request was applied; try again", code);
  } else if (const auto* reply = base::get_if<lock::Reply>(&outcome)) {
    unexpected(*reply);
  } else if (const auto* timed_out = base::get_if<client::TimedOut>(&outcome)) {
    report_late(global, request, cluster, *timed_out);
  } else {
    fail("outcome unknown: the request may or may not have been applied; " +
             why_not_reached(cluster.endpoints(), request.within.value_or(global.timeout)),
         code);
  }
}

int conclude(const Global& global, const OneShot& request, ClusterClient& cluster,
             const client::Outcome& outcome, const std::function<int(const lock::Reply&)>& on_reply) {
  if (holder::has_reply(outcome)) cluster.dismiss();
  const auto failure = holder::failure_code_of(outcome);
  if (!failure) return on_reply(base::get<lock::Reply>(outcome));
  const int code =
      holder::reply_as<lock::Refused>(outcome) ? request.refused_code.value_or(*failure) : *failure;
  report_failure(global, request, cluster, outcome, code);
  return code;
}

int request_once(const Global& global, const OneShot& request,
                 const std::function<int(const lock::Reply&)>& on_reply) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  ClusterClient cluster(endpoints.value(), kSessionTtl, request.doing);
  return request_once(global, request, cluster, on_reply);
}

int request_once(const Global& global, const OneShot& request, ClusterClient& cluster,
                 const std::function<int(const lock::Reply&)>& on_reply) {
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

std::optional<lock::Reply> read_before_change(const Global& global, const client::Question& question) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return std::nullopt;
  ClusterClient cluster(endpoints.value(), kSessionTtl, "administration");
  const auto outcome =
      cluster.ask(question, std::min<base::Duration>(global.timeout / 4, std::chrono::seconds(2))).outcome;
  return holder::has_reply(outcome) ? std::optional(base::get<lock::Reply>(outcome)) : std::nullopt;
}

std::optional<lock::Members> read_members_before_change(const Global& global) {
  const auto reply = read_before_change(global, lock::Admin(lock::GetMembers{}));
  const auto* members = reply ? base::get_if<lock::Members>(&*reply) : nullptr;
  return members ? std::optional(*members) : std::nullopt;
}

int unexpected(const lock::Reply& reply) {
  return fail(std::string("unexpected reply from the server: ") + lock::name_of(reply), cli::kFailed);
}

}  // namespace lockctl
