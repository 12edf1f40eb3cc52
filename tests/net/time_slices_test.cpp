// Tests that other work runs between two slices, however many clients are active.
#include "net/os/time_slices.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <string>
#include <vector>

namespace net {
namespace {

using namespace std::chrono_literals;

TEST(TimeSlices, LetOthersInAfterOneOfThem) {
  boost::asio::io_context io;
  std::chrono::steady_clock::time_point now;
  TimeSlices slices(io, [&] { return now; });
  std::vector<std::string> done;
  const auto client = [&](const std::string& name) {
    slices.run([&, name] {
      now += 3ms;
      done.push_back(name);
    });
  };
  boost::asio::post(io, [&] {
    for (const char* name : {"a", "b", "c", "d", "e"}) client(name);
    boost::asio::post(io, [&] { done.emplace_back("server"); });
  });
  io.run();
  EXPECT_THAT(done, testing::ElementsAre("a", "b", "c", "d", "server", "e"));
}

// The kernel reports a few sockets at a time, and a peer's may be the last of thousands.
TEST(TimeSlices, ServeABurstAfterReadingAllSockets) {
  boost::asio::io_context io;
  std::chrono::steady_clock::time_point now;
  TimeSlices slices(io, [&] { return now; });
  int served = 0;
  int served_before_the_server = 0;
  const std::function<void(int)> report_more = [&](int batches) {
    if (batches == 0) return void(served_before_the_server = served);
    for (int i = 0; i < 100; ++i) {
      slices.run([&] {
        now += 1ms;
        ++served;
      });
    }
    boost::asio::post(io, [&, batches] { report_more(batches - 1); });
  };
  boost::asio::post(io, [&] { report_more(50); });
  io.run();
  EXPECT_EQ(served_before_the_server, 5);
  EXPECT_EQ(served, 5000);
}

TEST(TimeSlices, KeepTheOrderAmongClients) {
  boost::asio::io_context io;
  std::chrono::steady_clock::time_point now;
  TimeSlices slices(io, [&] { return now; });
  std::vector<int> done;
  for (int i = 0; i < 9; ++i) {
    boost::asio::post(io, [&, i] {
      slices.run([&, i] {
        now += 2ms;
        done.push_back(i);
      });
    });
  }
  io.run();
  EXPECT_THAT(done, testing::ElementsAre(0, 1, 2, 3, 4, 5, 6, 7, 8));
}

}  // namespace
}  // namespace net
