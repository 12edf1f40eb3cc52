// Servers that are stopped before they serve.
#include <csignal>

#include "tests/cli/lockd/listed_servers.hpp"

namespace lockd_test {
namespace {

class EarlyStop : public ListedServers, public testing::WithParamInterface<int> {};

TEST_P(EarlyStop, ExitsWithZeroWhileJoining) {
  auto& server = start(1, {"--join", at(2)});
  ASSERT_TRUE(server.says("join")) << server.output();
  server.signal(GetParam());
  EXPECT_EQ(server.exit_code(), 0) << server.output();
}

// The signal arrives at another step of the start in each round.
TEST_P(EarlyStop, ExitsWithZeroWhileFoundingAndStartsAgain) {
  for (int round = 0; round < 10; ++round) {
    auto& server = start(1, {"--members", at(1)});
    ASSERT_TRUE(world::eventually([&] { return std::filesystem::exists(data(1)); }));
    server.signal(GetParam());
    ASSERT_EQ(server.exit_code(), 0) << server.output();
    ASSERT_TRUE(start(1, {"--members", at(1)}).says("leader of term")) << program(1).output();
    lose_volume(1);
  }
}

INSTANTIATE_TEST_SUITE_P(Signals, EarlyStop, testing::Values(SIGTERM, SIGINT));

}  // namespace
}  // namespace lockd_test
