#include "cli/lockctl/run/local_process.hpp"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <thread>

#include "cli/common/environment.hpp"
#include "cli/common/held.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/server_timeout.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/process/supervisor.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "cli/lockctl/run/command_options.hpp"
#include "cli/lockctl/run/time_zone.hpp"
#include "net/os/clock.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {

// Without --on-fail, only an attempt that has left no result is repeated.
constexpr const char* kWithoutResult =
    " and left no result, as after SIGKILL; with --on-fail replay, a command that SIGKILL ends is not run "
    "again";

std::vector<std::string> job_variables(const Once& once, std::uint32_t attempt,
                                       std::optional<std::int64_t> period) {
  std::vector<std::string> variables{"LOCKD_ATTEMPT=" + std::to_string(attempt)};
  if (period) variables.push_back("LOCKD_PERIOD=" + iso_time(*period / 1000, once.schedule->zone()));
  return variables;
}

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

bool LocalProcess::is_on_this_machine(const std::string& who) const {
  const auto own = net::client_config({}, kSessionTtl, "").who;
  return who.starts_with(own.substr(0, own.rfind(':') + 1));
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
  cluster_.emplace(endpoints.value(), purpose.session_ttl, purpose.doing, session_);
  if (purpose.is_interruptible) signals_.emplace(cluster_->io());
  return base::Done{};
}

base::Status LocalProcess::fork_guard(const Purpose& purpose) {
  if (purpose.job != nullptr) {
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
  signals_.reset();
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
  return silence_printer(*cluster_, global_);
}

Global LocalProcess::global_for_wait(base::Duration timeout) const {
  Global global = global_;
  global.timeout = timeout;
  global.quiet = global.quiet || waits_quietly_;
  return global;
}

base::Task<holder::Waited> LocalProcess::wait_in_queue(const holder::Settings& settings,
                                                       const LockOptions& options,
                                                       const lock::Operation& request,
                                                       const std::function<bool()>& has_period_ended) {
  co_return lockctl::wait_in_queue(*cluster_, *signals_, global_for_wait(settings.timeout), options, request,
                                   has_period_ended);
}

base::Task<holder::Waited> LocalProcess::acquire(const holder::Settings& settings, const LockOptions& options,
                                                 std::optional<lock::Millis> detached) {
  auto attempt = acquire_lock(*cluster_, *signals_, global_for_wait(settings.timeout), options, detached);
  last_ = {std::move(attempt.result), cluster_->driver().cluster(), cluster_->ancestry()};
  co_return std::move(attempt.waited);
}

base::Task<holder::WorkEnd> LocalProcess::supervise(const holder::Work& work) {
  co_return run_command(work);
}

holder::WorkEnd LocalProcess::run_command(const holder::Work& work) {
  const auto& held = work.held;
  const auto& granted = work.granted;
  auto environment = command_environment(global_, *cluster_, held, granted.token, granted.slots);
  std::ranges::copy(variables_, std::back_inserter(environment));
  if (const auto* job = purpose_.job) {
    if (granted.attempt > 1) {
      on_notice(held.name + ": starting attempt " + std::to_string(granted.attempt) + " of " +
                std::to_string(job->attempts) + "; the previous attempt did not succeed" +
                (job->typed.on_fail.empty() ? kWithoutResult : ""));
    }
    std::ranges::copy(job_variables(*job, granted.attempt, work.period), std::back_inserter(environment));
    capture_->start();
  }
  const SupervisorConfig config{held.title(), work.timing, global_.quiet,
                                held.request.max_hold.value_or(lock::Millis(0))};
  holder::WorkEnd ended{
      lockctl::supervise(cluster_->io(), *signals_, *guard_, work.lease, config, environment)};
  if (capture_) {
    // The guard processes hold the same pipe ends as the command, so they must exit too.
    guard_->wake();
    ended.output = capture_->finish(cluster_->io(), *signals_, ended.end);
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

void LocalProcess::on_not_granted(const LockOptions& options, int code) {
  report_not_granted(last_.result, global_, options, code);
}

void LocalProcess::on_release_failed(const LockOptions& held, holder::Release release) {
  const auto expiry = "the lock expires with its " + format_rounded(held.ttl) + " lease";
  if (release == holder::Release::unreachable)
    return print_error("cannot release " + held.title() + ": the cluster is unreachable; " + expiry);
  on_notice("the release of " + held.title() + " was sent, but not confirmed within " +
            format_rounded(holder::kCleanupTimeout) + "; if it has no effect, " + expiry);
}

void LocalProcess::on_job_not_run(const Once& once, const holder::Waited& waited, base::Duration timeout,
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

void LocalProcess::on_future_period(const Once& once, const lock::Period& last) {
  report_future_period(once, last);
}

}  // namespace lockctl
