#include "core/holder/supervisor.hpp"

#include "tests/core/holder/fakes.hpp"

namespace holder {
namespace {

using namespace std::chrono_literals;

TEST(Supervisor, ReportsALossIfItTerminatedTheCommandInPlaceOfAStarvedGuard) {
  FakeLoop loop;
  FakeCommand command;
  const Lease lease{[] { return Instant{15s}; }};
  Supervisor supervisor(loop, command, lease, {15s, {4s, 1s}}, [](const Notice&) {});
  std::optional<CommandEnd> end;
  supervisor.start(store_in(end));
  EXPECT_EQ(command.times, (KillTimes{{10s}, {14s}}));
  loop.pass(10'999ms);
  EXPECT_FALSE(command.is_terminated);
  loop.pass(1ms);
  EXPECT_TRUE(command.is_terminated);
  command.send(Exit{0});
  EXPECT_TRUE(end.value().lost);
}

TEST(Supervisor, WaitsForUnstoppableWorkOfABrokenHoldWhileTheServersKeepItBlocked) {
  FakeLoop loop;
  FakeDriver driver;
  FakeCommand command;
  Lease::OnTaken on_taken;
  const Lease lease{[] { return Instant{15s}; },
                    {},
                    [&](Lease::OnTaken its) { on_taken = std::move(its); },
                    work_reporter(driver, "a", lock::Token(3), 15s)};
  Supervisor supervisor(loop, command, lease, {15s, {4s, 1s}}, [](const Notice&) {});
  std::optional<CommandEnd> end;
  supervisor.start(store_in(end));
  on_taken("broken");
  command.send(OutOfTime{KillStage::kill});
  command.send(Stuck{1});
  for (int round = 0; round < 10; ++round) {
    loop.pass(6s);
    EXPECT_TRUE(driver.finish<lock::Renew>(lock::Reply(lock::Renewed{}), loop.now() + 15s).is_stopping);
  }
  loop.pass(14s);
  EXPECT_FALSE(end);
  loop.pass(1s);
  EXPECT_TRUE(end.value().lost);
}

TEST(Supervisor, ReadsNoReportAfterItsDestruction) {
  FakeLoop loop;
  FakeCommand command;
  const Lease lease{[] { return Instant{15s}; }};
  std::optional<Supervisor> supervisor;
  supervisor.emplace(loop, command, lease, Supervisor::Config{15s, {4s, 1s}}, [](const Notice&) {});
  supervisor->start([](const CommandEnd&) {});
  supervisor.reset();
  command.send(NotStarted{2});
  EXPECT_TRUE(command.receive());
}

// The watchdog reports the status of a command that the guard has already reaped as SIGKILL.
TEST(Supervisor, KeepsTheResultIfOnlyTheMaximumHoldTimeEndsTheWaitForLeftovers) {
  for (const bool is_at_max_hold : {true, false}) {
    FakeLoop loop;
    FakeCommand command;
    const Lease lease{[] { return Instant{15s}; }, [&] { return is_at_max_hold; }};
    Supervisor supervisor(loop, command, lease, {15s, {4s, 1s}}, [](const Notice&) {});
    std::optional<CommandEnd> end;
    supervisor.start(store_in(end));
    command.send(Lingering{3});
    command.send(OutOfTime{KillStage::kill});
    command.send(Exit{137, 9});
    const auto outcome = outcome_of(end.value());
    EXPECT_EQ(outcome.code, is_at_max_hold ? 3 : kLost);
    EXPECT_EQ(outcome.warning.empty(), !is_at_max_hold);
  }
}

}  // namespace
}  // namespace holder
