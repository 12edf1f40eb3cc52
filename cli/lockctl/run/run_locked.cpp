#include "cli/lockctl/run/run_locked.hpp"

#include <cerrno>
#include <csignal>
#include <cstring>

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/held.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/guard.hpp"
#include "cli/lockctl/process/supervisor.hpp"
#include "cli/lockctl/run/acquire_lock.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "core/holder/kill_plan.hpp"
#include "core/holder/run_status.hpp"

namespace lockctl {
namespace {

// An outcome that `is_recorded` under the hold's token proves that the hold has outlasted the command.
RunResult finish(const CommandOutcome& outcome, bool is_recorded, ClusterClient& cluster,
                 const Global& global, const LockedCommand& held, const Granted& granted) {
  using holder::Release;
  const auto release = cluster.await_result<Release>(
      [&](const auto& done) { holder::release_hold(cluster, granted.grant, outcome, net::now(), done); });
  if (release == Release::not_held) {
    ClusterClient client(cluster.endpoints(), kSessionTtl, held.verb);
    client.await([&](const holder::Done& done) {
      holder::confirm_break(client, full_names_of(global, held.lock, granted).front(), granted.token, done);
    });
  } else if (release == Release::unreachable && !outcome.is_lock_lost()) {
    print_error("cannot release " + held.lock.title() +
                ": the cluster is unreachable; the lock expires with its " + format_rounded(held.lock.ttl) +
                " lease");
  }
  const RunResult result{exit_code_of(outcome),
                         holder::run_end_of(outcome, is_recorded ? Release::done : release)};
  if (result.end != RunEnd::lost || outcome.is_lock_lost()) return result;
  print_error(held.lock.title() + " was lost: the hold with token " + std::to_string(granted.token.value) +
                  " ended before the command did",
              cli::kLost);
  return {cli::kLost, RunEnd::lost};
}

// A shared name has other holders, whose records this command must not replace.
std::vector<std::string> status_names_of(const Global& global, const LockedCommand& held,
                                         const Granted& granted) {
  const auto all = full_names_of(global, held.lock, granted);
  std::vector<std::string> names;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (base::holds_alternative<lock::Exclusive>(held.lock.locks.at(i).mode)) names.push_back(all[i]);
  }
  return names;
}

// Runs one step of `--status`, and reports its failure. Returns false then.
bool write_run_status(ClusterClient& cluster, const Global& global, const LockOptions& held,
                      const auto& begin) {
  const auto failure = cluster.await_result<std::optional<client::Outcome>>(begin);
  if (!failure) return true;
  const auto context = "cannot write the status of " + held.title() + ": ";
  if (const auto* refused = holder::reply_as<lock::Refused>(*failure)) {
    fail(*refused, cli::kFailed, context);
  } else {
    print_error(context + (holder::has_reply(*failure)
                               ? "the lock is no longer held"
                               : why_not_reached(cluster.endpoints(), global.timeout)));
  }
  return false;
}

}  // namespace

CommandOutcome report_end(const CommandEnd& end, const Global& global, const LockedCommand& held) {
  print_end(global.quiet, end, held.command.front(), held.lock.title());
  return holder::outcome_of(end);
}

RunResult run_locked(const Global& global, const LockedCommand& requested, const RunHooks& hooks) {
  const auto plan =
      holder::kill_plan(requested.lock.ttl, requested.kill_after, requested.lock.request.max_hold);
  if (!plan) return {fail(plan.failure())};
  if (const auto found = check_leftovers_found(requested.lock); !found) return {fail(found.failure())};
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return {fail(endpoints.failure())};
  auto guard = start_guard(requested, plan.value());
  if (!guard.started()) return {fail(std::string("cannot start the guard process: ") + std::strerror(errno))};

  ClusterClient cluster(endpoints.value(), requested.lock.ttl,
                        requested.verb + " " + requested.lock.public_command, requested.lock.shown);
  Signals signals(cluster.io());
  const auto attempt = acquire_lock(cluster, signals, global, requested.lock, std::nullopt);
  const auto* granted = base::get_if<Granted>(&attempt.result);
  if (!granted) {
    cluster.close();
    return {exit_code_of(attempt.result, global, requested.lock, /*runs_command=*/true), attempt.end};
  }
  auto held = requested;
  held.lock = held_of(global, requested.lock, *granted);
  SupervisorConfig config{held.lock.title(),
                          {held.lock.ttl, plan.value(), held.warn_when_lost},
                          global.quiet,
                          held.lock.request.max_hold.value_or(lock::Millis(0))};
  config.timing.plan = holder::fit_plan(config.timing, cluster, *granted, net::now());
  auto environment = command_environment(global, cluster, held.lock, granted->token, granted->slots);
  environment.insert(environment.end(), hooks.environment.begin(), hooks.environment.end());
  const bool is_nested = !cli::name_held(cli::environment("LOCKD_HELD"), granted->token.value).empty();
  holder::RunStatus status(
      cluster, {status_names_of(global, held, *granted), granted->token, global.timeout, is_nested});
  const auto write_status = [&](const auto& begin) {
    return !held.writes_status || write_run_status(cluster, global, held.lock, begin);
  };
  if (!write_status([&](const auto& done) { status.write_start(done); })) {
    const CommandOutcome not_started{CommandOutcome::Kind::not_started, cli::kFailed};
    write_status([&](const auto& done) { status.write_outcome(not_started, done); });
    finish(not_started, false, cluster, global, held, *granted);
    return {cli::kFailed};
  }
  if (hooks.on_start) hooks.on_start();
  const auto end =
      supervise(cluster.io(), signals, guard, holder::lease_of(cluster, granted->token, granted->ends_by),
                config, environment);
  // A Ctrl-C or Ctrl-\ that arrives after the command has ended must still end the enclosing script or loop.
  std::optional<int> late;
  signals.handle([&](const Signal& signal) {
    if (signal.number == SIGINT || signal.number == SIGQUIT) late = signal.number;
  });
  auto outcome = report_end(end, global, held);
  if (hooks.on_end) hooks.on_end(cluster, granted->token, outcome);
  const bool has_status = held.writes_status && !outcome.is_lock_lost();
  const bool is_recorded =
      has_status && write_status([&](const auto& done) { status.write_outcome(outcome, done); });
  // The release then turns the record into `lost`.
  if (has_status && !is_recorded && outcome.code == 0)
    outcome = {CommandOutcome::Kind::failed, cli::kUnknownOutcome};
  auto held_end = finish(outcome, is_recorded, cluster, global, held, *granted);
  if (late) held_end = {ended_by(*late)};
  return held_end;
}

}  // namespace lockctl
