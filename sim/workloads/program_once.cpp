// Calls `lockctl once`. Jobs fail, their runners are interrupted or lose the lock, and outcomes expire, so
// that the jobs run again.
#include "core/holder/verbs/once.hpp"
#include "sim/workloads/drawn_call.hpp"
#include "sim/workloads/rounds.hpp"
#include "sim/workloads/uploads.hpp"

namespace sim {

namespace {

constexpr lock::Millis kKeep{800};

// It remembers the outcome of a run that lockctl has lost.
class NumberedJob : public DrawnJob {
 public:
  NumberedJob(Agent& agent, Duration work, int code, const std::string& output)
      : DrawnJob(agent, work, code) {
    finish_.code = code;
    finish_.output = base::Bytes(output);
  }

  std::string output(const holder::Work& /*work*/) override { return std::string(finish_.output.view()); }
  void on_end(const holder::Work& work, SimulatedCommand& processes, const holder::CommandEnd& end) override {
    DrawnJob::on_end(work, processes, end);
    finish_.name = work.held.name;
    finish_.token = work.granted.token;
    is_lost_ = end.lost && !end.over_max;
  }
  void on_job_result(const holder::JobResult& result) override {
    DrawnJob::on_job_result(result);
    is_lost_ = is_lost_ || result.kind == holder::JobResult::Kind::too_late;
  }

  bool has_run() const { return static_cast<bool>(finish_.token); }
  bool is_lost() const { return is_lost_; }
  const lock::FinishOnce& finish() const { return finish_; }

 private:
  lock::FinishOnce finish_;
  bool is_lost_ = false;
};

class OnceJobs : public Rounds {
 public:
  OnceJobs(const ProgramTuning& tuning, std::uint32_t number) : Rounds(tuning), number_(number) {}

 private:
  // Returns the options that all callers of a name have, except those that contradict.
  static holder::Once job(Agent& agent, std::uint64_t key) {
    auto once = draw_job(agent, "once/" + std::to_string(key),
                         key % 3 == 0 ? lock::OnFail::replay : lock::OnFail::next);
    once.keep = kKeep;
    once.attempts = 2 + static_cast<std::uint32_t>(key % 2);
    return once;
  }

  static void contradict(holder::Once& once, RandomStream& random) {
    const auto which = random.below(3);
    if (which == 0) once.keep = once.keep * 2;
    if (which == 1) ++once.attempts;
    if (which == 2)
      once.on_fail = once.on_fail == lock::OnFail::next ? lock::OnFail::replay : lock::OnFail::next;
  }

  Task round(Agent& agent) override {
    auto& random = agent.random();
    const bool contradicts = pick(tuning().mix, random) == "contradict";
    auto once = job(agent, random.below(tuning().keys));
    if (contradicts) contradict(once, random);
    once.lock.no_wait = random.chance(150'000);
    if (!once.lock.no_wait && random.chance(200'000))
      once.lock.wait = Duration(random.between(1'000'000, 3'000'000'000));
    if (random.chance(200'000)) once.retry_delay = lock::Millis(random.between(1, 500));
    if (random.chance(100'000)) once.lock.request.max_hold = lock::Millis(random.between(500, 2'000));
    const Duration work(tuning().hold_ns.sample(random));
    auto config = draw_process(agent);
    if (random.chance(150'000)) config.signal_after = Duration(random.between(0, work.count()));
    NumberedJob command(agent, work, random.chance(300'000) ? 1 : 0,
                        std::to_string(number_) + "/" + std::to_string(++last_output_));
    SimulatedProcess process(agent, config, command);
    const auto end = co_await holder::run_once(process, process.settings(), once);
    co_await process.exit(end.code);
    if (command.is_lost()) co_await finish_late(agent, command.finish());
    if (!command.has_run()) co_await look(agent, once.lock.name);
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
  // It reports success only for a stored object. Its transfer continues after it is killed.
  class Command : public DrawnJob {
   public:
    Command(Agent& agent, UploadOnce& program)
        : DrawnJob(agent, std::nullopt), program_(program), called_at_(agent.world_now()) {}

    CommandScript script(const holder::Work& work) override {
      auto script = DrawnJob::script(work);
      script.term_code = 1;
      script.is_killed = agent().random().chance(100'000);
      uploads_ = script.can_start && !script.is_killed;
      return script;
    }
    Task run(const holder::Work& work, SimulatedCommand& processes, const bool& has_ended) override {
      bool stored = false;
      if (uploads_ && !has_ended)
        co_await program_.upload(agent(), work.held.name, work.granted.token, called_at_, stored);
      processes.exit(stored ? 0 : 1);
    }
    std::string output(const holder::Work& work) override { return work.held.name; }

   private:
    UploadOnce& program_;
    Time called_at_;
    bool uploads_ = false;
  };

  Task attempt(Agent& agent, std::string name, bool& done) override {
    auto once = draw_job(agent, name, lock::OnFail::next);
    once.attempts = 100;
    Command command(agent, *this);
    SimulatedProcess process(agent, draw_process(agent), command);
    const auto end = co_await holder::run_once(process, process.settings(), once);
    done = end.code == 0;
    co_await process.exit(end.code);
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
