#include "net/render/job_metrics.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "core/api/job_health.hpp"

namespace net {
namespace {

std::uint64_t value_of(const lock::Metrics& metrics, std::string_view name) {
  const auto found = std::ranges::find(metrics.metrics, name, &lock::Metric::name);
  return found == metrics.metrics.end() ? 0 : found->value;
}

// A lock name has no line break.
std::string label_of(const std::string& name) {
  std::string label = "{name=\"";
  for (const char c : name) {
    if (c == '"' || c == '\\') label += '\\';
    label += c;
  }
  return label + "\"}";
}

// Clients choose the times of a job, so they can be any number.
std::uint64_t nanoseconds_between(std::int64_t from_ms, std::int64_t to_ms) {
  constexpr std::uint64_t kPerMs = 1'000'000;
  if (to_ms <= from_ms) return 0;
  const auto length = static_cast<std::uint64_t>(to_ms) - static_cast<std::uint64_t>(from_ms);
  return std::min(length, std::numeric_limits<std::uint64_t>::max() / kPerMs) * kPerMs;
}

}  // namespace

JobMetrics::JobMetrics(lock::Metrics server) : all_(std::move(server)) {
  if (value_of(all_, "lockd_raft_leads") == 1) next_ = lock::List{{}, {}, true, lock::NameKind::jobs};
}

void JobMetrics::add(const lock::Listing* page, lock::Millis now) {
  if (page != nullptr) {
    for (const auto& view : page->names) {
      if (view.job && ++jobs_ <= kJobsInMetricsMax) add_job(view.name, *view.job, now);
    }
  }
  is_complete_ = is_complete_ && page != nullptr && page->missing.empty() && jobs_ <= kJobsInMetricsMax;
  const bool has_more = page != nullptr && page->more && !page->names.empty();
  if (has_more && jobs_ < kJobsInMetricsMax) {
    next_->after = page->names.back().name;
    return;
  }
  next_.reset();
  all_.metrics.push_back({"lockd_job_metrics_complete",
                          "1 if every job that the caller may see has its metrics, otherwise 0",
                          lock::MetricKind::gauge,
                          is_complete_ && !has_more ? 1u : 0u,
                          {}});
}

void JobMetrics::add_job(const std::string& name, const lock::Job& job, lock::Millis now) {
  const auto label = label_of(name);
  const auto gauge = [&](const char* family, std::uint64_t value, const char* help) {
    all_.metrics.push_back({family + label, help, lock::MetricKind::gauge, value, {}});
  };
  const auto duration = [&](const char* family, lock::Millis value, const char* help) {
    gauge(family, nanoseconds_between(0, value.count()), help);
  };
  const auto& result = job.result;
  const auto health = lock::health_of(job, now.count());
  gauge("lockd_job_failed", health.has_failed ? 1 : 0,
        "1 if the last run or a period that was caught up has failed or has no result, or the job refuses a "
        "former schedule, otherwise 0");
  duration("lockd_job_late_nanoseconds", health.late.value_or(lock::Millis(0)),
           "How long the next run is overdue; 0 if the job is on time, running or paused");
  gauge("lockd_job_overlong", health.is_overlong ? 1 : 0, "1 if the active run seems to hang, otherwise 0");
  gauge("lockd_job_paused", health.is_paused ? 1 : 0, "1 if the job is paused, otherwise 0");
  duration("lockd_job_running_nanoseconds", job.running() ? job.running()->duration : lock::Millis(0),
           "Duration of the active run so far; 0 if there is none");
  gauge("lockd_job_period_nanoseconds", nanoseconds_between(job.period.begins, job.period.ends),
        "Time from the last scheduled run to the next");
  if (result) duration("lockd_job_last_duration_nanoseconds", result->duration, "Duration of the last run");
  if (result && result->code) {
    gauge("lockd_job_last_exit_code", *result->code < 0 ? 255 : static_cast<std::uint64_t>(*result->code),
          "Exit code of the last run, or 255 for a negative one; absent if the run had no result");
  }
  if (job.last_success) {
    gauge("lockd_job_last_success_timestamp_nanoseconds", nanoseconds_between(0, *job.last_success),
          "When the last successful run ended, as Unix time");
  }
  if (const auto longest = longest_success(job)) {
    duration("lockd_job_longest_success_nanoseconds", *longest,
             "Duration of the longest successful run in the job's history");
  }
}

}  // namespace net
