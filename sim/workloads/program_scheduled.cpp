// A scheduled job. Its clients call at the start of each period by their own wall clocks, like cron on ten
// machines, and the job must run only once per period.
#include <algorithm>

#include "core/holder/verbs/once.hpp"
#include "core/schedule/periods.hpp"
#include "sim/workloads/command_checks.hpp"
#include "sim/workloads/lockctl_process.hpp"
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

class Scheduled : public Program {
 public:
  Scheduled(const ProgramTuning& tuning, std::uint32_t number)
      : tuning_(tuning),
        number_(number),
        schedule_(client::Schedule::parse(tuning.schedule, {"Europe/Berlin", offset_at}).value()) {}

  Task run(Agent& agent) override {
    if (!error_) error_ = Duration(tuning_.clock_error_ns.sample(agent.random()));
    agent.world().experience.expect_periods(
        [schedule = schedule_](Time end) { return periods_before(schedule, end); }, kNewYear * 1000);
    while (!agent.winding_down()) {
      const auto wall = wall_ns(agent);
      const auto edge = std::chrono::seconds(schedule_.next(wall / kSecond));
      // Cron reads its crontab once a minute, and then starts the jobs one after another.
      const auto late = Duration(tuning_.pace.next(agent));
      const auto start = agent.world_now() + Duration(edge) - Duration(wall) + late;
      while (agent.world_now() < start && !agent.winding_down()) {
        // The machine's clock may drift, so a long wait is corrected every hour.
        const auto remaining = std::min<Duration>(start - agent.world_now(), std::chrono::hours(1));
        co_await agent.rest(remaining);
      }
      if (agent.winding_down()) break;
      co_await run_periods(agent);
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

  std::int64_t wall_ns(const Agent& agent) const {
    return kNewYear * kSecond + (agent.world_now() + *error_).count();
  }

  // They are the current period and, if `caught_up_from` is set, up to 100 before it.
  bool are_due(const std::vector<lock::Period>& periods, const std::optional<lock::Period>& caught_up_from,
               client::WallSeconds now) const {
    const auto has_gap = [](const lock::Period& one, const lock::Period& next) {
      return one.ends != next.begins;
    };
    if (periods.back() != schedule_.period_at(now) ||
        std::ranges::adjacent_find(periods, has_gap) != periods.end())
      return false;
    if (!caught_up_from) return periods.size() == 1;
    return periods.size() == 101 || periods.front().begins == caught_up_from->ends;
  }

  // How one request has ended.
  struct CallEnd {
    bool may_continue = false;
    bool is_unclaimed = false;
    std::int64_t period = 0;
  };

  Task run_periods(Agent& agent) {
    const auto now = wall_ns(agent) / kSecond;
    const auto kind = pick(tuning_.mix, agent.random());
    has_mishaps_ = kind != "steady";
    const bool catch_up = kind == "catch_up" || (kind == "released" && agent.random().chance(300'000));
    const auto current = schedule_.period_at(now);
    CallEnd end{true, kind == "released"};
    lock::Once once = request_for(current);
    once.claim = client::claim_of(schedule_, current, catch_up, std::nullopt);
    if (kind == "again") {
      const auto earlier = client::periods_before(schedule_, current);
      once.claim->again = agent.random().chance(500'000) ? lock::span_of(current) : earlier.back();
    }
    if (has_mishap(agent, 100'000)) once.max_hold = lock::Millis(agent.random().between(500, 2'000));
    while (!end.is_unclaimed && end.may_continue && end.period != current.begins && !agent.winding_down()) {
      co_await run_job(agent, once, catch_up || kind == "again", end);
      if (kind == "again") co_return;
      if (end.period != current.begins && end.may_continue) agent.note("periods_caught_up");
    }
    if (end.is_unclaimed) co_await run_without_claim(agent, now, catch_up);
  }

  // lockctl does this if the job cannot be listed.
  Task run_without_claim(Agent& agent, client::WallSeconds now, bool catch_up) {
    const auto read = agent.begin(lock::Query(lock::GetStatus{kScheduledJob}), std::chrono::seconds(10));
    co_await agent.answer(read);
    const auto view = agent.reply<lock::NameView>(read);
    const auto last = client::recorded_period(view ? &*view : nullptr);
    const bool has_missed = last && last->ends < schedule_.period_at(now).begins;
    const auto wanted = client::wanted_periods(schedule_, now, last, catch_up);
    if (!are_due(wanted.periods, has_missed && catch_up ? last : std::nullopt, now))
      agent.fail(kCommandsCheck, "wrong_periods: it does not request the periods that are due, oldest first");
    for (const auto& period : wanted.periods) {
      CallEnd end;
      const lock::Once once = request_for(period);
      co_await run_job(agent, once, catch_up, end);
      if (agent.winding_down()) break;
    }
  }

  lock::Once request_for(const lock::Period& period) const {
    lock::Once once;
    once.name = kScheduledJob;
    once.period = period;
    once.keep = client::keep_of(period);
    once.on_fail = lock::OnFail::next;
    return once;
  }

  Duration default_timeout(std::int64_t wall_millis) const {
    holder::Once call;
    call.schedule = schedule_;
    return holder::with_outage_timeout({}, call, wall_millis).timeout;
  }

  bool has_mishap(Agent& agent, std::uint32_t ppm) const {
    return has_mishaps_ && agent.random().chance(ppm);
  }

  // Some callers do not wait, some wait only for a while, and some get a signal.
  Task run_job(Agent& agent, lock::Once once, bool runs_late, CallEnd& end) {
    auto& random = agent.random();
    const Duration work(tuning_.hold_ns.sample(random));
    once.called_at = wall_ns(agent) / 1'000'000;
    once.wait = !has_mishaps_ || random.chance(850'000);
    std::optional<Duration> limit;
    if (once.wait && has_mishap(agent, 200'000))
      limit = Duration(random.between(1'000'000, 1'000'000 + work.count()));
    LockctlProcess process(agent, once.name);
    if (!has_mishaps_) process.set_timeout(default_timeout(once.called_at));
    if (has_mishap(agent, 50'000)) process.interrupt_after(Duration(random.between(0, work.count())));
    if (!runs_late) {
      process.set_period_check([this, &agent, period = *once.period] {
        return client::is_skipped(schedule_, wall_ns(agent) / kSecond, period, false);
      });
    }
    const lock::Operation request = once;
    co_await process.acquire(request, limit);
    const auto& acquired = process.acquired();
    end = {acquired.verdict == holder::Verdict::job_ended,
           client::lacks_period_state(holder::reply_as<lock::Refused>(acquired.outcome)),
           acquired.grant.granted.period.value_or(lock::span_of(*once.period)).begins};
    if (!process.is_granted()) {
      co_await process.close();
    } else if (acquired.grant.granted.waited &&
               client::is_skipped(schedule_, wall_ns(agent) / kSecond, *once.period, runs_late)) {
      co_await process.skip_job();
    } else {
      const int code = has_mishap(agent, 50'000) ? 1 : 0;
      process.start_command(has_mishaps_ ? process.script(work, code) : CommandScript{work});
      const auto output = std::to_string(number_) + "/" + std::to_string(end.period);
      holder::JobResult result{holder::JobResult::Kind::unknown};
      co_await process.conclude_job(output, result);
      end.may_continue = result.lets_catch_up_continue;
      if (result.kind == holder::JobResult::Kind::stored && process.command_code() == 0)
        agent.note("periods_run");
    }
    co_await process.exit();
  }

  ProgramTuning tuning_;
  std::uint32_t number_;
  client::Schedule schedule_;
  std::optional<Duration> error_;  // of its wall clock
  bool has_mishaps_ = true;  // The current call may have limits, get a signal, or run a command that fails.
};

}  // namespace

std::unique_ptr<Program> make_scheduled(const ProgramTuning& tuning, std::uint32_t number) {
  return std::make_unique<Scheduled>(tuning, number);
}

}  // namespace sim
