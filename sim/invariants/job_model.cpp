#include "sim/invariants/job_model.hpp"

#include <algorithm>
#include <set>

#include "sim/invariants/permission_rules.hpp"

namespace check {

namespace {

// Returns whether a limit or a quota allows the group to leave a new job out of its list.
bool may_stay_unlisted(const std::string& name, const lock::Machine& machine) {
  const auto is_reached = [&](const auto& entry) {
    const auto& [pattern, quota] = entry;
    if (!quota.records || !is_within(name, pattern)) return false;
    std::uint64_t jobs = 0;
    for (const auto& job : machine.jobs()) jobs += is_within(job.first, pattern) ? 1 : 0;
    return jobs >= *quota.records || quota.is_cluster_wide;
  };
  return machine.jobs().size() >= machine.limits().tuning.jobs ||
         std::ranges::any_of(machine.policy().state().quotas, is_reached);
}

std::optional<lock::PeriodSpan> claimed_period(const Transition& step, lock::Token token) {
  for (const auto& answer : step.applied.answers) {
    const auto* granted = base::get_if<lock::Granted>(&answer.reply);
    if (granted && granted->token == token) return granted->period;
  }
  return std::nullopt;
}

// Returns whether the period had a result before the step.
bool had_result(const Transition& step, const std::string& name, std::int64_t period) {
  const auto job = step.before.jobs().find(name);
  if (job == step.before.jobs().end() || !job->second.periods) return false;
  return std::ranges::any_of(job->second.periods->entries, [&](const lock::PeriodEntry& entry) {
    return entry.begins == period && entry.has_result();
  });
}

// A client renews before it starts a job if less than half of its lease is left.
bool has_expired_unstarted(const lock::HoldEnded& end, const Transition& step) {
  const auto hold = step.before.holds().find(end.token);
  const auto* session = step.before.state().sessions.find(end.session);
  return end.reason == lock::EndReason::session_expired && hold != step.before.holds().end() && session &&
         session->end < hold->second.since + session->ttl / 2;
}

}  // namespace

JobModel::Job JobModel::summarize(const lock::Job& job) {
  const auto of_run = [](const lock::JobRun& run) {
    return Run{run.token, run.period_begins, run.attempt, run.state, run.code};
  };
  Job summary{job.period.begins};
  for (const auto& run : job.runs) summary.runs.push_back(of_run(run));
  if (job.result) summary.result = of_run(*job.result);
  summary.pause = job.pause;
  return summary;
}

void JobModel::adopt(const lock::Machine& machine) {
  for (const auto& [name, job] : machine.jobs()) jobs_.rows[name] = {summarize(job), machine.group()};
}

void JobModel::append(Job& job, Run run, const Transition& step, Reached& reached) {
  if (job.runs.size() == step.after.limits().tuning.job_runs) {
    job.runs.erase(job.runs.begin());
    ++reached["job_runs_dropped"];
  }
  job.runs.push_back(std::move(run));
}

void JobModel::finish(Job& job, std::optional<std::int64_t> code) {
  Run& run = job.runs.back();
  run.code = code;
  run.state = code ? "failed" : "lost";
  if (code == 0) run.state = "done";
  if (run.period == job.period) job.result = run;
}

JobModel::Wrong JobModel::follow_request(const Transition& step, Reached& reached) {
  const auto* removal = step.executed<lock::RemoveJob>();
  const auto* report = step.executed<lock::ReportRun>();
  const auto* updated = step.reply<lock::Updated>();
  if (!updated || (!removal && !report) || (removal && !removal->former_schedule.empty()))
    return std::nullopt;
  const auto& name = removal ? removal->name : report->name;
  Job* job = jobs_.find(name);
  if (updated->count != (job ? 1u : 0u)) return "a reply is wrong about the existence of the job " + name;
  if (!job) return std::nullopt;
  ++reached[removal ? "jobs_removed" : "job_runs_reported"];
  if (removal) {
    jobs_.rows.erase(name);
    return std::nullopt;
  }
  if (!step.before.hold_left(name, report->token, step.before.stamp()))
    return "a run of " + name + " was reported without its lock";
  append(*job, {report->token, report->period.begins}, step, reached);
  finish(*job, report->code);
  return std::nullopt;
}

// Only calls that are answered at once are judged, because the time of a waiter is not its `called_at`.
JobModel::Wrong JobModel::follow_pause(const Transition& step) {
  if (const auto* request = step.executed<lock::PauseJob>(); request && step.reply<lock::Updated>()) {
    if (Job* job = jobs_.find(request->name)) job->pause = request->pause;
  }
  const auto* call = step.executed<lock::Once>();
  const Job* job = call && call->period && call->called_at != 0 ? jobs_.find(call->name) : nullptr;
  if (!job) return std::nullopt;
  const bool must_skip = job->pause && call->called_at < job->pause->until.value_or(call->called_at + 1) &&
                         !(call->claim && call->claim->again);
  if (must_skip && step.reply<lock::Granted>()) return "the paused job " + call->name + " has run";
  const auto* refused = step.reply<lock::Refused>();
  if (!must_skip && refused && refused->code == lock::Code::job_paused)
    return "a call of " + call->name + " was skipped outside a pause";
  return std::nullopt;
}

JobModel::Wrong JobModel::follow_start(const lock::LockGranted& grant, const Transition& step,
                                       Reached& reached) {
  // A caller without a claim may run for the period of another, so the period is that of the record.
  const auto claimed = claimed_period(step, grant.token);
  if (!claimed && !step.after.records().at(grant.name).once->period) return std::nullopt;
  const auto period = claimed ? lock::Period{claimed->begins, claimed->ends, 0, {}}
                              : *step.after.records().at(grant.name).once->period;
  if (!jobs_.find(grant.name) && !step.after.jobs().contains(grant.name)) {
    ++reached["jobs_unlisted"];
    if (may_stay_unlisted(grant.name, step.after)) return std::nullopt;
    return "a scheduled run of " + grant.name.str() + " did not list its job";
  }
  auto& row = jobs_.rows.insert({grant.name, {Job{period.begins}, step.after.group()}}).first->second;
  Job& job = row.value;
  if (!claimed) {
    job.period = job.period > period.latest ? period.begins : std::max(job.period, period.begins);
  } else if (step.after.jobs().at(grant.name).period.begins == period.begins) {
    // Whether the job's period moves depends on the callers' clocks, which the check of the history covers.
    job.period = period.begins;
  }
  append(job, {grant.token, period.begins, grant.attempt}, step, reached);
  return std::nullopt;
}

void JobModel::follow_end(const lock::HoldEnded& end, const Transition& step, Reached& reached) {
  Job* job = jobs_.find(end.name);
  if (!job || job->runs.empty() || job->runs.back().token != end.token || job->runs.back().state != "running")
    return;
  const auto* result = step.reply<lock::OnceFinished>() ? step.executed<lock::FinishOnce>() : nullptr;
  const bool has_result = result && result->token == end.token;
  const bool has_left = end.reason == lock::EndReason::released;
  const auto* leave = has_left ? step.executed<lock::Leave>() : nullptr;
  const auto* stop = leave && leave->stop ? &*leave->stop : nullptr;
  if ((stop && stop->reason == lock::StopReason::skipped) || has_expired_unstarted(end, step)) {
    if (job->result && job->runs.back().period == job->period) job->period = job->result->period;
    return job->runs.pop_back();
  }
  auto code = has_result ? std::optional(result->code) : std::nullopt;
  if (stop && stop->reason == lock::StopReason::not_started) code = stop->code == 0 ? 1 : stop->code;
  const bool is_overlong =
      end.reason == lock::EndReason::over_max || (stop && stop->reason == lock::StopReason::overlong);
  if (is_overlong) code = lock::kOverlongCode;
  const auto earlier = job->result;
  finish(*job, code);
  // A rerun without a result leaves the earlier one.
  if (!has_result && had_result(step, end.name, job->runs.back().period)) job->result = earlier;
  ++reached[has_result ? "job_runs_ended" : "job_runs_lost"];
}

std::optional<std::string> JobModel::follow(const Transition& step, Reached& reached) {
  if (step.after.level() < base::kLevelBaseline) return std::nullopt;
  if (auto wrong = follow_request(step, reached)) return wrong;
  if (auto wrong = follow_pause(step)) return wrong;
  if (auto wrong = rules_.follow(step)) return wrong;
  // A run that ends in the step that starts it, when several sessions expire, leaves no record of its period.
  // Of one that ends in the step that imports its job, the earlier state is unknown.
  std::set<std::string> unknown;
  for (const auto& event : step.applied.events) {
    if (const auto* end = base::get_if<lock::HoldEnded>(&event)) {
      follow_end(*end, step, reached);
      if (!step.before.jobs().contains(end->name) && jobs_.find(end->name)) unknown.insert(end->name);
    }
    const auto* grant = base::get_if<lock::LockGranted>(&event);
    if (!grant || grant->attempt == 0) continue;
    if (!step.after.holds().contains(grant->token)) {
      unknown.insert(grant->name);
    } else if (auto wrong = follow_start(*grant, step, reached)) {
      return wrong;
    }
  }
  for (const auto& name : unknown) {
    if (step.after.jobs().contains(name))
      jobs_.rows[name] = {summarize(step.after.jobs().at(name)), step.after.group()};
  }
  const auto differs = [](const Job& expected, const lock::Job& job) -> const char* {
    const Job actual = summarize(job);
    if (actual.runs != expected.runs) return "has a history that differs from its runs";
    if (actual.period != expected.period) return "has another period than its newest scheduled run";
    if (actual.pause.has_value() != expected.pause.has_value()) return "has another pause than was requested";
    return actual.result == expected.result ? nullptr : "has another result than its newest period";
  };
  const auto wrong = jobs_.compare(step.after, step.after.jobs(), differs, reached["jobs_moved"]);
  return wrong ? std::optional("the job " + *wrong) : std::nullopt;
}

}  // namespace check
