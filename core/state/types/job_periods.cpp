#include "core/state/types/job_periods.hpp"

#include <algorithm>
#include <limits>

namespace lock {
namespace {

PeriodState period_state_of(const std::string& state) {
  if (state == "running") return PeriodState::running;
  if (state == "done") return PeriodState::done;
  if (state == "failed") return PeriodState::failed;
  return state == "lost" ? PeriodState::lost : PeriodState::open;
}

// The closest spans are merged, so that the gap which a wrong clock has left stays open.
void forget(std::vector<PeriodSpan>& spans, const PeriodSpan& dropped) {
  spans.insert(std::ranges::upper_bound(spans, dropped.begins, {}, &PeriodSpan::begins), dropped);
  const auto gap_after = [&](std::size_t i) {
    return limited_time(spans[i + 1].begins) - limited_time(spans[i].ends);
  };
  while (spans.size() > 1) {
    std::size_t closest = 0;
    for (std::size_t i = 1; i + 1 < spans.size(); ++i) {
      if (gap_after(i) < gap_after(closest)) closest = i;
    }
    if (gap_after(closest) > 0 && spans.size() <= kForgottenSpansMax) return;
    spans[closest].ends = std::max(spans[closest].ends, spans[closest + 1].ends);
    spans.erase(spans.begin() + static_cast<std::ptrdiff_t>(closest) + 1);
  }
}

// Drops a result from a fast clock if there is one, and otherwise the oldest entry that is not running.
void drop_entry(JobPeriods& periods, std::int64_t latest) {
  auto& entries = periods.entries;
  const PeriodEntry& newest = entries.back();
  if (newest.is_early && newest.begins > latest && newest.state != PeriodState::running)
    return entries.pop_back();
  const auto oldest = entries.begin() + (entries.front().state == PeriodState::running ? 1 : 0);
  if (oldest->has_result()) forget(periods.forgotten, {oldest->begins, oldest->ends});
  entries.erase(oldest);
}

}  // namespace

// Callers below level 4 catch up only after the newest period, so the gaps before it are not missed.
JobPeriods initial_periods(const Job* job, const RecordState* record, const Tuning& tuning) {
  JobPeriods periods{std::numeric_limits<std::int64_t>::max()};
  const auto set = [&](const PeriodSpan& span, const std::string& state, std::optional<std::int64_t> code,
                       std::uint64_t attempts) {
    edit_period(periods, span, span.begins) = {span.begins, span.ends, code.value_or(0),
                                               static_cast<std::uint32_t>(attempts), period_state_of(state)};
  };
  if (record != nullptr && record->once && record->once->period) periods.since = record->once->period->begins;
  if (job != nullptr) {
    periods.since = job->period.begins;
    for (const JobRun& run : job->runs)
      set({run.period_begins, run.period_ends}, run.state, run.code, run.attempt);
    auto known_from = job->period.begins;
    for (const JobRun& run : job->runs) {
      if (!run.is_rerun) known_from = std::min(known_from, run.period_begins);
    }
    const auto ever = std::numeric_limits<std::int64_t>::min();
    if (job->runs.size() >= tuning.job_runs && known_from > ever) periods.forgotten = {{ever, known_from}};
  }
  if (record != nullptr && record->once && record->once->period) {
    // A run that has no row cannot report its end to the entry.
    const bool is_unlisted_run = record->state == "running" && (job == nullptr || job->running() == nullptr);
    set(span_of(*record->once->period), is_unlisted_run ? "pending" : record->state, record->code,
        record->attempt);
  }
  return periods;
}

const PeriodEntry* find_period(const JobPeriods& periods, std::int64_t begins) {
  const auto at = std::ranges::lower_bound(periods.entries, begins, {}, &PeriodEntry::begins);
  return at != periods.entries.end() && at->begins == begins ? &*at : nullptr;
}

bool is_forgotten(const JobPeriods& periods, std::int64_t begins) {
  return std::ranges::any_of(
      periods.forgotten, [&](const PeriodSpan& span) { return span.begins <= begins && begins < span.ends; });
}

PeriodEntry& edit_period(JobPeriods& periods, const PeriodSpan& span, std::int64_t latest) {
  auto& entries = periods.entries;
  const bool is_new = find_period(periods, span.begins) == nullptr;
  if (is_new && entries.size() >= kPeriodEntriesMax) drop_entry(periods, latest);
  const auto at = std::ranges::lower_bound(entries, span.begins, {}, &PeriodEntry::begins);
  return is_new ? *entries.insert(at, {span.begins, span.ends}) : *at;
}

void reopen(PeriodEntry& entry) {
  entry = {entry.begins, entry.ends};
}

void reopen_early_periods(JobPeriods& periods, std::int64_t begins) {
  for (PeriodEntry& entry : periods.entries) {
    if (entry.is_early && entry.begins <= begins && entry.state != PeriodState::running) reopen(entry);
  }
}

void reassess_periods(JobPeriods& periods, const PeriodSpan& current, std::int64_t latest) {
  for (PeriodEntry& entry : periods.entries) entry.is_early = entry.begins > latest;
  for (PeriodSpan& span : periods.forgotten) {
    if (span.ends > std::max(latest, current.ends)) span.ends = current.begins;
  }
  std::erase_if(periods.forgotten, [](const PeriodSpan& span) { return span.begins >= span.ends; });
}

bool are_valid(const JobPeriods& periods) {
  const auto are_sorted = [](const auto& spans) {
    const auto is_empty = [](const auto& span) { return span.begins >= span.ends; };
    const auto is_misplaced = [](const auto& one, const auto& next) { return one.begins >= next.begins; };
    return std::ranges::none_of(spans, is_empty) &&
           std::ranges::adjacent_find(spans, is_misplaced) == spans.end();
  };
  return periods.entries.size() <= kPeriodEntriesMax && periods.forgotten.size() <= kForgottenSpansMax &&
         are_sorted(periods.entries) && are_sorted(periods.forgotten);
}

std::size_t bytes_of_details(const Job& job) {
  std::size_t bytes = job.result ? job.result->error_output.size() + job.result->warning.size() : 0;
  for (const JobRun& run : job.runs) bytes += run.error_output.size() + run.warning.size();
  if (job.periods) {
    bytes += kPeriodBytes * (job.periods->entries.size() + kForgottenSpansMax);
    for (const PeriodEntry& entry : job.periods->entries) bytes += entry.failed_at ? kPeriodBytes : 0;
  }
  for (const Period& former : job.former) bytes += kPeriodBytes + former.schedule.size();
  if (job.clock) bytes += kPeriodBytes * (job.clock->witnesses.size() + 2);
  if (job.options) bytes += kPeriodBytes + job.options->input.size();
  if (const auto& pause = job.pause)
    bytes += kPeriodBytes + pause->reason.size() + pause->who.size() + pause->by.size();
  return bytes;
}

}  // namespace lock
