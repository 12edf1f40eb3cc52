#include "cli/lockctl/run/local_process.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fnmatch.h>
#include <thread>
#include <unistd.h>

#include "cli/common/environment.hpp"
#include "cli/common/held.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/cluster/server_timeout.hpp"
#include "cli/lockctl/output/call_log.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "cli/lockctl/process/supervisor.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "cli/lockctl/run/command_options.hpp"
#include "cli/lockctl/run/time_zone.hpp"
#include "cli/lockctl/run/wait_display.hpp"
#include "core/base/lifeline.hpp"
#include "net/os/clock.hpp"
#include "net/os/readiness.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {

// Without --on-fail, only an attempt that has left no result is repeated.
constexpr const char* kWithoutResult =
    " and left no result, as after a crash or SIGKILL; if SIGKILL ends only the command, an explicit "
    "--on-fail replay prevents another attempt";

std::vector<std::string> job_variables(const Once& once, std::uint32_t attempt,
                                       std::optional<std::int64_t> period) {
  std::vector<std::string> variables{"LOCKD_ATTEMPT=" + std::to_string(attempt)};
  if (period) variables.push_back("LOCKD_PERIOD=" + iso_time(*period / 1000, once.schedule->zone()));
  return variables;
}

// Waits for the exit of the script that has called `acquire`.
struct LocalProcess::ExitWatch {
  ExitWatch(boost::asio::io_context& io, int descriptor) : pidfd(io, descriptor) {}

  base::Lifeline lifeline;
  boost::asio::posix::stream_descriptor pidfd;
};

LocalProcess::LocalProcess(const Global& global) : global_(global) {}

LocalProcess::~LocalProcess() = default;

std::int64_t LocalProcess::wall_millis() const {
  return lockctl::wall_millis();
}

base::Instant LocalProcess::now() const {
  return net::now();
}

base::Result<client::Zone> LocalProcess::find_zone(const std::string& name) const {
  return net::find_zone(name);
}

base::Task<> LocalProcess::pause(base::Duration time) {
  std::this_thread::sleep_for(time);
  co_return;
}

bool LocalProcess::is_nested(lock::Token token) const {
  return !cli::name_held(cli::environment("LOCKD_HELD"), token.value).empty();
}

bool LocalProcess::may_cut_output() const {
  return is_output_dispensable();
}

bool LocalProcess::is_on_this_machine(const std::string& who) const {
  const auto own = net::client_config({}, kSessionTtl, "").who;
  return who.starts_with(own.substr(0, own.rfind(':') + 1));
}

std::string LocalProcess::address() const {
  char host[256] = {};
  ::gethostname(host, sizeof host - 1);
  return std::string(host) + ":" + std::to_string(::getpid());
}

// `*` and `?` do not match `/`.
bool LocalProcess::matches(const std::string& pattern, const std::string& name) const {
  return ::fnmatch(pattern.c_str(), name.c_str(), FNM_PATHNAME) == 0;
}

void LocalProcess::expect_request(const LockOptions& options) {
  session_.wanted.clear();
  if (options.is_for_members() || !options.pattern.empty()) return;
  for (const auto& wanted : options.locks) session_.wanted.push_back(global_.full_name(wanted.name));
}

base::Task<base::Status> LocalProcess::connect(const Purpose& purpose) {
  co_return open(purpose);
}

base::Status LocalProcess::open(const Purpose& purpose) {
  purpose_ = purpose;
  if (purpose.command != nullptr) {
    if (auto found = check_leftovers_found(purpose.command->lock); !found) return found;
  }
  const auto endpoints = endpoints_ ? *endpoints_ : find_endpoints(global_);
  if (!endpoints) return endpoints.failure();
  if (purpose.command != nullptr) {
    if (auto forked = fork_guard(purpose); !forked) return forked;
  }
  session_.shown = purpose.shown;
  if (purpose.command != nullptr) expect_request(purpose.command->lock);
  cluster_.emplace(endpoints.value(), purpose.session_ttl, purpose.doing, session_);
  if (purpose.is_interruptible) signals_.emplace(cluster_->io());
  return base::Done{};
}

base::Status LocalProcess::open_without_client(const Purpose& purpose) {
  purpose_ = purpose;
  if (auto found = check_leftovers_found(purpose.command->lock); !found) return found;
  if (auto forked = fork_guard(purpose); !forked) return forked;
  own_io_ = std::make_unique<boost::asio::io_context>(1);
  signals_.emplace(*own_io_);
  return base::Done{};
}

base::Status LocalProcess::fork_guard(const Purpose& purpose) {
  if (purpose.job != nullptr) {
    retry_streams_.start_attempt();
    auto capture = JobCapture::begin(purpose.job->keeps_errors);
    if (!capture) return capture.failure();
    capture_ = std::move(capture).value();
  }
  // A guard cannot be moved, so std::make_unique() cannot take it.
  guard_.reset(
      new guard::Guard(start_guard(*purpose.command, purpose.plan)));  // NOLINT(modernize-make-unique)
  const int error = errno;
  if (capture_) capture_->restore();
  if (guard_->started()) return base::Done{};
  return base::Error{std::string("cannot start the guard process: ") + std::strerror(error)};
}

void LocalProcess::disconnect() {
  exit_watch_.reset();
  signals_.reset();
  own_io_.reset();
  cluster_.reset();
  guard_.reset();
  capture_.reset();
}

base::Task<> LocalProcess::until(const bool& is_done) {
  cluster_->run_until(is_done);
  co_return;
}

std::string LocalProcess::why_not_reached(base::Duration timeout) {
  return lockctl::why_not_reached(cluster_->endpoints(), timeout);
}

holder::SilenceTimer::OnSilence LocalProcess::silence_notices() {
  return silence_printer(*cluster_, global_for_wait(global_.timeout));
}

Global LocalProcess::global_for_wait(base::Duration timeout) const {
  Global global = global_;
  global.timeout = timeout;
  global.quiet = global.quiet || waits_quietly_;
  return global;
}

void LocalProcess::handle_interrupts(const LockOptions& options, std::function<void(int signal)> handler) {
  if (const int copy = options.watched < 0 ? -1 : ::dup(options.watched); copy >= 0) {
    exit_watch_ = std::make_unique<ExitWatch>(io(), copy);
    net::await_input(exit_watch_->pidfd, exit_watch_->lifeline,
                     [handler](const boost::system::error_code&) { handler(0); });
  }
  signals_->handle([stage = options.stage, handler = std::move(handler)](const Signal& signal) {
    if (signal.ends_wait(stage)) handler(signal.number);
  });
}

void LocalProcess::defer_interrupts() {
  signals_->handle(nullptr);
  exit_watch_.reset();
}

base::Task<holder::WorkEnd> LocalProcess::supervise(const holder::Work& work) {
  co_return run_command(work);
}

std::vector<std::string> LocalProcess::environment_of(const holder::Work& work) {
  using Lock = holder::Work::Lock;
  // The token and session of an outer `lockctl run` are removed, since they do not belong to this lock.
  if (work.lock == Lock::majority) return {"LOCKD_LOCK=" + work.held.title(), "LOCKD_TOKEN", "LOCKD_SESSION"};
  // lockctl's subcommands cannot address a key as a lock, so the environment names no lock.
  auto named = work.held;
  if (work.lock == Lock::key) named.locks.clear();
  auto environment = command_environment(global_, *cluster_, named, work.granted.token, work.granted.slots);
  if (work.lock == Lock::key) environment.emplace_back("LOCKD_LOCK");
  return environment;
}

holder::WorkEnd LocalProcess::run_command(const holder::Work& work) {
  has_run_command_ = true;
  const auto& held = work.held;
  const auto& granted = work.granted;
  auto environment = environment_of(work);
  std::ranges::copy(variables_, std::back_inserter(environment));
  if (const auto* job = purpose_.job) {
    if (granted.attempt > 1) {
      on_notice(held.name + ": starting attempt " + std::to_string(granted.attempt) + " of " +
                std::to_string(job->attempts) + "; the previous attempt did not succeed" +
                (job->typed.on_fail.empty() && job->on_fail == lock::OnFail::replay ? kWithoutResult : ""));
    }
    std::ranges::copy(job_variables(*job, granted.attempt, work.period), std::back_inserter(environment));
    capture_->start();
  }
  const SupervisorConfig config{held.title(), work.timing, global_.quiet,
                                held.request.max_hold.value_or(lock::Millis(0))};
  if (work.lock == holder::Work::Lock::hold)
    log_work({global_, held, {{.pid = ::getpid()}}, !work.timing.warn_when_lost}, granted);
  holder::WorkEnd ended{lockctl::supervise(io(), *signals_, *guard_, work.lease, config, environment)};
  log_work_end(granted.token);
  if (capture_) {
    // The guard processes hold the same pipe ends as the command, so they must exit too.
    guard_->wake();
    ended.output = capture_->finish(io(), *signals_, ended.end);
  } else {
    late_signal_ = 0;
    signals_->handle([this](const Signal& signal) {
      if (signal.number == SIGINT || signal.number == SIGQUIT) late_signal_ = signal.number;
    });
  }
  print_end(global_.quiet, ended.end, purpose_.command->command.front(), held.title());
  return ended;
}

void LocalProcess::on_error(const base::Error& error, int code) {
  lockctl::fail(error, code);
}

void LocalProcess::on_failure(const std::string& message, int code) {
  print_error(message, code);
}

void LocalProcess::on_refusal(const lock::Refused& refused, int code, const std::string& context) {
  lockctl::fail(refused, code, context);
}

void LocalProcess::on_notice(const std::string& message) {
  print_notice(global_.quiet, message);
}

std::unique_ptr<holder::WaitDisplay> LocalProcess::display_wait(const holder::Settings& settings,
                                                                const LockOptions& options,
                                                                const lock::Operation& /*request*/) {
  return lockctl::display_wait(*cluster_, global_for_wait(settings.timeout), options);
}

std::vector<std::string> LocalProcess::explain_wait(const holder::Settings& settings,
                                                    const LockOptions& options, const Acquired& acquired) {
  return lockctl::explain_wait(acquired, *cluster_, global_for_wait(settings.timeout), options);
}

void LocalProcess::on_key_wait(const LockOptions& options) {
  if (!options.wait) hint_if_timeout_mistaken(global_);
}

void LocalProcess::on_key_held(const LockOptions& options) {
  report_key_held(*cluster_, global_, options);
}

void LocalProcess::on_request_failed(const client::Outcome& outcome, int code) {
  report_failure(global_, {}, *cluster_, outcome, code);
}

void LocalProcess::on_not_granted(const LockOptions& options, const Acquired& acquired, int code) {
  report_not_granted(acquired, global_, options, code);
}

void LocalProcess::on_pool_name_granted(const LockOptions& options) {
  print_hint(
      global_.quiet || waits_quietly_,
      options.name + " is a pool, and this locks only its name; to get a member, use --pool " + options.name);
}

void LocalProcess::on_release_failed(const LockOptions& held, holder::Release release) {
  const auto expiry = "the lock expires with its " + format_rounded(held.ttl) + " lease";
  if (release == holder::Release::unreachable)
    return print_error("cannot release " + held.title() + ": the cluster is unreachable; " + expiry);
  on_notice("the release of " + held.title() + " was sent, but not confirmed within " +
            format_rounded(holder::kCleanupTimeout) + "; if it has no effect, " + expiry);
}

void LocalProcess::on_job_not_run(const Once& once, const holder::Acquired& waited, base::Duration timeout,
                                  int code) {
  report_job_not_run(*cluster_, global_for_wait(timeout), once, waited, code);
}

void LocalProcess::on_job_result(const Once& once, const lock::Granted& granted,
                                 const holder::JobResult& result, const holder::CommandOutcome& outcome) {
  report_job_result(*cluster_, global_, once, granted, result, outcome);
}

void LocalProcess::on_result_changed(const Once& once) {
  print_error("cannot run " + once.lock.name + " again: its result has just changed; see `" +
              status_command(global_, once.lock.name) + "`");
}

void LocalProcess::on_other_schedule(const Once& once, const lock::Period& last) {
  report_other_schedule(once, last);
}

void LocalProcess::on_job_zone(const Once& once) {
  report_call_in_other_zone(once, checks_next_call_);
}

void LocalProcess::on_future_period(const Once& once, const lock::Period& last) {
  report_future_period(once, last);
}

}  // namespace lockctl
