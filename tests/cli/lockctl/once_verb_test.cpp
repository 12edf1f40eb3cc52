// lockctl once, with real processes: one runs, all learn.
#include <csignal>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <memory>
#include <nlohmann/json.hpp>

#include "core/base/level.hpp"
#include "sim/real/clock_offsets.hpp"
#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/cli/status_json.hpp"
#include "tests/net/loopback.hpp"

namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using world::ctl;
using world::eventually;

std::vector<std::string> once(std::vector<std::string> flags, const std::string& script) {
  flags.insert(flags.begin(), "once");
  flags.insert(flags.end(), {"--", "sh", "-c", script});
  return flags;
}

// Of this test alone.
std::string file() {
  static int last = 0;
  return world::folder() + "/once" + std::to_string(::getpid()) + "-" + std::to_string(++last);
}

json record(const std::string& name) {
  return json::parse(ctl({"status", name, "--output", "json"}).out)["record"];
}

TEST(LockctlOnce, RunsOnceAPeriodOfItsSchedule) {
  const auto name = world::fresh_name();
  const std::vector<std::string> yearly = {"--every", "year", "--zone", "UTC", name};
  EXPECT_EQ(ctl(once({name}, "echo without a period")).code, 0);
  EXPECT_EQ(ctl(once(yearly, "echo first $LOCKD_PERIOD")).out.substr(0, 6), "first ");
  EXPECT_EQ(ctl(once(yearly, "echo second")).out.substr(0, 6), "first ");
  EXPECT_EQ(record(name)["once"]["schedule"], "0 0 1 1 *, UTC");
  EXPECT_EQ(ctl({"ls", "--late", name}).code, 0);
  const auto other = ctl(once({"--every", "0 0 1 1 *", "--zone", "Europe/London", name}, "echo other"));
  EXPECT_EQ(other.code, 125) << "the same period in another zone";
  EXPECT_NE(other.err.find("time zone UTC, not Europe/London"), std::string::npos) << other.err;
}

TEST(LockctlOnce, SaysWhatIsWrongWithASchedule) {
  const auto error = [](std::vector<std::string> flags) {
    flags.push_back("x");
    const auto end = ctl(once(flags, "true"));
    EXPECT_EQ(end.code, 125);
    return end.err;
  };
  EXPECT_NE(error({"--every", "often"}).find("--every: invalid schedule 'often'"), std::string::npos);
  EXPECT_NE(error({"--every", "day", "--zone", "Mars/Base"}).find("unknown time zone 'Mars/Base'"),
            std::string::npos);
  EXPECT_NE(error({"--every", "day", "--keep", "1h"}).find("--keep cannot be used with --every"),
            std::string::npos);
  EXPECT_NE(error({"--catch-up"}).find("require --every"), std::string::npos);
  EXPECT_NE(error({"--again"}).find("status NAME --clear"), std::string::npos);
}

TEST(LockctlOnce, OneRunsAndAllPrintTheSameAndExitWithTheSameCode) {
  const auto name = world::fresh_name(), ran = file(), go = file();
  std::vector<std::unique_ptr<world::Running>> callers;
  for (int i = 0; i < 5; ++i) {
    callers.push_back(std::make_unique<world::Running>(
        world::ctl_words(once({name}, "echo run >> " + ran + "; until [ -e " + go +
                                          " ]; do sleep 0.01; done; echo the result; exit 7")),
        world::Environment{}, world::folder()));
  }
  ASSERT_TRUE(world::waits(name, 4));
  std::ofstream(go) << "";
  int told = 0;
  for (const auto& caller : callers) {
    const auto end = caller->wait();
    EXPECT_EQ(end.code, 7) << end.err;
    EXPECT_EQ(end.out, "the result\n");
    if (end.err.find("was run by") != std::string::npos) ++told;
  }
  EXPECT_EQ(told, 4);
  EXPECT_EQ(world::read_file(ran), "run\n");
}

TEST(LockctlOnce, FailsWhereItsOutputIsLostAndTellsTheOthersAllTheSame) {
  const auto name = world::fresh_name();
  const auto full =
      world::Running({"sh", "-c", world::lockctl() + " once " + name + " -- echo out >/dev/full"},
                     {{"LOCKD_ENDPOINTS", world::endpoints()}}, world::folder())
          .wait();
  EXPECT_EQ(full.code, 125);
  EXPECT_NE(full.err.find("No space left"), std::string::npos) << full.err;
  EXPECT_EQ(ctl(once({name}, "echo again")).out, "out\n");
}

TEST(LockctlOnce, NamesTheFlagAndTheValueThatDiffer) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl(once({"--retries", "5", "--keep", "1h", name}, "true")).code, 0);
  const auto says = [&](std::vector<std::string> flags, const std::string& text) {
    flags.push_back(name);
    const auto end = ctl(once(flags, "true"));
    EXPECT_EQ(end.code, 125);
    EXPECT_NE(end.err.find(text), std::string::npos) << end.err;
  };
  says({"--keep", "60min", "--retries", "2"}, "with --retries 5, not 2;");
  says({"--keep", "1h"}, "with --retries 5, not the default 3;");
  says({"--keep", "90min", "--retries", "5"}, "with --keep 1h, not 90min;");
  says({"--keep", "1h", "--retries", "5", "--input-hash", "abc"}, "--input-hash abc: ");
}

TEST(LockctlOnce, RefusesAnUppercaseMThatMayMeanMonths) {
  const auto end = ctl(once({"-q", "--every", "1M", world::fresh_name()}, "true"));
  EXPECT_EQ(end.code, 125);
  EXPECT_NE(end.err.find("use m for minutes"), std::string::npos) << end.err;
  EXPECT_EQ(ctl(once({"--every", "5min", world::fresh_name()}, "true")).err, "");
}

TEST(LockctlOnce, RefusesAnInputWhereTheFirstCallerNamedNone) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl(once({name}, "true")).code, 0);
  const auto other = ctl(once({"--input-hash", "abc", name}, "true"));
  EXPECT_EQ(other.code, 125);
  EXPECT_NE(other.err.find("started without an input"), std::string::npos) << other.err;
}

TEST(LockctlOnce, TellsWhoComesLaterTheOutcomeUntilItIsForgotten) {
  const auto name = world::fresh_name();
  EXPECT_EQ(ctl(once({name}, "echo first")).out, "first\n");
  const auto later = ctl(once({name}, "echo second"));
  EXPECT_EQ(later.code, 0);
  EXPECT_EQ(later.out, "first\n");
  EXPECT_NE(later.err.find("ago (attempt 1"), std::string::npos) << later.err;
  EXPECT_EQ(ctl({"status", name, "--clear"}).code, 0);
  EXPECT_EQ(ctl(once({name}, "echo third")).out, "third\n");
}

TEST(LockctlOnce, KeepsTheOutcomeForAsLongAsTheFirstCallerSaid) {
  const auto name = world::fresh_name();
  EXPECT_EQ(ctl(once({"--keep", "300ms", name}, "echo first")).out, "first\n");
  EXPECT_TRUE(eventually([&] {
    return ctl(once({"--keep", "300ms", name}, "echo again")).out == "again\n";
  }));
}

// One server whose monotonic clock the test advances.
class OnceWithoutKeep : public testing::Test {
 protected:
  void SetUp() override {
    std::ofstream(clock_) << std::string(sizeof(real::ClockOffsets), '\0');
    // The log clock follows a jump only up to the election timeout.
    const std::vector<std::string> arguments{
        "--data", file(), "--listen", at_, "--members", at_, "--election-min=24h", "--election-max=25h"};
    server_ = std::make_unique<lockd_test::Program>(
        arguments, world::Environment{{"SKEWED_CLOCK_FILE", clock_}}, LOCKD_BINARY_DIR "/skewed/lockd");
    ASSERT_TRUE(server_->says("serving on")) << server_->output();
    ASSERT_TRUE(eventually([&] {
      advance(50h);
      return call({"--timeout", "1s", "kv", "put", "elected", "yes"}).code == 0;
    }));
    ASSERT_TRUE(server_->says("feature level is now " + std::to_string(base::kLevelNewest.value)))
        << server_->output();
  }

  void advance(std::chrono::nanoseconds time) {
    const std::int64_t offset_ns = (offset_ += time).count();
    std::fstream clock(clock_);
    clock.seekp(offsetof(real::ClockOffsets, monotonic_ns));
    clock.write(reinterpret_cast<const char*>(&offset_ns), sizeof offset_ns);
  }
  world::Outcome call(std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), {world::lockctl(), "--endpoints", at_});
    return world::Running(arguments, {}, world::folder()).wait();
  }

  const std::string at_ = testing_net::own_loopback_address() + ":7901";
  const std::string clock_ = file();
  std::chrono::nanoseconds offset_{0};
  std::unique_ptr<lockd_test::Program> server_;
};

TEST_F(OnceWithoutKeep, RunsAgainAfterTwentyHours) {
  const std::vector<std::string> kept = {"--keep", "24h", "kept"};
  ASSERT_EQ(call(once({"daily"}, "echo first")).out, "first\n");
  ASSERT_EQ(call(once(kept, "echo first")).out, "first\n");
  advance(19h + 55min);
  EXPECT_EQ(call(once({"daily"}, "echo second")).out, "first\n");
  advance(10min);
  EXPECT_EQ(call(once({"daily"}, "echo third")).out, "third\n");
  EXPECT_EQ(call(once(kept, "echo third")).out, "first\n");
}

TEST(LockctlOnce, SaysNothingButTheResultWhenQuiet) {
  const auto name = world::fresh_name();
  EXPECT_EQ(ctl(once({name}, "echo first")).code, 0);
  auto words = once({name}, "true");
  words.insert(words.begin(), "-q");
  const auto later = ctl(words);
  EXPECT_EQ(later.err, "");
  EXPECT_EQ(later.out, "first\n");
}

TEST(LockctlOnce, AnotherRunsWhenTheRunnerIsKilledAndIsToldItsAttempt) {
  const auto name = world::fresh_name(), pid = file();
  world::Running runner(world::ctl_words(once({"-t", "9s", name}, "echo $$ > " + pid + "; sleep 300")), {},
                        world::folder());
  ASSERT_TRUE(eventually([&] { return world::pid_in(pid) != 0; }));
  world::Running next(world::ctl_words(once({"-t", "9s", name}, "echo attempt $LOCKD_ATTEMPT")), {},
                      world::folder());
  ASSERT_TRUE(world::waits(name, 1));
  runner.signal(SIGKILL);
  const auto end = next.wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_EQ(end.out, "attempt 2\n");
  EXPECT_TRUE(eventually([&] { return world::dead(world::pid_in(pid)); }));
}

TEST(LockctlOnce, AnotherRunsWhenTheRunnerIsInterrupted) {
  const auto name = world::fresh_name(), pid = file();
  world::Running runner(world::ctl_words(once({name}, "echo $$ > " + pid + "; exec sleep 300")), {},
                        world::folder());
  ASSERT_TRUE(eventually([&] { return world::pid_in(pid) != 0; }));
  runner.signal(SIGTERM);
  EXPECT_EQ(runner.wait().code, 128 + SIGTERM);
  EXPECT_EQ(ctl(once({name}, "echo attempt $LOCKD_ATTEMPT")).out, "attempt 2\n");
}

TEST(LockctlOnce, AFailureIsTheOutcomeOrTriedAgainByTheNext) {
  const auto name = world::fresh_name();
  EXPECT_EQ(ctl(once({name}, "exit 3")).code, 3);
  EXPECT_EQ(ctl(once({name}, "exit 0")).code, 3);
  const auto again = world::fresh_name();
  EXPECT_EQ(ctl(once({"--on-fail", "next", again}, "exit 3")).code, 3);
  EXPECT_EQ(ctl(once({"--on-fail", "next", again}, "exit $((LOCKD_ATTEMPT + 10))")).code, 12);
}

TEST(LockctlOnce, ExitsWith120WhereAllAttemptsEndedWithoutAnOutcome) {
  const auto name = world::fresh_name(), pid = file();
  {
    world::Running runner(
        world::ctl_words(once({"-t", "9s", "--retries", "0", name}, "echo $$ > " + pid + "; sleep 300")), {},
        world::folder());
    ASSERT_TRUE(eventually([&] { return world::pid_in(pid) != 0; }));
    runner.signal(SIGKILL);
    EXPECT_EQ(runner.wait().code, 1000 + SIGKILL);
  }
  const auto end = ctl(once({"-t", "9s", "--retries", "0", name}, "echo never"));
  EXPECT_EQ(end.code, 120) << end.out << end.err;
  EXPECT_EQ(end.out, "");
  EXPECT_NE(end.err.find("--clear"), std::string::npos) << end.err;
  EXPECT_EQ(record(name)["state"], "lost");
}

TEST(LockctlOnce, RefusesACallerWithAnotherInput) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl(once({"--input-hash", "abc", name}, "true")).code, 0);
  const auto other = ctl(once({"--input-hash", "def", name}, "true"));
  EXPECT_EQ(other.code, 125);
  EXPECT_EQ(std::count(other.err.begin(), other.err.end(), '\n'), 1) << other.err;
  EXPECT_EQ(ctl(once({"--input-hash", "abc", name}, "true")).code, 0);
}

TEST(LockctlOnce, DoesNotWaitWhereItIsToldNotTo) {
  const auto name = world::fresh_name(), go = file();
  world::Running runner(world::ctl_words(once({name}, "touch " + go + "; sleep 300")), {}, world::folder());
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(go); }));
  EXPECT_EQ(ctl(once({"-n", name}, "true")).code, 124);
  EXPECT_EQ(ctl(once({"-w", "100ms", "-E", "0", name}, "false")).code, 0);
}

TEST(LockctlOnce, ReplaysNoOutputThatIsCut) {
  const auto name = world::fresh_name();
  const auto first = ctl(once({name}, "head -c 100000 /dev/zero | tr '\\0' x"));
  EXPECT_EQ(first.code, 0) << first.err;
  EXPECT_EQ(first.out.size(), 100'000u);
  EXPECT_NE(first.err.find("only the first 65536 bytes"), std::string::npos) << first.err;
  const auto second = ctl(once({name}, "true"));
  EXPECT_EQ(second.code, 125);
  EXPECT_EQ(second.out, "");
  EXPECT_NE(second.err.find("add >/dev/null"), std::string::npos) << second.err;
  const auto discarded =
      ctl({"run", world::fresh_name(), "-c", world::lockctl() + " once " + name + " false >/dev/null"});
  EXPECT_EQ(discarded.code, 0) << discarded.err;
}

TEST(LockctlOnce, ACommandThatCannotBeStartedLeavesTheRunToTheNext) {
  const auto name = world::fresh_name();
  EXPECT_EQ(ctl({"once", name, "--", "no-such-command-anywhere"}).code, 127);
  EXPECT_EQ(ctl(once({name}, "echo fine")).out, "fine\n");
}

TEST(LockctlOnce, ShowsItsPolicyAndAttemptsInTheStatus) {
  const auto name = world::fresh_name();
  EXPECT_EQ(ctl(once({"--retries", "1", "--input-hash", "abc", name}, "echo out")).code, 0);
  const auto shown = record(name);
  EXPECT_EQ(shown["once"]["attempts"], 2);
  EXPECT_EQ(shown["once"]["on_fail"], "replay");
  EXPECT_EQ(shown["once"]["input"], "abc");
  EXPECT_EQ(shown["attempt"], 1);
  EXPECT_EQ(shown["value"], "out\n");
}

}  // namespace
