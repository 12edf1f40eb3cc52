#include "sim/workloads/scripts/simulated_lockctl.hpp"

#include <memory>
#include <utility>

#include "core/base/check.hpp"
#include "core/holder/lease_renewer.hpp"
#include "core/holder/verbs/file_lock_request.hpp"
#include "core/holder/verbs/lock_request.hpp"
#include "core/holder/verbs/run.hpp"
#include "core/holder/verbs/scheduled_call.hpp"
#include "core/holder/verbs/single_request.hpp"
#include "sim/workloads/command_checks.hpp"
#include "sim/workloads/lease_harm.hpp"

namespace sim {
namespace {

class SimulatedProcess : public holder::Process {
 public:
  SimulatedProcess(Agent& agent, const LockctlCaller::Request& request, CallObserver& observer)
      : agent_(agent), request_(request), settings_(request.call.settings), observer_(observer) {}
  // The command does not survive a crash of its machine.
  ~SimulatedProcess() override { drop_command(); }

  base::Task<LockctlCaller::Result> run() {
    const auto& call = request_.call.call;
    const holder::RunHooks no_hooks;
    LockctlCaller::Result result;
    if (const auto* command = base::get_if<holder::LockedCommand>(&call)) {
      const auto ran = co_await holder::run_locked(*this, settings_, *command, no_hooks);
      result.code = ran.code;
    } else if (const auto* election = base::get_if<holder::Elect>(&call)) {
      result.code = co_await holder::elect(*this, settings_, *election);
    } else if (const auto* job = request_.call.job()) {
      result.code = co_await run_job(*job);
    } else if (const auto* detached = base::get_if<holder::DetachedAcquire>(&call)) {
      result = co_await acquire_for_script(detached->lock);
    } else if (const auto* file = base::get_if<holder::FlockArguments>(&call)) {
      result.code = co_await lock_file(*file);
    } else {
      result.code = co_await send(base::get<holder::SingleRequest>(call));
    }
    co_await replace_client(holder::kSessionTtl);
    co_return result;
  }

  holder::Reports& reports() override { return silent_; }
  std::int64_t wall_millis() const override {
    return request_.script.calendar.start * 1000 +
           std::chrono::floor<lock::Millis>(agent_.world_now() + request_.clock_error).count();
  }
  Instant now() const override { return agent_.clock().now(); }
  base::Result<client::Zone> find_zone(const std::string& name) const override {
    return request_.script.calendar.find_zone(name);
  }
  Task pause(Duration time) override {
    co_await replace_client(holder::kSessionTtl);
    co_await agent_.sleep(time);
  }
  bool is_on_this_machine(const std::string& who) const override { return who == agent_.name(); }
  std::string address() const override { return agent_.name(); }

  base::Task<base::Status> connect(const Purpose& purpose) override {
    co_await replace_client(purpose.session_ttl);
    if (purpose.shown) agent_.run_under({agent_.ancestors(), {*purpose.shown}});
    driver_ = agent_.drivers().attach();
    co_return base::Done{};
  }
  // The client itself ends before any time passes.
  void disconnect() override { driver_.reset(); }
  client::Driver& driver() override { return *driver_; }
  client::EventLoop& loop() override { return agent_.loop(); }
  Task until(const bool& is_done) override { co_await agent_.until_true(is_done); }

  void handle_interrupts(const holder::LockOptions&, std::function<void(int)>) override {}
  void defer_interrupts() override {}

  base::Task<holder::WorkEnd> supervise(const holder::Work& work) override {
    create_command(work.timing.plan);
    const holder::OnNotice on_notice = [&, started = agent_.world_now()](const holder::Notice& notice) {
      report_lease_harm(agent_, notice, work.lease.deadline(), work.timing, started);
    };
    holder::Supervisor supervisor(loop(), *command_, work.lease, work.timing, on_notice);
    holder::WorkEnd ended;
    bool has_ended = false;
    supervisor.start([&](const holder::CommandEnd& end) {
      ended.end = end;
      has_ended = true;
    });
    on_command_start(work.held, work.granted, work.period, !work.timing.warn_when_lost);
    co_await until(has_ended);
    on_command_end();
    co_return ended;
  }

 private:
  // The client protocol must not be replaced from within one of its own steps.
  Task replace_client(lock::Millis session_ttl) {
    co_await end_of([this](const holder::Done& done) { loop().post(done); });
    drop_command();
    agent_.replace_process(session_ttl);
  }

  void create_command(const holder::KillPlan& plan) {
    const auto& work = request_.call.work;
    report_timer_ = loop().make_timer();
    command_ = std::make_shared<SimulatedCommand>(agent_.clock(), *report_timer_, plan,
                                                  CommandScript{work.takes, work.code});
  }

  void drop_command() {
    if (!command_) return;
    command_->kill_directly();
    std::exchange(command_, nullptr)->abandon();
    report_timer_.reset();
  }

  void on_command_start(const holder::LockOptions& held, const lock::Granted& granted,
                        std::optional<std::int64_t> period, bool is_guarded) {
    if (!command_->was_started()) return;
    agent_.note("commands_run");
    const auto names = holder::full_names_of(settings_, held, granted);
    for (std::size_t i = 0; is_guarded && i < names.size(); ++i) {
      const bool is_shared = !base::holds_alternative<lock::Exclusive>(held.locks.at(i).mode);
      GuardedCommand command{command_, names[i],       granted.token, is_shared,         false,
                             held.ttl, agent_.place(), agent_.name(), agent_.world_now()};
      command.is_under_owner = !held.shown_owner.empty();
      CommandChecks::of(agent_.world()).on_start(agent_, command);
    }
    observer_.on_work_start({names, granted.token, granted.attempt, period}, agent_.world_now());
  }

  void on_command_end() {
    if (!command_->was_started() || command_->is_running()) return;
    observer_.on_work_end(command_->was_stopped(), command_->ended_at());
  }

  base::Task<int> run_job(const holder::Once& job) {
    if (!job.schedule) {
      const auto end = co_await holder::run_once(*this, settings_, job);
      co_return end.code;
    }
    holder::ScheduledCall scheduled(*this, settings_, job);
    co_return co_await scheduled.run_periods();
  }

  base::Task<LockctlCaller::Result> acquire_for_script(const holder::LockOptions& options) {
    const auto doing = holder::description_of_acquire(options);
    const auto attempt = co_await holder::acquire_detached(*this, settings_, options, doing);
    const auto& waited = attempt.value();
    LockctlCaller::Result result{holder::exit_code_of(*this, waited, options, /*runs_command=*/false)};
    if (waited.verdict == holder::Verdict::granted) result.token = waited.grant.granted.token;
    co_return result;
  }

  // The renewer's watchdog plays the part of the guard.
  base::Task<int> lock_file(const holder::FlockArguments& file) {
    holder::FileLockRequest request(*this, settings_, file);
    const std::string doing = "flock";
    const std::function<void()> settle = [] {};
    const auto attempt = co_await request.acquire(file.name, doing, settle);
    if (attempt->verdict != holder::Verdict::granted) co_return request.exit_code_of(attempt.value());
    const auto& grant = attempt->grant;
    holder::Connection connection(*this);
    const Purpose purpose{holder::FileLockRequest::renewer_ttl(file.ttl), doing};
    const auto opened = co_await connection.open(purpose);
    CHECK(opened.ok());
    const auto plan = holder::plan_for(grant, now());
    create_command(plan);
    auto deadline = grant.deadline;
    const holder::OnNotice on_notice = [&, started = agent_.world_now()](const holder::Notice& notice) {
      report_lease_harm(agent_, notice, deadline, {grant.ttl.value(), plan, !file.kills}, started);
    };
    const std::function<void(Instant)> on_renewed = [&](Instant until) { deadline = until; };
    holder::LeaseRenewer renewer(driver(), loop(), *command_,
                                 {grant, plan, file.kills, on_notice, on_renewed});
    bool is_released = false;
    renewer.start([&] { is_released = true; });
    on_command_start(holder::lock_options_of(file, file.name, {}), grant.granted, {}, file.kills);
    co_await until(is_released);
    // With --on-lost warn, the command outlasts its lost lock.
    while (command_->is_running()) co_await agent_.sleep(std::chrono::milliseconds(100));
    on_command_end();
    co_return command_->was_stopped() || !command_->was_started() ? int{holder::kLost} : command_->code();
  }

  base::Task<int> send(const holder::SingleRequest& single) {
    auto question = single.question;
    if (!request_.call.token_variable.empty()) {
      if (!request_.token) co_return holder::kUsage;
      auto& operation = base::get<lock::Operation>(question);
      if (auto* release = base::get_if<lock::Release>(&operation)) release->token = request_.token;
      if (auto* write = base::get_if<lock::SetStatus>(&operation)) write->token = request_.token;
    }
    holder::Connection connection(*this);
    const Purpose purpose{holder::kSessionTtl, ""};
    const auto opened = co_await connection.open(purpose);
    CHECK(opened.ok());
    const auto outcome = co_await ask(question, settings_.timeout, single.consistency);
    if (holder::has_reply(outcome)) co_await dismiss();
    const auto failure = holder::failure_code_of(outcome);
    co_return failure ? *failure : holder::answer_code_of(base::get<lock::Reply>(outcome));
  }

  Agent& agent_;
  const LockctlCaller::Request& request_;
  const holder::Settings& settings_;
  CallObserver& observer_;
  holder::Reports silent_;
  std::unique_ptr<client::Driver> driver_;
  std::unique_ptr<client::Timer> report_timer_;
  std::shared_ptr<SimulatedCommand> command_;
};

}  // namespace

base::Task<LockctlCaller::Result> SimulatedLockctl::call(Agent& agent, const Request& request,
                                                         CallObserver& observer) {
  SimulatedProcess process(agent, request, observer);
  co_return co_await process.run();
}

}  // namespace sim
