#include "core/holder/lease_watch.hpp"

#include <algorithm>
#include <utility>

namespace holder {

LeaseWatch::LeaseWatch(client::EventLoop& loop, Lease lease, Duration ttl, KillPlan plan, OnNotice on_notice)
    : loop_(loop),
      lease_(std::move(lease)),
      ttl_(ttl),
      plan_(plan),
      notify_(std::move(on_notice)),
      timer_(loop.make_timer()) {}

void LeaseWatch::start() {
  if (lease_.on_taken) {
    lease_.on_taken([this](const std::string& why) { enter(State::over, {Notice::Kind::taken, why}); });
  }
  check();
}

void LeaseWatch::stop() {
  state_ = State::over;
  timer_->cancel();
  if (lease_.on_taken) lease_.on_taken(nullptr);
}

void LeaseWatch::check() {
  using Kind = Notice::Kind;
  if (state_ == State::over) return;
  const auto deadline = lease_.deadline();
  if (!deadline && state_ == State::expired) return stop();
  if (!deadline) return enter(State::over, {Kind::session_expired});
  const auto now = loop_.now();
  const auto warn_at = plan_.at(*deadline).term_at;
  const auto next = now < warn_at ? warn_at : *deadline;
  const auto period = check_period(ttl_);
  timer_->start(next > now ? std::min(next - now, period) : period, [this] { check(); });
  const bool is_at_max_hold = lease_.is_at_max_hold && lease_.is_at_max_hold();
  // A renewal may measure the end of the maximum hold time a little later, which is no news.
  if (now < warn_at) return is_at_max_hold ? void() : enter(State::safe, {Kind::renewed});
  if (now >= *deadline)
    return enter(State::expired, {is_at_max_hold ? Kind::max_hold_reached : Kind::lease_expired});
  if (state_ != State::safe) return;
  enter(State::warned,
        {.kind = is_at_max_hold ? Kind::max_hold_ends_soon : Kind::lease_ends_soon, .left = *deadline - now});
}

void LeaseWatch::enter(State state, const Notice& notice) {
  if (state_ != State::over && std::exchange(state_, state) != state) notify_(notice);
}

}  // namespace holder
