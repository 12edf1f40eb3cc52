#include "net/library/outcomes.hpp"

#include "core/api/refusal_class.hpp"
#include "core/base/duration.hpp"
#include "core/base/overload.hpp"
#include "core/client/acquire_result.hpp"

namespace lockd {

namespace {

using Reason = NotAcquired::Reason;

std::string format_millis(base::Duration duration) {
  return base::format_duration(std::chrono::floor<std::chrono::milliseconds>(duration));
}

void report_refusal(const lock::Refused& why, Refusal* to) {
  const auto& refusal_class = lock::class_of(why);
  if (to != nullptr) *to = {name_of(why.code), refusal_class.name, refusal_class.is_temporary};
}

NotAcquired timed_out(const holder::Acquired& acquired, const Circumstances& request,
                      const std::optional<lock::Held>& held) {
  const auto& name = request.name;
  const auto within = " within " + format_millis(request.waited);
  if (request.is_canceled) return canceled(name);
  if (!request.rejection.empty()) return refused(name, request.rejection);
  if (!request.has_session || acquired.verdict == holder::Verdict::not_reached)
    return {Reason::no_answer, name + ": no server replied" + within};
  const auto holder = held && !held->holder.empty() ? ": held by " + held->holder : "";
  return {Reason::held, name + " was not acquired" + within + holder};
}

}  // namespace

NotAcquired refused(const std::string& name, const std::string& why) {
  return {Reason::refused, name + ": " + why};
}

NotAcquired refused(const std::string& name, const lock::Refused& why, Refusal* refusal) {
  report_refusal(why, refusal);
  return refused(name, why.text());
}

NotAcquired canceled(const std::string& name) {
  return {Reason::held, name + ": the wait was canceled"};
}

Outcome outcome_of(const holder::Acquired& acquired, const Circumstances& request) {
  const auto failure = [&](Reason reason, const std::string& why) -> Outcome {
    return NotAcquired{reason, request.name + ": " + why};
  };
  const auto unexpected = [&](const char* kind) {
    return failure(Reason::refused, std::string("unexpected reply from the server: ") + kind);
  };
  return base::visit(
      base::Overload{
          [&](const lock::Granted&) -> Outcome {
            if (acquired.verdict != holder::Verdict::too_late)
              return timed_out(acquired, request, std::nullopt);
            return failure(Reason::no_answer, "the hold had ended when its grant arrived");
          },
          [&](const lock::Held& held) {
            return failure(Reason::held, "held for " + format_millis(held.held_for) + " by " + held.holder);
          },
          [&](client::Blocked) { return failure(Reason::held, client::Blocked::kMessage); },
          [&](const client::WaitExpired& wait) -> Outcome { return timed_out(acquired, request, wait.held); },
          [&](const client::RateLimited& limited) -> Outcome {
            report_refusal(limited.quota, request.refusal);
            return timed_out(acquired, request, std::nullopt);
          },
          [&](const lock::Refused& why) -> Outcome { return refused(request.name, why, request.refusal); },
          [&](const lock::Deadlock& deadlock) {
            std::string cycle;
            for (const auto& [who, waits_for] : deadlock.cycle)
              cycle += (cycle.empty() ? "" : ", ") + who + " waits for " + waits_for;
            return failure(Reason::deadlock, "deadlock: " + cycle);
          },
          [&](const lock::SessionExpired&) {
            return failure(Reason::no_answer,
                           "the session expired: no renewal reached the servers within the lease");
          },
          [&](client::Unknown) -> Outcome {
            return OutcomeUnknown{request.name +
                                  ": outcome unknown: the connection was lost during the request; "
                                  "if the lock was granted, it expires with its lease"};
          },
          // The library never requests the queueing that lets a later request supersede an earlier one.
          [&](const lock::Superseded& superseded) { return unexpected(name_of(lock::Reply(superseded))); },
          [&](client::UnexpectedReply reply) { return unexpected(reply.kind); },
      },
      client::interpret_acquire(acquired.outcome, acquired.queued));
}

}  // namespace lockd
