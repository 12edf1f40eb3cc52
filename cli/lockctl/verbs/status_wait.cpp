#include "cli/lockctl/verbs/status_wait.hpp"

#include <algorithm>
#include <utility>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/cluster/server_timeout.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/output/reader_watch.hpp"
#include "cli/lockctl/output/view_text.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "cli/lockctl/verbs/status_field.hpp"
#include "core/api/job_health.hpp"
#include "core/base/duration.hpp"
#include "core/schedule/periods.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {

void print_status(const Global& global, const lock::NameView& view) {
  print(global.output == Output::json ? json_of(global, view) : view_text(global, view));
}

namespace {

constexpr lock::Millis kClockCheck = std::chrono::minutes(1);

int print_result(const Global& global, const WaitStatus& wait, const lock::NameView& view,
                 bool has_succeeded) {
  if (wait.field.empty()) print_status(global, view);
  const int printed = wait.field.empty() ? cli::kYes : print_field(view, wait.field);
  return has_succeeded ? printed : cli::kNo;
}

int print_outcome(const Global& global, const WaitStatus& wait, const lock::NameView& view) {
  return print_result(global, wait, view, view.record && view.record->state == "done");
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
  for (const ReaderWatch reader; !result;) cluster.io().run_one();
  return conclude(global, request, cluster, result->outcome, [&](const lock::Reply& reply) -> int {
    const auto* view = base::get_if<lock::NameView>(&reply);
    return view ? print_outcome(global, wait, *view) : unexpected(reply);
  });
}

bool has_outcome(const lock::NameView& view) {
  if (!view.record) return false;
  const auto& state = view.record->state;
  return state == "done" || state == "failed" || state == "lost";
}

// A scheduled job always means its current period, also if it is not listed.
bool needs_current(const WaitStatus& wait, const lock::NameView& view) {
  return wait.is_for_current_hold || view.job || client::recorded_period(&view);
}

// Of several holders, the earliest counts as the current hold.
bool has_outdated_outcome(const WaitStatus& wait, const lock::NameView& view) {
  if (!has_outcome(view) || !needs_current(wait, view)) return false;
  if (const auto period = client::recorded_period(&view); period && period->ends <= unix_now()) return true;
  if (view.holders.empty()) return false;
  const auto& holder = view.holders.front();
  return view.record->token ? *view.record->token < holder.token : view.record->age > holder.held_for;
}

// Returns the period that was current at the start of the wait.
lock::PeriodSpan awaited_period(const WaitStatus& wait, const lock::Job& job) {
  const auto begins = client::current_period_of(job, wait.called_at, net::find_zone);
  return {begins, client::first_period_after(job, begins, net::find_zone)};
}

// Prints the outcome of that period and returns the exit code. Returns nullopt if it may still get one.
std::optional<int> print_period_outcome(const Global& global, const WaitStatus& wait,
                                        const lock::NameView& view) {
  const auto [begins, ends] = awaited_period(wait, *view.job);
  if (const auto has_succeeded = lock::has_period_succeeded(*view.job, begins, ends - 1, unix_now()))
    return print_result(global, wait, view, *has_succeeded);
  const auto* run = view.job->running();
  if (unix_now() < ends || (run && run->period_begins >= begins && run->period_begins < ends))
    return std::nullopt;
  print_notice(global.quiet,
               wait.name + " has not run in its period of " + period_time_text(*view.job, begins));
  return cli::kNotInTime;
}

// Does the same for any name.
std::optional<int> print_any_outcome(const Global& global, const WaitStatus& wait,
                                     const lock::NameView& view) {
  if (view.job) return print_period_outcome(global, wait, view);
  if (!has_outcome(view) || has_outdated_outcome(wait, view)) return std::nullopt;
  return print_outcome(global, wait, view);
}

// Waits for the outcome of a job's current period. For any other name it waits for an outcome other than the
// revision `outdated`, or for the lock to become free. The end of a hold
// does not change the record, so this watches the name. It also sends a WaitStatus once that can block, which
// cannot miss an outcome that the next holder replaces at once.
int await_current_outcome(const Global& global, const WaitStatus& wait, const lock::NameView& first) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  const auto name = global.full_name(wait.name);
  const auto outdated = has_outcome(first) ? first.record->revision : lock::Revision();
  const lock::Query watch = lock::Watch{name, std::nullopt};
  OneShot request{"status --wait " + wait.name, watch, wait.wait, wait.consistency};
  if (wait.wait) request.late = wait.name + " has no outcome after " + base::format_duration(*wait.wait);
  ClusterClient cluster(endpoints.value(), kSessionTtl, request.doing);
  std::optional<client::Outcome> end;
  const auto on_finished = [&](const client::Finished& finished) { end = end.value_or(finished.outcome); };
  const ServerTimeout server_timeout(cluster, global, name, [&] {
    request.late.clear();
    request.within = global.timeout;
    end = client::TimedOut{};
  });
  bool has_changed = false, is_waiting = false, was_held = !first.holders.empty();
  const auto period_end = cluster.loop().make_timer();
  cluster.begin(watch, wait.wait, on_finished, {}, lock::Consistency::linearizable,
                [&](const lock::Reply&) { has_changed = true; });
  while (!end) {
    if (!std::exchange(has_changed, false)) {
      for (const ReaderWatch reader; !has_changed && !end;) cluster.io().run_one();
      continue;
    }
    const auto read = cluster.ask(lock::Query(lock::GetStatus{name}), global.timeout);
    const auto* view = holder::reply_as<lock::NameView>(read.outcome);
    if (!end && view != nullptr && view->job) {
      if (const auto code = print_period_outcome(global, wait, *view)) return *code;
      // A timer does not follow a change of the wall clock, so it runs for a minute at most.
      const lock::Millis left(awaited_period(wait, *view->job).ends - unix_now());
      period_end->start(left > lock::Millis(0) ? std::min(left, kClockCheck) : kClockCheck,
                        [&] { has_changed = true; });
      continue;
    }
    if (end || view == nullptr || (has_outcome(*view) && view->record->revision != outdated)) {
      on_finished(read);
      break;
    }
    const bool is_retry_delayed = view->record && view->record->once && !view->blocks.empty();
    if (was_held && view->holders.empty() && view->waiters == 0 && !is_retry_delayed) {
      print_notice(global.quiet, wait.name + " is free, and its last holder has written no outcome");
      return cli::kNo;
    }
    was_held = was_held || !view->holders.empty();
    if (!has_outcome(*view) && !std::exchange(is_waiting, true))
      cluster.begin(lock::Query(lock::WaitStatus{name, std::nullopt}), std::nullopt, on_finished);
  }
  return conclude(global, request, cluster, *end, [&](const lock::Reply& reply) -> int {
    const auto* view = base::get_if<lock::NameView>(&reply);
    return view ? print_outcome(global, wait, *view) : unexpected(reply);
  });
}

// With a timeout of zero, the current state is the result.
int outcome_now(const Global& global, const WaitStatus& wait) {
  const lock::Query query = lock::GetStatus{global.full_name(wait.name)};
  const OneShot request{"status --wait " + wait.name, query, {}, wait.consistency};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    const auto* view = base::get_if<lock::NameView>(&reply);
    if (!view) return unexpected(reply);
    if (const auto code = print_any_outcome(global, wait, *view)) return *code;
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
  lock::NameView first;
  const int reached = request_once(global, probe, [&](const lock::Reply& reply) -> int {
    if (const auto* view = base::get_if<lock::NameView>(&reply)) first = *view;
    return cli::kYes;
  });
  if (reached != cli::kYes) return reached;
  const bool is_current = needs_current(wait, first);
  if (const auto code = is_current ? print_any_outcome(global, wait, first) : std::nullopt) return *code;
  if (!wait.wait && (is_current || !has_outcome(first))) hint_if_timeout_mistaken(global);
  return is_current ? await_current_outcome(global, wait, first) : await_outcome(global, wait);
}

}  // namespace lockctl
