#include "sim/workloads/attempt.hpp"

#include <algorithm>

#include "core/holder/verbs/lock_request.hpp"

namespace sim {
namespace {

// Returns nullopt if the outcome of the request does not decide the code by itself.
std::optional<int> code_for(const Attempt& attempt, const CallLog::Call& request) {
  if (request.reply<lock::Held>() || request.has_timed_out_in_queue()) return attempt.timeout_code;
  if (request.reply<lock::Deadlock>()) return holder::kDeadlock;
  if (request.reply<lock::Superseded>()) {
    const auto* acquire = base::get_if<lock::Acquire>(&request.request);
    const bool is_skippable = acquire != nullptr && acquire->queueing == lock::Queueing(lock::Newest{});
    return is_skippable ? attempt.timeout_code : holder::kLost;
  }
  // Only 120 tells the caller that it may have left a detached hold.
  const bool is_unknown = base::holds_alternative<client::Unknown>(request.outcome.value());
  if (is_unknown && request.has_sequence && !attempt.runs_command) return holder::kUnknownOutcome;
  return std::nullopt;
}

ExitCodes codes_without_command(const Attempt& attempt) {
  const ExitCodes failure{{}, true};
  if (attempt.declares) return {{0}, true};
  if (!attempt.acquired) return {{attempt.timeout_code}, true};
  if (attempt.is_granted() && !attempt.runs_command) return {{0}};
  // A job is skipped if its period has ended, and `run` fails if it cannot write its status.
  if (attempt.is_granted()) return {{attempt.is_job ? attempt.timeout_code : int{holder::kFailed}}};
  if (const auto code = attempt.request ? code_for(attempt, *attempt.request) : std::nullopt)
    return {{*code}};
  const auto& outcome = attempt.acquired->outcome;
  if (const auto* ended = holder::reply_as<lock::OnceEnded>(outcome)) {
    if (ended->state == "lost") return {{holder::kUnknownOutcome}};
    if (ended->cut) return {{holder::kFailed}};
    return ended->code >= 0 && ended->code <= 255 ? ExitCodes{{static_cast<int>(ended->code)}} : failure;
  }
  const auto* refused = holder::reply_as<lock::Refused>(outcome);
  if (refused && refused->code == lock::Code::job_paused) return {{0}};
  return holder::is_not_in_time(*attempt.acquired) ? ExitCodes{{attempt.timeout_code}, true} : failure;
}

ExitCodes codes_of_job(const Attempt& attempt, const CallLog& calls) {
  const bool is_sent = calls.last<lock::FinishOnce>() != nullptr;
  if (calls.reply<lock::FinishOnce, lock::StaleToken>() ||
      calls.reply<lock::FinishOnce, lock::SessionExpired>())
    return {{holder::kLost}};
  if (is_sent && !calls.reply<lock::FinishOnce, lock::OnceFinished>()) return {{holder::kUnknownOutcome}};
  if (!is_sent && attempt.processes->code() == 0) return {{}, true};
  if (attempt.end->is_output_unread) return {{attempt.processes->code(), holder::kUnknownOutcome}};
  return {{attempt.processes->code()}};
}

ExitCodes codes_of_run(const Attempt& attempt, const CallLog& calls) {
  const int code = attempt.processes->code();
  // A record that was written under the hold's token proves that the hold has outlasted the command.
  const bool is_recorded = calls.reply<lock::SetStatus, lock::StatusSet>() != nullptr;
  const bool was_gone = attempt.is_key ? calls.reply<lock::Transaction, lock::Conflict>() != nullptr
                                       : calls.reply<lock::Leave, lock::NotHeld>() != nullptr;
  if (was_gone && !is_recorded) return {{holder::kLost}};
  return {{attempt.writes_status && !is_recorded && code == 0 ? int{holder::kUnknownOutcome} : code}};
}

}  // namespace

bool ExitCodes::contains(int code) const {
  return (has_all_failures && code != 0) || std::ranges::count(codes, code) > 0;
}

std::string ExitCodes::text() const {
  if (codes.empty() && !has_all_failures) return "waiting";
  std::string text = has_all_failures ? "the code of a failure" : "";
  for (const int code : codes) text += (text.empty() ? "" : " or ") + std::to_string(code);
  return text;
}

Attempt::Attempt(const holder::LockedCommand* command, const holder::Once* job) {
  if (command == nullptr) return;
  const auto& lock = command->lock;
  timeout_code = lock.timeout_code;
  runs_command = true;
  is_election = command->verb == "elect";
  writes_status = command->writes_status;
  limits_wait = lock.wait || lock.no_wait;
  kill_after = command->kill_after;
  is_job = job != nullptr;
  declares = is_job && job->declares;
  stays_for_retry =
      is_job && job->retry_delay > lock::Millis(0) && !job->again && (!job->period || job->catch_up);
  stores_crash = is_job && (job->again || !job->typed.on_fail.empty());
}

ExitCodes exit_codes_of(const Attempt& attempt, const CallLog& calls) {
  if (!attempt.end) return codes_without_command(attempt);
  // A signal has come between the grant and the start.
  if (!attempt.processes) return {{}, true};
  if (!attempt.processes->was_started() && !attempt.can_start && !attempt.end->lost)
    return {{holder::kNotFound}};
  if (!attempt.ran_to_its_end() || attempt.end->lost) {
    return attempt.can_start ? ExitCodes{{holder::kLost}} : ExitCodes{{holder::kLost, holder::kNotFound}};
  }
  return attempt.is_job ? codes_of_job(attempt, calls) : codes_of_run(attempt, calls);
}

}  // namespace sim
