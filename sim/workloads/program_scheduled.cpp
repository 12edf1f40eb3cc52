// A job of a schedule: its callers come at the edge of each period by wall clocks of their own, as cron calls
// on ten machines, and want one run for all of them.
#include <algorithm>

#include "core/schedule/schedule.hpp"
#include "sim/workloads/programs.hpp"

namespace sim {

namespace {

constexpr client::WallSeconds kNewYear = 1'767'225'600;  // 2026: the world begins
constexpr client::WallSeconds kDay = 24 * 3600;

// Central Europe's in 2026: clocks go forward on the 29th of March and back on the 25th of October, at 1:00
// UTC.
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
      // Cron looks at its crontab once a minute, and then starts one job after the other.
      const auto late = Duration(tuning_.pace.next(agent));
      const auto due = agent.world_now() + Duration(edge) - Duration(wall) + late;
      // The end of the story is not to be slept through.
      while (agent.world_now() < due && !agent.winding_down()) {
        const auto rest = std::min<Duration>(due - agent.world_now(), std::chrono::hours(1));
        co_await agent.sleep(rest);
      }
      if (agent.winding_down()) break;
      co_await ask(agent);
    }
  }

 private:
  static constexpr std::int64_t kSecond = 1'000'000'000;

  std::int64_t wall_ns(const Agent& agent) const {
    return kNewYear * kSecond + (agent.world_now() + *error_).count();
  }

  Task ask(Agent& agent) {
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
      const auto told = agent.reply<lock::OnceFinished>(finished);
      if (told && told->state == "done") agent.note("periods_run");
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
