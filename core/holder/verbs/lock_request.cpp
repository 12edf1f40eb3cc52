#include "core/holder/verbs/lock_request.hpp"

#include <utility>

#include "core/api/refusal_class.hpp"

namespace holder {

lock::Acquire request_of(const Settings& settings, const LockOptions& options,
                         std::optional<lock::Millis> detached) {
  lock::Acquire request = options.request;
  for (const auto& wanted : options.locks)
    request.locks.push_back({settings.full_name(wanted.name), wanted.mode});
  request.wait = !options.no_wait;
  request.detached = detached;
  request.any = options.any;
  return request;
}

Acquisition::Config acquisition_config(const Settings& settings, const LockOptions& options,
                                       std::function<bool()> has_period_ended) {
  return {.name = settings.full_name(options.name),
          .timeout = settings.timeout,
          .wait = options.wait,
          .shown = options.shown,
          .has_period_ended = std::move(has_period_ended),
          .preempts = options.preempts};
}

LockOptions held_of(const Settings& settings, const LockOptions& requested, const lock::Granted& granted) {
  LockOptions held = requested;
  if (granted.names.empty()) return held;
  held.locks.clear();
  for (const auto& name : granted.names)
    held.locks.push_back({settings.short_name(name), requested.locks.front().mode});
  held.name = held.locks.front().name;
  held.any = 0;
  held.pattern.clear();
  held.request.members.reset();
  return held;
}

std::vector<std::string> full_names_of(const Settings& settings, const LockOptions& held,
                                       const lock::Granted& granted) {
  if (!granted.names.empty()) return granted.names;
  std::vector<std::string> names;
  names.reserve(held.locks.size());
  for (const auto& wanted : held.locks) names.push_back(settings.full_name(wanted.name));
  return names;
}

bool is_not_in_time(const Acquired& acquired) {
  const auto verdict = acquired.verdict;
  return verdict == Verdict::blocked || verdict == Verdict::timed_out || verdict == Verdict::period_ended;
}

int exit_code_of(Process& process, const Acquired& waited, const LockOptions& options, bool runs_command) {
  // Only a caller of `--queue newest` has asked to be skipped.
  const bool is_skippable = options.request.queueing == lock::Queueing(lock::Newest{}) && !options.preempts;
  if (reply_as<lock::Superseded>(waited.outcome) && !is_skippable) return kLost;
  if (options.preempts && waited.verdict == Verdict::too_late) return kLost;
  if (is_not_in_time(waited)) return options.timeout_code;
  switch (waited.verdict) {
    case Verdict::granted:
      return kYes;
    case Verdict::outcome_unknown:
      return kUnknownOutcome;
    case Verdict::not_reached:
    case Verdict::session_lost:
    case Verdict::too_late:
    case Verdict::rate_limited:
      return kFailed;
    case Verdict::deadlock:
      return kDeadlock;
    case Verdict::interrupted:
      return process.ended_by(waited.signal);
    default:
      break;
  }
  const auto* refused = reply_as<lock::Refused>(waited.outcome);
  if (refused == nullptr || waited.verdict == Verdict::not_held) return runs_command ? kFailed : kUsage;
  const auto& its = lock::class_of(*refused);
  return runs_command || its.exit_code == kNotInTime ? its.run_exit_code : its.exit_code;
}

// Closing the session would confirm a grant that this process does not know of.
Task<base::Result<Acquired>> acquire_detached(Process& process, const Settings& settings,
                                              const LockOptions& options, const std::string& doing) {
  Connection connection(process);
  const Process::Purpose purpose{kSessionTtl, doing, options.shown, true};
  const auto opened = co_await connection.open(purpose);
  if (!opened) co_return opened.failure();
  const auto waited = co_await process.acquire(settings, options, options.ttl);
  if (waited.verdict != Verdict::outcome_unknown) co_await process.close();
  co_return waited;
}

// A client that may see one name of the hold must not learn another from the holder's description.
std::string description_of_acquire(const LockOptions& options) {
  const bool is_single = options.locks.size() == 1 && !options.is_for_members();
  // The audit trail and the events have only this text.
  return lock::with_owner(is_single ? "acquire " + options.name : "acquire",
                          options.request.terms.owner.view());
}

}  // namespace holder
