#include "core/holder/lease_renewer.hpp"

#include <utility>

namespace holder {

void release_entry(client::Driver& driver, const DetachedHold& hold, Duration within, Done done) {
  const auto close = [&driver, done = std::move(done)](const client::Finished&) {
    close_session(driver, done);
  };
  driver.begin(lock::Operation(lock::Release{hold.name, hold.token, hold.entry}), within,
               [&driver, hold, within, close](const client::Finished& finished) {
                 const auto* refused = reply_as<lock::Refused>(finished.outcome);
                 if (!refused || refused->kind() != lock::RefusalKind::unsupported || hold.entered)
                   return close(finished);
                 driver.begin(lock::Operation(lock::Release{hold.name, hold.token}), within, close);
               });
}

LeaseRenewer::LeaseRenewer(client::Driver& driver, client::EventLoop& loop, DetachedHold hold)
    : driver_(driver), hold_(std::move(hold)), timer_(loop.make_timer()) {}

void LeaseRenewer::start(Done done) {
  done_ = std::move(done);
  renew();
}

void LeaseRenewer::on_process_exit() {
  if (std::exchange(is_ending_, true)) return;
  timer_->cancel();
  release_entry(driver_, hold_, hold_.ttl, done_);
}

void LeaseRenewer::renew() {
  driver_.begin(lock::Operation(lock::Renew{hold_.name, hold_.token, hold_.ttl}), hold_.ttl,
                lifeline_.guard([this](const client::Finished& finished) { on_renewal(finished.outcome); }));
}

void LeaseRenewer::on_renewal(const client::Outcome& outcome) {
  if (is_ending_) return;
  // Most refusals are temporary: the session limit may be reached, or a limit may have changed. But if only
  // running commands remain in the hold, this entry has been released.
  const auto* refused = reply_as<lock::Refused>(outcome);
  is_ending_ =
      reply_as<lock::NotHeld>(outcome) || (refused && refused->code == lock::Code::renewal_of_attached);
  if (is_ending_) return close_session(driver_, done_);
  constexpr Duration kRetryAfter = std::chrono::milliseconds(100);
  const auto pause = reply_as<lock::Renewed>(outcome) ? Duration(hold_.ttl) / 3 : kRetryAfter;
  timer_->start(pause, [this] { renew(); });
}

}  // namespace holder
