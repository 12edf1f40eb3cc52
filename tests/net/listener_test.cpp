// Tests a listener that runs out of descriptors.
#include "net/server/listener.hpp"

#include <algorithm>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>
#include <vector>

#include "tests/net/support.hpp"

namespace net {
namespace {

// Leaves this process one free descriptor while the object exists.
class OneDescriptorLeft {
 public:
  OneDescriptorLeft() {
    ::getrlimit(RLIMIT_NOFILE, &previous_);
    const int lowest = ::dup(STDIN_FILENO);
    ::close(lowest);
    auto limit = previous_;
    limit.rlim_cur = static_cast<rlim_t>(lowest) + 1;
    ::setrlimit(RLIMIT_NOFILE, &limit);
  }
  ~OneDescriptorLeft() { ::setrlimit(RLIMIT_NOFILE, &previous_); }

 private:
  rlimit previous_{};
};

TEST(Listeners, LogIntermittentAcceptFailuresOnce) {
  constexpr std::size_t kClients = 4;
  testing_net::Lines lines;
  const Log log("lockd", Verbosity::events, lines.sink());
  boost::asio::io_context io;
  const Endpoint endpoint{testing_net::own_loopback_address(), 7901};
  auto acceptor = listen(io, endpoint, false).value();
  std::vector<std::unique_ptr<testing_net::RawClient>> clients;
  for (std::size_t i = 0; i < kClients; ++i)
    clients.push_back(std::make_unique<testing_net::RawClient>(endpoint));
  const OneDescriptorLeft scarce;
  std::size_t accepted = 0;
  std::vector<Socket> held;
  const net::Listener listener(io, log, std::move(acceptor), [&](Socket socket) {
    ++accepted;
    held.push_back(std::move(socket));
  });
  const auto end = std::chrono::steady_clock::now() + testing_net::kPatience;
  while (accepted < kClients && std::chrono::steady_clock::now() < end) {
    io.run_one_for(std::chrono::milliseconds(50));
    // The next accept has failed by now.
    io.poll();
    held.clear();
  }
  EXPECT_EQ(accepted, kClients);
  EXPECT_EQ(lines.count("cannot accept connections: Too many open files"), 1u);
}

}  // namespace
}  // namespace net
