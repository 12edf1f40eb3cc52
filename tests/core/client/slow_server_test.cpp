// A client keeps waiting for a server that is slow, and leaves one that is down or out of service.
#include <gtest/gtest.h>
#include <optional>

#include "core/client/client.hpp"

namespace client {
namespace {

using namespace std::chrono_literals;

// Returns how long the client waits for a session from a server that replies only to GetHealth, if at all.
// Fails if the client repeats its request within `single_for`.
Duration waits_for(const std::optional<lock::Health>& health, Duration single_for) {
  Client client({.endpoints = {"a:1", "b:1"}, .who = "test"});
  Instant now;
  auto effects = client.step(now, Begin{CallId(1), RenewSession{}, std::nullopt});
  const LinkId link = effects.connects.at(0).link;
  effects = client.step(now, Connected{link});
  EXPECT_EQ(effects.sends.size(), 1u);
  while (effects.closes.empty()) {
    now = effects.wake_at.value();
    effects = client.step(now, TimerFired{});
    for (const auto& send : std::vector(effects.sends)) {
      const bool is_command = base::holds_alternative<lock::Command>(send.request);
      EXPECT_TRUE(!is_command || now - Instant() >= single_for);
      if (health && !is_command) effects = client.step(now, Received{link, send.call, *health});
    }
  }
  return now - Instant();
}

lock::Health health_with(lock::Cause cause) {
  lock::Health health;
  health.state = lock::ServiceState{cause};
  return health;
}

TEST(ASlowServer, GetsACommandOnceAndSeveralSecondsForIt) {
  const auto waited = waits_for(health_with(lock::Cause::healthy), 6s);
  EXPECT_GE(waited, 6s);
  EXPECT_LE(waited, 7s);
}

TEST(ASlowServer, IsLeftAsEarlyAsASilentOneUnlessItIsInService) {
  EXPECT_EQ(waits_for(std::nullopt, 1s), 400ms);
  EXPECT_EQ(waits_for(health_with(lock::Cause::commits_stalled), 1s), 400ms);
  EXPECT_EQ(waits_for(lock::Health{}, 1s), 400ms) << "an older server does not say";
}

}  // namespace
}  // namespace client
