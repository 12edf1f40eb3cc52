// A scheduled job. Its clients call at the start of each period by their own wall clocks, like cron on ten
// machines, and the job must run only once per period.
#include <algorithm>

#include "core/schedule/schedule.hpp"
#include "sim/workloads/programs.hpp"

namespace sim {

namespace {

constexpr client::WallSeconds kNewYear = 1'767'225'600;  // 2026-01-01, when every run begins
constexpr client::WallSeconds kDay = 24 * 3600;

// Returns the offset of Central Europe in 2026. Summer time lasts from 29 March to 25 October, 1:00 UTC.
std::int64_t offset_at(client::WallSeconds time) {
  const bool summer = time >= kNewYear + 87 * kDay + 3600 && time < kNewYear + 297 * kDay + 3600;
  return summer ? 7200 : 3600;
}

class Scheduled : public Program {
 public:
  Scheduled(const ProgramTuning& tuning, std::uint32_t number)
      : tuning_(tuning),
        number_(number),
        schedule_(client::Schedule::parse(tuning.schedule, {"Europe/Berlin", offset_at}).value()) {}

  Task run(Agent& agent) override {
    if (!error_) error_ = Duration(tuning_.clock_error_ns.sample(agent.random()));
    while (!agent.winding_down()) {
      const auto wall = wall_ns(agent);
      const auto edge = std::chrono::seconds(*schedule_.next(wall / kSecond));
      // Cron reads its crontab once a minute, and then starts the jobs one after another.
      const auto late = Duration(tuning_.pace.next(agent));
      const auto start = agent.world_now() + Duration(edge) - Duration(wall) + late;
      // The client wakes every hour, so that it notices the end of the run.
      while (agent.world_now() < start && !agent.winding_down()) {
        const auto remaining = std::min<Duration>(start - agent.world_now(), std::chrono::hours(1));
        co_await agent.sleep(remaining);
      }
      if (agent.winding_down()) break;
      co_await run_job(agent);
    }
  }

 private:
  static constexpr std::int64_t kSecond = 1'000'000'000;

  std::int64_t wall_ns(const Agent& agent) const {
    return kNewYear * kSecond + (agent.world_now() + *error_).count();
  }

  Task run_job(Agent& agent) {
    const auto now = wall_ns(agent) / kSecond;
    lock::Once once;
    once.name = "scheduled/0";
    once.period = schedule_.period_at(now);
    once.keep = lock::Millis(2 * (once.period->ends - once.period->begins));
    once.on_fail = lock::OnFail::next;
    const auto call = agent.begin(lock::Operation(once));
    co_await agent.answer(call);
    const auto granted = agent.reply<lock::Granted>(call);
    const bool is_current = schedule_.period_at(wall_ns(agent) / kSecond).begins <= once.period->begins;
    if (granted && is_current) {
      const auto work = Duration(tuning_.hold_ns.sample(agent.random()));
      co_await agent.sleep(work);
      lock::FinishOnce finish{
          once.name, granted->token, agent.random().chance(50'000) ? 1 : 0,
          base::Bytes(std::to_string(number_) + "/" + std::to_string(once.period->begins)), false};
      const auto finished = agent.begin(lock::Operation(finish));
      co_await agent.answer(finished);
      const auto reply = agent.reply<lock::OnceFinished>(finished);
      if (reply && reply->state == "done") agent.note("periods_run");
    } else if (granted) {
      const auto left = agent.leave(call);
      co_await agent.answer(left);
    }
    const auto close = agent.begin(client::CloseSession{});
    co_await agent.answer(close);
  }

  ProgramTuning tuning_;
  std::uint32_t number_;
  client::Schedule schedule_;
  std::optional<Duration> error_;  // of its wall clock
};

}  // namespace

std::unique_ptr<Program> make_scheduled(const ProgramTuning& tuning, std::uint32_t number) {
  return std::make_unique<Scheduled>(tuning, number);
}

}  // namespace sim
