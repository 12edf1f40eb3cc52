#include "core/holder/detached_hold.hpp"

#include <utility>

namespace holder {

void release_entry(client::Driver& driver, const Grant& grant, Duration within,
                   std::function<void(bool is_gone)> done, bool has_failed,
                   std::optional<lock::EndedEntry> record) {
  // A close would confirm a provisional grant that the release has missed.
  const auto close = [&driver, done = std::move(done)](const client::Finished& finished) {
    if (!has_reply(finished.outcome)) return done(false);
    const bool is_over =
        reply_as<lock::Released>(finished.outcome) || reply_as<lock::NotHeld>(finished.outcome);
    const auto end = is_over ? dismiss_session : close_session;
    end(driver, [done, is_over] { done(is_over); });
  };
  lock::Release release{grant.name, grant.granted.token, grant.entry, has_failed};
  release.record = std::move(record);
  release.was_stopped = has_failed;
  driver.begin(lock::Operation(release), within, close);
}

}  // namespace holder
