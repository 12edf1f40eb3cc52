// Each round is one call of `lockctl run`, `run --redis-key` or `acquire`, or one program with the C++
// library, or breaks a hold.
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/holder/session_locks.hpp"
#include "sim/client/agent.hpp"
#include "sim/workloads/command_checks.hpp"
#include "sim/workloads/holder_checks.hpp"
#include "sim/workloads/lockctl_process.hpp"
#include "sim/workloads/rounds.hpp"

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
        driver_(agent.drivers().attach()),
        locks_(*driver_, agent.loop(), agent.session_ttl()),
        cancel_timer_(agent.loop().make_timer()) {}

  // Requires that no earlier lock is held.
  Task hold_once() {
    auto& random = agent_.random();
    is_done_ = is_lost_ = false;
    belief_.reset();
    const auto id = locks_.acquire(request());
    if (!id) co_return agent_.fail(kCommandsCheck, "lock_not_reusable: the library refuses " + use_.name);
    if (random.chance(150'000))
      cancel_timer_->start(Duration(random.between(0, 300'000'000)), [this, id] { locks_.cancel(*id); });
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

  holder::SessionLocks::Request request() {
    holder::SessionLocks::Request request{use_.name, use_.is_shared, use_.wait};
    request.done = [this](const holder::Acquired& acquired) {
      is_done_ = true;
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
  std::unique_ptr<client::Driver> driver_;
  holder::SessionLocks locks_;
  std::unique_ptr<client::Timer> cancel_timer_;
  std::shared_ptr<Belief> belief_;
  lock::SessionId session_;  // that has the lock
  Instant deadline_;
  bool is_done_ = false;
  bool is_lost_ = false;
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

class RunCommands : public Rounds {
 public:
  using Rounds::Rounds;

 private:
  Task round(Agent& agent) override {
    auto& random = agent.random();
    const std::string what = pick(tuning().mix, random);
    const auto number = random.below(tuning().keys);
    const auto name = (what == "key" ? "run/key/" : "run/") + std::to_string(number);
    LockctlProcess process(agent, name);
    const bool no_wait = random.chance(150'000);
    std::optional<Duration> wait;
    if (!no_wait && random.chance(300'000)) wait = Duration(random.between(1'000'000, 3'000'000'000));
    if (random.chance(100'000)) process.interrupt_after(Duration(random.between(0, 1'000'000'000)));
    const Duration work(tuning().hold_ns.sample(random));
    if (what == "break") {
      co_await break_a_hold(agent, name);
    } else if (what == "key") {
      const auto script = process.script(work);
      co_await process.run_with_key(script, no_wait, wait);
    } else if (what == "library" || what == "standby") {
      const LibraryUse use{name, number % 2 == 1 && random.chance(500'000), no_wait ? Duration(0) : wait,
                           work, what == "standby"};
      co_await use_library(agent, use);
    } else {
      const lock::Operation request = request_of(random, name, number, no_wait, what != "lock");
      co_await process.acquire(request, wait);
      co_await use(agent, process, work, what);
    }
    co_await process.exit();
  }

  // Every second name is sometimes shared.
  lock::Acquire request_of(RandomStream& random, const std::string& name, std::uint64_t number, bool no_wait,
                           bool is_detached) const {
    const auto draw = [&](const Distribution& ns) {
      return std::chrono::duration_cast<lock::Millis>(Duration(ns.sample(random)));
    };
    lock::Acquire request;
    request.locks = {{name}};
    if (number % 2 == 1 && random.chance(500'000)) request.locks.front().mode = lock::Shared{};
    request.wait = !no_wait;
    if (is_detached) request.detached = draw(tuning().lease_ns);
    if (tuning().max_hold_ns && random.chance(300'000)) request.max_hold = draw(*tuning().max_hold_ns);
    if (tuning().lock_delay_ns && random.chance(300'000)) request.lock_delay = draw(*tuning().lock_delay_ns);
    return request;
  }

  static Task use(Agent& agent, LockctlProcess& process, Duration work, std::string what) {
    if (!process.is_granted()) co_return co_await process.close();
    if (what == "acquire") co_return co_await process.use_for(work);
    if (what == "while_pid") {
      const bool kills = agent.random().chance(500'000);
      co_return co_await process.renew_for(work, kills);
    }
    const bool warn_when_lost = agent.random().chance(50'000);
    // The length of the work is random, and also selects the exit code and --status.
    const auto variant = work.count() / 1'000 % 8;
    if (variant < 2 && process.is_exclusive()) co_await process.write_running();
    if (process.command_has_ended()) co_return;
    process.start_command(process.script(work, variant % 4 == 1 ? 1 : 0), warn_when_lost);
    auto end = holder::RunEnd::over;
    co_await process.release(end);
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
