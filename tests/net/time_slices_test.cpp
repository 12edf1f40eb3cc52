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
    slices.add_client("")->run([&, name] {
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
      slices.add_client("")->run([&] {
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
      slices.add_client("")->run([&, i] {
        now += 2ms;
        done.push_back(i);
      });
    });
  }
  io.run();
  EXPECT_THAT(done, testing::ElementsAre(0, 1, 2, 3, 4, 5, 6, 7, 8));
}

class Turns : public testing::Test {
 protected:
  // Gives the client a turn of this length.
  void work(const std::shared_ptr<TimeSlices::Client>& client, char name, std::chrono::milliseconds length) {
    clients_.push_back(client);
    client->run([this, name, length] {
      skipped_ += length;
      done_ += name;
    });
  }

  boost::asio::io_context io_;
  std::chrono::milliseconds skipped_{0};
  // The timer that ends a rest needs a clock that also runs by itself.
  TimeSlices slices_{io_, [this] { return std::chrono::steady_clock::now() + skipped_; }};
  std::vector<std::shared_ptr<TimeSlices::Client>> clients_;  // An account lasts as long as its clients.
  std::string done_;
};

TEST_F(Turns, GoToAnotherAccountHoweverManyConnectionsOneHas) {
  for (int i = 0; i < 5; ++i) work(slices_.add_client("red"), 'r', 200ms);
  work(slices_.add_client("blue"), 'b', 1ms);
  io_.run();
  EXPECT_EQ(done_, "rbrrrr");
}

TEST_F(Turns, GoToTheConnectionOfAnAccountThatHasUsedLess) {
  const auto heavy = slices_.add_client("");
  for (int i = 0; i < 4; ++i) work(heavy, 'h', 200ms);
  work(slices_.add_client(""), 'l', 1ms);
  io_.run();
  EXPECT_EQ(done_, "hlhhh");
}

TEST_F(Turns, GoFirstToUrgentWork) {
  for (int i = 0; i < 4; ++i) work(slices_.add_client(""), 'n', 200ms);
  const auto renewer = slices_.add_client("");
  renewer->set_urgent(true);
  work(renewer, 'u', 1ms);
  io_.run();
  EXPECT_EQ(done_, "nunnn");
}

TEST_F(Turns, AreNotKeptByWorkThatClaimsToBeUrgent) {
  for (int i = 0; i < 4; ++i) {
    const auto client = slices_.add_client("red");
    client->set_urgent(true);
    work(client, 'r', 200ms);
  }
  work(slices_.add_client("blue"), 'b', 1ms);
  io_.run();
  EXPECT_EQ(done_, "rbrrr");
}

TEST_F(Turns, OfTheBackgroundLetTheEventLoopRunAfterEach) {
  const auto handshakes = slices_.add_background_client();
  for (int i = 0; i < 3; ++i) work(handshakes, 'h', 1ms);
  boost::asio::post(io_, [this] { done_ += 'e'; });
  io_.run();
  EXPECT_EQ(done_, "hehh");
}

}  // namespace
}  // namespace net
