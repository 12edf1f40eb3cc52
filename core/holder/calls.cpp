#include "core/holder/calls.hpp"

#include <utility>

namespace holder {

bool has_lease_ended(const client::Outcome& outcome) {
  const auto* refused = reply_as<lock::Refused>(outcome);
  return reply_as<lock::NotHeld>(outcome) || (refused && refused->code == lock::Code::renewal_of_attached);
}

void close_session(client::Driver& driver, Done done) {
  if (!driver.session()) return done();
  driver.begin(client::CloseSession{}, std::chrono::milliseconds(500),
               [done = std::move(done)](const client::Finished&) { done(); });
}

}  // namespace holder
