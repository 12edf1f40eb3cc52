#include "core/holder/acquisition.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "core/api/refusal_class.hpp"
#include "core/base/overload.hpp"
#include "core/client/acquire_result.hpp"
#include "core/holder/detached_hold.hpp"

namespace holder {

namespace {

// If the servers reply more slowly than the lease lasts, every grant is late.
constexpr int kAttemptsMax = 5;
// A longer wait could overflow an Instant.
constexpr Duration kWaitMax = std::chrono::hours(24 * 365 * 100);
// The wall clock can jump, so the end of a period is looked for.
constexpr Duration kPeriodCheckInterval = std::chrono::seconds(1);
constexpr Duration kPeriodQueryTimeout = std::chrono::seconds(10);
constexpr Duration kLastAttemptTimeout = std::chrono::seconds(1);

bool is_period_running(const lock::NameView& view, std::int64_t begins) {
  if (view.job) return view.job->running() != nullptr && view.job->running()->period_begins == begins;
  const auto& record = view.record;
  return record && record->state == "running" && record->once && record->once->period &&
         record->once->period->begins == begins;
}

// Returns true if only the end of the owner's own hold could free the name.
bool waits_for_itself(const lock::Refused& refused) {
  return refused.code == lock::Code::holds_as_lock || refused.code == lock::Code::holds_as_once;
}

}  // namespace

bool Acquired::may_succeed_later() const {
  const auto* refused = reply_as<lock::Refused>(outcome);
  if (verdict == Verdict::refused) return refused && lock::class_of(*refused).is_temporary;
  return verdict == Verdict::not_reached || verdict == Verdict::outcome_unknown ||
         verdict == Verdict::session_lost || verdict == Verdict::too_late || verdict == Verdict::rate_limited;
}

Acquisition::Acquisition(client::Driver& driver, client::Driver& probes, client::EventLoop& loop,
                         Config config)
    : driver_(driver), probes_(probes), loop_(loop), config_(std::move(config)) {}

void Acquisition::start(lock::Operation request, OnAcquired done) {
  request_ = std::move(request);
  done_ = std::move(done);
  called_at_ = loop_.now();
  if (is_detached()) base::get<lock::Acquire>(request_).provisional = lock::Provisional::always;
  if (config_.wait) until_ = loop_.now() + std::min(*config_.wait, kWaitMax);
  attempt();
}

void Acquisition::attempt() {
  result_ = {};
  has_confirmed_ = false;
  if (!config_.shown) return send();
  // A caller that gives a token wants exactly that hold, and not a later one.
  driver_.begin(lock::Query(lock::CheckHold{config_.name, *config_.shown}), config_.timeout,
                [this](const client::Finished& finished) {
                  if (reply_as<lock::NotHeld>(finished.outcome)) return finish(Verdict::not_held);
                  send();
                });
}

void Acquisition::interrupt(int signal) {
  if (signal_ == 0) signal_ = signal;
  if (std::exchange(interrupted_, true)) return;
  if (!std::exchange(is_confirming_, false)) return give_up();
  confirmation_.reset();
  conclude(Verdict::granted);
}

void Acquisition::watch_status(bool at_once, SilenceTimer::OnStatus on_status) {
  on_status_ = std::move(on_status);
  silence_->watch_status(at_once, on_status_);
}

void Acquisition::send() {
  if (interrupted_) return finish(Verdict::interrupted);
  const auto on_timeout = [this] {
    result_.silent = true;
    give_up();
  };
  silence_.emplace(probes_, loop_,
                   SilenceTimer::Config{config_.name, config_.timeout, on_timeout, config_.on_silence});
  silence_->probe_only_after_answer();
  if (on_status_) silence_->watch_status(false, on_status_);
  if (auto* once = base::get_if<lock::Once>(&request_); once && once->called_at != 0) {
    const auto elapsed = loop_.now() - std::exchange(called_at_, loop_.now());
    once->called_at = lock::limited_time(once->called_at) + std::chrono::floor<lock::Millis>(elapsed).count();
  }
  const auto wait = std::exchange(has_sent_, true) && until_ ? *until_ - loop_.now() : config_.wait;
  call_ = driver_.begin(
      request_, waits() ? wait : config_.timeout,
      [this](const client::Finished& finished) { on_finished(finished); },
      [this](const lock::Queued& queued) {
        silence_->answered();
        result_.queued = queued;
        was_queued_ = true;
        if (config_.has_period_ended && !period_timer_) {
          period_timer_ = loop_.make_timer();
          watch_period();
        }
        if (config_.preempts && !preemption_) {
          preemption_.emplace(driver_, loop_, config_.name, [this](const lock::Refused& refused) {
            refused_break_ = refused;
            give_up();
          });
        }
        if (config_.on_queued) config_.on_queued(queued);
      });
}

bool Acquisition::waits() const {
  return acquire() ? acquire()->wait : base::get<lock::Once>(request_).wait;
}

void Acquisition::give_up() {
  if (call_) driver_.give_up(*call_);
}

void Acquisition::watch_period() {
  period_timer_->start(kPeriodCheckInterval, [this] {
    call_&& config_.has_period_ended() ? leave_unless_period_runs() : watch_period();
  });
}

// A caller that may not see the job cannot tell, and stays.
void Acquisition::leave_unless_period_runs() {
  probes_.begin(lock::Query(lock::GetStatus{config_.name}), kPeriodQueryTimeout,
                lifeline_.guard([this](const client::Finished& finished) {
                  const auto* view = reply_as<lock::NameView>(finished.outcome);
                  const auto begins = base::get<lock::Once>(request_).period.value().begins;
                  if (view ? is_period_running(*view, begins) : has_reply(finished.outcome)) return;
                  is_period_over_ = true;
                  until_ = loop_.now();
                  give_up();
                }));
}

void Acquisition::on_finished(const client::Finished& finished) {
  call_.reset();
  silence_->stop();
  preemption_.reset();
  result_.outcome = finished.outcome;
  if (refused_break_ && !reply_as<lock::Granted>(finished.outcome) &&
      !base::holds_alternative<client::Unknown>(finished.outcome)) {
    result_.outcome = lock::Reply(*refused_break_);
    return conclude(Verdict::refused);
  }
  const auto* timed_out = base::get_if<client::TimedOut>(&finished.outcome);
  // A cluster that postpones the request for a rate limit is not silent.
  const bool is_rate_limited =
      timed_out && timed_out->why && timed_out->why->kind() == lock::RefusalKind::rate;
  const bool was_abandoned = is_rate_limited && std::exchange(result_.silent, false);
  if (was_abandoned && waits() && (!until_ || loop_.now() < *until_)) return attempt();
  // The cluster keeps fewer replies than the client expects. The next request acknowledges some.
  const auto* refused = reply_as<lock::Refused>(finished.outcome);
  if (refused && refused->code == lock::Code::too_many_replies && !interrupted_) return attempt();
  // A suspended server must not look like a lock that is held.
  if (timed_out && timed_out->why && timed_out->why->code == lock::Code::grants_suspended && !interrupted_)
    result_.outcome = lock::Reply(*timed_out->why);
  // The request was sent with its OpenSession. Any grant ends with that session, which nobody renews or
  // closes.
  if (!finished.sequence && base::holds_alternative<client::Unknown>(finished.outcome))
    result_.outcome = client::TimedOut{};
  if (!finished.sequence && reply_as<lock::SessionExpired>(finished.outcome) && !interrupted_)
    return repeat_or_finish(Verdict::session_lost);
  if (reply_as<lock::Granted>(finished.outcome)) result_.grant = Grant::of(request_, finished);
  if (reply_as<lock::OnceEnded>(finished.outcome)) return finish(Verdict::job_ended);
  if (interrupted_ && !acquire() && !reply_as<lock::Granted>(finished.outcome))
    return finish(Verdict::interrupted);
  if (needs_last_attempt()) return attempt_without_wait();
  conclude(classify());
}

// The wait may have been very short, or have fallen into an outage. Neither shows that the lock is busy.
bool Acquisition::needs_last_attempt() const {
  const auto result = client::interpret_acquire(result_.outcome, result_.queued);
  return base::holds_alternative<client::WaitExpired>(result) && config_.wait && waits() && !was_queued_ &&
         !result_.silent && !interrupted_ && config_.tries_after_wait;
}

void Acquisition::attempt_without_wait() {
  acquire() ? base::get<lock::Acquire>(request_).wait = false : base::get<lock::Once>(request_).wait = false;
  config_.timeout = std::min(config_.timeout, kLastAttemptTimeout);
  attempt();
}

// Only a server can say that the lock is busy, by a reply of Held or Queued.
Verdict Acquisition::classify() const {
  const bool was_busy = was_queued_ && waits() && !result_.silent;
  return base::visit(base::Overload{[](const lock::Granted&) { return Verdict::granted; },
                                    [](const lock::Held&) { return Verdict::blocked; },
                                    [](client::Blocked) { return Verdict::blocked; },
                                    [](const lock::Superseded&) { return Verdict::blocked; },
                                    [&](const client::WaitExpired& wait) {
                                      return was_busy || (wait.is_confirmed && was_queued_)
                                                 ? Verdict::timed_out
                                                 : Verdict::not_reached;
                                    },
                                    [](const client::RateLimited&) { return Verdict::rate_limited; },
                                    [](const lock::Deadlock&) { return Verdict::deadlock; },
                                    [](const lock::Refused& why) {
                                      return waits_for_itself(why) ? Verdict::deadlock : Verdict::refused;
                                    },
                                    [](const lock::SessionExpired&) { return Verdict::session_lost; },
                                    // A hold that is bound to the session ends with it, so nothing remains.
                                    [&](client::Unknown) {
                                      if (is_detached() || !(config_.wait || result_.silent))
                                        return Verdict::outcome_unknown;
                                      return was_busy ? Verdict::timed_out : Verdict::not_reached;
                                    },
                                    [](client::UnexpectedReply) { return Verdict::refused; }},
                     client::interpret_acquire(result_.outcome, result_.queued));
}

void Acquisition::conclude(Verdict verdict) {
  if (!interrupted_ && verdict == Verdict::granted) {
    is_confirming_ = has_confirmed_ = true;
    confirmation_.emplace(driver_, loop_, result_.grant,
                          Confirmation::Config{config_.timeout, is_detached()});
    return confirmation_->start([this](const Confirmed& confirmed) { on_confirmed(confirmed); });
  }
  // A request for the newest place must not replace one that has arrived since.
  const bool is_newest = acquire() && base::holds_alternative<lock::Newest>(acquire()->queueing);
  if (!interrupted_ && !is_newest) {
    if (verdict == Verdict::session_lost) return repeat_or_finish(verdict);
    // The session has ended while the request waited, as during a suspend. A grant that it may have got is
    // unconfirmed, and ends with the session or with its lease.
    if (verdict == Verdict::outcome_unknown && is_detached() && waits() && !result_.silent) {
      may_have_left_grant_ = true;
      return repeat_or_finish(verdict);
    }
    if (verdict == Verdict::deadlock && overtake_waiters()) return repeat_or_finish(verdict);
  }
  if (!interrupted_) return finish(verdict);
  // A detached hold outlives the session, so an interrupt must not hide that one may exist.
  const auto report = [this](bool is_gone) {
    finish(is_detached() && !is_gone ? Verdict::outcome_unknown : Verdict::interrupted);
  };
  verdict == Verdict::granted ? discard(report) : report(verdict != Verdict::outcome_unknown);
}

// A cycle may lead through an earlier waiter that needs one of the caller's locks too. It does not exist at
// the head of the queue. Returns false if the request cannot move there.
bool Acquisition::overtake_waiters() {
  const lock::Queueing first = lock::Priority{std::numeric_limits<std::int32_t>::max()};
  const auto* deadlock = reply_as<lock::Deadlock>(result_.outcome);
  if (!acquire() || !deadlock || deadlock->cycle.size() < 2) return false;
  return std::exchange(base::get<lock::Acquire>(request_).queueing, first) != first;
}

void Acquisition::on_confirmed(const Confirmed& confirmed) {
  is_confirming_ = false;
  if (confirmed.kind == Confirmed::Kind::valid) {
    result_.grant.deadline = confirmed.deadline;
    return finish(Verdict::granted);
  }
  const bool is_unknown = confirmed.kind == Confirmed::Kind::unknown;
  result_.silent = is_unknown;
  if (is_unknown && is_detached()) return finish(Verdict::outcome_unknown);
  discard([this, is_unknown](bool) {
    if (interrupted_) return finish(Verdict::interrupted);
    if (is_unknown) return finish(Verdict::not_reached);
    // A newer caller may have broken the hold, and must not be replaced in turn.
    config_.preempts ? finish(Verdict::too_late) : repeat_or_finish(Verdict::too_late);
  });
}

void Acquisition::repeat_or_finish(Verdict verdict) {
  const bool is_wait_over = waits() && until_ && *until_ <= loop_.now();
  if (is_wait_over && was_queued_ && verdict == Verdict::session_lost && !is_detached())
    return finish(Verdict::timed_out);
  if (is_wait_over || ++failed_attempts_ == kAttemptsMax) return finish(verdict);
  attempt();
}

// Releases only this request's entry, so an outer lockctl of the same owner keeps its hold.
void Acquisition::discard(std::function<void(bool is_gone)> done) {
  const auto& grant = result_.grant;
  // A confirmation may have closed the session, or be closing it.
  const bool is_in_session = driver_.session() == grant.entry.session && !(is_detached() && has_confirmed_);
  if (!is_in_session && !is_detached()) return done(true);
  if (!is_in_session) return release_entry(driver_, grant, kCleanupTimeout, std::move(done));
  // A session that stays open would keep the hold, so the request continues after `done`.
  const auto report = [pending = std::make_shared<std::function<void(bool)>>(std::move(done))](bool is_gone) {
    if (const auto callback = std::exchange(*pending, {})) callback(is_gone);
  };
  leave_timer_ = loop_.make_timer();
  leave_timer_->start(kCleanupTimeout, [report] { report(false); });
  driver_.begin(lock::Operation(grant.leave_unused()), std::nullopt,
                lifeline_.guard([report](const client::Finished& left) { report(has_reply(left.outcome)); }));
}

void Acquisition::finish(Verdict verdict) {
  if (period_timer_) period_timer_->cancel();
  if (may_have_left_grant_ && verdict == Verdict::not_reached) verdict = Verdict::outcome_unknown;
  result_.verdict = is_period_over_ && verdict == Verdict::timed_out ? Verdict::period_ended : verdict;
  result_.signal = signal_;
  done_(result_);
}

}  // namespace holder
