// Tests the metric of the holds without expiry that block other clients.
#include "core/node/step/wanted_holds.hpp"

#include <gtest/gtest.h>

#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

struct WantedHoldAge : testing::Test {
  WantedHoldAge() {
    servers.elect(1);
    for (const std::uint64_t id : {1, 2, 3})
      servers.announce(id, node::Announcement{base::kLevelNewest, false, ""});
    servers.run(1s);
  }
  void send(const lock::Operation& operation) {
    const auto opened = servers.ask(1, lock::Command(lock::OpenSession{.ttl = 60s, .who = "test"}));
    const auto session = base::get<lock::SessionOpened>(opened).session;
    servers.submit(1, lock::Command(lock::Sequenced{session, lock::Sequence(1), {}, operation}));
    servers.run(3s);
  }
  void acquire(bool waits, lock::Millis lease) {
    lock::Acquire request;
    request.locks = {{"a"}};
    request.wait = waits;
    request.detached = lease;
    send(request);
  }
  void release() { send(lock::Release{"a", servers.at(1).node.machine().holds().begin()->first}); }
  std::uint64_t age() {
    const auto all = servers.at(1).node.metrics();
    return std::ranges::find(all, "lockd_wanted_hold_age_seconds", &lock::Metric::name)->value;
  }

  Servers servers{3};
};

TEST_F(WantedHoldAge, CountsFromTheGrantOnceARequestWasRefused) {
  acquire(false, lock::kNoExpiry);
  EXPECT_EQ(age(), 0u);
  acquire(false, lock::kNoExpiry);
  EXPECT_GE(age(), 3u);
  release();
  EXPECT_EQ(age(), 0u);
}

TEST_F(WantedHoldAge, IgnoresALeaseButNotAWaiterFromBeforeTheGrant) {
  acquire(false, 1h);
  acquire(true, lock::kNoExpiry);
  acquire(true, lock::kNoExpiry);
  EXPECT_EQ(age(), 0u);
  release();
  send(lock::SetStatus{
      .name = "other", .state = "done", .code = {}, .value = {}, .token = {}, .if_revision = {}});
  EXPECT_GE(age(), 3u);
}

}  // namespace
}  // namespace node_test
