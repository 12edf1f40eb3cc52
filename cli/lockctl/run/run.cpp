// lockctl run: acquires the lock, runs the command and releases the lock.
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/run/run_locked.hpp"
#include "cli/lockctl/run/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kRunHelp = R"(
  lockctl run deploy -- ./deploy.sh              wait for the lock, run, give it back
  lockctl run -n deploy -- ./deploy.sh           exit with 124 at once if somebody holds it
  lockctl run -w 2m -E 0 nightly -- ./job        wait at most two minutes, and then call it a success
  lockctl run -t 60s -k 10s db -- ./migrate      a lease of a minute; TERM, and KILL ten seconds later
  lockctl run -s docs -- ./read                  together with others that hold it shared
  lockctl run -S 3 licence -- ./tool             at most three at a time, on all machines together
  lockctl run from,to:s -- ./copy                both or none: `from` exclusive, `to` shared
  lockctl run --any gpu1,gpu2,gpu3 -- ./train    the first that is free; LOCKD_LOCK tells which
  lockctl run --any '2/gpu*' -- ./train          two of those with a record: status gpu1 --set ready -t 365d
  lockctl run deploy -c 'make | tee log'         a line for the shell, as flock has it
  lockctl run --redis-key jobs:nightly -- ./job  the lock of programs that think they speak with Redis
  lockctl run --queue newest build -- make       who waits longer than the newest is sent away with 124

A command that runs under the `lockctl run` or `elect` that took the names goes in at once; so does one that
shows the token of an `acquire` (--token), or runs below the shell that took them with --while-pid. Commands
side by side wait for one another. Who would wait for ever since others wait for him is refused with 121 and
told the cycle. --lock-delay keeps others away for a while after an end that was not clean (a lease ran out,
--max-hold was over).

The command sees LOCKD_LOCK, LOCKD_TOKEN (the fencing token), LOCKD_SLOT (with -S N: a number from 0 to N-1
that no other holder has), LOCKD_HELD, LOCKD_ENDPOINTS, and LOCKD_SESSIONS, LOCKD_SESSION and LOCKD_PID, by
which a lockctl below knows what it runs under; with --redis-key no LOCKD_LOCK and LOCKD_HELD. The lease is
renewed while it runs. If it can't be, the command and all that it started get TERM and then KILL before the
lease ends at the servers, also when lockctl itself was killed; lockctl then exits with 122. What the command
leaves behind when it ends gets TERM, and KILL after the kill-after, before the lock is given back.

Terminal, pipeline and script treat lockctl and its command as one job: it reads what is typed, Ctrl-C ends
both and the script around them, Ctrl-Z stops both. The lease is not renewed while they are stopped. Signals
sent to lockctl alone are passed on.

Who asks for the lock, and who reads its status or audit trail, sees the program's name. Its arguments, which
may be secret, are told with --show-args only, or for all commands with LOCKD_SHOW_ARGS=1.)";

struct RunFlags {
  LockedCommandFlags run;
  std::string on_lost = "kill";
  bool red = false;
  std::string redis_key;

  void declare(Flags& flags) {
    flags.value("--redis-key", redis_key, "KEY",
                "Instead of NAME: the lock that clients of Redis take by SET KEY … NX");
    run.lock.declare(flags, "The lease, renewed while the command runs (15s)", {"--redis-key"});
    run.declare(flags);
    flags.value("--on-lost", on_lost, "kill|warn",
                "kill the command when the lock is lost, or warn and let it run");
    flags.toggle("--red", red, "Of a majority of independent clusters: --endpoints A,B;C,D;E,F");
  }

  Action read(const Global& global) const {
    read_one_of("--on-lost", on_lost, {"kill", "warn"});
    if (red && !run.lock.any.empty())
      throw UsageError("--red and --any contradict each other: every cluster would choose for itself");
    if (!redis_key.empty()) return read_key(global);
    auto command = run.read("run", global);
    command.warn_when_lost = on_lost == "warn";
    return [global, command, red = red] {
      return red ? run_redlock(global, command) : run_locked(global, command).code;
    };
  }

 private:
  // A key has one holder and no wait queue.
  Action read_key(const Global& global) const {
    const auto& lock = run.lock;
    if (!lock.name.empty() || !lock.any.empty() || red)
      throw UsageError("--redis-key stands in the place of a name, of --any and of --red");
    if (lock.shared || !lock.permits.empty() || lock.barge || !lock.queue.empty() || !lock.max_hold.empty() ||
        !lock.lock_delay.empty() || !lock.token.empty() || !lock.request.note.empty())
      throw UsageError(
          "--redis-key goes with -n, -w, -t, -E, -k and --on-lost alone: a key has one holder and no line");
    if (global.full_name(redis_key).size() > lock::kKeyBytesMax)
      throw UsageError("--redis-key: a key has at most " + std::to_string(lock::kKeyBytesMax) + " bytes");
    auto flags = run;
    flags.lock.name = "key";
    auto command = flags.read("run", global);
    command.warn_when_lost = on_lost == "warn";
    command.lock.name = redis_key;
    command.lock.locks = {{redis_key, lock::Exclusive{}}};
    return [global, command] { return run_with_key(global, command); };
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
