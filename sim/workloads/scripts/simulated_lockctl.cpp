#include "sim/workloads/scripts/simulated_lockctl.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/holder/release.hpp"
#include "core/holder/verbs/file_lock_request.hpp"
#include "core/holder/verbs/lock_request.hpp"
#include "core/holder/verbs/run.hpp"
#include "core/holder/verbs/scheduled_call.hpp"
#include "core/holder/verbs/single_request.hpp"
#include "sim/workloads/request_checks.hpp"
#include "sim/workloads/scripts/script_holds.hpp"
#include "sim/workloads/simulated_renewer.hpp"

namespace sim {
namespace {

// The `sleep`, `true` or `false` of a call.
class ScriptCommand : public UserCommand {
 public:
  ScriptCommand(Agent& agent, const ScriptCall& call, CallObserver& observer)
      : agent_(agent), call_(call), observer_(observer) {}

  CommandScript script(const holder::Work& /*work*/) override {
    return {.runs_for = call_.work.takes, .code = call_.work.code, .runs_from = pauses_with(agent_)};
  }
  void on_start(const holder::Work& work, SimulatedCommand& processes) override {
    if (!processes.was_started()) return;
    const auto& granted = work.granted;
    const auto ended_at = [its = processes.shared_from_this()] {
      return its->is_running() ? std::nullopt : std::optional(its->ended_at());
    };
    observer_.on_work_start({holder::full_names_of(call_.settings, work.held, granted), granted.token,
                             granted.attempt, work.period, ended_at},
                            agent_.world_now());
  }
  void on_end(const holder::Work& /*work*/, SimulatedCommand& processes,
              const holder::CommandEnd& /*end*/) override {
    report_end(processes);
  }
  void report_end(SimulatedCommand& processes) {
    if (!processes.was_started() || processes.is_running()) return;
    const bool was_killed = processes.was_stopped() || processes.code() != call_.work.code;
    observer_.on_work_end(was_killed, processes.ended_at());
  }

 private:
  Agent& agent_;
  const ScriptCall& call_;
  CallObserver& observer_;
};

SimulatedProcess::Config config_of(const ScriptShell::Request& request) {
  const auto& calendar = request.script.calendar;
  return {request.call.settings, calendar.start, calendar.find_zone};
}

class SimulatedCall : private holder::Shell {
 public:
  SimulatedCall(Agent& agent, const ScriptShell::Request& request, CallObserver& observer, ScriptHolds& holds)
      : request_(request),
        holds_(holds),
        settings_(request.call.settings),
        command_(agent, request.call, observer),
        process_(agent, config_of(request), command_) {
    if (const auto lock = request.call.lock()) process_.run_under(holds.tokens_beside(settings_, *lock));
  }

  void terminate() { process_.terminate(); }

  base::Task<ScriptShell::Result> run() {
    const auto& call = request_.call.call;
    const holder::RunHooks no_hooks;
    ScriptShell::Result result;
    if (const auto* command = base::get_if<holder::LockedCommand>(&call)) {
      const auto ran = co_await holder::run_locked(process_, settings_, *command, no_hooks);
      result.code = ran.code;
    } else if (const auto* election = base::get_if<holder::Elect>(&call)) {
      result.code = co_await holder::elect(process_, settings_, *election);
    } else if (const auto* job = request_.call.job()) {
      result.code = co_await run_job(*job);
    } else if (const auto* detached = base::get_if<holder::DetachedAcquire>(&call)) {
      result = co_await acquire_for_script(detached->lock);
    } else if (const auto* file = base::get_if<holder::FlockArguments>(&call)) {
      result.code = co_await lock_file(*file);
    } else if (const auto* release = base::get_if<holder::ReleaseOptions>(&call)) {
      result.code = co_await release_hold(*release);
    } else {
      result.code = co_await send(base::get<holder::SingleRequest>(call));
    }
    co_await process_.exit(result.code);
    co_return result;
  }

 private:
  base::Task<int> run_job(const holder::Once& job) {
    if (!job.schedule) {
      const auto end = co_await holder::run_once(process_, settings_, job);
      co_return end.code;
    }
    holder::ScheduledCall scheduled(process_, settings_, job);
    co_return co_await scheduled.run_periods();
  }

  base::Task<ScriptShell::Result> acquire_for_script(holder::LockOptions options) {
    options.request.terms.origin = base::Bytes(holds_.origin());
    const auto doing = holder::description_of_acquire(options);
    const auto attempt = co_await holder::acquire_detached(process_, settings_, options, doing);
    const auto& waited = attempt.value();
    ScriptShell::Result result{holder::exit_code_of(process_, waited, options, /*runs_command=*/false)};
    if (waited.verdict != holder::Verdict::granted) co_return result;
    const auto& granted = waited.grant.granted;
    const auto config = config_of(request_);
    co_await holds_.add(request_.call, waited.grant, config);
    result.grant.names = holder::full_names_of(settings_, options, granted);
    result.grant.token = granted.token;
    result.grant.ended_at = holds_.stop_time_of_latest();
    co_return result;
  }

  base::Task<int> lock_file(const holder::FlockArguments& file) {
    process_.checks().on_file_lock(file);
    holder::FileLockRequest request(process_, settings_, file);
    const std::string doing = "flock";
    const std::function<void()> settle = [] {};
    const auto attempt = co_await request.acquire(file.name, doing, settle);
    if (attempt->verdict != holder::Verdict::granted) co_return request.exit_code_of(attempt.value());
    const auto& grant = attempt->grant;
    holder::Connection connection(process_);
    const holder::Process::Purpose purpose{holder::FileLockRequest::renewer_ttl(file.ttl), doing};
    const auto opened = co_await connection.open(purpose);
    CHECK(opened.ok());
    const auto held = holder::lock_options_of(file, file.name, {});
    const RenewalOptions options{.kills = file.kills};
    const auto processes = co_await renew_for_command(process_, command_, held, grant, options);
    if (processes->was_started()) process_.agent().note("commands_run");
    // With --on-lost warn, the command outlasts its lost lock.
    while (processes->is_running()) co_await process_.agent().sleep(std::chrono::milliseconds(100));
    command_.report_end(*processes);
    const bool was_stopped = processes->was_stopped() || !processes->was_started();
    co_return holder::FileLockRequest::exit_code_after(processes->code(), was_stopped);
  }

  Task open_for_request(holder::Connection& connection) {
    const holder::Process::Purpose purpose{holder::kSessionTtl, ""};
    const auto opened = co_await connection.open(purpose);
    CHECK(opened.ok());
  }

  static int code_of(const client::Outcome& outcome) {
    const auto failure = holder::failure_code_of(outcome);
    return failure ? *failure : holder::answer_code_of(base::get<lock::Reply>(outcome));
  }

  bool lacks_token() const { return !request_.call.token_variable.empty() && !request_.token; }

  base::Task<int> send(const holder::SingleRequest& single) {
    if (lacks_token()) co_return holder::kUsage;
    auto question = single.question;
    if (auto* write = base::get_if<lock::SetStatus>(base::get_if<lock::Operation>(&question))) {
      const auto own = holds_.tokens_of(write->name);
      if (request_.token) write->token = request_.token;
      if (!write->token && !own.empty()) write->token = own.front();
    }
    holder::Connection connection(process_);
    co_await open_for_request(connection);
    const RequestChecks checks(process_.agent(), process_.checks().calls());
    const auto outcome = co_await process_.ask(question, settings_.timeout, single.consistency);
    const int code = code_of(outcome);
    checks.check_status({question, single.consistency}, outcome, code);
    if (holder::has_reply(outcome)) co_await process_.dismiss();
    co_return code;
  }

  base::Task<int> release_hold(holder::ReleaseOptions options) {
    if (lacks_token()) co_return holder::kUsage;
    if (request_.token) options.token = request_.token;
    holder::Connection connection(process_);
    co_await open_for_request(connection);
    const RequestChecks checks(process_.agent(), process_.checks().calls());
    const auto result = co_await holder::release(*this, options);
    const int code = code_of(result.outcome);
    checks.check_release(options, holds_.unowned_tokens_of(options.name), code);
    if (holder::reply_as<lock::Released>(result.outcome)) holds_.on_released(result.token);
    if (holder::has_reply(result.outcome)) co_await process_.dismiss();
    co_return code;
  }

  base::Task<client::Outcome> ask(const client::Question& question) override {
    return process_.ask(question, settings_.timeout);
  }
  // A line is one shell, without subshells or jobs.
  holder::Kinship kinship_of(const std::string& origin) const override {
    return origin == holds_.origin() ? holder::Kinship{holder::Kinship::kCallingShell} : holder::Kinship{};
  }
  std::vector<lock::Token> known_holds(const std::string& name) const override {
    return holds_.tokens_of(name);
  }
  bool dismiss_renewer(const holder::NamedEntry& entry) override {
    holds_.dismiss(entry.token);
    return true;
  }

  const ScriptShell::Request& request_;
  ScriptHolds& holds_;
  const holder::Settings& settings_;
  ScriptCommand command_;
  SimulatedProcess process_;
};

class SimulatedShell : public ScriptShell {
 public:
  explicit SimulatedShell(Agent& agent) : agent_(agent), holds_(agent, [this] { on_stop(); }) {}

  base::Task<Result> call(const Request& request, CallObserver& observer) override {
    SimulatedCall call(agent_, request, observer, holds_);
    running_ = &call;
    const auto result = co_await call.run();
    running_ = nullptr;
    co_return result;
  }
  std::optional<Stop> stop() override { return holds_.stop(); }
  Task exit(int code) override { co_return holds_.on_exit(code); }

 private:
  void on_stop() {
    if (running_ != nullptr) running_->terminate();
    agent_.wake();
  }

  Agent& agent_;
  ScriptHolds holds_;
  SimulatedCall* running_ = nullptr;
};

}  // namespace

std::unique_ptr<ScriptShell> start_simulated_shell(Agent& agent) {
  return std::make_unique<SimulatedShell>(agent);
}

}  // namespace sim
