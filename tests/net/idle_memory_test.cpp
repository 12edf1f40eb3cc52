// What a connection keeps after a large message.
#include <gtest/gtest.h>
#include <malloc.h>

#include "net/transport/channel.hpp"
#include "tests/net/tls_link.hpp"

namespace testing_net {
namespace {

std::size_t allocated_bytes() {
  const auto info = ::mallinfo2();
  return info.uordblks + info.hblkhd;
}

// The HTTP and Redis ports have a channel for each of their connections.
TEST(IdleMemory, OfAChannelStaysSmall) {
  boost::asio::io_context io;
  net::Turn turn(io);
  const auto [client, server] = net::Channel::open();
  int frames = 0;
  for (const auto& end : {server, client}) end->start(io, turn, {[&](const wire::Frame&) { ++frames; }, {}});
  const auto before = allocated_bytes();
  for (const std::size_t bytes : {500'000, 100'000, 100'000}) {
    frames = 0;
    for (const auto& end : {server, client})
      end->send(wire::encode_frame(wire::FrameType::reply, std::string(bytes, 'x'), base::kLevelNewest));
    ASSERT_TRUE(run_loop_until(io, [&] { return frames == 2; }));
    EXPECT_LT(allocated_bytes(), before + (128u << 10)) << bytes;
  }
  for (const auto& end : {server, client}) end->close();
}

}  // namespace
}  // namespace testing_net
