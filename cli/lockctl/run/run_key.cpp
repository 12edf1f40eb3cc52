// lockctl run --redis-key: the lock is a key, as with `SET KEY … NX` in Redis.
#include <cerrno>
#include <cstring>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/common/printable.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "cli/lockctl/run/other_locks.hpp"
#include "core/base/duration.hpp"
#include "core/holder/key_lock.hpp"
#include "core/holder/kill_plan.hpp"

namespace lockctl {
namespace {

// The value of the key identifies its holder.
std::string holder_description() {
  char host[256] = {};
  ::gethostname(host, sizeof host - 1);
  return "lockctl run at " + std::string(host) + ":" + std::to_string(::getpid());
}

holder::KeyLock::Config key_config_of(const Global& global, const LockOptions& options,
                                      const ClusterClient& cluster) {
  holder::KeyLock::Config config{global.full_name(options.name), holder_description(), global.timeout,
                                 options.no_wait, options.wait};
  for (const auto& [id, ancestry] : cluster.ancestry())
    config.ancestors.insert(config.ancestors.end(), ancestry.sessions.begin(), ancestry.sessions.end());
  if (!options.wait) config.on_wait = [&global] { hint_if_timeout_mistaken(global); };
  return config;
}

int report_key_held(const Global& global, const LockOptions& options, ClusterClient& cluster) {
  auto why = "key " + options.name + " was not acquired";
  if (options.wait) why += " within " + base::format_duration(*options.wait);
  why += ": another client has set it";
  const lock::Query query = lock::GetKeys{lock::only(global.full_name(options.name))};
  const auto read = cluster.ask(query, global.timeout);
  if (const auto* found = holder::reply_as<lock::Keys>(read.outcome); found && !found->keys.empty()) {
    const auto& view = found->keys.front();
    why += " to '" + cli::printable(view.value.view().substr(0, 100)) + "'";
    if (view.left) why += "; it expires in " + format_rounded(*view.left);
  }
  print_notice(global.quiet, why);
  return options.timeout_code;
}

// Returns nullopt if the key was acquired, and otherwise the exit code.
std::optional<int> acquire_key(holder::KeyLock& key, const Global& global, const LockOptions& options,
                               ClusterClient& cluster, Signals& signals) {
  using Kind = holder::KeyResult::Kind;
  int first_signal = 0;
  signals.handle([&](const Signal& signal) {
    if (first_signal != 0 || !signal.ends_wait()) return;
    first_signal = signal.number;
    key.interrupt();
  });
  const auto result = cluster.await_result<holder::KeyResult>([&](const auto& done) { key.acquire(done); });
  signals.handle(nullptr);
  switch (result.kind) {
    case Kind::acquired:
      return std::nullopt;
    case Kind::held:
      return report_key_held(global, options, cluster);
    case Kind::deadlock:
      return fail("deadlock: the enclosing `lockctl run` holds key " + options.name +
                      ", and key locks are not re-entrant",
                  cli::kDeadlock);
    case Kind::session_lost:
      return fail("the session expired before the command could start; try again", cli::kFailed);
    case Kind::interrupted:
      return ended_by(first_signal);
    case Kind::failed:
      break;
  }
  return conclude(global, {"run", {}, {}, lock::Consistency::linearizable, cli::kFailed}, cluster,
                  result.outcome, [](const lock::Reply& reply) { return unexpected(reply); });
}

}  // namespace

int run_with_key(const Global& global, const LockedCommand& requested) {
  const auto plan = holder::kill_plan(requested.lock.ttl, requested.kill_after);
  if (!plan) return fail(plan.failure());
  if (const auto found = check_leftovers_found(requested.lock); !found) return fail(found.failure());
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure());
  auto guard = start_guard(requested, plan.value());
  if (!guard.started()) return fail(std::string("cannot start the guard process: ") + std::strerror(errno));

  ClusterClient cluster(endpoints.value(), requested.lock.ttl,
                        requested.verb + " " + requested.lock.public_command);
  Signals signals(cluster.io());
  holder::KeyLock key(cluster, cluster.loop(), key_config_of(global, requested.lock, cluster));
  if (const auto code = acquire_key(key, global, requested.lock, cluster, signals))
    return cluster.close(), *code;
  const SupervisorConfig config{
      requested.lock.name, {requested.lock.ttl, plan.value(), requested.warn_when_lost}, global.quiet};
  // lockctl's subcommands cannot address a key as a lock, so the environment names no lock.
  LockOptions nameless = requested.lock;
  nameless.locks.clear();
  auto environment = command_environment(global, cluster, nameless, key.token());
  environment.emplace_back("LOCKD_LOCK");
  const auto end = supervise(cluster.io(), signals, guard, key.lease(), config, environment);
  const bool was_held = cluster.await_result<bool>([&](const auto& done) { key.release(end, done); });
  const int code = exit_code_of(report_end(end, global, requested));
  if (was_held || end.lost || end.exec_error != 0) return code;
  print_error("key " + requested.lock.name + " was lost before the command exited", cli::kLost);
  return cli::kLost;
}

}  // namespace lockctl
