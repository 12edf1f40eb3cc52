#include "core/holder/session_hold.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace holder {
namespace {

Release failure_of(const client::Outcome& outcome) {
  return base::holds_alternative<client::Unknown>(outcome) ? Release::unconfirmed : Release::unreachable;
}

}  // namespace

Lease lease_of(client::Driver& driver, const std::string& name, lock::Token token, Duration ttl,
               std::optional<lock::LogTime> ends_by) {
  const auto deadline = [&driver, token, ends_by] { return driver.hold_deadline(token, ends_by); };
  const auto is_at_max_hold = [&driver, token, deadline] {
    return deadline() < driver.hold_deadline(token, std::nullopt);
  };
  return {deadline, is_at_max_hold,
          [&driver, token](Lease::OnTaken taken) {
            if (!taken) return driver.on_lost(nullptr);
            // A renewal may have overtaken the grant.
            if (const auto* loss = driver.protocol().loss_of(token)) taken(loss->why);
            driver.on_lost([token, taken = std::move(taken)](lock::Token lost, const std::string& why) {
              if (lost == token) taken(why);
            });
          },
          work_reporter(driver, name, token, ttl)};
}

KillPlan fit_plan(const Supervisor::Config& config, const client::Driver& driver,
                  const lock::Granted& granted, Instant now) {
  const auto ends = driver.hold_deadline(granted.token, granted.ends_by);
  if (!granted.ends_by || !ends) return config.plan;
  const auto left = std::max<Duration>(*ends - now, std::chrono::milliseconds(1));
  const auto shorter = kill_plan(config.ttl, std::nullopt, left);
  return shorter && shorter->kill_after < config.plan.kill_after ? shorter.value() : config.plan;
}

void release_hold(client::Driver& driver, const Grant& grant, const CommandOutcome& outcome, Instant now,
                  std::function<void(Release)> done) {
  // A hold that reaches its maximum time is left to expire. A release would end it cleanly, without its lock
  // delay. So is one whose work could not be stopped.
  if (outcome.is_session_gone || outcome.kind == CommandOutcome::Kind::overlong || outcome.has_survivors)
    return done(Release::done);
  struct Pending {
    std::function<void(Release)> done;
    int calls = 2;
    Release result = Release::unreachable;
  };
  const auto pending = std::make_shared<Pending>(Pending{std::move(done)});
  const auto on_finished = [pending](const client::Finished& finished) {
    if (reply_as<lock::NotHeld>(finished.outcome)) pending->result = Release::not_held;
    if (has_reply(finished.outcome) && pending->result != Release::not_held) pending->result = Release::done;
    if (pending->result == Release::unreachable) pending->result = failure_of(finished.outcome);
    if (--pending->calls == 0) pending->done(pending->result);
  };
  // A holder that is cut off reports its loss before the next one can begin.
  auto within = kCleanupTimeout;
  if (const auto ends = driver.session_deadline(); outcome.is_lock_lost() && ends > now)
    within = std::min(within, *ends - now);
  auto leave = grant.leave();
  leave.has_failed = !outcome.has_succeeded();
  leave.was_stopped = outcome.was_stopped();
  // CloseSession is pipelined after the release, so that both take one round trip.
  if (!leave.has_failed) {
    driver.begin(lock::Operation(leave), kCleanupTimeout, on_finished);
    driver.begin(client::CloseSession{}, kCleanupTimeout, on_finished);
    return;
  }
  // After a failure it must not overtake the release, because it ends the hold as a success.
  driver.begin(lock::Operation(leave), within, [&driver, pending, on_finished](const auto& finished) {
    if (!has_reply(finished.outcome)) return pending->done(failure_of(finished.outcome));
    on_finished(finished);
    driver.begin(client::CloseSession{}, kCleanupTimeout, on_finished);
  });
}

}  // namespace holder
