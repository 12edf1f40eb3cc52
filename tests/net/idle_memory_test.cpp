// What a connection keeps after a large message.
#include <gtest/gtest.h>
#include <malloc.h>

#include "tests/net/tls_link.hpp"

namespace testing_net {
namespace {

std::size_t allocated_bytes() {
  const auto info = ::mallinfo2();
  return info.uordblks + info.hblkhd;
}

// The HTTP and Redis ports have such a pair for each of their connections.
TEST(IdleMemory, OfALocalPairOfConnectionsStaysSmall) {
  boost::asio::io_context io;
  net::Turn turn(io);
  auto [one, other] = socket_pair(io);
  const auto server =
      std::make_shared<net::Connection>(std::move(one), net::Plain{}, turn, wire::kClientPayloadBytesMax);
  const auto client =
      std::make_shared<net::Connection>(std::move(other), net::Plain{}, turn, wire::kMessageBytesMax);
  int frames = 0;
  for (const auto& end : {server, client})
    end->start({.frame = [&](const wire::Frame&) { ++frames; }, .ready = {}, .closed = {}});
  const auto before = allocated_bytes();
  for (const std::size_t bytes : {500'000, 100'000, 100'000}) {
    frames = 0;
    for (const auto& end : {server, client})
      end->send(wire::encode_frame(wire::FrameType::reply, std::string(bytes, 'x'), base::kLevelNewest));
    ASSERT_TRUE(run_loop_until(io, [&] { return frames == 2 && server->unsent() + client->unsent() == 0; }));
    EXPECT_LT(allocated_bytes(), before + (128u << 10)) << bytes;
  }
  for (const auto& end : {server, client}) end->abandon();
}

}  // namespace
}  // namespace testing_net
