#include "core/holder/calls.hpp"

#include <utility>

namespace holder {

bool has_lease_ended(const client::Outcome& outcome) {
  const auto* refused = reply_as<lock::Refused>(outcome);
  return reply_as<lock::NotHeld>(outcome) || (refused && refused->code == lock::Code::renewal_of_attached);
}

static void close_within(Duration within, client::Driver& driver, Done done) {
  if (!driver.session()) return done();
  driver.begin(client::CloseSession{}, within, [done = std::move(done)](const client::Finished&) { done(); });
}

void close_session(client::Driver& driver, Done done) {
  close_within(std::chrono::milliseconds(500), driver, std::move(done));
}

// A call without any time would end before it is sent.
void dismiss_session(client::Driver& driver, Done done) {
  close_within(Duration(1), driver, std::move(done));
}

}  // namespace holder
