#include "cli/lockctl/output/job_text.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>

#include "cli/common/printable.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr lock::Millis kLongestShown = std::chrono::years(100);

// The record of a removed job keeps its period, but has no schedule.
const lock::Period* scheduled_period_of(const lock::NameView& view) {
  if (view.job) return &view.job->period;
  if (!view.record || !view.record->once || !view.record->once->period) return nullptr;
  return view.record->once->period->schedule.empty() ? nullptr : &*view.record->once->period;
}

std::string last_start_text(const lock::NameView& view, std::int64_t now) {
  if (view.record && view.record->once && view.record->once->begun)
    return "last run began " + format_rounded(*view.record->once->begun) + " ago; ";
  if (!view.job || view.job->runs.empty()) return "";
  return "last run began " + relative_time_text(std::min(view.job->runs.back().started, now), now) + "; ";
}

}  // namespace

std::int64_t unix_now() {
  return std::chrono::floor<lock::Millis>(std::chrono::system_clock::now().time_since_epoch()).count();
}

std::optional<lock::Millis> lateness_of(const lock::NameView& view, std::int64_t now) {
  if (view.job) return lock::late_by(*view.job, now);
  const auto* period = scheduled_period_of(view);
  return period != nullptr && view.record->state != "running" ? lock::late_by(*period, now) : std::nullopt;
}

std::string run_result_text(const lock::JobRun& run) {
  return run.code.value_or(0) == 0 ? run.state : run.state + ", code " + std::to_string(*run.code);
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

std::string length_text(lock::Millis length) {
  return format_rounded(std::clamp(length, lock::Millis(0), kLongestShown));
}

std::string job_lines(const lock::NameView& view, std::int64_t now) {
  const auto* period = scheduled_period_of(view);
  if (period == nullptr) return "";
  const auto late = lateness_of(view, now);
  const auto next = late                 ? "late by " + length_text(*late)
                    : period->ends > now ? "next " + relative_time_text(period->ends, now)
                                         : "next now";
  std::string out = "schedule  " + cli::printable(period->schedule) + "\n          " +
                    last_start_text(view, now) + next + "\n";
  if (!view.job || !view.job->result) return out;
  const auto& result = *view.job->result;
  const auto& success = view.job->last_success;
  out += "result    " + cli::printable(run_result_text(result)) + ", after " + length_text(result.duration);
  if (result.state == "done") return out + "\n";
  return out + (success ? "; last success " + relative_time_text(*success, now) : "; no success yet") + "\n";
}

}  // namespace lockctl
