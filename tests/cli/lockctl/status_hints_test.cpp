// Puts a name into each state that blocks it, and runs the commands that `lockctl status` prints.
#include <csignal>
#include <fstream>
#include <gmock/gmock.h>
#include <sstream>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/status_json.hpp"

namespace status_hints_test {
namespace {

using testing::HasSubstr;
using testing::Not;
using world::ctl;
using Arguments = std::vector<std::string>;

// Runs the printed commands in a shell and returns their output.
std::string follow(const Arguments& status, std::size_t expected_commands) {
  const auto shown = ctl(status);
  EXPECT_EQ(shown.err, "");
  std::istringstream lines(shown.out);
  std::string output;
  std::size_t commands = 0;
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("command   ")) continue;
    ++commands;
    EXPECT_THAT(line, HasSubstr("--endpoints " + world::endpoints()));
    const auto script = "PATH=" LOCKD_BINARY_DIR ":$PATH; " + line.substr(10);
    const auto end = world::Running({"sh", "-c", script}, {}, world::folder()).wait();
    EXPECT_EQ(end.code, 0) << line << "\n" << end.err;
    output += end.out;
  }
  EXPECT_EQ(commands, expected_commands) << shown.out;
  return output;
}

std::string acquire(Arguments arguments) {
  arguments.insert(arguments.begin(), {"acquire", "-t", "1h"});
  const auto end = ctl(arguments);
  EXPECT_EQ(end.code, 0) << end.err;
  return end.out.substr(0, end.out.find('\n'));
}

bool is_free(const std::string& name) {
  return ctl({"run", "-n", name, "--", "true"}).code == 0;
}

bool becomes_held(const std::string& name) {
  return world::eventually([&] { return world::status(name)["holder_count"] == 1; });
}

TEST(StatusHints, FollowTheExistingLinesAndRepeatNoneOfTheirWords) {
  const auto name = world::fresh_name();
  EXPECT_EQ(ctl({"status", name}).out, ctl({"-q", "status", name}).out);
  acquire({name});
  EXPECT_THAT(ctl({"-q", "status", name}).out, testing::EndsWith("state     no record\n"));
  const auto shown = ctl({"status", name}).out;
  const auto hints = shown.substr(shown.find("no record\n") + 10);
  EXPECT_THAT(hints, testing::MatchesRegex("((hint      |command   )[^\n]+\n)+"));
  EXPECT_THAT(hints, Not(testing::ContainsRegex("token [0-9]|held|waiting|blocked|done|failed|running")));
}

TEST(StatusHints, FreeAcquiredHoldsOfEveryMode) {
  const auto exclusive = world::fresh_name(), other = world::fresh_name();
  acquire({exclusive + "," + other});
  EXPECT_THAT(ctl({"status", other}).out, HasSubstr("frees all of them"));
  follow({"status", other}, 2);
  EXPECT_TRUE(is_free(exclusive + "," + other));
  for (const std::string mode : {"--shared", "--semaphore=2"}) {
    const auto name = world::fresh_name();
    acquire({mode, name});
    acquire({mode, name});
    follow({"status", name}, 4);
    EXPECT_TRUE(is_free(name)) << mode;
  }
}

TEST(StatusHints, FreeAHoldThatWasEnteredTwice) {
  const auto name = world::fresh_name();
  acquire({"--token", acquire({name}), name});
  follow({"status", name}, 2);
  EXPECT_TRUE(is_free(name));
}

TEST(StatusHints, OfferABreakBeforeARelease) {
  const auto name = world::fresh_name();
  acquire({name});
  const auto shown = ctl({"status", name}).out;
  EXPECT_LT(shown.find(" break " + name), shown.find(" release " + name)) << shown;
}

TEST(StatusHints, StopARunningHolder) {
  const auto name = world::fresh_name();
  world::Running holder(world::ctl_words({"run", "-t", "9s", name, "--", "sleep", "300"}), {},
                        world::folder());
  ASSERT_TRUE(becomes_held(name));
  follow({"status", name}, 1);
  EXPECT_NE(holder.wait().code, 0);
  EXPECT_EQ(ctl({"run", "-w", "20s", name, "--", "true"}).code, 0);
}

TEST(StatusHints, FreeABrokenHoldThatStillBlocks) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl({"break", name, "--token", acquire({name}), "--reason", "canceled"}).code, 0);
  ASSERT_FALSE(is_free(name));
  follow({"status", name}, 1);
  EXPECT_TRUE(is_free(name));
}

TEST(StatusHints, SayThatALockDelayEndsOnlyWithTime) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl({"acquire", "-t", "9s", "--lock-delay", "10m", name}).code, 0);
  EXPECT_TRUE(world::eventually([&] {
    return ctl({"status", name}).out.find("lock delay of a hold") != std::string::npos;
  }));
  follow({"status", name}, 0);
}

TEST(StatusHints, ReplaceADeadRunnerAndClearAStoredResult) {
  const auto name = world::fresh_name();
  const auto once = [&](const char* text) { return ctl({"once", "-n", name, "--", "echo", text}).out; };
  world::Running runner(world::ctl_words({"once", "-t", "1h", name, "--", "sleep", "300"}), {},
                        world::folder());
  ASSERT_TRUE(becomes_held(name));
  runner.signal(SIGSTOP);
  follow({"status", name}, 2);
  EXPECT_EQ(once("second"), "second\n");
  EXPECT_EQ(once("third"), "second\n");
  follow({"status", name}, 1);
  EXPECT_EQ(once("third"), "third\n");
  runner.signal(SIGCONT);
  runner.signal(SIGTERM);
  EXPECT_NE(runner.wait().code, 0);
}

TEST(StatusHints, LeadFromTheFirstWaiterToTheLockThatItNeeds) {
  const auto ns = world::fresh_name(), outside = world::fresh_name();
  const auto token = acquire({outside});
  world::Running waiter(world::ctl_words({"acquire", ns + "/free," + outside}), {}, world::folder());
  ASSERT_TRUE(world::waits(ns + "/free"));
  EXPECT_THAT(follow({"--ns", ns, "status", "free"}, 1), HasSubstr("--token=" + token));
}

TEST(StatusHints, QuoteNamesAndKeepTheNamespace) {
  const auto ns = world::fresh_name() + "$(x)";
  for (const std::string name : {"plain", "it's;*&", "-dash", "a\xE2\x80\xAE%s\\b"}) {
    acquire({ns + "/" + name});
    follow({"--ns", ns, "status", "--", name}, 2);
    EXPECT_TRUE(is_free(ns + "/" + name)) << name;
  }
}

TEST(StatusHints, KeepTheConfigurationFileAndAnOverriddenNamespace) {
  const auto name = world::fresh_name(), file = world::folder() + "/hints.toml";
  std::ofstream(file) << "ns = 'elsewhere'\n";
  acquire({name});
  follow({"--config", file, "--ns", "", "status", name}, 2);
  EXPECT_TRUE(is_free(name));
}

}  // namespace
}  // namespace status_hints_test
