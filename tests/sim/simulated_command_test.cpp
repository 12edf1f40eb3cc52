// Tests how the simulated guard delivers its reports.
#include "sim/workloads/simulated_command.hpp"

#include <gtest/gtest.h>
#include <utility>

namespace sim {
namespace {

struct ManualTimer : client::Timer {
  void start(Duration, std::function<void()> callback) override { expired = std::move(callback); }
  void cancel() override { expired = nullptr; }

  std::function<void()> expired;
};

// A timer that restarted without a delay would stop the simulated time.
TEST(SimulatedCommand, DoesNotRepeatAReportThatItsSupervisorLeavesUnread) {
  using namespace std::chrono_literals;
  const Queue world;
  const Clock clock(world, Duration(0), 0);
  ManualTimer timer;
  CommandScript script{.runs_for = 0s, .leftover = 10s};
  script.leftover_policy.wait = 20s;
  SimulatedCommand command(clock, timer, holder::kill_plan(60s, std::nullopt).value(), script);
  command.start([] {});
  ASSERT_TRUE(timer.expired);
  std::exchange(timer.expired, nullptr)();
  EXPECT_FALSE(timer.expired);
  const auto report = command.receive();
  EXPECT_TRUE(report && base::holds_alternative<holder::Lingering>(*report));
}

}  // namespace
}  // namespace sim
