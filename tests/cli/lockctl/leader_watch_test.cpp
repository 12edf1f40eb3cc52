#include "cli/lockctl/bench/leader_watch.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <gtest/gtest.h>
#include <memory>

#include "tests/cli/lockctl_world.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

TEST(LeaderWatch, MayBeDestroyedWhileItsNextPollIsQueued) {
  boost::asio::io_context io;
  const auto endpoint = world::endpoints().substr(0, world::endpoints().find(','));
  auto watch = std::make_unique<LeaderWatch>(io, std::vector{endpoint});
  while (watch->leaders().empty()) io.run_one();
  // Once the pause between two polls has expired, the loop queues both timers together, the earlier first.
  boost::asio::steady_timer(io, 100ms).wait();
  boost::asio::steady_timer earlier(io, -1h);
  earlier.async_wait([&](const boost::system::error_code&) { watch.reset(); });
  io.run_for(20s);
  EXPECT_EQ(watch, nullptr);
  EXPECT_TRUE(io.stopped()) << "the destroyed watch still has work on the loop";
}

}  // namespace
}  // namespace lockctl
