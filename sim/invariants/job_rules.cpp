#include "sim/invariants/job_rules.hpp"

#include <algorithm>

namespace check {

namespace {

using Wrong = std::optional<std::string>;

const lock::Job* job_in(const lock::Machine& machine, const std::string& name) {
  const auto at = machine.jobs().find(name);
  return at == machine.jobs().end() ? nullptr : &at->second;
}

const lock::PeriodEntry* entry_of(const lock::Job& job, std::int64_t begins) {
  if (!job.periods) return nullptr;
  const auto at = std::ranges::find(job.periods->entries, begins, &lock::PeriodEntry::begins);
  return at == job.periods->entries.end() ? nullptr : &*at;
}

// The time by the job's clock does not depend on the log clock of its group.
std::int64_t wall_time_of(const lock::Job& job, const Transition& step) {
  return job.clock ? job.clock->offset + static_cast<std::int64_t>(step.after.stamp().ms) : 0;
}

// A move limits an absurd offset, so that its shift cannot overflow.
lock::Job with_limited_clock(lock::Job job) {
  if (job.clock) job.clock->offset = lock::limited_time(job.clock->offset);
  return job;
}

Wrong check_call(const Transition& step) {
  const auto* call = step.executed<lock::Once>();
  const auto* granted = step.reply<lock::Granted>();
  if (!call || !granted) return std::nullopt;
  // The times of a reply are on the clock of the session's group.
  const auto end = call->max_hold ? std::optional(granted->lease.stamp + *call->max_hold) : std::nullopt;
  if (granted->ends_by != end) return "a run of " + call->name + " has another maximum than was requested";
  const auto hold = step.after.holds().find(granted->token);
  if (hold != step.after.holds().end() && !(call->claim && call->claim->again) &&
      hold->second.lock_delay != call->retry_delay)
    return "a run of " + call->name + " has another retry delay than was requested";
  const auto *before = job_in(step.before, call->name), *after = job_in(step.after, call->name);
  if (!call->claim || !call->claim->again || !before || !before->options || !after) return std::nullopt;
  if (after->options.value().attempts == before->options->attempts) return std::nullopt;
  return "a rerun has changed the options of " + call->name;
}

Wrong check_result(const Transition& step) {
  const auto* call = step.executed<lock::Once>();
  if (!call || !call->claim || !step.reply<lock::OnceEnded>()) return std::nullopt;
  const auto* job = job_in(step.after, call->name);
  const auto* run = job ? job->running() : nullptr;
  if (!run || run->period_begins != call->period->begins || !step.after.holds().contains(run->token))
    return std::nullopt;
  // A pause keeps the caller from its missed periods, and it gets the result that the current one has.
  if (job->is_paused(call->called_at) && !call->claim->missed.empty()) return std::nullopt;
  return "a caller of " + call->name + " has got the result of a period that is being run again";
}

template <class Event>
bool has_event(const Transition& step, const std::string& name) {
  return std::ranges::any_of(step.applied.events, [&](const auto& event) {
    const auto* found = base::get_if<Event>(&event);
    return found && found->name.str() == name;
  });
}

// Checks the period of a run that its own client has ended in this step.
Wrong check_reported_end(const Transition& step, const std::string& name, const lock::JobOptions& options,
                         const lock::PeriodEntry& was, const lock::PeriodEntry& now) {
  if (!has_event<lock::HoldEnded>(step, name) || has_event<lock::LockGranted>(step, name))
    return std::nullopt;
  const auto* finish = step.executed<lock::FinishOnce>();
  if (finish && finish->code != 0 && !was.is_early) {
    const bool is_retried = options.on_fail == lock::OnFail::next && was.attempts < options.attempts;
    if ((now.state == lock::PeriodState::failed) == is_retried)
      return "a failed period of " + name + " does not follow its --on-fail";
  }
  const auto* leave = step.executed<lock::Leave>();
  const auto reason = leave && leave->stop ? std::optional(leave->stop->reason) : std::nullopt;
  const bool is_unstarted = reason == lock::StopReason::not_started || reason == lock::StopReason::skipped;
  if (is_unstarted && was.attempts > 0 && now.attempts != was.attempts - 1)
    return "a run of " + name + " that never started has used an attempt";
  return std::nullopt;
}

// The schedule of the last run is in use at least until its period ends.
Wrong check_schedule(const Transition& step, const std::string& name, const lock::Job& before,
                     const lock::Job& after) {
  const auto& schedule = after.period.schedule;
  if (step.before.level() < base::kLevelSeventh || schedule == before.period.schedule) return std::nullopt;
  const auto has_former = [](const lock::Job& job, const std::string& text) {
    return std::ranges::count(job.former, text, &lock::Period::schedule) > 0;
  };
  if (!has_former(after, before.period.schedule)) return name + " has forgotten its former schedule";
  const auto* run = after.running();
  if (run && run->started < before.period.ends && before.in_use_until != 0 && has_former(before, schedule))
    return name + " has returned to a former schedule while the new one was in use";
  return std::nullopt;
}

Wrong check_change(const Transition& step, const std::string& name, const lock::Job& before,
                   const lock::Job& after) {
  const auto* finish = step.executed<lock::FinishOnce>();
  const auto* report = step.executed<lock::ReportRun>();
  if (after.last_success != before.last_success && !(finish && finish->code == 0) &&
      !(report && report->code == 0))
    return name + " has a new last success without one";
  if (lock::have_other_zones(before.period.schedule, after.period.schedule))
    return name + " has run in two time zones";
  if (auto wrong = check_schedule(step, name, before, after)) return wrong;
  const auto* run = before.running();
  const auto* was = run ? entry_of(before, run->period_begins) : nullptr;
  if (!was || was->state != lock::PeriodState::running || !before.options) return std::nullopt;
  const auto ended = std::ranges::find(after.runs, run->token, &lock::JobRun::token);
  const auto* now = entry_of(after, run->period_begins);
  if (auto wrong = now ? check_reported_end(step, name, *before.options, *was, *now) : std::nullopt)
    return wrong;
  if (ended == after.runs.end() || !now) return std::nullopt;
  if (ended->state == "failed" && ended->reason == lock::StopReason::overlong && !was->is_early) {
    const bool is_retried =
        before.options->on_fail == lock::OnFail::next && was->attempts < before.options->attempts;
    if ((now->state == lock::PeriodState::failed) == is_retried)
      return "an overlong period of " + name + " does not follow its --on-fail";
  }
  if (ended->state != "lost") return std::nullopt;
  if ((now->state == lock::PeriodState::lost) == (was->attempts >= before.options->attempts))
    return std::nullopt;
  return "a period of " + name + " does not get exactly its attempts";
}

}  // namespace

// An import can also answer waiters and end a run, which changes the periods.
Wrong JobRules::follow_moves(const Transition& step) {
  for (const auto& [name, job] : step.before.jobs()) {
    if (!job_in(step.after, name) && !step.executed<lock::RemoveJob>())
      in_transit_.insert_or_assign(name, std::pair(job, wall_time_of(with_limited_clock(job), step)));
  }
  const bool has_answered =
      !std::ranges::all_of(step.applied.answers, [](const auto& one) { return one.command.has_value(); });
  for (const auto& [name, job] : step.after.jobs()) {
    const auto sent = in_transit_.extract(name);
    if (!sent || has_answered || step.request() || has_event<lock::HoldEnded>(step, name)) continue;
    const auto& [expected, wall_time] = sent.mapped();
    if (job.periods != expected.periods || job.options != expected.options || job.pause != expected.pause ||
        job.resumes != expected.resumes || job.overdue != expected.overdue || job.former != expected.former ||
        wall_time_of(job, step) != wall_time)
      return "the job " + name + " has changed in a move";
  }
  return std::nullopt;
}

Wrong JobRules::follow(const Transition& step) {
  if (step.after.level() < base::kLevelBaseline) return std::nullopt;
  if (auto wrong = check_call(step)) return wrong;
  if (auto wrong = check_result(step)) return wrong;
  for (const auto& [name, after] : step.after.jobs()) {
    const auto* before = job_in(step.before, name);
    if (auto wrong = before ? check_change(step, name, *before, after) : std::nullopt) return wrong;
  }
  return follow_moves(step);
}

}  // namespace check
