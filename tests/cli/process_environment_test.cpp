// Tests lockctl in unusual process environments: ignored signals, closed descriptors and no /proc.
#include <csignal>
#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <unistd.h>

#include "lockctl_world.hpp"
#include "status_json.hpp"

namespace {

using namespace std::chrono_literals;
using world::ctl;
using world::eventually;

// Quotes lockctl's arguments for a shell.
std::string shell_words(const std::vector<std::string>& arguments) {
  std::string line;
  for (const auto& argument : arguments) line += (line.empty() ? "'" : " '") + argument + "'";
  return line;
}

std::string run_line(const std::string& script, std::vector<std::string> flags = {}) {
  flags.insert(flags.begin(), "run");
  flags.insert(flags.end(), {world::fresh_name(), "--", "sh", "-c", script});
  return shell_words(world::ctl_words(flags));
}

world::Outcome by_shell(const std::string& script) {
  return world::Running({"sh", "-c", script}, {}, world::folder()).wait();
}

TEST(ProcessEnvironment, AParentThatIgnoresItsChildren) {
  const std::string ignored = "exec env --ignore-signal=CHLD ";
  EXPECT_EQ(by_shell(ignored + run_line("exit 4")).code, 4);
  const auto while_pid =
      world::ctl_words({"acquire", "--while-pid", std::to_string(::getpid()), world::fresh_name()});
  EXPECT_EQ(by_shell(ignored + shell_words(while_pid)).code, 0);
}

TEST(ProcessEnvironment, AClosedStandardErrorIsNotReused) {
  const auto name = world::fresh_name();
  const auto token = world::acquired(name);
  // The messages that lockctl prints while it waits must not reach its guard.
  const auto waits = world::ctl_words({"run", "-v", name, "--", "sh", "-c", "exit 4"});
  world::Running waiter({"sh", "-c", "exec " + shell_words(waits) + " 2>&-"}, {}, world::folder());
  ASSERT_TRUE(world::waits(name));
  ASSERT_EQ(ctl({"release", name, "--token", token}).code, 0);
  EXPECT_EQ(waiter.wait().code, 4);
  EXPECT_EQ(by_shell("exec " + run_line("test -e /proc/self/fd/2") + " 2>&-").code, 1);
}

TEST(ProcessEnvironment, AClosedStandardOutputIsNoFaultOfAJob) {
  const auto name = world::fresh_name();
  const auto once = shell_words(world::ctl_words({"once", name, "--", "echo", "done"}));
  const auto first = by_shell("exec " + once + " >&-");
  EXPECT_EQ(first.code, 0) << first.err;
  EXPECT_EQ(by_shell("exec " + once).out, "done\n");
}

TEST(ProcessEnvironment, AReaderOfItsMessagesThatIsGoneChangesNothing) {
  const auto leaves_something = run_line("sleep 300 & exit 4", {"--leftover-wait", "0"});
  const auto end = world::Running({"bash", "-c", "exec 3> >(:); wait $!; exec " + leaves_something + " 2>&3"},
                                  {}, world::folder())
                       .wait();
  EXPECT_EQ(end.code, 4);
}

class ForwardedSignal : public ::testing::TestWithParam<int> {};

TEST_P(ForwardedSignal, ReachesTheCommandAlone) {
  const auto ready = world::folder() + "/passed." + std::to_string(GetParam());
  const auto number = std::to_string(GetParam());
  world::Running running({"sh", "-c",
                          "exec " + run_line("trap \"exit 5\" " + number + "; echo 1 > " + ready +
                                             "; while :; do sleep 0.01; done")},
                         {}, world::folder());
  ASSERT_TRUE(eventually([&] { return world::pid_in(ready) != 0; })) << running.err();
  running.signal(GetParam());
  EXPECT_EQ(running.wait().code, 5);
}

INSTANTIATE_TEST_SUITE_P(Signals, ForwardedSignal,
                         ::testing::Values(SIGHUP, SIGINT, SIGTERM, SIGALRM, SIGPWR, SIGRTMIN + 3),
                         [](const auto& signal) { return std::to_string(signal.param); });

TEST(ProcessEnvironment, TermEndsAStoppedCommand) {
  const auto file = world::folder() + "/stopped.pid";
  world::Running running({"sh", "-c", "exec " + run_line("echo $$ > " + file + "; kill -STOP $$; exit 3")},
                         {}, world::folder());
  ASSERT_TRUE(eventually([&] { return world::pid_in(file) != 0; })) << running.err();
  const auto stat = "/proc/" + std::to_string(world::pid_in(file)) + "/stat";
  ASSERT_TRUE(eventually([&] { return world::read_file(stat).find(") T ") != std::string::npos; }));
  running.signal(SIGTERM);
  EXPECT_EQ(running.wait().code, 128 + SIGTERM);
}

// `kill 0` reaches the command directly, and lockctl must not forward it a second time.
TEST(ProcessEnvironment, ACommandThatSignalsItsGroupIsSignalledOnce) {
  const auto file = world::folder() + "/group.signals";
  const auto sent = world::folder() + "/group.sent";
  const auto script = "trap \"echo 1 >> " + file + "\" USR1; trap \"exit 6\" USR2; kill -USR1 0; echo 1 > " +
                      sent + "; while :; do sleep 0.01; done";
  world::Running running({"sh", "-c", "exec setsid " + run_line(script)}, {}, world::folder());
  ASSERT_TRUE(eventually([&] { return world::pid_in(sent) != 0; })) << running.err();
  // lockctl forwards signals in order, so a second USR1 would arrive before this one.
  running.signal(SIGUSR2);
  const auto end = running.wait();
  EXPECT_EQ(end.code, 6) << end.err;
  EXPECT_EQ(world::lines_of(file).size(), 1u);
}

bool may_mount() {
  return ::geteuid() == 0 && by_shell("unshare -m true").code == 0;
}

TEST(ProcessEnvironment, WithoutProcRootStillTerminatesLeftovers) {
  if (!may_mount()) GTEST_SKIP() << "this user may not mount here";
  const auto file = world::folder() + "/no-proc.pid";
  const auto end = by_shell("unshare -m sh -c \"mount -t tmpfs none /proc && exec " +
                            run_line("sleep 300 & echo \\$! > " + file, {"--leftover-wait", "0"}) + "\"");
  EXPECT_EQ(end.code, 0) << end.err;
  ASSERT_NE(world::pid_in(file), 0);
  EXPECT_TRUE(world::dead(world::pid_in(file)));
}

TEST(ProcessEnvironment, WithoutProcOtherUsersAreWarned) {
  if (!may_mount()) GTEST_SKIP() << "this user may not mount here";
  const auto as_nobody = [](const std::string& command) {
    return by_shell(
        "unshare -m sh -c \"mount -t tmpfs none /proc && exec setpriv --reuid 65534 --clear-groups " +
        command + "\"");
  };
  const auto refused = as_nobody(run_line("exit 0"));
  EXPECT_EQ(refused.code, 125);
  EXPECT_NE(refused.err.find("--allow-leftovers"), std::string::npos) << refused.err;
  EXPECT_EQ(as_nobody(run_line("exit 4", {"--allow-leftovers"})).code, 4);
}

// Without CAP_KILL and CAP_SYS_PTRACE, root can neither signal the job nor see it with hidepid.
TEST(ProcessEnvironment, WaitsForAHiddenProcessThatItMayNotSignal) {
  if (!may_mount()) GTEST_SKIP() << "this user may not mount here";
  const auto script = world::folder() + "/hidden.sh";
  std::ofstream(script) << "setsid sleep 60 & daemon=$!\n"
                           "setpriv --reuid 65534 sh -c \"sleep 2; echo finished\" &\n"
                           "echo $daemon >hidden.pid\n";
  const auto end = by_shell(
      "unshare -m sh -c \"mount -t proc -o hidepid=2,gid=1 proc /proc && setpriv --bounding-set "
      "-kill,-sys_ptrace " +
      run_line("sh " + script) + " && echo released\"");
  EXPECT_EQ(end.out, "finished\nreleased\n") << end.err;
  if (const pid_t daemon = world::pid_in(world::folder() + "/hidden.pid")) ::kill(daemon, SIGKILL);
}

// A process in a frozen cgroup sleeps uninterruptibly, like one that waits for a dead file server.
TEST(ProcessEnvironment, WaitsIdlyForAnUninterruptibleProcess) {
  const std::filesystem::path group = "/sys/fs/cgroup/freezer/lockctl-test-" + std::to_string(::getpid());
  std::error_code none;
  if (!std::filesystem::create_directory(group, none)) GTEST_SKIP() << group << ": " << none.message();
  const auto thaw = [&] { std::ofstream(group / "freezer.state") << "THAWED"; };
  const auto file = world::folder() + "/frozen.pid";
  world::Running running(
      {"sh", "-c",
       "exec " + run_line("setsid sleep 300 & echo $! > " + (group / "cgroup.procs").string() +
                              "; echo FROZEN > " + (group / "freezer.state").string() + "; echo $! > " + file,
                          {"-k", "100ms", "--leftover-wait", "0"})},
      {}, world::folder());
  EXPECT_TRUE(eventually([&] { return running.err().find("stays taken") != std::string::npos; }))
      << running.err();
  const auto guards = by_shell("children=$(pgrep -d, -P " + std::to_string(running.pid()) +
                               "); ps -o comm,cputimes -p $children --ppid $children | awk '$1 == "
                               "\"lock-guard\" { print $2 }' | sort -u");
  EXPECT_EQ(guards.out, "0\n") << guards.err;
  thaw();
  EXPECT_EQ(running.wait().code, 0) << running.err();
  std::filesystem::remove(group, none);
}

}  // namespace
