// Tests the options of flock(1), and the hints for command lines that probably do not mean what they do.
#include <algorithm>
#include <csignal>
#include <gtest/gtest.h>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/status_json.hpp"

namespace {

using world::ctl;

const std::vector<std::string> kLockingSubcommands = {"run", "once", "elect", "acquire"};

// Returns the arguments of a subcommand that acquires a lock, with `true` as the command if it takes one.
std::vector<std::string> locking(const std::string& subcommand, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), subcommand);
  if (subcommand != "acquire") arguments.insert(arguments.end(), {"--", "true"});
  return arguments;
}

bool mentions(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

// Runs a script in a directory of its own. It finds lockctl as $L.
world::Outcome in_own_directory(const std::string& script) {
  return world::Running({"bash", "-c", "cd \"$(mktemp -d -p " + world::folder() + ")\" && " + script},
                        {{"L", world::lockctl()}, {"LOCKD_ENDPOINTS", world::endpoints()}}, world::folder())
      .wait();
}

TEST(FlockOptions, AreAcceptedInTheirLongForms) {
  const auto name = world::fresh_name();
  world::acquired(name);
  for (const auto& subcommand : kLockingSubcommands) {
    for (const char* flag : {"--nonblock", "--nonblocking", "--nb"}) {
      const auto end = ctl(locking(subcommand, {flag, "--conflict-exit-code", "9", name}));
      EXPECT_EQ(end.code, 9) << subcommand << " " << flag << ": " << end.err;
    }
  }
}

TEST(LockHelp, ListsTheCommonOptionsFirst) {
  for (const auto& subcommand : kLockingSubcommands) {
    const auto help = ctl({subcommand, "--help"}).out;
    const auto first_special = help.find(" options:\n");
    ASSERT_NE(first_special, std::string::npos) << help;
    for (const char* flag : {"--no-wait", "--wait", "--ttl"})
      EXPECT_LT(help.find(flag), first_special) << help;
  }
}

TEST(TimeoutHint, IsPrintedByEverySubcommandThatWaitsWithoutALimit) {
  const auto name = world::fresh_name();
  world::acquired(name);
  ASSERT_EQ(ctl({"kv", "put", name, "x"}).code, 0);
  std::vector<std::vector<std::string>> callers = {locking("run", {"--timeout", "30", "--redis-key", name})};
  for (const auto& subcommand : kLockingSubcommands)
    callers.push_back(locking(subcommand, {"--timeout", "30", name}));
  for (const auto& arguments : callers) {
    world::Running waiter(world::ctl_words(arguments), {}, world::folder());
    ASSERT_TRUE(world::eventually([&] { return !waiter.err().empty(); })) << arguments[0];
    EXPECT_TRUE(waiter.err().starts_with("lockctl: hint: --timeout")) << waiter.err();
    EXPECT_TRUE(mentions(waiter.err(), "use -w 30s")) << waiter.err();
    waiter.signal(SIGTERM);
    EXPECT_EQ(waiter.wait().code, 128 + SIGTERM);
  }
}

TEST(TimeoutHint, IsNotPrintedWithoutALikelyMistake) {
  const auto name = world::fresh_name();
  EXPECT_EQ(ctl(locking("run", {"--timeout", "30", name})).err, "");
  const auto after_waiting = [&](const std::vector<std::string>& arguments,
                                 const world::Environment& environment) {
    const auto token = world::acquired(name);
    world::Running waiter(world::ctl_words(locking("run", arguments)), environment, world::folder());
    EXPECT_TRUE(world::waits(name));
    EXPECT_EQ(ctl({"release", name, "--token", token}).code, 0);
    return waiter.wait().err;
  };
  EXPECT_TRUE(mentions(after_waiting({"--timeout", "30", name}, {}), "hint"));
  EXPECT_FALSE(mentions(after_waiting({"--timeout", "30", "-w", "1m", name}, {}), "hint"));
  EXPECT_FALSE(mentions(after_waiting({"--timeout", "30", "-q", name}, {}), "hint"));
  EXPECT_FALSE(mentions(after_waiting({name}, {{"LOCKD_TIMEOUT", "30"}}), "hint"));
}

TEST(NameHint, PointsToAnyAndStillLocksTheLiteralName) {
  for (const auto& subcommand : kLockingSubcommands) {
    const auto name = world::fresh_name() + "*";
    const auto end = ctl(locking(subcommand, {name}));
    EXPECT_EQ(end.code, 0) << end.err;
    EXPECT_TRUE(mentions(end.err, "--any '" + name + "'")) << end.err;
    EXPECT_TRUE(mentions(end.err, "-q")) << end.err;
    EXPECT_EQ(std::ranges::count(end.err, '\n'), 1) << end.err;
  }
  const auto name = world::fresh_name() + "*";
  const auto quiet = ctl({"-q", "run", name, "--", "printenv", "LOCKD_LOCK"});
  EXPECT_EQ(quiet.out + quiet.err, name + "\n");
}

TEST(NameHint, SaysThatNoFileIsLocked) {
  for (const char* script : {"$L run 9 -- true", "$L run 200 -- true 200>file", "$L run ./job -- true",
                             "$L run var/lock/job -- true", "touch job.lock; $L run job.lock -- true"}) {
    const auto end = in_own_directory(script);
    EXPECT_EQ(end.code, 0) << script;
    EXPECT_TRUE(mentions(end.err, "cluster-wide")) << script << ": " << end.err;
    EXPECT_TRUE(mentions(end.err, "no file is locked")) << script << ": " << end.err;
  }
}

TEST(NameHint, IsNotPrintedForOrdinaryNames) {
  for (const char* script :
       {"$L run 200 -- true", "$L run --ns shard 9 -- true", "$L run job.lock -- true",
        "mkdir -p builds/site; $L run builds/site -- true", "LOCKD_QUIET=1 $L run 9 -- true"}) {
    const auto end = in_own_directory(script);
    EXPECT_EQ(end.code, 0) << script;
    EXPECT_EQ(end.err, "") << script;
  }
}

TEST(FlockForms, ThatAreInvalidAreExplained) {
  const auto path = ctl({"run", "/var/lock/x", "--", "true"});
  EXPECT_EQ(path.code, 125);
  EXPECT_TRUE(mentions(path.err, "no file is locked")) << path.err;
  EXPECT_EQ(ctl({"acquire", "/var/lock/x"}).code, 2);
  const auto descriptor = ctl({"run", "-n", "9"});
  EXPECT_EQ(descriptor.code, 125);
  EXPECT_TRUE(mentions(descriptor.err, "lockctl acquire --while-pid $$ NAME")) << descriptor.err;
}

}  // namespace
