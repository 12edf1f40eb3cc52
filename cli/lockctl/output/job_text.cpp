#include "cli/lockctl/output/job_text.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>

#include "cli/common/printable.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/base/plural.hpp"
#include "core/schedule/job_timeline.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {
namespace {

constexpr lock::Millis kLongestShown = std::chrono::years(100);

// The record of a removed job keeps its period, but has no schedule.
const lock::Period* scheduled_period_of(const lock::NameView& view) {
  if (view.job) return &view.job->period;
  if (!view.record || !view.record->once || !view.record->once->period) return nullptr;
  return view.record->once->period->schedule.empty() ? nullptr : &*view.record->once->period;
}

// Requires a scheduled period. Without a job, the record stands in for it.
lock::JobHealth health_of_name(const lock::NameView& view, std::int64_t now) {
  auto health = lock::health_of(view.job.value_or(lock::Job{*scheduled_period_of(view)}), now);
  if (!view.job && view.record->state == "running") health.late.reset();
  return health;
}

std::string next_run_text(const lock::JobHealth& health, std::int64_t now) {
  if (health.is_overlong) return "it is overlong";
  if (health.is_paused) return "paused";
  if (health.late) return "late by " + length_text(*health.late);
  return health.due > now ? "next " + relative_time_text(health.due, now) : "next now";
}

std::string pause_line(const lock::JobPause& pause) {
  return "paused    " + (pause.until ? "until " + local_time_text(*pause.until) : "until it is resumed") +
         ", by " + cli::printable(pause.who) + (pause.by.empty() ? "" : ", as " + cli::printable(pause.by)) +
         (pause.reason.empty() ? "" : ": " + cli::printable(pause.reason)) + "\n";
}

std::string last_start_text(const lock::NameView& view, std::int64_t now) {
  if (view.job && !view.job->runs.empty())
    return "last run began " + relative_time_text(std::min(view.job->runs.back().started, now), now) + "; ";
  if (!view.record || !view.record->once || !view.record->once->begun) return "";
  return "last run began " + format_rounded(*view.record->once->begun) + " ago; ";
}

}  // namespace

std::int64_t unix_now() {
  return std::chrono::floor<lock::Millis>(std::chrono::system_clock::now().time_since_epoch()).count();
}

std::optional<lock::Millis> lateness_of(const lock::NameView& view, std::int64_t now) {
  return scheduled_period_of(view) != nullptr ? health_of_name(view, now).late : std::nullopt;
}

std::string run_result_text(const lock::JobRun& run) {
  const std::string state = !run.reason                                ? run.state
                            : run.reason == lock::StopReason::overlong ? "overlong"
                                                                       : "not started";
  return (run.code.value_or(0) == 0 ? state : state + ", code " + std::to_string(*run.code)) +
         (run.warning.empty() ? "" : ", with a warning");
}

std::string earlier_failures_text(const lock::Job& job, const lock::JobHealth& health) {
  const auto is_earlier = [&](std::int64_t begins) {
    return !job.result || begins != job.result->period_begins;
  };
  const auto count = static_cast<std::uint64_t>(std::ranges::count_if(health.failed_periods, is_earlier));
  return count == 0 ? "" : base::count_of(count, "earlier period") + " failed";
}

std::string relative_time_text(std::int64_t time, std::int64_t now) {
  const lock::Millis ahead(std::clamp(time, now - kLongestShown.count(), now + kLongestShown.count()) - now);
  return ahead.count() > 0 ? "in " + format_rounded(ahead) : format_rounded(-ahead) + " ago";
}

std::string local_time_text(std::int64_t time) {
  const std::time_t seconds = time / 1000;
  std::tm fields{};
  std::array<char, 64> buffer{};
  if (::localtime_r(&seconds, &fields) == nullptr) return "@" + std::to_string(seconds);
  std::string text(buffer.data(), std::strftime(buffer.data(), buffer.size(), "%FT%T%z", &fields));
  return text.insert(text.size() - 2, ":");
}

std::string period_time_text(const lock::Job& job, std::int64_t time) {
  return client::period_time_text(job, time, net::find_zone, local_time_text);
}

std::string length_text(lock::Millis length) {
  return format_rounded(std::clamp(length, lock::Millis(0), kLongestShown));
}

std::string job_lines(const lock::NameView& view, std::int64_t now) {
  const auto* period = scheduled_period_of(view);
  if (period == nullptr) return "";
  const auto health = health_of_name(view, now);
  const auto grace = view.job && view.job->options ? view.job->options->grace : std::nullopt;
  std::string out = "schedule  " + cli::printable(period->schedule) +
                    (grace ? "; grace " + length_text(*grace) : "") + "\n          " +
                    last_start_text(view, now) + next_run_text(health, now) + "\n";
  if (health.refuses_callers)
    out += "          it has refused a machine that called with a former schedule\n";
  if (health.is_paused) out += pause_line(*view.job->pause);
  if (!view.job || !view.job->result) return out;
  const auto& result = *view.job->result;
  const auto& success = view.job->last_success;
  out += "result    " + cli::printable(run_result_text(result)) + ", after " + length_text(result.duration);
  if (result.state != "done")
    out += success ? "; last success " + relative_time_text(*success, now) : "; no success yet";
  if (!result.warning.empty()) out += "\n          " + cli::printable(result.warning);
  if (const auto earlier = earlier_failures_text(*view.job, health); !earlier.empty())
    out += "\n          " + earlier + ", beginning with " +
           period_time_text(*view.job, health.failed_periods.front());
  return out + "\n";
}

}  // namespace lockctl
