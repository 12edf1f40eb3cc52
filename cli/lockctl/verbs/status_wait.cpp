#include "cli/lockctl/verbs/status_wait.hpp"

#include <algorithm>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/cluster/server_timeout.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/output/view_text.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "core/base/duration.hpp"

namespace lockctl {

void print_status(const Global& global, const lock::NameView& view) {
  print(global.output == Output::json ? json_of(global, view) : view_text(global, view));
}

namespace {

int print_outcome(const Global& global, const lock::NameView& view) {
  print_status(global, view);
  return view.record && view.record->state == "done" ? cli::kYes : cli::kNo;
}

// The wait continues for as long as the cluster replies. A silent cluster ends it after Global::timeout.
int await_outcome(const Global& global, const WaitStatus& wait) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  const lock::Query query = lock::WaitStatus{global.full_name(wait.name), std::nullopt};
  OneShot request{"status --wait " + wait.name, query, wait.wait, wait.consistency};
  if (wait.wait) request.late = wait.name + " has no outcome after " + base::format_duration(*wait.wait);
  ClusterClient cluster(endpoints.value(), kSessionTtl, request.doing);
  std::optional<client::Finished> result;
  std::optional<client::CallId> call;
  ServerTimeout server_timeout(cluster, global, global.full_name(wait.name), [&] {
    request.late.clear();
    request.within = global.timeout;
    cluster.driver().give_up(*call);
  });
  call = cluster.begin(
      query, wait.wait, [&](const client::Finished& finished) { result = finished; }, {}, wait.consistency);
  while (!result) cluster.io().run_one();
  return conclude(global, request, cluster, result->outcome, [&](const lock::Reply& reply) -> int {
    const auto* view = base::get_if<lock::NameView>(&reply);
    return view ? print_outcome(global, *view) : unexpected(reply);
  });
}

bool has_outcome(const lock::NameView& view) {
  if (!view.record) return false;
  const auto& state = view.record->state;
  return state == "done" || state == "failed" || state == "lost";
}

// With a timeout of zero, the current state is the result.
int outcome_now(const Global& global, const WaitStatus& wait) {
  const lock::Query query = lock::GetStatus{global.full_name(wait.name)};
  const OneShot request{"status --wait " + wait.name, query, {}, wait.consistency};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    const auto* view = base::get_if<lock::NameView>(&reply);
    if (!view) return unexpected(reply);
    if (has_outcome(*view)) return print_outcome(global, *view);
    print_notice(global.quiet, wait.name + " has no outcome yet");
    return cli::kNotInTime;
  });
}

}  // namespace

int execute(const Global& global, const WaitStatus& wait) {
  if (wait.wait == base::Duration(0)) return outcome_now(global, wait);
  // The probe checks that the cluster is reachable, so that a later timeout means a missing outcome.
  const OneShot probe{"status " + wait.name, lock::Query(lock::GetStatus{global.full_name(wait.name)}),
                      wait.wait ? std::optional(std::min(*wait.wait, global.timeout)) : std::nullopt,
                      wait.consistency};
  bool is_finished = false;
  const int reached = request_once(global, probe, [&](const lock::Reply& reply) -> int {
    const auto* view = base::get_if<lock::NameView>(&reply);
    is_finished = view != nullptr && has_outcome(*view);
    return cli::kYes;
  });
  if (reached != cli::kYes) return reached;
  if (!wait.wait && !is_finished) hint_if_timeout_mistaken(global);
  return await_outcome(global, wait);
}

}  // namespace lockctl
