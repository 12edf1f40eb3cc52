#include "sim/workloads/wait_checks.hpp"

#include <algorithm>

#include "core/base/duration.hpp"

namespace sim {

WaitChecks::WaitChecks(Agent& agent, const holder::Settings& settings, const holder::LockOptions& options)
    : agent_(agent),
      name_(settings.full_name(options.name)),
      begun_(agent.loop().now()),
      timeout_(settings.timeout),
      no_wait_(options.no_wait),
      checks_token_(options.shown.has_value()) {
  if (options.wait && !no_wait_) limit_ = begun_ + *options.wait;
}

void WaitChecks::on_end(const CallLog::Call* request, bool may_end_early) const {
  // A request may be sent just before the limit. It is then canceled, or its grant is confirmed or released.
  if (limit_) report_overrun(*limit_, agent_.loop().now(), "-w", 2 * (timeout_ + promised::kCancelGrace));
  if (request == nullptr) return;
  check_overrun(*request);
  const bool has_reached_limit = request->is_unanswered() && request->limit <= request->ended_locally;
  if (has_reached_limit && !may_end_early && request->limit < limit_.value_or(base::kNever))
    check_giving_up(*request);
}

// Only a silence of the whole timeout ends a wait before its -w. lockctl probes after a third of it.
void WaitChecks::check_giving_up(const CallLog::Call& request) const {
  const auto& clock = agent_.clock();
  const auto from = std::max(request.begun, request.limit - renewal_window(timeout_));
  const bool is_early = request.limit < request.begun + timeout_;
  agent_.world().experience.on_harm({agent_.place(), clock.when(from), clock.when(request.limit),
                                     " gave up waiting for " + name_,
                                     "its --timeout is " + base::format_duration(timeout_),
                                     is_early ? Harm::Needs::nothing : Harm::Needs::majority});
}

// TimeLimitChecks shows that the request ends soon after its own limit.
void WaitChecks::check_overrun(const CallLog::Call& request) const {
  const auto wanted_until = std::min(request.limit, request.ended_locally);
  if (limit_ && request.begun < *limit_)
    report_overrun(*limit_, wanted_until, "-w", checks_token_ ? timeout_ : Duration(0));
  // The timeout begins again when the session has been opened.
  if (!request.was_queued)
    report_overrun(request.begun, wanted_until, "--timeout", 2 * timeout_ + std::chrono::seconds(1));
  if (!no_wait_ || !request.was_queued) return;
  agent_.world().experience.on_harm({agent_.place(), request.ended, request.ended, " had waited for " + name_,
                                     "it has -n", Harm::Needs::nothing});
}

void WaitChecks::report_overrun(Instant from, Instant until, const char* option, Duration allowed) const {
  if (until <= from + allowed) return;
  const auto& clock = agent_.clock();
  agent_.world().experience.on_harm(
      {agent_.place(), clock.when(from), clock.when(until), " still waited for " + name_,
       std::string("the limit of its ") + option + " had passed", Harm::Needs::own_machine, allowed});
}

}  // namespace sim
