#include "core/holder/silence_timer.hpp"

#include <algorithm>
#include <utility>

namespace holder {

using namespace std::chrono_literals;

namespace {

constexpr Duration kProbeAfter = 4s;
constexpr Duration kReportInterval = 5s;

}  // namespace

SilenceTimer::SilenceTimer(client::Driver& driver, client::EventLoop& loop, Config config)
    : driver_(driver),
      loop_(loop),
      config_(std::move(config)),
      timeout_(config_.timeout),
      timer_(loop.make_timer()),
      last_reply_(loop.now()),
      last_report_(last_reply_) {
  sleep();
}

void SilenceTimer::answered() {
  last_reply_ = last_report_ = loop_.now();
  reached_ = true;
  if (std::exchange(awaits_first_answer_, false)) timeout_.reset();
}

void SilenceTimer::watch_status(bool at_once, OnStatus on_status) {
  on_status_ = std::move(on_status);
  if (at_once && !pending_probe_) probe();
}

void SilenceTimer::stop() {
  timer_->cancel();
  on_status_ = nullptr;
  if (pending_probe_) driver_.give_up(*pending_probe_);
}

// The probe is sent early enough for its reply to arrive before the timeout.
Duration SilenceTimer::probe_after() const {
  return timeout_ ? std::min(kProbeAfter, *timeout_ / 3) : kProbeAfter;
}

void SilenceTimer::check() {
  const auto now = loop_.now();
  // No server could reply while this process was not running, as during a suspend of its machine.
  const auto absence = std::max<Duration>(now - next_check_, {});
  last_reply_ = std::min(now, last_reply_ + absence);
  last_report_ = std::min(now, last_report_ + absence);
  // The request may be one of many that the client is still working through.
  if (!reached_) last_reply_ = std::max(last_reply_, driver_.protocol().backlog_moved());
  const auto silence = now - last_reply_;
  if (timeout_ && silence >= *timeout_) return config_.on_timeout();
  if (now - last_report_ >= kReportInterval) {
    last_report_ = now;
    if (config_.on_silence) config_.on_silence(silence);
  }
  if (may_probe() && silence >= probe_after()) probe();
  sleep();
}

void SilenceTimer::sleep() {
  auto next = last_report_ + kReportInterval;
  if (may_probe()) next = std::min(next, last_reply_ + probe_after());
  if (timeout_) next = std::min(next, last_reply_ + *timeout_);
  const auto pause = std::clamp<Duration>(next - loop_.now(), 1ms, 1s);
  next_check_ = loop_.now() + pause;
  timer_->start(pause, [this] { check(); });
}

// No hold has token 1, so CheckHold is the cheapest query that needs a leader with a majority.
void SilenceTimer::probe() {
  const auto waiter = driver_.session().value_or(lock::SessionId());
  const lock::Query query = on_status_ ? lock::Query(lock::GetStatus{config_.name, waiter})
                                       : lock::Query(lock::CheckHold{config_.name, lock::Token(1)});
  pending_probe_ =
      driver_.begin(query, std::nullopt, lifeline_.guard([this](const client::Finished& finished) {
        pending_probe_.reset();
        if (has_reply(finished.outcome)) answered();
        const auto* view = reply_as<lock::NameView>(finished.outcome);
        if (view && on_status_) on_status_(*view);
      }));
}

}  // namespace holder
