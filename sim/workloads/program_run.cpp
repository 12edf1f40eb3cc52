// Each round is one call of `lockctl run`, `run --redis-key` or `acquire`, or one program with the C++
// library, or breaks a hold.
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/holder/detached_hold.hpp"
#include "core/holder/session_locks.hpp"
#include "core/holder/verbs/lock_request.hpp"
#include "core/holder/verbs/run.hpp"
#include "core/holder/verbs/run_key.hpp"
#include "sim/client/agent.hpp"
#include "sim/workloads/command_checks.hpp"
#include "sim/workloads/drawn_call.hpp"
#include "sim/workloads/holder_checks.hpp"
#include "sim/workloads/rounds.hpp"
#include "sim/workloads/simulated_renewer.hpp"

namespace sim {

namespace {

struct LibraryUse {
  std::string name;
  bool is_shared = false;
  std::optional<Duration> wait;
  Duration work;            // under each lock
  bool is_standby = false;  // It uses other locks while it waits.
};

class LibraryClient {
 public:
  LibraryClient(Agent& agent, LibraryUse use)
      : agent_(agent),
        use_(std::move(use)),
        driver_(std::make_unique<ObservedDriver>(agent, calls_, /*refuses_claims=*/false)),
        locks_(*driver_, agent.loop(), agent.session_ttl()),
        cancel_timer_(agent.loop().make_timer()) {}

  // Requires that no earlier lock is held.
  Task hold_once() {
    auto& random = agent_.random();
    is_done_ = is_lost_ = is_canceled_ = false;
    belief_.reset();
    const auto id = locks_.acquire(request());
    if (!id) co_return agent_.fail(kCommandsCheck, "lock_not_reusable: the library refuses " + use_.name);
    if (random.chance(150'000))
      cancel_timer_->start(Duration(random.between(0, 300'000'000)), [this, id] {
        is_canceled_ = true;
        locks_.cancel(*id);
      });
    if (use_.is_standby) co_await use_other_locks();
    co_await agent_.until_true(is_done_);
    if (!belief_) co_return;
    agent_.note("library_locks");
    const auto belief = belief_;
    const auto plan = holder::kill_plan(agent_.session_ttl(), std::nullopt).value();
    const std::function<bool()> is_over = [] { return false; };
    co_await rely_on(*belief, plan, agent_.loop().now() + use_.work, is_over);
    if (random.chance(is_lost_ ? 500'000 : 100'000)) co_return;
    belief_.reset();
    is_done_ = false;
    locks_.release(*id, [this](bool) { is_done_ = true; });
  }

  Task await_release() { co_await agent_.until_true(is_done_); }

  bool has_lock() const { return belief_ && !is_lost_; }

  // A lock that outlives its client is lost.
  Task close() {
    const bool had_lock = has_lock();
    is_done_ = false;
    is_closing_ = true;
    locks_.close([this] { is_done_ = true; });
    belief_.reset();
    if (had_lock && !is_lost_)
      agent_.fail(kCommandsCheck, "holder_not_warned: the client of " + use_.name + " is destroyed silently");
    co_await agent_.until_true(is_done_);
  }

 private:
  // Standbys share these locks, so some of the requests wait as well. The first lock has a name of its own
  // and is kept, so that it outlives its reply.
  Task use_other_locks() {
    constexpr std::uint64_t kLocksMax = 60;
    constexpr std::uint64_t kNames = 12;
    for (std::uint64_t used = 0; used < kLocksMax && !is_done_ && !agent_.winding_down(); ++used) {
      const auto number =
          used == 0 ? kNames + agent_.random().below(1'000'000) : agent_.random().below(kNames);
      holder::SessionLocks::Request other{"run/other/" + std::to_string(number)};
      other.wait = agent_.session_ttl();
      other.done = [this](const holder::Acquired& acquired) {
        is_other_done_ = true;
        has_other_ = acquired.verdict == holder::Verdict::granted;
      };
      other.on_deadline = [](Instant) {};
      other.on_lost = [](const std::string&) {};
      is_other_done_ = false;
      const auto id = locks_.acquire(std::move(other));
      if (!id) continue;
      co_await agent_.until_true(is_other_done_);
      if (!has_other_ || used == 0) continue;
      if (!is_done_ && used > client::Tuning{}.window / 2) agent_.note("locks_beside_waits");
      locks_.release(*id, {});
    }
  }

  // The library's lease takes the place of --timeout.
  WaitChecks begin_wait() const {
    holder::LockOptions options;
    options.name = use_.name;
    options.wait = use_.wait;
    options.no_wait = use_.wait == Duration(0);
    return {agent_, {.ns = "", .timeout = agent_.session_ttl()}, options};
  }

  holder::SessionLocks::Request request() {
    holder::SessionLocks::Request request{use_.name, use_.is_shared, use_.wait};
    request.done = [this, wait = begin_wait()](const holder::Acquired& acquired) {
      is_done_ = true;
      // The last request of a standby may be for another lock.
      wait.on_end(use_.is_standby ? nullptr : calls_.last_lock_request(), is_canceled_);
      if (acquired.verdict != holder::Verdict::granted) return;
      const auto& grant = acquired.grant;
      session_ = grant.entry.session;
      deadline_ = grant.deadline;
      belief_ =
          HolderChecks::of(agent_.world()).believe(agent_, use_.name, grant.granted.token, grant.deadline);
    };
    request.on_deadline = [this](Instant deadline) {
      deadline_ = deadline;
      belief_->safe_until = agent_.clock().when(deadline);
    };
    request.on_lost = [this](const std::string&) {
      is_lost_ = true;
      belief_->warned_at = agent_.world_now();
      // The library gives no reason that code could read, so this assumes the earliest one.
      if (is_closing_ || driver_->session() != session_) return;
      HolderChecks::of(agent_.world())
          .on_notice(agent_, use_.name, belief_->token, holder::Notice::Kind::lease_ends_soon, deadline_,
                     agent_.session_ttl());
    };
    return request;
  }

  Agent& agent_;
  LibraryUse use_;
  CallLog calls_;
  std::unique_ptr<client::Driver> driver_;
  holder::SessionLocks locks_;
  std::unique_ptr<client::Timer> cancel_timer_;
  std::shared_ptr<Belief> belief_;
  lock::SessionId session_;  // that has the lock
  Instant deadline_;
  bool is_done_ = false;
  bool is_lost_ = false;
  bool is_canceled_ = false;
  bool is_closing_ = false;
  bool is_other_done_ = false;
  bool has_other_ = false;
};

// Runs one process that uses the C++ library. Acquires the lock once or several times in one client, which it
// then destroys. Some waits are canceled, and a lost lock is sometimes acquired again without a release.
Task use_library(Agent& agent, LibraryUse use) {
  LibraryClient client(agent, std::move(use));
  do {
    co_await client.hold_once();
    co_await client.await_release();
  } while (!client.has_lock() && !agent.winding_down() && agent.random().chance(500'000));
  co_await client.close();
}

// The script of a renewer is running already, and its watchdog does not fail.
class RunningScript : public DrawnCommand {
 public:
  using DrawnCommand::DrawnCommand;

  CommandScript script(const holder::Work& work) override {
    auto script = DrawnCommand::script(work);
    script.can_start = true;
    script.is_killed = false;
    script.fault = CommandScript::Fault::none;
    return script;
  }
};

// Uses a detached hold for this long without renewals, and usually releases it. Requires a connection.
Task use_unrenewed(SimulatedProcess& process, const holder::Grant& grant, Duration work) {
  auto& agent = process.agent();
  auto belief =
      HolderChecks::of(agent.world()).believe(agent, grant.name, grant.granted.token, grant.deadline);
  co_await agent.sleep(work);
  if (agent.random().chance(300'000)) co_return;
  belief.reset();
  co_await process.result_of<bool>([&](const auto& done) {
    holder::release_entry(process.driver(), grant, process.settings().timeout, done);
  });
}

class RunCommands : public Rounds {
 public:
  using Rounds::Rounds;

 private:
  Task round(Agent& agent) override {
    auto& random = agent.random();
    const std::string what = pick(tuning().mix, random);
    const auto number = random.below(tuning().keys);
    const auto name = (what == "key" ? "run/key/" : "run/") + std::to_string(number);
    auto options = exclusive_lock(agent, name);
    options.no_wait = random.chance(150'000);
    if (!options.no_wait && random.chance(300'000))
      options.wait = Duration(random.between(1'000'000, 3'000'000'000));
    // Every second name is sometimes shared.
    const bool is_shared = what != "key" && number % 2 == 1 && random.chance(500'000);
    if (is_shared) options.locks.front().mode = lock::Shared{};
    auto config = draw_process(agent);
    if (random.chance(100'000)) config.signal_after = Duration(random.between(0, 1'000'000'000));
    const Duration work(tuning().hold_ns.sample(random));
    if (what == "lock" || what == "key")
      co_return co_await call_run(agent, config, options, work, what == "key");
    if (what == "acquire" || what == "while_pid")
      co_return co_await call_acquire(agent, config, options, work, what == "while_pid");
    const LibraryUse use{name, is_shared, options.no_wait ? Duration(0) : options.wait, work,
                         what == "standby"};
    auto running = what == "break" ? break_a_hold(agent, name) : use_library(agent, use);
    co_await running;
    co_await exit_process(agent);
  }

  static lock::Millis draw_millis(RandomStream& random, const Distribution& ns) {
    return std::chrono::duration_cast<lock::Millis>(Duration(ns.sample(random)));
  }

  void draw_limits(RandomStream& random, lock::Acquire& request) const {
    if (tuning().max_hold_ns && random.chance(300'000))
      request.max_hold = draw_millis(random, *tuning().max_hold_ns);
    if (tuning().lock_delay_ns && random.chance(300'000))
      request.lock_delay = draw_millis(random, *tuning().lock_delay_ns);
  }

  Task call_run(Agent& agent, const SimulatedProcess::Config& config, const holder::LockOptions& options,
                Duration work, bool is_key) const {
    auto& random = agent.random();
    holder::LockedCommand run;
    run.verb = "run";
    run.lock = options;
    run.warn_when_lost = random.chance(50'000);
    if (!is_key) draw_limits(random, run.lock.request);
    run.writes_status = !is_key && base::holds_alternative<lock::Exclusive>(options.locks.front().mode) &&
                        random.chance(250'000);
    DrawnCommand command(agent, work, random.chance(250'000) ? 1 : 0);
    SimulatedProcess process(agent, config, command);
    int code = 0;
    if (is_key) {
      code = co_await holder::run_with_key(process, process.settings(), run);
    } else {
      const holder::RunHooks no_hooks;
      const auto result = co_await holder::run_locked(process, process.settings(), run, no_hooks);
      code = result.code;
    }
    co_await process.exit(code);
  }

  Task call_acquire(Agent& agent, const SimulatedProcess::Config& config, holder::LockOptions& options,
                    Duration work, bool renews) const {
    auto& random = agent.random();
    options.ttl = draw_millis(random, tuning().lease_ns);
    draw_limits(random, options.request);
    RunningScript script(agent, work);
    SimulatedProcess process(agent, config, script);
    const auto doing = holder::description_of_acquire(options);
    const auto result = co_await holder::acquire_detached(process, process.settings(), options, doing);
    const auto& acquired = result.value();
    const int code = holder::exit_code_of(process, acquired, options, /*runs_command=*/false);
    if (acquired.verdict == holder::Verdict::granted) {
      holder::Connection connection(process);
      const holder::Process::Purpose purpose{holder::kSessionTtl, doing};
      const auto opened = co_await connection.open(purpose);
      CHECK(opened.ok());
      if (renews) {
        RenewalOptions renewal;
        renewal.kills = random.chance(500'000);
        co_await renew_for_command(process, script, options, acquired.grant, renewal);
      } else {
        co_await use_unrenewed(process, acquired.grant, work);
      }
    }
    co_await process.exit(code);
  }

  // It usually takes the lock or key of a running command, which may belong to another program.
  static Task break_a_hold(Agent& agent, std::string name) {
    auto& checks = CommandChecks::of(agent.world());
    const auto& running = checks.running();
    if (!running.empty() && agent.random().chance(700'000)) {
      const auto victim = running[agent.random().below(running.size())];
      if (victim.is_key) co_return co_await erase_key(agent, victim.name, victim.token);
      name = victim.name;
    }
    const auto look = agent.begin(lock::Query(lock::GetStatus{name}), holder::kCleanupTimeout);
    co_await agent.answer(look);
    const auto view = agent.reply<lock::NameView>(look);
    if (!view || view->holders.empty()) co_return;
    const lock::Break broken{name, view->holders.front().token, "a test", agent.random().chance(300'000)};
    if (broken.now) checks.on_forced_end(name, broken.token);
    const auto call = agent.begin(lock::Operation(broken));
    co_await agent.answer(call);
    if (agent.reply<lock::Broken>(call)) checks.on_broken(broken.token);
    co_await close(agent);
  }

  static Task erase_key(Agent& agent, std::string key, lock::Token token) {
    CommandChecks::of(agent.world()).on_forced_end(key, token);
    lock::Transaction erase{{{key, lock::Revision(token.value)}}, {}, {lock::EraseKey{key}}};
    const auto call = agent.begin(lock::Operation(erase));
    co_await agent.answer(call);
    if (agent.reply<lock::Committed>(call)) CommandChecks::of(agent.world()).on_key_erased(agent, key, token);
    co_await close(agent);
  }
};

}  // namespace

std::unique_ptr<Program> make_run(const ProgramTuning& tuning) {
  return std::make_unique<RunCommands>(tuning);
}

}  // namespace sim
