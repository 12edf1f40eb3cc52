// lockctl run: acquires the lock, runs the command and releases the lock.
#include "core/holder/verbs/run.hpp"

#include <algorithm>

#include "cli/lockctl/args/call_action.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/run/local_process.hpp"
#include "cli/lockctl/run/name_hints.hpp"
#include "cli/lockctl/run/run_redlock.hpp"
#include "cli/lockctl/run/verbs.hpp"
#include "core/holder/verbs/run_key.hpp"

namespace lockctl {
namespace {

constexpr const char* kRunHelp = R"(
Acquire the lock NAME, run the command, and release the lock when the command exits. Without -n or
-w, lockctl waits until the lock is free. `lockctl status NAME` shows the holder and the waiters.

lockctl renews the lease while the command runs. If it cannot, or if lockctl itself is killed, the
command and all its descendants get SIGTERM and then SIGKILL before the lease expires.

When the command exits by itself, the lock is kept until its background processes have ended too.
A process that has started its own session, as with setsid, is a daemon, and is left alone.

The command keeps the terminal, and signals sent to lockctl are forwarded to it. Ctrl-C ends both
and the calling script. Ctrl-Z suspends both; the lease is not renewed while they are suspended.

Locks are re-entrant: a command that runs under `lockctl run`, `lockctl elect` or a shell that used
`acquire --while-pid` gets the same lock at once. Sibling commands wait for each other. A request
that would deadlock is refused, and the cycle is printed.

Other clients see the name of the program, but not its arguments unless --show-args is given.

Examples:
  # Wait for the lock, run the command, release the lock
  lockctl run deploy -- ./deploy.sh

  # Exit with 124 at once if the lock is held
  lockctl run -n deploy -- ./deploy.sh

  # Wait at most two minutes, and exit with 0 on a timeout
  lockctl run -w 2m -E 0 nightly -- ./job

  # Run a shell command line, as with flock -c
  lockctl run deploy -c 'make | tee log'

  # Record the state and the outcome, for `lockctl status deploy --wait`
  lockctl run --status deploy -- ./deploy.sh

  # Leave a server running that does not start its own session, as with flock -o
  lockctl run --leave-running restart -- ./start-server

  # Share the lock with other readers
  lockctl run -s docs -- ./read

  # Allow at most three holders across all machines
  lockctl run -S 3 license -- ./tool

  # Acquire two locks atomically: src shared, dst exclusive
  lockctl run src:s,dst -- ./copy

  # Acquire a free member of a pool (see `lockctl pool`) by its label; LOCKD_LOCK names it
  lockctl run --pool rigs --label gpu=a100 -- ./test

  # Acquire the first free lock of a list
  lockctl run --any gpu1,gpu2,gpu3 -- ./train

  # Acquire two of the names that match a pattern and have a status record
  lockctl status gpu1 --set ready -t 365d
  lockctl status gpu2 --set ready -t 365d
  lockctl run --any '2/gpu*' -- ./train

  # Use a lease of one minute, and allow 10 seconds between SIGTERM and SIGKILL
  lockctl run -t 60s -k 10s db -- ./migrate

  # Keep only the newest waiter; the one that it replaces exits with 124
  lockctl run --queue newest build -- make

  # Stop the running deployment, which exits with 122, and start when it has ended
  lockctl run --preempt deploy -- ./deploy.sh

  # Run under the lock that an earlier job took with `acquire --owner`; fail if that has ended
  lockctl run --owner "$CI_PIPELINE_ID" production -- ./migrate

  # Share a lock with Redis clients that use SET jobs:nightly VALUE NX
  lockctl run --redis-key jobs:nightly -- ./job

Exit codes:
  The exit code of the command (128+N if signal N ended it), or:
  120  Outcome unknown: the cluster became unreachable during the request, or --status could not
       record a success
  121  Deadlock
  122  The lock was lost while the command ran, or a newer --preempt replaced this request
  123  The endpoints belong to different clusters
  124  The lock was not acquired (-n, -w or --queue newest); -E changes this code
  125  The command was not started: usage error, refused request or unreachable cluster
  126  The command is not executable
  127  The command was not found

Environment:
  lockctl sets these variables for the command:
  LOCKD_LOCK       The acquired lock names, separated by commas (not with --redis-key)
  LOCKD_TOKEN      The fencing token (not with --red)
  LOCKD_SLOT       With -S N: a number from 0 to N-1 that no other holder has
  LOCKD_HELD       All enclosing locks and their tokens, as in `a=7 b=9` (no Redis keys)
  LOCKD_ENDPOINTS  The servers, for a nested lockctl; LOCKD_NS is passed on too
  LOCKD_SESSIONS   With LOCKD_SESSION and LOCKD_PID: lets a nested lockctl re-acquire the lock)";

struct RunFlags {
  LockedCommandFlags run;
  std::string on_lost = "kill";
  bool red = false;
  bool status = false;
  std::string redis_key, owner;

  void declare(Flags& flags) {
    run.lock.declare(flags, LockedCommandFlags::kTtlAbout);
    flags.value("--owner", owner, "ID", "Re-acquire the hold that `acquire --owner` has taken");
    flags.value("--redis-key", redis_key, "KEY",
                "Instead of NAME, lock a key as Redis clients do with SET NX");
    flags.toggle("--red", red, "Lock a majority of clusters (Redlock): --endpoints 'A,B;C;D'");
    run.lock.declare_names(flags, {"--redis-key"});
    flags.section("Options");
    flags.toggle("--status", status,
                 "Write the status record: running, then done or failed with the exit code");
    run.declare(flags);
    flags.value("--on-lost", on_lost, "kill|warn",
                "Kill the command or only warn on lock loss (default: kill)");
  }

  Action read(const Global& global) const {
    read_one_of("--on-lost", on_lost, {"kill", "warn"});
    if (red && (!run.lock.any.empty() || !run.lock.pool.empty()))
      throw UsageError(
          "--red cannot be used with --any or --pool: each cluster could choose a different lock");
    if (status && (red || !redis_key.empty()))
      throw UsageError("--status cannot be used with --red or --redis-key: such a lock has no status record");
    const auto& lock = run.lock;
    if ((!owner.empty() || lock.preempts) && (red || !redis_key.empty()))
      throw UsageError("--owner and --preempt cannot be used with --red or --redis-key");
    if (!owner.empty() && (lock.preempts || !lock.token.empty() || !lock.any.empty() || !lock.pool.empty()))
      throw UsageError(
          "--owner cannot be used with --token, --preempt, --any or --pool; name the lock that the owner "
          "holds");
    check_owner(owner);
    if (!redis_key.empty()) return read_key(global);
    auto command = run.read("run", global);
    command.lock.shown_owner = owner;
    command.writes_status = status;
    const auto is_exclusive = [](const lock::Wanted& one) {
      return base::holds_alternative<lock::Exclusive>(one.mode);
    };
    if (status && std::ranges::none_of(command.lock.locks, is_exclusive))
      throw UsageError("--status requires an exclusive lock, because a name has only one status record");
    command.warn_when_lost = on_lost == "warn";
    Action action = [global, command, red = red] {
      print_name_hints(global, command.lock);
      if (red) return run_redlock(global, command);
      LocalProcess process(global);
      return holder::run_locked(process, global, command, {}).run().code;
    };
    return red ? action : action_with_call(command, action);
  }

 private:
  // A key has one holder and no wait queue.
  Action read_key(const Global& global) const {
    const auto& lock = run.lock;
    if (!lock.name.empty() || !lock.any.empty() || !lock.pool.empty() || red)
      throw UsageError("--redis-key cannot be used with a lock name, --any, --pool or --red");
    if (lock.shared || !lock.permits.empty() || lock.barge || !lock.queue.empty() || !lock.max_hold.empty() ||
        !lock.lock_delay.empty() || !lock.token.empty() || !lock.request.note.empty())
      throw UsageError(
          "--redis-key cannot be used with -s, -S, --barge, --queue, --max-hold, --lock-delay, --token "
          "or --note: a key has one holder and no wait queue");
    if (global.full_name(redis_key).size() > lock::kKeyBytesMax)
      throw UsageError("--redis-key: the key is longer than " + std::to_string(lock::kKeyBytesMax) +
                       " bytes");
    auto flags = run;
    flags.lock.name = "key";
    auto command = flags.read("run", global);
    command.warn_when_lost = on_lost == "warn";
    command.lock.name = redis_key;
    command.lock.locks = {{redis_key, lock::Exclusive{}}};
    return [global, command] {
      LocalProcess process(global);
      return holder::run_with_key(process, global, command).run();
    };
  }
};

}  // namespace

Verb run_verb() {
  return {.name = "run",
          .about = "Run a command while holding a lock",
          .help = kRunHelp,
          .declare = declare<RunFlags>,
          .names_lock = true};
}

}  // namespace lockctl
