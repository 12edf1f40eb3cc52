#include "sim/workloads/scripts/simulated_lockctl.hpp"

#include <utility>

#include "core/base/check.hpp"
#include "core/holder/verbs/file_lock_request.hpp"
#include "core/holder/verbs/lock_request.hpp"
#include "core/holder/verbs/run.hpp"
#include "core/holder/verbs/scheduled_call.hpp"
#include "core/holder/verbs/single_request.hpp"
#include "sim/workloads/simulated_renewer.hpp"

namespace sim {
namespace {

// The `sleep`, `true` or `false` of a call.
class ScriptCommand : public UserCommand {
 public:
  ScriptCommand(Agent& agent, const ScriptCall& call, CallObserver& observer)
      : agent_(agent), call_(call), observer_(observer) {}

  CommandScript script(const holder::Work& /*work*/) override { return {call_.work.takes, call_.work.code}; }
  void on_start(const holder::Work& work, SimulatedCommand& processes) override {
    if (!processes.was_started()) return;
    const auto& granted = work.granted;
    observer_.on_work_start({holder::full_names_of(call_.settings, work.held, granted), granted.token,
                             granted.attempt, work.period},
                            agent_.world_now());
  }
  void on_end(const holder::Work& /*work*/, SimulatedCommand& processes,
              const holder::CommandEnd& /*end*/) override {
    report_end(processes);
  }
  void report_end(SimulatedCommand& processes) {
    if (!processes.was_started() || processes.is_running()) return;
    observer_.on_work_end(processes.was_stopped(), processes.ended_at());
  }

 private:
  Agent& agent_;
  const ScriptCall& call_;
  CallObserver& observer_;
};

SimulatedProcess::Config config_of(const LockctlCaller::Request& request) {
  const auto& calendar = request.script.calendar;
  return {request.call.settings, calendar.start, request.clock_error, calendar.find_zone};
}

class SimulatedCall {
 public:
  SimulatedCall(Agent& agent, const LockctlCaller::Request& request, CallObserver& observer)
      : request_(request),
        settings_(request.call.settings),
        command_(agent, request.call, observer),
        process_(agent, config_of(request), command_) {}

  base::Task<LockctlCaller::Result> run() {
    const auto& call = request_.call.call;
    const holder::RunHooks no_hooks;
    LockctlCaller::Result result;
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

  base::Task<LockctlCaller::Result> acquire_for_script(const holder::LockOptions& options) {
    const auto doing = holder::description_of_acquire(options);
    const auto attempt = co_await holder::acquire_detached(process_, settings_, options, doing);
    const auto& waited = attempt.value();
    LockctlCaller::Result result{holder::exit_code_of(process_, waited, options, /*runs_command=*/false)};
    if (waited.verdict == holder::Verdict::granted) result.token = waited.grant.granted.token;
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
    const auto processes = co_await renew_for_command(process_, command_, held, grant, file.kills);
    if (processes->was_started()) process_.agent().note("commands_run");
    // With --on-lost warn, the command outlasts its lost lock.
    while (processes->is_running()) co_await process_.agent().sleep(std::chrono::milliseconds(100));
    command_.report_end(*processes);
    const bool was_stopped = processes->was_stopped() || !processes->was_started();
    co_return holder::FileLockRequest::exit_code_after(processes->code(), was_stopped);
  }

  base::Task<int> send(const holder::SingleRequest& single) {
    auto question = single.question;
    if (!request_.call.token_variable.empty()) {
      if (!request_.token) co_return holder::kUsage;
      auto& operation = base::get<lock::Operation>(question);
      if (auto* release = base::get_if<lock::Release>(&operation)) release->token = request_.token;
      if (auto* write = base::get_if<lock::SetStatus>(&operation)) write->token = request_.token;
    }
    holder::Connection connection(process_);
    const holder::Process::Purpose purpose{holder::kSessionTtl, ""};
    const auto opened = co_await connection.open(purpose);
    CHECK(opened.ok());
    auto outcome = co_await process_.ask(question, settings_.timeout, single.consistency);
    if (const auto* found = holder::reply_as<lock::EntryList>(outcome); found && single.releases_entry) {
      const auto& name = base::get<lock::GetEntries>(base::get<lock::Query>(question)).name;
      const client::Question release = lock::Operation(lock::release_of_owner(name, *found));
      outcome = co_await process_.ask(release, settings_.timeout, single.consistency);
    }
    if (holder::has_reply(outcome)) co_await process_.dismiss();
    const auto failure = holder::failure_code_of(outcome);
    co_return failure ? *failure : holder::answer_code_of(base::get<lock::Reply>(outcome));
  }

  const LockctlCaller::Request& request_;
  const holder::Settings& settings_;
  ScriptCommand command_;
  SimulatedProcess process_;
};

}  // namespace

base::Task<LockctlCaller::Result> SimulatedLockctl::call(Agent& agent, const Request& request,
                                                         CallObserver& observer) {
  SimulatedCall call(agent, request, observer);
  co_return co_await call.run();
}

}  // namespace sim
