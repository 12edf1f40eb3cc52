#include "core/holder/calls.hpp"

#include <utility>

namespace holder {

void close_session(client::Driver& driver, Done done) {
  if (!driver.session()) return done();
  driver.begin(client::CloseSession{}, std::chrono::milliseconds(500),
               [done = std::move(done)](const client::Finished&) { done(); });
}

}  // namespace holder
