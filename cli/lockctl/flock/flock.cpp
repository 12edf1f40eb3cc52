// lockctl flock: flock(1) with a lock of the cluster behind the kernel's.
//
// A caller never waits for the cluster while it has the kernel's lock. The renewer of the previous holder
// needs that lock to learn that its work is over, and so the two would wait for each other. The caller
// therefore takes the kernel's lock, gives it up, acquires the cluster's, and takes the kernel's again. Local
// callers then wait in the cluster's queue like any others.
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <thread>
#include <unistd.h>

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/held.hpp"
#include "cli/common/inherited.hpp"
#include "cli/common/procfs.hpp"
#include "cli/common/spawn.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/feature_level.hpp"
#include "cli/lockctl/flock/file_renewer.hpp"
#include "cli/lockctl/flock/flock_arguments.hpp"
#include "cli/lockctl/flock/verbs.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/acquire_lock.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "cli/lockctl/run/public_command.hpp"
#include "core/holder/detached_hold.hpp"

namespace lockctl {
namespace {

constexpr const char* kFlockHelp = R"(
Lock a file as flock(1) does, and the same path on every other machine of the cluster:

  lockctl flock [OPTIONS] FILE COMMAND [ARG...]
  lockctl flock [OPTIONS] FILE -c LINE
  lockctl flock [OPTIONS] FD

The cluster's lock lasts as long as the kernel's: until `flock -u`, or until every process that has
inherited the descriptor has closed it. If the lease cannot be renewed, those processes and their
descendants get SIGTERM and then SIGKILL before it ends. Without -n or -w, lockctl waits through an
outage of the cluster. Called through a link named `flock`, lockctl runs this subcommand.

Examples:
  # Skip this run of a cron job if one is active on any machine
  lockctl flock -n /tmp/backup.lock ./backup.sh

  # Hold a lock for the rest of a script
  exec 9>/tmp/deploy.lock
  lockctl flock 9 || exit

  # Exclude `lockctl run deploy` too
  lockctl flock --name deploy /tmp/deploy.lock ./deploy.sh

Exit codes:
  The command's own, or 128+N if signal N ended it, or:
  1    The lock is held, with -n or -w (-E changes this code)
  64   Usage error
  65   The descriptor is not open, or its file cannot be locked
  66   The file cannot be opened; 73 if the file system is full or read-only
  69   The command cannot be executed
  71   The cluster is unreachable or refuses the request; 125 with `-E 71`
  122  The lock was lost, and the command was stopped

Environment:
  The command gets LOCKD_LOCK, LOCKD_TOKEN, LOCKD_HELD and LOCKD_SESSIONS, as under `lockctl run`.)";

// One call. Each step returns an exit code if the call ends there.
class Flock {
 public:
  Flock(const Global& global, FlockArguments arguments) : global_(global), arguments_(std::move(arguments)) {}

  int run() {
    auto failure = open_file();
    if (!failure) failure = change_lock();
    if (failure == failed_code()) lock_locally();
    if (failure) return *failure;
    if (arguments_.is_verbose) {
      const auto seconds = std::chrono::duration<double>(net::now() - begun_).count();
      print("flock: getting lock took " + std::to_string(seconds) + " seconds\n" +
            (arguments_.command.empty() ? "" : "flock: executing " + arguments_.command.front() + "\n"));
    }
    return arguments_.command.empty() ? cli::kYes : run_command();
  }

 private:
  using Failure = std::optional<int>;

  // A script must be able to tell a conflict from every other failure.
  int failed_code() const { return arguments_.conflict_code == EX_OSERR ? int{cli::kFailed} : EX_OSERR; }
  std::string subject() const {
    return arguments_.descriptor ? std::to_string(descriptor_) : arguments_.file;
  }

  std::optional<base::Duration> time_left() const {
    if (!arguments_.wait) return std::nullopt;
    return std::max(*arguments_.wait - (net::now() - begun_), base::Duration(0));
  }

  int conflict() const {
    if (arguments_.is_verbose)
      print_error(arguments_.wait == base::Duration(0) ? "failed to get lock"
                                                       : "timeout while waiting to get lock");
    return arguments_.conflict_code;
  }

  int fail_to_lock(int error) const {
    return fail(subject() + ": " + std::strerror(error),
                error == ENOLCK || error == ENOMEM ? failed_code() : EX_DATAERR);
  }

  // Many scripts do not check the result of `flock 9`. They must still exclude each other on this machine.
  void lock_locally() const {
    if (!arguments_.descriptor || arguments_.wait || !arguments_.command.empty()) return;
    finish_messages();
    lock_file(descriptor_, arguments_.mode, std::nullopt);
  }

  Failure open_file() {
    const char* file = arguments_.file.c_str();
    descriptor_ =
        arguments_.descriptor ? *arguments_.descriptor : ::open(file, O_RDONLY | O_NOCTTY | O_CREAT, 0666);
    if (arguments_.descriptor)
      return ::fcntl(descriptor_, F_GETFD) < 0 ? Failure(fail_to_lock(errno)) : std::nullopt;
    if (descriptor_ < 0 && errno == EISDIR) descriptor_ = ::open(file, O_RDONLY | O_NOCTTY);
    if (descriptor_ >= 0) return std::nullopt;
    const int error = errno;
    const int code = error == ENOMEM || error == EMFILE || error == ENFILE ? failed_code()
                     : error == EROFS || error == ENOSPC                   ? EX_CANTCREAT
                                                                           : EX_NOINPUT;
    return fail("cannot open lock file " + arguments_.file + ": " + std::strerror(error), code);
  }

  Failure change_lock() {
    if (cli::procfs() < 0)
      return fail("/proc does not show this process; mount it with `mount -t proc proc /proc`",
                  failed_code());
    const auto path = path_of(descriptor_);
    if (path.empty())
      return fail(subject() + " is a pipe or a socket; lock a file or a directory", EX_DATAERR);
    name_ = !arguments_.name.empty()
                ? arguments_.name
                : lock_name_of(path, lock::Limits().name_bytes - global_.full_name("").size());
    const auto held = lock_of(::getpid(), descriptor_).mode;
    if (arguments_.mode > held) return acquire();
    // The lock stays or becomes weaker, so its renewer only has to follow.
    if (const int error = lock_file(descriptor_, arguments_.mode)) return fail_to_lock(error);
    const auto renewed = held == FileLockMode::none ? std::vector<RenewedFileLock>() : settle();
    if (arguments_.mode == FileLockMode::none) return std::nullopt;
    if (!arguments_.name.empty() && !renewed.empty() &&
        std::ranges::none_of(renewed, &RenewedFileLock::has_name))
      return fail("descriptor " + subject() + " is locked under another name; use one file for each name",
                  EX_USAGE);
    const auto is_enough = [&](const RenewedFileLock& one) { return one.mode >= arguments_.mode; };
    return std::ranges::any_of(renewed, is_enough) ? std::nullopt : acquire();
  }

  std::vector<RenewedFileLock> settle() const {
    return settle_renewers(descriptor_, global_.full_name(name_));
  }

  Failure acquire() {
    auto endpoints = find_endpoints(global_);
    if (!endpoints) return fail(endpoints.failure(), failed_code());
    endpoints_ = std::move(endpoints).value();
    for (;;) {
      if (const auto failure = await_local_holders()) return failure;
      const auto acquired = acquire_in_cluster();
      const auto* granted = base::get_if<Granted>(&acquired);
      if (granted == nullptr) return report(acquired);
      // Older levels ignore the pin, so a `release` of the outer entry could end this one.
      if (granted->entries > 1 &&
          require_level(global_, lock::Consistency::linearizable, base::kLevelFifth) != cli::kYes)
        return give_up(granted->grant), failed_code();
      // Only a program that knows nothing of the cluster keeps the kernel's lock now.
      const base::Duration limit = std::min<base::Duration>(std::chrono::seconds(1), arguments_.ttl / 8);
      const int error = lock_file(descriptor_, arguments_.mode, limit);
      if (error == 0 && stop_signal() == 0 && net::now() < granted->grant.deadline)
        return protect(granted->grant);
      give_up(granted->grant);
      if (stop_signal() != 0) return ended_by(stop_signal());
      if (error != 0 && error != EWOULDBLOCK) return fail_to_lock(error);
      if (error != 0 && time_left() == base::Duration(0)) return conflict();
    }
  }

  Failure await_local_holders() {
    int error = lock_file(descriptor_, arguments_.mode, time_left());
    // NFS grants an exclusive lock only on a description that can write.
    if ((error == EBADF || error == EIO) && !arguments_.descriptor) {
      const int writable = open_again(descriptor_, O_RDWR);
      if (writable >= 0 && ::dup2(writable, descriptor_) >= 0)
        error = lock_file(descriptor_, arguments_.mode, time_left());
      ::close(writable);
    }
    // The last holder's renewer has the lock for an instant.
    if (error == EWOULDBLOCK) error = (settle(), lock_file(descriptor_, arguments_.mode));
    if (error != 0) return error == EWOULDBLOCK ? conflict() : fail_to_lock(error);
    unlock_file(descriptor_);
    return std::nullopt;
  }

  LockOptions options_for(std::optional<base::Duration> wait) const {
    LockOptions options;
    options.name = name_;
    options.locks = {
        {name_, arguments_.mode == FileLockMode::shared ? lock::Mode(lock::Shared{}) : lock::Exclusive{}}};
    options.no_wait = wait == base::Duration(0);
    if (!options.no_wait) options.wait = wait;
    options.ttl = arguments_.ttl;
    options.request.note = arguments_.note;
    options.request.is_pinned = true;
    return options;
  }

  LockAttempt request(std::optional<base::Duration> wait) {
    Global global = global_;
    // flock is silent while it waits, and cron mails any output.
    global.quiet =
        global.quiet || !(arguments_.is_verbose || (stderr_is_terminal() && wait != base::Duration(0)));
    if (arguments_.wait > base::Duration(0))
      global.timeout =
          std::min(global.timeout, std::max<base::Duration>(*time_left(), std::chrono::seconds(1)));
    const auto& command = arguments_.command;
    ClusterClient cluster(endpoints_, kSessionTtl,
                          command.empty() ? "flock" : "flock " + program_name(command));
    Signals signals(cluster.io());
    auto attempt = acquire_lock(cluster, signals, global, options_for(wait), arguments_.ttl);
    if (!base::holds_alternative<OutcomeUnknown>(attempt.result)) cluster.close();
    ancestry_ = cluster.ancestry();
    if (const auto* granted = base::get_if<Granted>(&attempt.result))
      ancestry_[cluster.driver().cluster()].tokens.push_back(granted->token);
    return attempt;
  }

  // A free lock is granted however short the wait is. A held one may belong to a local script that has just
  // ended.
  LockAttempt request_in_time() {
    if (!arguments_.wait) return request(std::nullopt);
    auto first = request(base::Duration(0));
    if (!base::holds_alternative<NotInTime>(first.result)) return first;
    settle();
    return request(time_left());
  }

  AcquireResult acquire_in_cluster() {
    holder::Election backoff(/*has_timeout=*/false);
    for (bool is_reported = false;;) {
      auto attempt = request_in_time();
      const auto pause = backoff.pause_after(attempt.end, {});
      if (pause && stop_signal() != 0) return Interrupted{stop_signal()};
      if (!pause) return std::move(attempt.result);
      if (const auto left = time_left(); left && *left <= *pause) {
        // This grant was too late to be used, which is no conflict.
        const auto* late = base::get_if<NotInTime>(&attempt.result);
        return late != nullptr ? NotReached{late->why} : std::move(attempt.result);
      }
      const auto* refused = base::get_if<lock::Refused>(&attempt.result);
      if (!std::exchange(is_reported, true))
        print_notice(global_.quiet, (refused ? refused->text() : "the cluster is unavailable") +
                                        "; still waiting for " + name_);
      std::this_thread::sleep_for(*pause);
    }
  }

  int report(const AcquireResult& acquired) const {
    const auto* held = base::get_if<NotInTime>(&acquired);
    if (held != nullptr && arguments_.is_verbose) print_notice(global_.quiet, held->why);
    if (held != nullptr) return conflict();
    const int code = exit_code_of(acquired, global_, options_for({}), /*runs_command=*/true);
    return base::holds_alternative<Interrupted>(acquired) ? code : failed_code();
  }

  void give_up(const holder::Grant& grant) const {
    unlock_file(descriptor_);
    ClusterClient cluster(endpoints_, kSessionTtl, "flock");
    cluster.await_result<bool>(
        [&](const auto& done) { holder::release_entry(cluster, grant, holder::kCleanupTimeout, done); });
  }

  Failure protect(const holder::Grant& grant) {
    finish_messages();
    const bool is_parent = !arguments_.command.empty() && arguments_.forks;
    renewer_ = FileRenewer::start({descriptor_, grant, name_, endpoints_, arguments_.kills, is_parent});
    if (!renewer_) {
      const std::string why = std::strerror(errno);
      give_up(grant);
      return fail("cannot watch the lock of " + subject() + ", for which the file is opened again: " + why,
                  failed_code());
    }
    environment_ = cluster_environment(global_, endpoints_);
    const auto token = grant.granted.token.value;
    environment_.insert(environment_.end(),
                        {"LOCKD_LOCK=" + name_, "LOCKD_TOKEN=" + std::to_string(token),
                         "LOCKD_HELD=" + cli::add_held(cli::environment("LOCKD_HELD"), name_, token),
                         "LOCKD_SESSIONS=" + client::to_text(ancestry_)});
    return std::nullopt;
  }

  int fail_to_execute(int error) const {
    return fail("failed to execute " + arguments_.command.front() + ": " + std::strerror(error),
                error == ENOMEM ? failed_code() : EX_UNAVAILABLE);
  }

  // As in flock, signals are not forwarded: the command keeps the lock if this process is killed.
  int run_command() {
    const cli::Spawn what{arguments_.command, environment_, {}, [this] {
                            if (arguments_.closes) ::close(descriptor_);
                            cli::inherited_signals().restore();
                          }};
    if (!arguments_.forks) return fail_to_execute(cli::execute(what));
    // The renewer of a reader cannot tell its own description from those of other readers. A subreaper
    // without children can: none of its descendants is left to have it.
    const bool is_reaper = arguments_.mode == FileLockMode::shared && !arguments_.descriptor &&
                           ::prctl(PR_SET_CHILD_SUBREAPER, 1) == 0;
    const auto spawned = cli::spawn(what);
    int status = 0;
    for (pid_t ended = 0; spawned.error == 0 && ended != spawned.pid && (ended >= 0 || errno == EINTR);)
      ended = ::waitpid(-1, &status, 0);
    pid_t left = 0;
    while (is_reaper && (left = ::waitpid(-1, nullptr, WNOHANG)) > 0) continue;
    const bool is_lost = renewer_ && renewer_->has_stopped_work();
    ::close(descriptor_);
    if (renewer_ && is_reaper && (left < 0 || arguments_.closes)) renewer_->report_closed();
    if (renewer_ && !is_lost) renewer_->settle();
    if (spawned.error != 0) return fail_to_execute(spawned.error);
    if (is_lost) return cli::kLost;
    return WIFSIGNALED(status) ? cli::kSignalBase + WTERMSIG(status) : WEXITSTATUS(status);
  }

  const Global& global_;
  const FlockArguments arguments_;
  const base::Instant begun_ = net::now();
  int descriptor_ = -1;
  std::string name_;
  std::vector<std::string> endpoints_, environment_;
  client::AncestryMap ancestry_;  // of the command
  std::optional<FileRenewer> renewer_;
};

struct FlockFlags {
  std::vector<std::string> arguments;

  void declare(Flags& flags) { declare_flock_arguments(flags, arguments); }
  Action read(const Global& global) const {
    try {
      return [global, read = read_flock_arguments(global, arguments)] { return Flock(global, read).run(); };
    } catch (const UsageError& error) {
      return [why = std::string(error.what())] { return fail(why, EX_USAGE); };
    }
  }
};

}  // namespace

Verb flock_verb() {
  return {.name = "flock",
          .about = "Lock a file on all machines, with the arguments of flock(1)",
          .help = kFlockHelp,
          .declare = declare<FlockFlags>};
}

}  // namespace lockctl
