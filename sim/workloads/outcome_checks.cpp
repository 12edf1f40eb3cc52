#include "sim/workloads/outcome_checks.hpp"

#include <utility>

namespace sim {
namespace {

BrokenPromise wrong_outcome(std::string what) {
  return {"wrong_outcome", std::move(what)};
}

std::optional<BrokenPromise> check_sent_result(const Attempt& attempt, const lock::FinishOnce& sent) {
  if (!attempt.ran_to_its_end()) return wrong_outcome("sent the outcome of a command that it had stopped");
  const auto& processes = *attempt.processes;
  if (attempt.is_interrupted) return wrong_outcome("sent the outcome of an interrupted command");
  if (processes.was_killed() && !attempt.stores_crash)
    return wrong_outcome("sent the outcome of a command that has crashed");
  if (processes.was_leftover_cut() && sent.warning.empty())
    return wrong_outcome("records a result without a warning about the work that it has stopped");
  if (!processes.has_leftover() && !sent.warning.empty())
    return BrokenPromise{"false_warning",
                         "records a warning, although its command has left no process behind"};
  if (sent.code != processes.code() || !attempt.output.starts_with(sent.output.view()) ||
      sent.cut != (sent.output.size() < attempt.output.size()))
    return wrong_outcome("sent another exit code or output than that of its command");
  return std::nullopt;
}

std::optional<BrokenPromise> check_status(const Attempt& attempt, const lock::SetStatus& write) {
  if (!attempt.is_undisturbed()) return std::nullopt;
  if (write.state == (attempt.has_succeeded() ? "done" : "failed") && write.code == attempt.processes->code())
    return std::nullopt;
  return wrong_outcome("records another state or exit code than that of its command");
}

}  // namespace

// The transition checks show what the servers make of a failed release.
std::optional<BrokenPromise> check_run_outcome(const Attempt& attempt, const CallLog& calls) {
  const auto* write = calls.request<lock::SetStatus>();
  const auto* leave = calls.request<lock::Leave>();
  if (auto broken = write ? check_status(attempt, *write) : std::nullopt) return broken;
  if (leave && !leave->was_stopped && attempt.processes && attempt.processes->was_stopped())
    return wrong_outcome("releases the lock of a stopped command without its lock delay");
  if (attempt.has_succeeded() && !attempt.is_interrupted) {
    const bool is_recorded = !attempt.writes_status || calls.reply<lock::SetStatus, lock::StatusSet>();
    if (!leave || !leave->has_failed || !attempt.is_undisturbed() || !is_recorded) return std::nullopt;
    return wrong_outcome("releases the lock of a successful command as that of a failed one");
  }
  if (write && write->state == "done")
    return wrong_outcome("records a command as done that has not succeeded");
  if (!leave || leave->has_failed) return std::nullopt;
  return wrong_outcome("releases the lock of a failed command as that of a successful one");
}

// The history shows that the servers keep an outcome that they have confirmed.
std::optional<BrokenPromise> check_job_outcome(const Attempt& attempt, const CallLog& calls,
                                               const holder::JobResult& result) {
  using Kind = holder::JobResult::Kind;
  const bool is_confirmed = calls.reply<lock::FinishOnce, lock::OnceFinished>() != nullptr;
  if (is_confirmed != (result.kind == Kind::stored || result.kind == Kind::left_for_retry)) {
    return wrong_outcome(is_confirmed ? "does not report an outcome as stored that the servers confirmed"
                                      : "reports an outcome as stored that no server confirmed");
  }
  const auto* sent = calls.request<lock::FinishOnce>();
  if (sent) return check_sent_result(attempt, *sent);
  if (!attempt.is_undisturbed() || (attempt.processes->was_killed() && !attempt.stores_crash))
    return std::nullopt;
  return wrong_outcome("does not send the outcome of a command that has ended by itself");
}

// A release without a reply is a harm of its own.
std::optional<BrokenPromise> check_release(const holder::Grant& grant, const CallLog& calls, bool has_ended) {
  const auto& granted = grant.granted;
  if (has_ended) return std::nullopt;
  if (!calls.last<lock::Leave>() && !calls.last<lock::Release>() && !calls.last<lock::FinishOnce>())
    return BrokenPromise{"hold_left",
                         "has not tried to release token " + std::to_string(granted.token.value)};
  // An entry can end while its hold continues.
  const bool may_have_ended = granted.entries > 1 || granted.existing || granted.ends_by;
  // A client that has lost its session, as with a revoked access key, cannot name the entry any more.
  const auto* leave = calls.last<lock::Leave>();
  const bool is_denied =
      (leave != nullptr && leave->reply<lock::NotHeld>() && leave->session == grant.entry.session) ||
      calls.reply<lock::FinishOnce, lock::StaleToken>();
  if (!is_denied || may_have_ended) return std::nullopt;
  return BrokenPromise{"hold_left", "is told that it does not have token " +
                                        std::to_string(granted.token.value) +
                                        ", although that hold has not ended"};
}

}  // namespace sim
