#include "net/relay/relay.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <gtest/gtest.h>
#include <list>
#include <set>
#include <unistd.h>

#include "net/os/clock.hpp"
#include "net/relay/socket_owners.hpp"

namespace net {
namespace {

using namespace std::chrono_literals;
using Tcp = boost::asio::ip::tcp;
using Way = Relay::Way;

struct TestPolicy : Relay::Policy {
  std::optional<std::uint16_t> accept(Relay::Id id, std::uint16_t /*port*/,
                                      std::uint16_t /*caller*/) override {
    open.insert(id);
    last = id;
    return target;
  }
  void on_closed(Relay::Id id) override { open.erase(id); }
  bool is_cut(Relay::Id id, Way way) override { return id <= last_cut && cut.contains(way); }
  base::Duration delay(Relay::Id /*id*/, Way /*way*/) override { return next_delay; }
  bool edit(Relay::Id /*id*/, Way /*way*/, std::string& /*bytes*/) override { return true; }

  std::uint16_t target = 0;
  std::set<Relay::Id> open;
  Relay::Id last = 0, last_cut = UINT64_MAX;
  std::set<Way> cut;
  base::Duration next_delay{0};
};

// One end of a connection, which never blocks.
struct End {
  explicit End(boost::asio::io_context& io) : socket(io) {}

  // Returns how much the kernel has accepted.
  std::size_t send(std::string_view bytes) {
    boost::system::error_code full;
    socket.non_blocking(true);
    return socket.write_some(boost::asio::buffer(bytes), full);
  }
  const std::string& receive() {
    socket.non_blocking(true);
    std::string part(1 << 16, '\0');
    boost::system::error_code error;
    while (const auto size = socket.read_some(boost::asio::buffer(part), error))
      received.append(part, 0, size);
    if (!end && error != boost::asio::error::would_block) end = error;
    return received;
  }

  Tcp::socket socket;
  std::string received;
  boost::system::error_code end;
};

class RelayTest : public testing::Test {
 protected:
  struct Ends {
    End caller, target;
  };

  RelayTest() {
    server_.non_blocking(true);
    policy_.target = server_.local_endpoint().port();
  }

  template <class Condition>
  [[nodiscard]] bool run_until(const Condition& condition) {
    for (const auto end = now() + 30s; now() < end; io_.run_one_for(1ms)) {
      if (condition()) return true;
    }
    return false;
  }
  bool accept(End& target) {
    boost::system::error_code none;
    server_.accept(target.socket, none);
    return !none;
  }
  Ends& dial() {
    auto& ends = connections_.emplace_back(Ends{End(io_), End(io_)});
    const auto before = policy_.last;
    ends.caller.socket.connect({boost::asio::ip::address_v4::loopback(), port_});
    EXPECT_TRUE(run_until([&] { return policy_.last != before; }));
    return ends;
  }
  Ends& connect() {
    auto& ends = dial();
    EXPECT_TRUE(run_until([&] { return accept(ends.target); }));
    return ends;
  }
  void heal() {
    policy_.cut.clear();
    relay_.refresh();
  }
  bool receives(End& end, const std::string& text) {
    return run_until([&] { return end.receive() == text; });
  }
  // Sends numbered blocks until neither the relay nor the kernel takes more. Returns what was sent.
  std::string flood(End& sender) {
    std::string sent;
    for (bool has_progress = true; has_progress;) {
      const std::string block(1 << 16, static_cast<char>(sent.size() / 4096));
      const auto size = sender.send(block);
      sent.append(block, 0, size);
      has_progress = io_.poll() + size > 0;
    }
    return sent;
  }

  boost::asio::io_context io_{1};
  Tcp::acceptor server_{io_, {boost::asio::ip::address_v4::loopback(), 0}};
  TestPolicy policy_;
  Relay relay_{io_, policy_};
  std::uint16_t port_ = relay_.listen(0).value();
  std::list<Ends> connections_;
};

TEST_F(RelayTest, CarriesTheReplyAfterAHalfClose) {
  auto& [caller, target] = connect();
  caller.send("request");
  caller.socket.shutdown(Tcp::socket::shutdown_send);
  EXPECT_TRUE(run_until([&] { return target.receive() == "request" && target.end; }));
  target.send("reply");
  target.socket.close();
  EXPECT_TRUE(receives(caller, "reply"));
  EXPECT_TRUE(run_until([&] { return policy_.open.empty(); }));
  EXPECT_EQ(relay_.queued_bytes(), 0U);
}

TEST_F(RelayTest, ACutHoldsBackDataAndACloseInOneDirection) {
  auto& [caller, target] = connect();
  policy_.cut = {Way::to_target};
  caller.send("late");
  caller.socket.shutdown(Tcp::socket::shutdown_send);
  target.send("early");
  EXPECT_TRUE(run_until([&] { return caller.receive() == "early" && relay_.queued_bytes() > 0; }));
  io_.poll();
  EXPECT_EQ(target.receive(), "");
  EXPECT_FALSE(target.end);
  heal();
  EXPECT_TRUE(run_until([&] { return target.receive() == "late" && target.end; }));
}

TEST_F(RelayTest, AConnectionThatEndsWithinACutNeverReachesTheTarget) {
  policy_.cut = {Way::to_target};
  auto& [caller, target] = dial();
  caller.send("never");
  caller.socket.close();
  EXPECT_TRUE(run_until([&] { return policy_.open.empty(); }));
  heal();
  EXPECT_FALSE(accept(target));
}

TEST_F(RelayTest, AShorterDelayDoesNotReorderData) {
  auto& [caller, target] = connect();
  const auto began = now();
  policy_.next_delay = 100ms;
  caller.send("first,");
  EXPECT_TRUE(run_until([&] { return relay_.queued_bytes() > 0; }));
  policy_.next_delay = 0ms;
  caller.send("second");
  EXPECT_TRUE(receives(target, "first,second"));
  EXPECT_GE(now() - began, 100ms);
}

TEST_F(RelayTest, TheEndOfADelayReleasesQueuedData) {
  auto& [caller, target] = connect();
  policy_.next_delay = 1h;
  caller.send("waiting");
  EXPECT_TRUE(run_until([&] { return relay_.queued_bytes() > 0; }));
  policy_.next_delay = 0ms;
  relay_.shorten_delays();
  EXPECT_TRUE(receives(target, "waiting"));
}

TEST_F(RelayTest, AResetReachesBothEnds) {
  auto& [caller, target] = connect();
  caller.send("established");
  EXPECT_TRUE(receives(target, "established"));
  relay_.reset(policy_.last);
  for (End* end : {&caller, &target})
    EXPECT_TRUE(run_until([&] { return end->receive(), end->end == boost::asio::error::connection_reset; }));
}

TEST_F(RelayTest, ATargetThatDoesNotListenResetsTheCaller) {
  server_.close();
  auto& caller = dial().caller;
  EXPECT_TRUE(
      run_until([&] { return caller.receive(), caller.end == boost::asio::error::connection_reset; }));
}

TEST_F(RelayTest, HeldDataOfOneConnectionIsLimitedAndComplete) {
  auto& [caller, target] = connect();
  policy_.cut = {Way::to_target};
  const auto sent = flood(caller);
  EXPECT_GE(relay_.queued_bytes(), Relay::kQueueBytesMax);
  EXPECT_LT(relay_.queued_bytes(), Relay::kQueueBytesMax * 9 / 8);
  heal();
  EXPECT_TRUE(receives(target, sent));
}

TEST_F(RelayTest, HeldDataOfAllConnectionsIsLimitedAndDoesNotStallOthers) {
  policy_.cut = {Way::to_target};
  for (std::size_t i = 0; i < Relay::kTotalBytesMax / Relay::kQueueBytesMax + 8; ++i) flood(dial().caller);
  EXPECT_GE(relay_.queued_bytes(), Relay::kTotalBytesMax);
  EXPECT_LT(relay_.queued_bytes(), Relay::kTotalBytesMax + Relay::kQueueBytesMax / 4);
  policy_.last_cut = policy_.last;
  auto& [caller, target] = connect();
  EXPECT_TRUE(receives(target, flood(caller)));
}

TEST_F(RelayTest, TheKernelNamesTheProcessOfACaller) {
  const auto caller_port = connect().caller.socket.local_endpoint().port();
  const auto inode = socket_inode(caller_port, port_);
  EXPECT_EQ(inode, socket_inode_from_proc(caller_port, port_));
  EXPECT_EQ(std::ranges::count(sockets_of(::getpid()), inode.value_or(0)), 1);
  EXPECT_EQ(socket_inode(caller_port, policy_.target), std::nullopt);
}

}  // namespace
}  // namespace net
