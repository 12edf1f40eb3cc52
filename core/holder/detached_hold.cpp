#include "core/holder/detached_hold.hpp"

#include <utility>

namespace holder {

void release_entry(client::Driver& driver, const Grant& grant, Duration within,
                   std::function<void(bool is_gone)> done, bool has_failed) {
  // A close would confirm a provisional grant that the release has missed.
  const auto close = [&driver, done = std::move(done)](const client::Finished& finished) {
    if (!has_reply(finished.outcome)) return done(false);
    const bool is_over =
        reply_as<lock::Released>(finished.outcome) || reply_as<lock::NotHeld>(finished.outcome);
    const auto end = is_over ? dismiss_session : close_session;
    end(driver, [done, is_over] { done(is_over); });
  };
  const lock::Release whole{grant.name, grant.granted.token};
  driver.begin(lock::Operation(lock::Release{whole.name, whole.token, grant.entry, has_failed}), within,
               [&driver, whole, within, close,
                is_reentry = grant.granted.entries > 1](const client::Finished& finished) {
                 const auto* refused = reply_as<lock::Refused>(finished.outcome);
                 if (!refused || refused->kind() != lock::RefusalKind::unsupported || is_reentry)
                   return close(finished);
                 driver.begin(lock::Operation(whole), within, close);
               });
}

}  // namespace holder
