// lockctl acquire: acquires a detached hold, which outlives this process and is identified by its token.
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <sys/syscall.h>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/announced_holds.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/run/acquire_lock.hpp"
#include "cli/lockctl/run/lease_renewer.hpp"
#include "cli/lockctl/run/name_hints.hpp"
#include "cli/lockctl/run/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kAcquireHelp = R"(
Acquire the lock NAME and print its fencing token. The lock stays held after lockctl exits, until
`lockctl release` is called with the token or the lease expires. Extend the lease with
`lockctl renew`, or use --while-pid. Without -n or -w, lockctl waits until the lock is free.

Standard output is only the token. With --any or --pool, a space and the acquired names follow it.

Examples:
  # Hold a lock for at most five minutes, and release it earlier
  token=$(lockctl acquire -t 5m deploy)
  lockctl release deploy --token "$token"

  # Hold a lock until this shell exits, like `flock 9` in a script
  token=$(lockctl acquire --while-pid $$ deploy)

  # Share the lock with other readers
  token=$(lockctl acquire -s docs)

  # Acquire two locks atomically: src shared, dst exclusive
  token=$(lockctl acquire src:s,dst)

  # Acquire a free member of a pool (see `lockctl pool`), and release it
  read -r token rig < <(lockctl acquire --pool rigs)
  lockctl release "$rig" --token "$token"

  # Acquire the first free lock of a list
  read -r token gpu < <(lockctl acquire --any gpu1,gpu2)

Exit codes:
  0    The lock was acquired
  2    Usage error
  120  Outcome unknown: the lock may be held until its lease expires
  121  Deadlock
  123  The endpoints belong to different clusters
  124  The lock was not acquired (-E changes this code), or no server was reachable
  125  Other failure, such as a missing permission or an exceeded quota

JSON output:
  name, token, ttl_ms
  names  With --any or --pool: the acquired names
  slots  With -S N: for each name, a number from 0 to N-1 that no other holder has)";

struct Acquire {
  LockOptions lock;
  std::optional<int> while_pid;
};

// A client that may see one name of the hold must not learn another from the holder's description.
std::string description_of(const Acquire& acquire) {
  const bool is_single = acquire.lock.locks.size() == 1 && !acquire.lock.is_for_members();
  return is_single ? "acquire " + acquire.lock.name : "acquire";
}

// Acquires the lock and closes the session. A grant remains as a detached hold.
AcquireResult take(const Global& global, const Acquire& acquire, const std::vector<std::string>& endpoints,
                   base::ClusterId& where, lock::DetachedEntry& entry) {
  ClusterClient cluster(endpoints, kSessionTtl, description_of(acquire), acquire.lock.shown);
  Signals signals(cluster.io());
  auto acquired = acquire_lock(cluster, signals, global, acquire.lock, acquire.lock.ttl).result;
  where = cluster.driver().cluster();
  if (const auto* granted = base::get_if<Granted>(&acquired))
    entry = {cluster.driver().session().value_or(lock::SessionId()), granted->sequence};
  cluster.close();
  return acquired;
}

// Under `lockctl run`, only a process below that run may be watched: a re-acquired hold ends with the run.
bool may_watch(pid_t process) {
  const char* text = std::getenv("LOCKD_PID");
  const int run = text ? std::atoi(text) : 0;
  return run <= 0 || runs_below(process, run).value_or(true);
}

void release_hold(const Acquire& acquire, const DetachedHold& hold) {
  ClusterClient cluster(hold.endpoints, kSessionTtl, description_of(acquire));
  cluster.await(
      [&](const holder::Done& done) { holder::release_entry(cluster, hold, holder::kCleanupTimeout, done); });
}

std::string json_of_hold(const Global& global, const LockOptions& held, const Granted& granted) {
  std::vector<std::string> names;
  for (const auto& name : granted.names) names.push_back(global.short_name(name));
  std::map<std::string, std::uint32_t> slots;
  for (const auto& [name, slot] : granted.slots) slots[global.short_name(name)] = slot;
  return json_object(
      {{"name", held.name}, {"token", granted.token.value}, {"ttl_ms", std::int64_t{held.ttl.count()}}},
      names, slots);
}

std::string text_of(const LockOptions& held, const Granted& granted) {
  return std::to_string(granted.token.value) + (granted.names.empty() ? "" : " " + held.title()) + "\n";
}

int execute(const Global& global, const Acquire& acquire) {
  print_name_hints(global, acquire.lock);
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  // The pidfd is opened first, so that reuse of the pid cannot matter from here on.
  int watched = -1;
  OwnerChain owners;
  if (acquire.while_pid) {
    watched = static_cast<int>(::syscall(SYS_pidfd_open, *acquire.while_pid, 0));
    if (watched < 0) {
      return fail("--while-pid " + std::to_string(*acquire.while_pid) + ": " + std::strerror(errno) +
                      "; use the PID of a running process, such as $$",
                  cli::kUsage);
    }
    if (!may_watch(*acquire.while_pid)) {
      return fail(
          "--while-pid " + std::to_string(*acquire.while_pid) +
              ": the process is not a descendant of the enclosing lockctl; use one that is, such as $$",
          cli::kUsage);
    }
    owners = find_owner_chain(*acquire.while_pid);
  }
  base::ClusterId where;
  lock::DetachedEntry own;
  const auto acquired = take(global, acquire, endpoints.value(), where, own);
  const auto* granted = base::get_if<Granted>(&acquired);
  if (!granted) return exit_code_of(acquired, global, acquire.lock, /*runs_command=*/false);
  // The hold is announced before this process exits, so that the next command finds it.
  const auto announced = announce_hold(owners, {where, granted->token});
  const auto held = held_of(global, acquire.lock, *granted);
  const auto name = full_name_of(global, held, *granted);
  const DetachedHold hold{
      {name, granted->token, held.ttl, own, granted->entries > 1}, endpoints.value(), watched, announced};
  if (watched >= 0 && !start_lease_renewer(hold)) {
    const std::string why = std::strerror(errno);
    release_hold(acquire, hold);
    return fail("cannot start the process that renews the lease: " + why, cli::kFailed);
  }
  // If the token cannot be written, the hold must be released here, because no caller could do it.
  ::signal(SIGPIPE, SIG_IGN);
  if (print(global.output == Output::json ? json_of_hold(global, held, *granted) : text_of(held, *granted)))
    return cli::kYes;
  const std::string why = std::strerror(errno);
  release_hold(acquire, hold);
  return fail("cannot write the token to standard output: " + why + "; " + held.name +
                  (granted->entries > 1 ? " is still held by the outer lockctl" : " was released"),
              cli::kFailed);
}

struct AcquireFlags {
  LockFlags lock;
  std::optional<int> while_pid;

  void declare(Flags& flags) {
    flags.value("--while-pid", while_pid, "PID", "Renew the lease until this process exits, then release");
    lock.declare(flags, "Lease: the lock expires after this time (default: 60s)");
    lock.declare_names(flags);
  }
  Action read(const Global& global) const {
    if (while_pid && *while_pid < 1)
      throw UsageError("--while-pid: invalid PID; use the PID of a running process, such as $$");
    return action_for(global, Acquire{lock.read(global, "60s"), while_pid});
  }
};

}  // namespace

Verb acquire_verb() {
  return {.name = "acquire",
          .about = "Acquire a lock and print its fencing token",
          .help = kAcquireHelp,
          .declare = declare<AcquireFlags>,
          .names_lock = true};
}

}  // namespace lockctl
