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
#include <unistd.h>

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/held.hpp"
#include "cli/common/inherited.hpp"
#include "cli/common/procfs.hpp"
#include "cli/common/spawn.hpp"
#include "cli/lockctl/args/call_action.hpp"
#include "cli/lockctl/args/inherited_settings.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/flock/file_renewer.hpp"
#include "cli/lockctl/flock/flock_arguments.hpp"
#include "cli/lockctl/flock/verbs.hpp"
#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/output/call_log.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/restart.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "cli/lockctl/run/local_process.hpp"
#include "cli/lockctl/run/public_command.hpp"
#include "core/holder/detached_hold.hpp"
#include "core/holder/verbs/file_lock_request.hpp"
#include "core/holder/verbs/lock_request.hpp"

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
  71   The cluster is unreachable or refuses the request, or a setting is invalid; 125 with `-E 71`.
       Without -n or -w, `flock FD` instead prints the reason and keeps trying
  122  The lock was lost, and the command was stopped

Environment:
  These variables, or the keys flock-paths, flock-ttl and flock-on-lost in lockctl.toml, configure
  a script that cannot be changed:
  LOCKD_FLOCK_PATHS    The cluster-wide files, directories or patterns, separated by commas, or
                       `none`. Any other file gets only the kernel's lock (default: all)
  LOCKD_FLOCK_TTL      The default of --ttl
  LOCKD_FLOCK_ON_LOST  The default of --on-lost
  The command gets LOCKD_LOCK, LOCKD_TOKEN, LOCKD_HELD and LOCKD_SESSIONS, as under `lockctl run`.)";

// One call. Each step returns an exit code if the call ends there.
class Flock {
 public:
  Flock(const Global& global, FlockSettings settings, FlockArguments arguments)
      : global_(global), settings_(std::move(settings)), arguments_(std::move(arguments)) {}

  int run() {
    auto failure = open_file();
    if (!failure) failure = change_lock();
    if (failure) return *failure == failed_code() ? fail_or_restart() : *failure;
    if (arguments_.is_verbose) {
      const auto seconds = std::chrono::duration<double>(request_.time_taken()).count();
      print("flock: getting lock took " + std::to_string(seconds) + " seconds\n" +
            (arguments_.command.empty() ? "" : "flock: executing " + arguments_.command.front() + "\n"));
    }
    return arguments_.command.empty() ? cli::kYes : run_command();
  }

  // Ends a call that cannot use the cluster. Unlocking needs none.
  int fail_with(const std::string& why) {
    if (arguments_.mode == FileLockMode::none) return run();
    if (const auto failure = is_blocking_descriptor() ? open_file() : std::nullopt) return *failure;
    print_error(why, failed_code());
    return fail_or_restart();
  }

 private:
  using Failure = std::optional<int>;

  int failed_code() const { return request_.failed_code(); }
  std::string subject() const {
    return arguments_.descriptor ? std::to_string(descriptor_) : arguments_.file;
  }

  std::optional<base::Duration> time_left() const { return request_.time_left(); }

  int conflict() const {
    if (is_blocking_descriptor()) return failed_code();
    if (arguments_.is_verbose)
      print_error(arguments_.wait == base::Duration(0) ? "failed to get lock"
                                                       : "timeout while waiting to get lock");
    return arguments_.conflict_code;
  }

  int fail_to_lock(int error) const {
    return fail(subject() + ": " + std::strerror(error),
                error == ENOLCK || error == ENOMEM ? failed_code() : EX_DATAERR);
  }

  bool is_blocking_descriptor() const {
    return arguments_.descriptor && !arguments_.wait && arguments_.command.empty() &&
           arguments_.mode != FileLockMode::none;
  }

  // Many scripts do not check the result of `flock 9`, so it must not return without the cluster's lock.
  int fail_or_restart() const {
    if (!is_blocking_descriptor()) return failed_code();
    if (stop_signal() != 0) return ended_by(stop_signal());
    print_notice(global_.quiet,
                 "still waiting for the lock of descriptor " + std::to_string(*arguments_.descriptor));
    return kRestart;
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
    if (arguments_.name.empty() && !settings_.is_cluster_wide(path)) return change_local_lock();
    if (path.empty()) {
      // Its users are all on this machine, and must exclude each other even if they ignore the error.
      if (is_blocking_descriptor()) lock_file(descriptor_, arguments_.mode, std::nullopt);
      return fail(subject() + " is a pipe or a socket; lock a file or a directory", EX_DATAERR);
    }
    name_ = holder::lock_name_of(global_, arguments_, path);
    const auto held = lock_of(::getpid(), descriptor_);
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

  Failure change_local_lock() {
    if (arguments_.is_verbose && arguments_.mode != FileLockMode::none)
      print_notice(global_.quiet, subject() + " is not in flock-paths, so it is locked only on this machine");
    return take_kernel_lock();
  }

  // Returns the process that has passed the descriptor, and will keep the lock, or else this one.
  cli::Process find_script() const {
    const bool is_inherited = arguments_.descriptor && has_same_file(::getppid(), descriptor_, descriptor_);
    return cli::find_process(is_inherited ? ::getppid() : ::getpid())
        .value_or(cli::Process{.pid = ::getpid()});
  }

  std::string describe_work() const {
    if (!arguments_.command.empty()) return "flock " + program_name(arguments_.command);
    if (script_.pid == ::getpid()) return "flock";
    const auto line = cli::arguments_of(script_.pid);
    const bool names_script = is_shell(script_.pid) && line.size() > 1 && !line[1].starts_with('-');
    return "flock " + (names_script ? program_name({line[1]}) : command_name_of(script_.pid));
  }

  std::vector<RenewedFileLock> settle() const {
    return settle_renewers(descriptor_, global_.full_name(name_));
  }

  Failure acquire() {
    if (const auto kernel = check_kernel(); !kernel) return fail(kernel.failure(), failed_code());
    script_ = find_script();
    if (arguments_.kills && script_.pid == 1 && (arguments_.command.empty() || !arguments_.forks)) {
      return fail(
          "the lock would belong to the first process of a container, which no signal from inside can stop; "
          "use `lockctl flock FILE COMMAND`, or accept that with --on-lost warn",
          failed_code());
    }
    auto endpoints = find_endpoints(global_);
    if (!endpoints) return fail(endpoints.failure(), failed_code());
    endpoints_ = std::move(endpoints).value();
    process_.use_endpoints(endpoints_);
    process_.expect_request(holder::lock_options_of(arguments_, name_, {}));
    // flock is silent while it waits, and cron mails any output.
    if (!arguments_.is_verbose && (!stderr_is_terminal() || arguments_.wait == base::Duration(0)))
      process_.wait_quietly();
    process_.act_for(script_.pid);
    const auto doing = describe_work();
    const auto settle_first = [this] { settle(); };
    // A restart also reads the endpoints again.
    const bool retries = !is_blocking_descriptor();
    for (;;) {
      if (const auto failure = take_kernel_lock()) return failure;
      unlock_file(descriptor_);
      const auto waited = request_.acquire(name_, doing, settle_first, retries).run().value();
      if (waited.verdict != holder::Verdict::granted) return report(waited);
      // Only a program that knows nothing of the cluster keeps the kernel's lock now.
      const base::Duration limit = std::min<base::Duration>(std::chrono::seconds(1), arguments_.ttl / 8);
      const int error = lock_file(descriptor_, arguments_.mode, limit);
      if (error == 0 && stop_signal() == 0 && net::now() < waited.grant.deadline) return protect(waited);
      give_up(waited.grant);
      if (stop_signal() != 0) return ended_by(stop_signal());
      if (error != 0 && error != EWOULDBLOCK) return fail_to_lock(error);
      if (error != 0 && time_left() == base::Duration(0)) return conflict();
    }
  }

  Failure take_kernel_lock() {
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
    return std::nullopt;
  }

  int report(const holder::Acquired& waited) {
    if (holder::is_not_in_time(waited)) {
      if (arguments_.is_verbose) print_notice(global_.quiet, waited.explanation.front());
      return conflict();
    }
    const auto options = holder::lock_options_of(arguments_, name_, {});
    if (waited.verdict != holder::Verdict::interrupted) {
      report_not_granted(waited, global_, options,
                         holder::exit_code_of(process_, waited, options, /*runs_command=*/true));
    }
    return request_.exit_code_of(waited);
  }

  void give_up(const holder::Grant& grant) const {
    unlock_file(descriptor_);
    ClusterClient cluster(endpoints_, kSessionTtl, "flock");
    cluster.await_result<bool>(
        [&](const auto& done) { holder::release_entry(cluster, grant, holder::kCleanupTimeout, done); });
  }

  Failure protect(const holder::Acquired& waited) {
    const auto& grant = waited.grant;
    finish_messages();
    const bool is_parent = !arguments_.command.empty() && arguments_.forks;
    renewer_ =
        FileRenewer::start({descriptor_, grant, name_, endpoints_, script_, arguments_.kills, is_parent});
    if (!renewer_) {
      const auto why = errno == ENOLCK
                           ? ": /proc does not show it, as under gVisor or on FUSE; use a local "
                             "file, or `lockctl run`"
                           : ", for which the file is opened again: " + std::string(std::strerror(errno));
      give_up(grant);
      return fail("cannot watch the lock of " + subject() + why, failed_code());
    }
    log_work({global_, holder::lock_options_of(arguments_, name_, {}), {script_}, arguments_.kills},
             grant.granted);
    environment_ = cluster_environment(global_, endpoints_);
    const auto token = grant.granted.token.value;
    auto ancestry = waited.ancestry;
    ancestry[waited.cluster].tokens.push_back(grant.granted.token);
    environment_.insert(environment_.end(),
                        {"LOCKD_LOCK=" + name_, "LOCKD_TOKEN=" + std::to_string(token),
                         "LOCKD_HELD=" + cli::add_held(cli::environment("LOCKD_HELD"), name_, token),
                         "LOCKD_SESSIONS=" + client::to_text(ancestry)});
    mark_as_inherited(global_, environment_);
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
    const int code = WIFSIGNALED(status) ? cli::kSignalBase + WTERMSIG(status) : WEXITSTATUS(status);
    return holder::FileLockRequest::exit_code_after(code, is_lost);
  }

  const Global& global_;
  const FlockSettings settings_;
  const FlockArguments arguments_;
  LocalProcess process_{global_};
  holder::FileLockRequest request_{process_, global_, arguments_};
  int descriptor_ = -1;
  std::string name_;
  cli::Process script_;
  std::vector<std::string> endpoints_, environment_;
  std::optional<FileRenewer> renewer_;
};

struct FlockFlags {
  std::vector<std::string> arguments;

  void declare(Flags& flags) { declare_flock_arguments(flags, arguments); }
  Action read(const Global& global) const {
    const auto settings = FlockSettings::read(global);
    try {
      const auto read = read_flock_arguments(global, settings, arguments);
      return action_with_call(read, [global, settings, read] { return Flock(global, settings, read).run(); });
    } catch (const UsageError& error) {
      const std::string why = error.what();
      return CallAction{{}, why, [why] { return fail(why, EX_USAGE); }};
    }
  }
};

int fail_without_cluster(const std::vector<std::string>& arguments, const std::string& why) {
  const Global global;
  try {
    return Flock(global, {}, read_flock_arguments(global, {}, arguments)).fail_with(why);
  } catch (const UsageError& error) {
    return fail(error.what(), EX_USAGE);
  }
}

}  // namespace

Verb flock_verb() {
  return {.name = "flock",
          .about = "Lock a file on all machines, with the arguments of flock(1)",
          .help = kFlockHelp,
          .declare = declare<FlockFlags>,
          .on_failure = fail_without_cluster};
}

}  // namespace lockctl
