// Calls `lockctl once`. Jobs fail, their runners are interrupted or lose the lock, and outcomes expire, so
// that the jobs run again.
#include "sim/workloads/lockctl_process.hpp"
#include "sim/workloads/rounds.hpp"
#include "sim/workloads/uploads.hpp"

namespace sim {

namespace {

constexpr lock::Millis kKeep{800};

class OnceJobs : public Rounds {
 public:
  OnceJobs(const ProgramTuning& tuning, std::uint32_t number) : Rounds(tuning), number_(number) {}

 private:
  using Kind = holder::JobResult::Kind;

  // What all callers of a name ask for, but those who contradict.
  static lock::Once job(std::uint64_t key) {
    lock::Once once;
    once.name = "once/" + std::to_string(key);
    once.keep = kKeep;
    once.attempts = 2 + static_cast<std::uint32_t>(key % 2);
    once.on_fail = key % 3 == 0 ? lock::OnFail::replay : lock::OnFail::next;
    return once;
  }

  static void contradict(lock::Once& once, RandomStream& random) {
    const auto which = random.below(3);
    if (which == 0) once.keep = once.keep * 2;
    if (which == 1) ++once.attempts;
    if (which == 2)
      once.on_fail = once.on_fail == lock::OnFail::next ? lock::OnFail::replay : lock::OnFail::next;
  }

  Task round(Agent& agent) override {
    const bool contradicts = pick(tuning().mix, agent.random()) == "contradict";
    auto once = job(agent.random().below(tuning().keys));
    if (contradicts) contradict(once, agent.random());
    once.wait = agent.random().chance(850'000);
    std::optional<Duration> within;
    if (agent.random().chance(200'000)) within = Duration(agent.random().between(1'000'000, 3'000'000'000));
    if (!once.wait) within.reset();
    LockctlProcess process(agent, once.name);
    const Duration work(tuning().hold_ns.sample(agent.random()));
    if (agent.random().chance(150'000))
      process.interrupt_after(Duration(agent.random().between(0, work.count())));
    const lock::Operation request = once;
    co_await process.acquire(request, within);
    if (!process.is_granted()) {
      co_await process.close();
      co_await look(agent, once.name);
      co_return co_await process.exit();
    }
    lock::FinishOnce finish;
    finish.name = once.name;
    finish.token = process.acquired().grant.granted.token;
    finish.code = agent.random().chance(300'000) ? 1 : 0;
    const auto output = std::to_string(number_) + "/" + std::to_string(++last_output_);
    finish.output = base::Bytes(output);
    process.start_command(process.script(work, static_cast<int>(finish.code)));
    holder::JobResult result{Kind::unknown};
    co_await process.conclude_job(output, result);
    co_await process.exit();
    if (process.has_lost_lock() || result.kind == Kind::too_late) co_await finish_late(agent, finish);
  }

  // Other clients than lockctl may send the outcome of a run that they have lost. The servers must refuse it.
  static Task finish_late(Agent& agent, lock::FinishOnce finish) {
    const auto call = agent.begin(lock::Operation(finish));
    co_await agent.answer(call);
    co_await close(agent);
  }

  Task look(Agent& agent, std::string name) {
    if (!agent.random().chance(200'000)) co_return;
    const auto read = agent.begin(lock::Query(lock::GetStatus{name}), std::chrono::seconds(2));
    co_await agent.answer(read);
  }

  std::uint32_t number_;
  std::uint64_t last_output_ = 0;
};

// The founding story with nothing but a Once an object.
class UploadOnce : public Uploads {
 public:
  using Uploads::Uploads;

 private:
  Task attempt(Agent& agent, std::string name, bool& done) override {
    lock::Once once;
    once.name = name;
    once.attempts = 100;
    once.on_fail = lock::OnFail::next;
    const auto asked_at = agent.world_now();
    LockctlProcess process(agent, name);
    const lock::Operation request = once;
    const std::optional<Duration> no_limit;
    co_await process.acquire(request, no_limit);
    if (const auto* ended = holder::reply_as<lock::OnceEnded>(process.acquired().outcome))
      done = ended->state == "done";
    if (!process.is_granted()) {
      co_await process.close();
      co_return co_await process.exit();
    }
    // The command reports success only for a stored object. Its transfer continues after it is killed.
    auto script = process.script(std::nullopt);
    script.term_code = 1;
    script.is_killed = agent.random().chance(100'000);
    process.start_command(script);
    bool stored = false;
    if (script.can_start && !script.is_killed && !process.command_has_ended())
      co_await upload(agent, name, process.acquired().grant.granted.token, asked_at, stored);
    process.finish_command(stored ? 0 : 1);
    holder::JobResult result{holder::JobResult::Kind::unknown};
    co_await process.conclude_job(name, result);
    done = result.kind == holder::JobResult::Kind::stored && process.command_code() == 0;
    co_await process.exit();
  }
};

}  // namespace

std::unique_ptr<Program> make_once(const ProgramTuning& tuning, std::uint32_t number) {
  return std::make_unique<OnceJobs>(tuning, number);
}
std::unique_ptr<Program> make_upload_once(const ProgramTuning& tuning) {
  return std::make_unique<UploadOnce>(tuning);
}

}  // namespace sim
