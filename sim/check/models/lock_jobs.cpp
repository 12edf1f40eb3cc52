// The preconditions and effects of each operation on the `once` job of a name.
#include "sim/check/models/lock_attempt.hpp"

namespace check {

namespace {

using Phase = Job::Phase;

// The servers allow no more.
constexpr std::uint64_t kAttemptsMax = 1'000;

const Once& once_of(const Item& item) {
  return get<Once>(item.operation->op);
}

bool may_be_open(const Item& item, std::int64_t from, std::int64_t until) {
  return item.start() <= until && (item.is_optional() || *item.operation->end >= from);
}

const char* state_after(const OnceFinish& finish) {
  return finish.code == 0 ? "done" : "failed";
}

bool are_for_one_period(const Once& a, const Once& b) {
  return a.period && b.period ? a.period->begins == b.period->begins : a.period == b.period;
}

bool depends_on_record(const Operation& operation) {
  const auto& op = operation.op;
  const auto* once = get_if<Once>(&op);
  return (once && !once->claim) || holds_alternative<StatusGet>(op) || holds_alternative<StatusSet>(op) ||
         holds_alternative<StatusClear>(op);
}

}  // namespace

void LockModel::learn_jobs() {
  const Once* first_once = nullptr;
  for (std::uint32_t i = 0; i < items_.size(); ++i) {
    const Operation& operation = *items_[i].operation;
    const auto saw = [&](Revision revision, const std::string& value) {
      if (items_[i].loose) return;
      auto& by = written_by_.try_emplace(revision, kNever).first->second;
      by = std::min(by, *operation.end);
      if (!value.empty()) with_output_.insert(revision);
    };
    may_block_jobs_ |= holds_alternative<Acquire>(operation.op) || holds_alternative<Break>(operation.op);
    if (const auto* finished = outcome<Finished>(operation)) saw(finished->revision, "");
    if (const auto* received = outcome<JobOutcome>(operation)) saw(received->revision, received->value);
    if (const auto* seen = outcome<StatusSeen>(operation); seen && seen->record)
      saw(seen->record->revision, seen->record->value);
    if (const auto* leave = get_if<Leave>(&operation.op)) left_.insert(leave->token);
    const auto* op = get_if<Once>(&operation.op);
    if (!op) continue;
    has_periods_ |= op->period.has_value();
    if (!first_once) first_once = op;
    has_several_periods_ |= !are_for_one_period(*op, *first_once);
    may_run_with_input_ |= !op->input.empty() && !outcome<JobOutcome>(operation);
    may_block_jobs_ |= op->claim.has_value() || op->retry_delay_ms > 0;
    if (op->retry_delay_ms > 0) delayed_from_ = std::min(delayed_from_, operation.start);
    if (op->wait && !op->claim) job_waiters_.push_back(i);
  }
  std::ranges::stable_sort(job_waiters_, {}, [&](std::uint32_t item) { return items_[item].start(); });
}

// A caller that waits for the lock creates a pending record first. The model creates it only when an
// operation depends on the record while that caller may still wait, or when the caller gives up.
void LockModel::apply_after_waiters(const Attempt& attempt) const {
  if (!depends_on_record(attempt.operation())) return;
  std::vector<std::uint32_t> waiters;
  for (const auto waiter : job_waiters_) {
    if (items_[waiter].start() > attempt.now) break;
    if (waiter == attempt.number || !may_be_open(items_[waiter], attempt.caller().start(), attempt.now))
      continue;
    const auto is_equal = [&](std::uint32_t other) {
      return once_of(items_[other]) == once_of(items_[waiter]);
    };
    if (std::ranges::none_of(waiters, is_equal)) waiters.push_back(waiter);
  }
  // The caller itself may have waited, and another may then have replaced its record.
  auto creators = waiters;
  if (const auto* own = get_if<Once>(&attempt.operation().op);
      own && own->wait && !own->claim && has_periods_)
    creators.push_back(attempt.number);
  for (const auto first : creators) {
    Attempt without_record = attempt;
    without_record.displace_record(once_of(items_[first]));
    if (!without_record.ok) continue;
    // Each of the others may have replaced the record of the first in turn.
    for (const auto last : waiters) {
      Attempt next = without_record;
      next.create_job(last);
      apply(next);
    }
    return;
  }
}

// Returns whether the request may have created a pending record and then stopped waiting.
bool LockModel::may_leave_pending(const Operation& operation) const {
  const auto* op = get_if<Once>(&operation.op);
  if (!op || !op->wait || op->claim) return false;
  // The session of a waiter for the next period may end in the same log entry as the previous run.
  if (!operation.ret) return may_block_jobs_ || op->period;
  // That includes a refusal, because a move or a change of a pool can put a waiter into a deadlock.
  return may_block_jobs_ && outcome<NotGranted>(operation);
}

void LockModel::once(Attempt& attempt, const Once& op) const {
  const Operation& operation = attempt.operation();
  if (const auto* received = outcome<JobOutcome>(operation)) return receive_outcome(attempt, op, *received);
  if (!outcome<NotGranted>(operation)) {
    run(attempt, op);
  } else if (!op.wait) {
    attempt.need_no_plain_record();
    const bool has_answer = attempt.job.has_outcome() && attempt.must_serve(op);
    if (has_answer && !attempt.may_be_stale(op)) attempt.need_no_job();
    return refuse(attempt, *lock_request(operation));
  } else if (!attempt.caller().is_optional()) {
    // Until its return, apply_after_waiters() accounts for it.
    if (attempt.now < *operation.end) return;
    Attempt(attempt).done();
  }
  if (!may_leave_pending(operation)) return;
  attempt.displace_record(op);
  attempt.create_job(attempt.number);
  attempt.done();
}

// Whether the command starts shows only later, so both cases are followed from here.
void LockModel::start_run(Attempt running, const Once& op) const {
  Attempt(running).done();
  running.job.is_unstarted = true;
  if (op.refund == Once::Refund::possible ||
      (op.refund == Once::Refund::if_left && left_.contains(running.job.token)))
    running.done();
}

// The run is the next attempt of a pending job, or the first of a new one.
void LockModel::run(const Attempt& attempt, const Once& op) const {
  const Acquire& request = *lock_request(attempt.operation());
  const auto* granted = outcome<Run>(attempt.operation());
  const auto tokens = granted ? std::vector{granted->token} : tokens_.unknown_after(attempt.state[0]);
  const auto begin = [&](const Attempt& pending) {
    if (!pending.ok || (granted && granted->attempt != pending.job.attempt + 1)) return;
    for (const auto token : tokens) {
      Attempt next = pending;
      next.ok &= token > next.state[0];
      next.grant(token, request);
      next.job = {Phase::running, pending.job.terms, next.number, 0, pending.job.attempt + 1, token};
      start_run(next, op);
    }
  };
  Attempt(attempt).end_conflicting_holds(request, [&](Attempt free) {
    free.notice_end_of_run();
    if (op.claim) {
      for (const auto token : tokens) run_claim(free, op, token);
      return;
    }
    if (free.job.phase == Phase::pending && free.may_serve(op) && accepts_options(free, op.wait)) begin(free);
    free.displace_record(op);
    free.create_job(free.number);
    begin(free);
  });
}

// The job's row decides a claim, and this model does not have it (see sim/check/periods.hpp). So the run may
// leave the record alone, or replace it with any attempt.
void LockModel::run_claim(const Attempt& free, const Once& op, Token token) const {
  const auto* granted = outcome<Run>(free.operation());
  Attempt held = free;
  held.need_no_plain_record();
  held.need_no_run();
  held.ok &= token > held.state[0];
  held.grant(token, *lock_request(held.operation()));
  Attempt(held).done();
  if (granted && op.claim->kind == Once::Claim::Kind::again) return;
  const auto last = granted ? std::min(granted->attempt, op.attempts) : std::min(op.attempts, kAttemptsMax);
  for (auto attempt = granted ? granted->attempt : 1; attempt <= last; ++attempt) {
    held.job = {Phase::running, held.number, held.number, 0, attempt, token};
    start_run(held, op);
  }
}

// Only a rerun writes the record then, and only if it has run the job's newest period.
void LockModel::finish_without_record(Attempt& attempt, const OnceFinish& op) const {
  const auto* hold = attempt.live(op.token);
  if (!hold || hold->entries.empty()) return;
  const Item& runner = attempt.granted(hold->entries.front());
  const auto* once = get_if<Once>(&runner.operation->op);
  if (!once || !once->claim) return;
  const auto* finished = outcome<Finished>(attempt.operation());
  attempt.erase(op.token);
  if (!finished || finished->revision == 0) Attempt(attempt).done();
  const bool may_be_rerun = once->claim->kind == Once::Claim::Kind::again || !runner.operation->ret;
  if (!may_be_rerun || (finished && finished->revision == 0)) return;
  attempt.need_no_plain_record();
  const auto item = static_cast<std::uint32_t>(&runner - items_.data());
  attempt.job = {Phase::finished, item, item, attempt.number, 1, op.token, attempt.caller().start()};
  if (finished) {
    attempt.ok &= finished->state == state_after(op);
    attempt.need_revision(finished->revision);
  }
  attempt.done();
}

// A caller whose options differ from those of the record is refused, if both are for one period. But a caller
// without a claim may have joined the queue while the record was that of another period or caller.
bool LockModel::accepts_options(const Attempt& attempt, bool may_have_waited) const {
  const Once& terms = attempt.terms();
  const Item& caller = attempt.caller();
  const Once& op = once_of(caller);
  const bool is_rerun = terms.claim && terms.claim->kind == Once::Claim::Kind::again;
  if (!are_for_one_period(terms, op) || is_rerun || attempt.has_any_period()) return true;
  if (!op.claim && may_have_waited && (has_several_periods_ || terms.claim)) return true;
  // A claim without an input keeps that of an earlier run, and one with an input accepts the record of a
  // rerun.
  const bool may_lack_input = terms.claim || op.claim ? may_run_with_input_ : may_be_at_first_level(caller);
  const bool same_input =
      op.input.empty() || op.input == terms.input || (terms.input.empty() && may_lack_input);
  return op.attempts == terms.attempts && op.replay == terms.replay && same_input;
}

std::int64_t LockModel::written_by(Revision revision) const {
  const auto written = written_by_.find(revision);
  return written == written_by_.end() ? kNever : written->second;
}

// When a run ends, only the waiters for the newest period stay in the queue. The others receive its outcome.
// So the caller and a waiter for a later period must both have been waiting when this outcome was stored.
bool LockModel::has_missed_its_period(const Attempt& attempt, const Once& op, Revision revision) const {
  const auto until = written_by(revision);
  const auto from = std::max(attempt.caller().start(), attempt.job.idle_from);
  if (!op.wait || attempt.caller().start() > until) return false;
  return std::ranges::any_of(job_waiters_, [&](std::uint32_t waiter) {
    const Once& later = once_of(items_[waiter]);
    return later.period && later.period->begins > op.period->begins && !attempt.must_serve(later) &&
           may_be_open(items_[waiter], from, until);
  });
}

void LockModel::receive_outcome(Attempt& attempt, const Once& op, const JobOutcome& received) const {
  // The result came from the job's row.
  if (op.claim && received.revision == 0) return attempt.done();
  attempt.need_no_run();
  attempt.job.observe(received.state);
  const Job& job = attempt.job;
  if (!job.has_outcome() || (job.phase == Phase::lost) != (received.state == "lost")) return;
  if (job.phase == Phase::overlong)
    attempt.ok &= received.state == "failed" && received.code == kOverlongCode && received.value.empty();
  const bool may_have_waited = op.wait && attempt.caller().start() <= written_by(received.revision);
  attempt.ok &= received.attempt == job.attempt && accepts_options(attempt, may_have_waited);
  attempt.ok &= attempt.may_serve(op) || (!op.claim && has_missed_its_period(attempt, op, received.revision));
  attempt.need_revision(received.revision);
  if (job.phase == Phase::finished) {
    const auto& stored = check::get<OnceFinish>(items_[job.finish].operation->op);
    attempt.ok &= received.state == state_after(stored) && received.code == stored.code;
    // An output that the servers have dropped is reported as truncated.
    attempt.ok &= (received.value == stored.value && received.cut == stored.cut) ||
                  (received.cut && received.value.empty());
  }
  attempt.done();
}

void LockModel::finish(Attempt& attempt, const OnceFinish& op) const {
  const Operation& operation = attempt.operation();
  const auto* finished = outcome<Finished>(operation);
  // A late result confirms that the runner of a broken hold has stopped.
  if (const auto* hold = attempt.find(op.token); !finished && hold && hold->life == Life::broken) {
    Attempt next = attempt;
    next.release_entries(
        op.token, [&](const Entry& entry) { return is_same_session(next.caller(), next.granted(entry)); });
    next.done();
  }
  if (outcome<StaleToken>(operation)) {
    attempt.need_not_live(op.token);
    return attempt.done();
  }
  if (!attempt.is_run(op.token)) return finish_without_record(attempt, op);
  if (finished && finished->revision == 0) return;
  Job& job = attempt.job;
  const bool again = op.code != 0 && !attempt.terms().replay && job.attempt < attempt.terms().attempts;
  attempt.erase(op.token);
  job.phase = again ? Phase::pending : Phase::finished;
  job.finish = attempt.number;
  job.is_unstarted = false;
  job.idle_from = attempt.caller().start();
  job.revision_known = false;
  if (finished) {
    attempt.ok &= finished->state == (again ? "pending" : state_after(op));
    attempt.need_revision(finished->revision);
  }
  attempt.done();
}

void LockModel::get_job(Attempt& attempt, const RecordSeen& seen) const {
  attempt.notice_end_of_run();
  attempt.job.observe(seen.state);
  const Job& job = attempt.job;
  attempt.ok &= seen.token.value_or(0) == job.token;
  attempt.need_revision(seen.revision);
  if (job.phase == Phase::finished) {
    const auto& stored = check::get<OnceFinish>(items_[job.finish].operation->op);
    // An output that did not fit into the store is reported as truncated. Older versions of lockctl
    // omit that flag.
    const bool is_cut =
        seen.cut || (is_from_older_lockctl(attempt.operation()) && !with_output_.contains(seen.revision));
    const bool was_dropped = seen.value.empty() && is_cut;
    attempt.ok &= seen.state == state_after(stored) && seen.code == stored.code &&
                  (seen.value == stored.value || was_dropped);
  } else if (job.phase == Phase::overlong) {
    attempt.ok &= seen.state == "failed" && seen.code == kOverlongCode && seen.value.empty();
  } else {
    attempt.ok &= seen.state == (job.phase == Phase::running ? "running"
                                 : job.phase == Phase::lost  ? "lost"
                                                             : "pending");
    attempt.ok &= seen.value.empty() && !seen.cut && !(job.phase == Phase::running && seen.code);
  }
  attempt.done();
}

}  // namespace check
