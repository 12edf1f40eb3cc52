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

RunResult finish(const CommandEnd& end, ClusterClient& cluster, const Global& global,
                 const LockedCommand& held, const Granted& granted) {
  using holder::Release;
  const auto release = cluster.await_result<Release>(
      [&](const auto& done) { holder::release_hold(cluster, granted.grant, end, done); });
  if (release == Release::not_held) {
    ClusterClient client(cluster.endpoints(), kSessionTtl, held.verb);
    client.await([&](const holder::Done& done) {
      holder::confirm_break(client, full_names_of(global, held.lock, granted).front(), granted.token, done);
    });
  } else if (release == Release::unreachable && !end.lost) {
    print_error("cannot release " + held.lock.title() +
                ": the cluster is unreachable; the lock expires with its " + format_rounded(held.lock.ttl) +
                " lease");
  }
  const RunResult result{code_of(end, global, held), holder::run_end_of(end, release)};
  if (result.end != RunEnd::lost || end.lost) return result;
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

int code_of(const CommandEnd& end, const Global& global, const LockedCommand& held) {
  if (end.exec_error != 0) return code_of_exec_error(held.command.front(), end.exec_error);
  print_leftovers(global.quiet, end, held.lock.title());
  return end.lost ? cli::kLost : exit_code_of(end.exit);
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
    const CommandEnd not_started{.exit = {cli::kFailed}};
    write_status([&](const auto& done) { status.write_outcome(not_started, cli::kFailed, done); });
    finish(not_started, cluster, global, held, *granted);
    return {cli::kFailed};
  }
  if (hooks.on_start) hooks.on_start();
  auto end = supervise(cluster.io(), signals, guard,
                       holder::lease_of(cluster, granted->token, granted->ends_by), config, environment);
  // A Ctrl-C or Ctrl-\ that arrives after the command has ended must still end the enclosing script or loop.
  std::optional<int> late;
  signals.handle([&](const Signal& signal) {
    if (signal.number == SIGINT || signal.number == SIGQUIT) late = signal.number;
  });
  if (hooks.on_end && end.exec_error == 0 && !end.lost) hooks.on_end(cluster, granted->token, end);
  const int code = end.exec_error != 0 ? code_of_exec_error(end.exec_error) : end.exit.code;
  const bool is_recorded =
      end.lost || write_status([&](const auto& done) { status.write_outcome(end, code, done); });
  // The release then turns the record into `lost`.
  if (!is_recorded && code == 0) end.exit.code = cli::kUnknownOutcome;
  auto held_end = finish(end, cluster, global, held, *granted);
  if (late) held_end = {ended_by(*late)};
  return held_end;
}

}  // namespace lockctl
