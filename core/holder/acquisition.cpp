#include "core/holder/acquisition.hpp"

#include <algorithm>
#include <utility>

#include "core/api/refusal_class.hpp"
#include "core/base/overload.hpp"
#include "core/client/acquire_result.hpp"

namespace holder {

namespace {

// Returns true if only the end of the owner's own hold could free the name.
bool waits_for_itself(const lock::Refused& refused) {
  return refused.code == lock::Code::holds_as_lock || refused.code == lock::Code::holds_as_once;
}

}  // namespace

bool Acquired::may_succeed_later() const {
  const auto* refused = reply_as<lock::Refused>(outcome);
  if (verdict == Verdict::refused) return refused && lock::class_of(*refused).is_temporary;
  return verdict == Verdict::not_reached || verdict == Verdict::outcome_unknown ||
         verdict == Verdict::session_lost;
}

Acquisition::Acquisition(client::Driver& driver, client::Driver& probes, client::EventLoop& loop,
                         Config config)
    : driver_(driver), probes_(probes), loop_(loop), config_(std::move(config)) {}

void Acquisition::start(lock::Operation request, OnAcquired done) {
  request_ = std::move(request);
  done_ = std::move(done);
  if (!config_.shown) return send();
  // A caller that gives a token wants exactly that hold, and not a later one.
  driver_.begin(lock::Query(lock::CheckHold{config_.name, *config_.shown}), config_.timeout,
                [this](const client::Finished& finished) {
                  if (reply_as<lock::NotHeld>(finished.outcome)) return finish(Verdict::not_held);
                  send();
                });
}

void Acquisition::interrupt() {
  if (!std::exchange(interrupted_, true)) give_up();
}

void Acquisition::watch_status(bool at_once, SilenceTimer::OnStatus on_status) {
  silence_->watch_status(at_once, std::move(on_status));
}

void Acquisition::send() {
  if (interrupted_) return finish(Verdict::interrupted);
  const auto on_timeout = [this] {
    result_.silent = true;
    give_up();
  };
  silence_.emplace(probes_, loop_,
                   SilenceTimer::Config{config_.name, config_.timeout, on_timeout, config_.on_silence});
  call_ = driver_.begin(
      request_, waits() ? config_.wait : config_.timeout,
      [this](const client::Finished& finished) { on_finished(finished); },
      [this](const lock::Queued& queued) {
        silence_->answered();
        result_.queued = queued;
        if (config_.on_queued) config_.on_queued(queued);
      });
}

bool Acquisition::waits() const {
  return acquire() ? acquire()->wait : base::get<lock::Once>(request_).wait;
}

void Acquisition::give_up() {
  if (call_) driver_.give_up(*call_);
}

void Acquisition::on_finished(const client::Finished& finished) {
  call_.reset();
  silence_->stop();
  result_.outcome = finished.outcome;
  result_.sequence = finished.sequence;
  // A request gets its sequence number when a server has opened the session.
  result_.reached = finished.sequence || has_reply(finished.outcome) || driver_.session();
  if (reply_as<lock::OnceEnded>(finished.outcome)) return finish(Verdict::job_ended);
  if (interrupted_ && !acquire()) return finish(Verdict::interrupted);
  const bool may_have_expired = config_.wait && !result_.silent;
  if (!may_have_expired || result_.reached) return conclude(classify(may_have_expired));
  // The wait may have been very short, so one more request checks whether the cluster is reachable.
  driver_.begin(lock::Query(lock::GetHealth{}), std::min<Duration>(config_.timeout, std::chrono::seconds(1)),
                [this](const client::Finished& health) { conclude(classify(has_reply(health.outcome))); });
}

// `wait_expired` means that the request had a time limit and that the cluster is reachable.
Verdict Acquisition::classify(bool wait_expired) const {
  const bool reached = result_.reached;
  const auto late = (reached && !result_.silent) || wait_expired ? Verdict::timed_out : Verdict::not_reached;
  return base::visit(base::Overload{[](const lock::Granted&) { return Verdict::granted; },
                                    [](const lock::Held&) { return Verdict::blocked; },
                                    [](client::Blocked) { return Verdict::blocked; },
                                    [](const lock::Superseded&) { return Verdict::blocked; },
                                    [&](const client::WaitExpired& wait) {
                                      // A server replies at once to a request that does not wait. Silence
                                      // does not mean "held".
                                      if (!waits()) return Verdict::not_reached;
                                      return wait.is_confirmed ? Verdict::timed_out : late;
                                    },
                                    [&](const client::RateLimited&) { return late; },
                                    [](const lock::Deadlock&) { return Verdict::deadlock; },
                                    [](const lock::Refused& why) {
                                      return waits_for_itself(why) ? Verdict::deadlock : Verdict::refused;
                                    },
                                    [](const lock::SessionExpired&) { return Verdict::session_lost; },
                                    // A hold that is bound to the session ends with it, so nothing remains.
                                    [&](client::Unknown) {
                                      if (wait_expired && !is_detached()) return Verdict::timed_out;
                                      return result_.silent && !is_detached() ? Verdict::not_reached
                                                                              : Verdict::outcome_unknown;
                                    },
                                    [](client::UnexpectedReply) { return Verdict::refused; }},
                     client::interpret_acquire(result_.outcome, result_.queued));
}

void Acquisition::conclude(Verdict verdict) {
  if (!interrupted_) return finish(verdict);
  // A detached hold outlives the session, so an interrupt must not hide that one may exist.
  const auto report = [this](bool is_released) {
    finish(is_detached() && !is_released ? Verdict::outcome_unknown : Verdict::interrupted);
  };
  if (verdict != Verdict::granted) return report(verdict != Verdict::outcome_unknown);
  // An outer lockctl of the same owner keeps its hold.
  driver_.begin(lock::Operation(lock::Leave{result_.sequence}), kCleanupTimeout,
                [report](const client::Finished& left) { report(has_reply(left.outcome)); });
}

void Acquisition::finish(Verdict verdict) {
  result_.verdict = verdict;
  done_(result_);
}

}  // namespace holder
