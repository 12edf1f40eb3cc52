#include <csignal>
#include <gtest/gtest.h>
#include <sstream>

#include "core/base/level.hpp"
#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"

namespace {

using world::ctl;
using world::eventually;

std::vector<std::string> run(std::vector<std::string> flags, const std::string& script) {
  flags.insert(flags.begin(), "run");
  flags.insert(flags.end(), {"--", "sh", "-c", script});
  return flags;
}

bool is_held(const std::string& name) {
  return ctl({"status", name}).out.find("held      by nobody") == std::string::npos;
}

// A command and a child in another session that ignore SIGTERM and append to a log for as long as they run.
class LoggingTree {
 public:
  explicit LoggingTree(const std::string& path)
      : log_(path + ".log"), command_(path + ".command"), child_(path + ".child") {}

  std::string script() const {
    const auto loop = "while echo alive >> " + log_ + "; do sleep 0.01; done";
    return "trap '' TERM; setsid sh -c '" + loop + "' & echo $! > " + child_ + "; echo $$ > " + command_ +
           "; " + loop;
  }
  bool has_started() const { return world::pid_in(command_) != 0 && !world::lines_of(log_).empty(); }

  // Waits for the lock, and checks that the tree logs nothing after the grant.
  void expect_to_end_before_grant_of(const std::string& name) const {
    const auto next = ctl(run({name}, "echo granted >> " + log_));
    ASSERT_EQ(next.code, 0) << next.err;
    EXPECT_TRUE(eventually(
        [&] { return world::dead(world::pid_in(command_)) && world::dead(world::pid_in(child_)); }));
    EXPECT_EQ(world::lines_of(log_).back(), "granted");
  }

 private:
  std::string log_, command_, child_;
};

TEST(LockctlRun, ReEntersWhatItRunsUnder) {
  const auto name = world::fresh_name();
  const auto end = ctl({"run", name, "--", world::lockctl(), "run", name, "--", "sh", "-c", "exit 4"});
  EXPECT_EQ(end.code, 4) << end.err;
}

TEST(LockctlRun, ExitsWithTheCommandsOwnCode) {
  EXPECT_EQ(ctl(run({world::fresh_name()}, "exit 0")).code, 0);
  EXPECT_EQ(ctl(run({world::fresh_name()}, "exit 7")).code, 7);
}

TEST(LockctlRun, RunsALineByTheShellAsFlockDoes) {
  const std::vector<std::vector<std::string>> orders = {
      {"run", "-e", "-w", ".5", world::fresh_name(), "-c", "echo a | tr a b; exit 3"},
      {"run", "-n", "-c", "echo a | tr a b; exit 3", world::fresh_name()},
      {"run", world::fresh_name(), "--command", "echo a | tr a b; exit 3"}};
  for (const auto& words : orders) {
    const auto end = ctl(words);
    EXPECT_EQ(end.code, 3) << end.err;
    EXPECT_EQ(end.out, "b\n");
  }
  const auto shell = ctl({"run", world::fresh_name(), "-c", "a | b"}, {{"SHELL", "/bin/echo"}});
  EXPECT_EQ(shell.out, "-c a | b\n") << shell.err;
  EXPECT_EQ(ctl({"run", world::fresh_name(), "-c", "exit 4"}, {{"SHELL", ""}}).code, 4);
}

TEST(LockctlRun, TakesVariablesOfAFileWithWindowsLineEnds) {
  const auto first = world::endpoints().substr(0, world::endpoints().find(','));
  const world::Environment environment = {{"LOCKD_ENDPOINTS", " http://" + first + "/, " + first + ",\r"},
                                          {"LOCKD_TIMEOUT", "1m30s\r"},
                                          {"LOCKD_OUTPUT", "json\r"},
                                          {"LOCKD_SHOW_ARGS", "1\r"},
                                          {"LOCKD_NS", "ci\r"}};
  world::Running status({world::lockctl(), "status", "nobody-has-it"}, environment, world::folder());
  const auto end = status.wait();
  EXPECT_EQ(end.code, 1) << end.err;
  EXPECT_NE(end.out.find("\"name\":\"nobody-has-it\""), std::string::npos) << end.out;
}

TEST(LockctlRun, Exits128PlusNWhenASignalEndedTheCommand) {
  EXPECT_EQ(ctl(run({world::fresh_name()}, "kill -TERM $$")).code, 128 + SIGTERM);
}

TEST(LockctlRun, TellsACommandThatIsNotThereFromOneThatCannotBeExecuted) {
  const auto name = world::fresh_name();
  const auto absent = ctl({"run", name, "--", "no-such-command-anywhere"});
  EXPECT_EQ(absent.code, 127);
  EXPECT_NE(absent.err.find("no-such-command-anywhere"), std::string::npos);
  EXPECT_EQ(ctl({"run", name, "--", "/etc/passwd"}).code, 126);
  EXPECT_FALSE(is_held(name));
}

TEST(LockctlRun, GivesTheCommandTheLockInItsEnvironment) {
  const auto name = world::fresh_name();
  const auto end = ctl(run({name},
                           "echo $LOCKD_LOCK; echo $LOCKD_TOKEN; echo $LOCKD_HELD; echo $LOCKD_SESSION; "
                           "echo $LOCKD_ENDPOINTS"),
                       {{"LOCKD_HELD", "outer=3"}});
  ASSERT_EQ(end.code, 0) << end.err;
  std::istringstream lines(end.out);
  std::string lock, token, held, session, endpoints;
  lines >> lock >> token;
  lines.ignore();
  std::getline(lines, held);
  lines >> session >> endpoints;
  EXPECT_EQ(lock, name);
  EXPECT_GT(std::stoull(token), 0u);
  EXPECT_EQ(held, "outer=3 " + name + "=" + token);
  EXPECT_GT(std::stoull(session), 0u);
  EXPECT_EQ(endpoints, world::endpoints());
}

TEST(LockctlRun, SaysNothingOfItsOwnOnStandardOutput) {
  const auto end = ctl(run({world::fresh_name()}, "echo one; echo two >&2"));
  EXPECT_EQ(end.out, "one\n");
  EXPECT_EQ(end.err, "two\n");
}

TEST(LockctlRun, GivesTheLockBackAfterSuccessAndFailure) {
  const auto name = world::fresh_name();
  EXPECT_EQ(ctl(run({name}, "exit 0")).code, 0);
  EXPECT_FALSE(is_held(name));
  EXPECT_EQ(ctl(run({name}, "exit 3")).code, 3);
  EXPECT_FALSE(is_held(name));
}

TEST(LockctlRun, DeletesAKeyThatWasPutWithRunWhenItEnds) {
  const auto tied = world::fresh_name(), plain = world::fresh_name();
  const auto kv = world::lockctl() + " -q kv ";
  const auto puts = kv + "put " + tied + " a --with-run && " + kv + "put " + plain + " b";
  // The lease outlasts the test, so its expiry cannot be what deletes the key.
  const auto end =
      ctl(run({"-t", "10m", world::fresh_name()}, "(" + puts + ") >&2 && " + kv + "get " + tied));
  ASSERT_EQ(end.code, 0) << end.err;
  EXPECT_EQ(end.out, "a");
  EXPECT_TRUE(eventually([&] { return ctl({"kv", "get", tied}).code == 1; }));
  EXPECT_EQ(ctl({"kv", "get", plain}).out, "b");
}

TEST(LockctlRun, WithARedisKeyAndARedisClientExcludeEachOther) {
  if (!world::installed_or_skip("redis-cli")) return;
  const auto host = testing_net::own_loopback_address(), at = host + ":7901";
  lockd_test::Program lockd(
      {"--data", world::folder() + "/redis-key", "--listen", at, "--members", at, "--redis", host + ":7902"});
  ASSERT_TRUE(lockd.says("feature level is now " + std::to_string(base::kLevelNewest.value)))
      << lockd.output();
  const auto sh = [&](const std::string& line) {
    return world::Running({"sh", "-c", line}, {{"LOCKD_ENDPOINTS", at}}, world::folder()).wait();
  };
  const auto redis = "redis-cli --no-raw -h " + host + " -p 7902 ";
  const auto under_key = world::lockctl() + " run -n --redis-key job -- ";

  const auto holder = sh(under_key + redis + "SET job mine NX");
  EXPECT_EQ(holder.code, 0) << holder.err;
  EXPECT_EQ(holder.out, "(nil)\n");

  ASSERT_EQ(sh(redis + "SET job mine NX").out, "OK\n");
  const auto refused = sh(under_key + "echo ran");
  EXPECT_EQ(refused.code, 124) << refused.err;
  EXPECT_EQ(refused.out, "");
  ASSERT_EQ(sh(redis + "DEL job").out, "(integer) 1\n");
  EXPECT_EQ(sh(under_key + "echo ran").out, "ran\n");
}

TEST(LockctlRun, DoesNotWaitWithN) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl({"acquire", name}).code, 0);
  const auto end = ctl(run({"-n", name}, "echo ran"));
  EXPECT_EQ(end.code, 124);
  EXPECT_EQ(end.out, "");
  EXPECT_NE(end.err.find("held"), std::string::npos);
}

TEST(LockctlRun, WaitsAtMostWAndExitsWithTheCodeOfE) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl({"acquire", name}).code, 0);
  EXPECT_EQ(ctl(run({"-w", "100ms", name}, "echo ran")).code, 124);
  EXPECT_EQ(ctl(run({"-w", "100ms", "-E", "9", name}, "echo ran")).code, 9);
}

// --timeout is for a cluster that is silent, and this one isn't.
TEST(LockctlRun, WaitsLongerThanTheClusterMayBeSilent) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl({"acquire", "-t", "9s", name}).code, 0);
  const auto end = ctl({"--timeout", "5s", "run", name, "--", "echo", "ran"});
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_EQ(end.out, "ran\n");
}

TEST(LockctlRun, TakesNothingBehindAnEqualsSignForNothing) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl({"acquire", name}).code, 0);
  EXPECT_EQ(ctl({"run", "--note=", "-n", name, "--", "true"}).code, 124);
}

TEST(LockctlRun, AsksNoOtherClusterWhereEndpointsIsEmpty) {
  const auto end = world::Running({world::lockctl(), "--timeout", "300ms", "--endpoints", "", "run",
                                   world::fresh_name(), "--", "true"},
                                  {{"LOCKD_ENDPOINTS", testing_net::refusing_endpoint()}}, world::folder())
                       .wait();
  EXPECT_EQ(end.code, 125);
  EXPECT_NE(end.err.find(testing_net::refusing_endpoint()), std::string::npos) << end.err;
}

TEST(LockctlRun, RunsAsSoonAsTheHolderReleases) {
  const auto name = world::fresh_name();
  const auto holder = ctl({"acquire", name});
  ASSERT_EQ(holder.code, 0) << holder.err;
  world::Running waiting(world::ctl_words(run({"-v", name}, "echo ran")), {}, world::folder());
  ASSERT_TRUE(eventually([&] { return waiting.err().find("waiting for " + name) != std::string::npos; }))
      << waiting.err();
  const auto token = holder.out.substr(0, holder.out.find('\n'));
  ASSERT_EQ(ctl({"release", name, "--token", token}).code, 0);
  const auto end = waiting.wait();
  EXPECT_EQ(end.code, 0);
  EXPECT_EQ(end.out, "ran\n");
}

TEST(LockctlRun, LeavesTheQueueWhenItIsTerminatedWhileWaiting) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl({"acquire", name}).code, 0);
  world::Running waiting(world::ctl_words(run({"-v", name}, "echo ran")), {}, world::folder());
  ASSERT_TRUE(eventually([&] { return waiting.err().find("waiting for") != std::string::npos; }))
      << waiting.err();
  waiting.signal(SIGTERM);
  EXPECT_EQ(waiting.wait().code, 128 + SIGTERM);
  EXPECT_EQ(ctl({"status", name}).out.find("waiting"), std::string::npos);
}

TEST(LockctlRun, ForwardsSignalsToTheCommand) {
  const auto ready = world::folder() + "/forward.ready";
  world::Running running(world::ctl_words(run({world::fresh_name()}, "trap 'exit 5' USR1; echo 1 > " + ready +
                                                                         "; while :; do sleep 0.01; done")),
                         {}, world::folder());
  ASSERT_TRUE(eventually([&] { return world::pid_in(ready) != 0; })) << running.err();
  running.signal(SIGUSR1);
  EXPECT_EQ(running.wait().code, 5);
}

TEST(LockctlRun, EndsWhatTheCommandLeftBehindBeforeGivingTheLockBack) {
  const auto file = world::folder() + "/left.pid";
  const auto end =
      ctl(run({"--leftover-wait", "0", world::fresh_name()}, "setsid sleep 300 & echo $! > " + file));
  EXPECT_EQ(end.code, 0);
  const auto left = world::pid_in(file);
  ASSERT_NE(left, 0);
  EXPECT_TRUE(world::dead(left));
}

TEST(LockctlRun, KillsTheTreeAtTheDeadlineWhenLockctlIsKilled) {
  const auto name = world::fresh_name();
  const LoggingTree tree(world::folder() + "/guard");
  world::Running running(world::ctl_words(run({"-t", "9s", name}, tree.script())), {}, world::folder());
  ASSERT_TRUE(eventually([&] { return tree.has_started(); })) << running.err();
  running.signal(SIGKILL);
  tree.expect_to_end_before_grant_of(name);
}

TEST(LockctlRun, KillsTheTreeWhenTheGuardIsKilled) {
  const auto command = world::folder() + "/guardless.command", child = world::folder() + "/guardless.child";
  const auto guard = world::folder() + "/guardless.guard";
  const auto name = world::fresh_name();
  world::Running running(
      world::ctl_words(run({name}, "setsid sleep 300 & echo $! > " + child + "; echo $PPID > " + guard +
                                       "; echo $$ > " + command + "; wait")),
      {}, world::folder());
  ASSERT_TRUE(eventually([&] { return world::pid_in(command) != 0; })) << running.err();
  ::kill(world::pid_in(guard), SIGKILL);
  EXPECT_EQ(running.wait().code, 128 + SIGKILL);
  EXPECT_TRUE(world::dead(world::pid_in(command)));
  EXPECT_TRUE(world::dead(world::pid_in(child)));
  EXPECT_FALSE(is_held(name));
}

// Last, and with a cluster of its own: its servers stop answering.
TEST(LockctlRun, KillsTheWholeTreeBeforeTheLeaseEndsWhenTheClusterIsSilent) {
  const auto home = world::folder() + "/silent";
  const auto in_home = [&](std::vector<std::string> words) {
    words.insert(words.begin(), world::lockctl());
    return words;
  };
  ASSERT_EQ(world::Running(in_home({"-q", "dev", "up", "--servers", "3", "--dir", home}), {}, world::folder())
                .wait()
                .code,
            0);
  const auto up = world::Running(in_home({"-q", "dev", "up", "--dir", home}), {}, world::folder()).wait();
  const auto endpoints = up.out.substr(0, up.out.find('\n'));
  const auto reference = world::fresh_name();
  ASSERT_FALSE(is_held(reference));
  const LoggingTree tree(home + "/tree");
  world::Running running(in_home(run({"--endpoints", endpoints, "-t", "9s", "silent"}, tree.script())), {},
                         world::folder());
  ASSERT_TRUE(eventually([&] { return tree.has_started(); })) << running.err();
  for (const char* node : {"1", "2", "3"}) {
    const auto stop = in_home({"-q", "dev", "kill", node, "--signal", "STOP", "--dir", home});
    EXPECT_EQ(world::Running(stop, {}, world::folder()).wait().code, 0);
  }
  // Stopped servers cannot show when the lease ends. An equal lease in the other cluster begins after the
  // last renewal, so it ends later, and load can only delay it.
  EXPECT_EQ(ctl({"acquire", "-t", "9s", reference}).code, 0);
  tree.expect_to_end_before_grant_of(reference);
  const auto end = running.wait();
  EXPECT_EQ(end.code, 122) << end.err;
  EXPECT_EQ(world::Running(in_home({"-q", "dev", "down", "--dir", home}), {}, world::folder()).wait().code,
            0);
}

}  // namespace
