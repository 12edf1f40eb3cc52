// Each test lets a wait expire in the same turn of the event loop in which an earlier handler withdraws it.
#include "net/os/timer.hpp"

#include <array>
#include <boost/asio/ip/tcp.hpp>
#include <gtest/gtest.h>
#include <memory>
#include <sys/socket.h>
#include <unistd.h>

#include "net/peers/peer_transport.hpp"
#include "net/server/server.hpp"

namespace net {
namespace {

using namespace std::chrono_literals;

class ExpiredTimer : public testing::Test {
 protected:
  ExpiredTimer() {
    timer_->start(-1s, [this] { ++calls_; });
  }

  void run_after(std::function<void()> action) {
    Timer earlier(io_);
    earlier.start(-1h, std::move(action));
    io_.run();
  }

  boost::asio::io_context io_;
  std::unique_ptr<Timer> timer_ = std::make_unique<Timer>(io_);
  int calls_ = 0;
};

TEST_F(ExpiredTimer, CallsBackOnce) {
  run_after([] {});
  EXPECT_EQ(calls_, 1);
}

TEST_F(ExpiredTimer, DoesNotCallBackAfterItWasCancelled) {
  run_after([this] { timer_->cancel(); });
  EXPECT_EQ(calls_, 0);
}

TEST_F(ExpiredTimer, DoesNotCallBackAfterItWasDestroyed) {
  run_after([this] { timer_.reset(); });
  EXPECT_EQ(calls_, 0);
}

TEST_F(ExpiredTimer, CallsOnlyTheNewCallbackAfterItWasRestarted) {
  int new_calls = 0;
  run_after([&] { timer_->start(0s, [&] { ++new_calls; }); });
  EXPECT_EQ(calls_, 0);
  EXPECT_EQ(new_calls, 1);
}

TEST_F(ExpiredTimer, KeepsItsCallbackAliveWhileThatDestroysIt) {
  auto captured = std::make_shared<int>();
  const std::weak_ptr<int> observed = captured;
  bool was_alive = false;
  timer_->start(0s, [&, kept = std::move(captured)] {
    timer_.reset();
    was_alive = !observed.expired();
  });
  io_.run();
  EXPECT_TRUE(was_alive);
  EXPECT_TRUE(observed.expired());
}

TEST(HelloTimeout, SparesAClientWhoseHelloWasAcceptedInTheSameTurn) {
  boost::asio::io_context io;
  using boost::asio::ip::tcp;
  tcp::acceptor acceptor(io, {boost::asio::ip::address_v4::loopback(), 0});
  tcp::socket client(io);
  client.connect(acceptor.local_endpoint());
  client.send(boost::asio::buffer(wire::encode_frame(wire::FrameType::client_hello, {})));
  Turn turn(io);
  const Log log("test", Verbosity::errors);
  bool greeted = false, closed = false;
  Server::Handlers handlers;
  handlers.hello = [&] {
    greeted = true;
    return wire::ServerHello();
  };
  handlers.client_gone = [&](host::ConnectionId) { closed = true; };
  PeerTransport transport(io, turn, log, {});
  peers::Peers peers(transport, {}, nullptr, {}, {}, {});
  Server server(io, turn, log, {}, {.hello_within = 0s}, std::move(handlers), peers);
  server.accept_at(Acceptor(std::move(acceptor)));
  io.poll();
  EXPECT_TRUE(greeted);
  EXPECT_FALSE(closed);
}

}  // namespace
}  // namespace net
