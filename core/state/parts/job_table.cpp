#include "core/state/parts/job_table.hpp"

#include <algorithm>
#include <utility>

#include "core/state/types/group_message.hpp"
#include "core/state/types/hasher.hpp"
#include "core/state/types/job_clock.hpp"
#include "core/state/types/job_periods.hpp"

namespace lock {
namespace {

bool is_valid_run(const JobRun& run, const Validator& validator) {
  return (is_finished(run.state) || run.state == "running") && run.period_begins < run.period_ends &&
         validator.fits(run.who.size()) && run.error_output.size() <= kErrorOutputBytes &&
         run.warning.size() <= kRemarkBytes;
}

Invalid validate_job(const std::string& name, const Job& job, const Validator& validator) {
  if (!validator.head.rules().has_jobs_and_pools) return "a job exists below level 3";
  if (!check_name(name) || validator.shards.other_owner(name)) return "a job has an invalid name";
  if (job.period.begins >= job.period.ends || !validator.fits(job.period.schedule.size()))
    return "a job has an invalid period";
  const auto fits = [&](const Period& one) { return validator.fits(one.schedule.size()); };
  if (job.former.size() > kFormerSchedulesMax || !std::ranges::all_of(job.former, fits))
    return "a job has invalid former schedules";
  if (job.runs.size() > Tuning{}.job_runs) return "a job has too many runs";
  for (const JobRun& run : job.runs) {
    if (!is_valid_run(run, validator)) return "a job has an invalid run";
  }
  if (job.periods && !are_valid(*job.periods)) return "a job has invalid periods";
  if (job.clock && (!job.periods || job.clock->witnesses.size() > kClockWitnessesMax))
    return "a job has an invalid clock";
  if (const auto& options = job.options;
      options && !validator.is_valid({options->keep, options->attempts, options->on_fail, options->input}))
    return "a job has invalid options";
  if (job.options && job.options->retry_delay > validator.widest.lock_delay_max)
    return "a job has an invalid retry delay";
  if (job.pause && (!validator.fits(job.pause->reason.size()) || !validator.fits(job.pause->who.size())))
    return "a job has an invalid pause";
  return job.result && !is_valid_run(*job.result, validator) ? "a job has an invalid result" : nullptr;
}

}  // namespace

const Job* JobTable::find(const std::string& name) const {
  const auto at = rows_.find(name);
  return at == rows_.end() ? nullptr : &at->second;
}

void JobTable::add(const std::string& name, Job job) {
  auto [at, is_new] = rows_.try_emplace(name);
  CHECK(is_new);
  rows_.edit(at) = std::move(job);
  usage_.add(name, &Usage::jobs, 1);
}

Job JobTable::take(const std::string& name) {
  Job job = std::move(rows_.edit(name));
  usage_.add(name, &Usage::jobs, -1);
  rows_.erase(name);
  return job;
}

UsageCounter JobTable::counted(const QuotaScopes& scopes, const UsageCounter& earlier) const {
  UsageCounter counter(scopes, earlier);
  counter.add_rows(earlier, rows_, "", [](Usage& usage, const std::string&, const Job&) { ++usage.jobs; });
  return counter;
}

void JobTable::export_names(const Selection& selection, ExportedState& to) {
  for (const auto& name : selection.names_for(rows_)) {
    if (rows_.contains(name)) to.jobs.emplace(name, take(name));
  }
}

void JobTable::import_names(const ExportedState& from, const ClockShift& shift) {
  for (const auto& [name, job] : from.jobs) {
    add(name, job);
    shift_times(edit(name), shift);
  }
}

Invalid JobTable::restore(const std::string& name, Job job, const Validator& validator) {
  if (const Invalid invalid = validate_job(name, job, validator)) return invalid;
  add(name, std::move(job));
  return nullptr;
}

void JobTable::digest(Hasher& hasher) const {
  hasher.since(base::kLevelThird, rows_);
}

void JobTable::check(const Validator& validator) const {
  for (const auto& [name, job] : rows_) check_valid(validate_job(name, job, validator));
  CHECK(usage_ == counted(usage_.scopes(), {}));
  rows_.check();
}

}  // namespace lock
