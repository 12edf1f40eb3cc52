// A scheduled job. Its clients call at the start of each period by their own wall clocks, like cron on ten
// machines, and the job must run only once per period.
#include <algorithm>
#include <utility>

#include "core/holder/verbs/scheduled_call.hpp"
#include "core/schedule/periods.hpp"
#include "sim/workloads/drawn_call.hpp"
#include "sim/workloads/programs.hpp"
#include "sim/workloads/rounds.hpp"
#include "sim/workloads/scheduled_job.hpp"

namespace sim {

namespace {

constexpr client::WallSeconds kDay = 24 * 3600;

// Returns the offset of Central Europe in 2026. Summer time lasts from 29 March to 25 October, 1:00 UTC.
std::int64_t offset_at(client::WallSeconds time) {
  const bool summer = time >= kNewYear + 87 * kDay + 3600 && time < kNewYear + 297 * kDay + 3600;
  return summer ? 7200 : 3600;
}

// The periods of this zone overlap those of the other, even if they last only a minute.
client::Zone other_zone() {
  return {"Elsewhere", [](client::WallSeconds) -> std::int64_t { return 20; }};
}

class PeriodJob : public DrawnJob {
 public:
  // With `has_mishaps`, the command misbehaves, and one run in twenty fails. `current` is the start of the
  // caller's period, or nullopt if no earlier period counts as caught up.
  PeriodJob(Agent& agent, const Distribution& hold_ns, std::uint32_t client, bool has_mishaps,
            std::optional<std::int64_t> current)
      : DrawnJob(agent, std::nullopt),
        hold_ns_(hold_ns),
        client_(client),
        has_mishaps_(has_mishaps),
        current_(current) {}

  CommandScript script(const holder::Work& work) override {
    auto script = has_mishaps_ ? DrawnJob::script(work) : CommandScript{};
    script.runs_for = Duration(hold_ns_.sample(agent().random()));
    script.code = has_mishaps_ && agent().random().chance(50'000) ? 1 : 0;
    is_missed_ = current_ && work.granted.period && work.period != current_;
    return script;
  }
  std::string output(const holder::Work& work) override {
    return std::to_string(client_) + "/" + std::to_string(work.period.value());
  }
  void on_job_result(const holder::JobResult& result) override {
    DrawnJob::on_job_result(result);
    if (std::exchange(is_missed_, false) && result.lets_catch_up_continue) agent().note("periods_caught_up");
  }

 private:
  const Distribution& hold_ns_;
  std::uint32_t client_;
  bool has_mishaps_;
  std::optional<std::int64_t> current_;
  bool is_missed_ = false;
};

class Scheduled : public Program {
 public:
  Scheduled(const ProgramTuning& tuning, std::uint32_t number)
      : tuning_(tuning),
        number_(number),
        schedule_(client::Schedule::parse(tuning.schedule, {"Europe/Berlin", offset_at}).value()) {}

  Task run(Agent& agent) override {
    if (!std::exchange(has_set_clock_, true))
      agent.clock().step_wall(Duration(tuning_.clock_error_ns.sample(agent.random())));
    agent.world().experience.expect_periods(
        [schedule = schedule_](Time end) { return periods_before(schedule, end); }, kNewYear * 1000);
    while (!agent.winding_down()) {
      const auto wall = wall_ns(agent);
      const auto edge = std::chrono::seconds(schedule_.next(wall / kSecond));
      // Cron reads its crontab once a minute, and then starts the jobs one after another.
      const auto late = Duration(tuning_.pace.next(agent));
      const auto start = agent.clock().wall() + Duration(edge) - Duration(wall) + late;
      while (agent.clock().wall() < start && !agent.winding_down()) {
        // The wall clock may be stepped, so a long wait is corrected every hour.
        const auto remaining = std::min<Duration>(start - agent.clock().wall(), std::chrono::hours(1));
        co_await agent.rest(remaining);
      }
      if (agent.winding_down()) break;
      co_await call(agent);
    }
  }

 private:
  static constexpr std::int64_t kSecond = 1'000'000'000;

  // Returns the starts of the periods that lie within the run so far, in milliseconds.
  static std::vector<std::int64_t> periods_before(const client::Schedule& schedule, Time end) {
    std::vector<std::int64_t> starts;
    for (auto start = schedule.next(kNewYear); schedule.next(start) <= kNewYear + end.count() / kSecond;
         start = schedule.next(start))
      starts.push_back(start * 1000);
    return starts;
  }

  static std::int64_t wall_ns(Agent& agent) { return kNewYear * kSecond + agent.clock().wall().count(); }

  SimulatedProcess::Config process_config(Agent& agent) const {
    auto config = draw_process(agent);
    config.wall_start = kNewYear;
    config.find_zone = [zone = schedule_.zone()](const std::string& name) {
      if (name == other_zone().name) return base::Result<client::Zone>(other_zone());
      return name == zone.name ? base::Result<client::Zone>(zone) : client::find_utc(name);
    };
    return config;
  }

  // Some callers do not wait, some wait only for a while, and some get a signal.
  void draw_mishaps(RandomStream& random, holder::LockOptions& options,
                    SimulatedProcess::Config& config) const {
    const auto work = tuning_.hold_ns.sample(random);
    if (random.chance(100'000)) options.request.max_hold = lock::Millis(random.between(500, 2'000));
    options.no_wait = random.chance(150'000);
    if (!options.no_wait && random.chance(200'000))
      options.wait = Duration(random.between(1'000'000, 1'000'000 + work));
    if (random.chance(50'000)) config.signal_after = Duration(random.between(0, work));
  }

  Task call(Agent& agent) const {
    auto& random = agent.random();
    const auto kind = pick(tuning_.mix, random);
    auto once = draw_job(agent, kScheduledJob, lock::OnFail::next);
    once.schedule = schedule_;
    if (kind == "other_zone" && !schedule_.is_length()) {
      once.schedule = schedule_.in_zone(other_zone());
      if (random.chance(300'000)) once.typed.zone = other_zone().name;
    }
    once.catch_up = kind == "catch_up" || (kind == "released" && random.chance(300'000));
    once.again = kind == "again";
    auto config = process_config(agent);
    config.refuses_claims = kind == "released";
    if (kind == "steady") {
      config.settings = {};
    } else {
      draw_mishaps(random, once.lock, config);
      if (random.chance(200'000)) once.retry_delay = lock::Millis(random.between(1, 500));
    }
    const auto current = schedule_.period_at(wall_ns(agent) / kSecond);
    PeriodJob command(agent, tuning_.hold_ns, number_, kind != "steady",
                      once.again ? std::nullopt : std::optional(current.begins));
    SimulatedProcess process(agent, config, command);
    holder::ScheduledCall scheduled(process, process.settings(), once);
    auto running =
        once.again ? run_again(process, scheduled, wall_ns(agent) / kSecond) : scheduled.run_periods();
    const int code = co_await running;
    if (scheduled.once().schedule->text() != once.schedule->text()) agent.note("zones_adopted");
    co_await process.exit(code);
  }

  // Takes the steps of `once --again` for the current or the previous period.
  static base::Task<int> run_again(SimulatedProcess& process, holder::ScheduledCall& scheduled,
                                   client::WallSeconds now) {
    const auto read = co_await scheduled.read_job();
    if (!read) co_return holder::kFailed;
    const auto& schedule = *scheduled.once().schedule;
    const auto current = schedule.period_at(now);
    auto claim = client::claim_of(schedule, current, /*catch_up=*/false, std::nullopt);
    claim.again = process.agent().random().chance(500'000) ? lock::span_of(current)
                                                           : client::periods_before(schedule, current).back();
    scheduled.set_claim(current, std::move(claim));
    const auto end = co_await holder::run_once(process, process.settings(), scheduled.once());
    co_return end.code;
  }

  ProgramTuning tuning_;
  std::uint32_t number_;
  client::Schedule schedule_;
  bool has_set_clock_ = false;
};

}  // namespace

std::unique_ptr<Program> make_scheduled(const ProgramTuning& tuning, std::uint32_t number) {
  return std::make_unique<Scheduled>(tuning, number);
}

}  // namespace sim
