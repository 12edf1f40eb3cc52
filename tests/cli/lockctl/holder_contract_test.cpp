// Tests the rules of docs/guarantees.md for `lockctl acquire` and `acquire --while-pid`.
#include <csignal>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using testing::HasSubstr;

class HolderContract : public ScriptFixture {
 protected:
  pid_t renewer_of(const world::Running& script) const {
    return std::stoi(start(keepers_ + "keepers --while-pid " + std::to_string(script.pid())).wait().out);
  }
  bool may_create_pid_namespace() const { return start_as_init("true").wait().code == 0; }
  world::Running start_as_init(const std::string& script) const {
    create("init", script);
    return start("exec unshare --pid --fork --kill-child --mount-proc bash $F.init");
  }
};

TEST_F(HolderContract, AGrantThatExpiredWhileAcquireWasStoppedIsNotPrinted) {
  const auto first = world::acquired(name_);
  world::Running waiter(world::ctl_words({"-q", "acquire", "-t", "300ms", name_}), {}, world::folder());
  ASSERT_TRUE(gets_a_waiter());
  waiter.signal(SIGSTOP);
  ASSERT_EQ(world::ctl({"release", name_, "--token", first}).code, 0);
  ASSERT_TRUE(becomes_free());
  const auto second = world::acquired(name_);
  waiter.signal(SIGCONT);
  ASSERT_TRUE(gets_a_waiter()) << waiter.out();
  ASSERT_EQ(world::ctl({"release", name_, "--token", second}).code, 0);
  const auto end = waiter.wait();
  ASSERT_EQ(end.code, 0) << end.err;
  EXPECT_GT(std::stoull(end.out), std::stoull(second));
}

TEST_F(HolderContract, RunWaitsAgainAfterALateGrantEvenIfItOnlyWarns) {
  const auto first = world::acquired(name_);
  auto waiter = start("exec $L -q run --on-lost warn --max-hold 300ms $N -- touch $F.ran");
  ASSERT_TRUE(gets_a_waiter());
  waiter.signal(SIGSTOP);
  ASSERT_EQ(world::ctl({"release", name_, "--token", first}).code, 0);
  ASSERT_TRUE(becomes_free());
  world::acquired(name_);
  waiter.signal(SIGCONT);
  EXPECT_TRUE(gets_a_waiter());
  EXPECT_FALSE(std::ifstream(file_ + ".ran"));
}

TEST_F(HolderContract, AWaiterGivesUpWhenItsProcessExits) {
  world::acquired(name_);
  auto script = start("sleep 60 & echo $! >$F.job; $L -q acquire --while-pid $! $N");
  ASSERT_TRUE(gets_a_waiter());
  ::kill(written_pid("job"), SIGKILL);
  const auto end = script.wait();
  EXPECT_EQ(end.code, 125);
  EXPECT_THAT(end.err, HasSubstr("has exited"));
  EXPECT_EQ(status()["waiters"], 0);
}

TEST_F(HolderContract, ALossIsReportedToTheScriptWhichContinues) {
  auto script = start("t=$($L acquire --while-pid $$ --on-lost warn -t 9s $N 2>/dev/null); " + work_);
  written_pid("work");
  break_hold();
  ASSERT_TRUE(world::eventually([&] { return !script.err().empty(); }));
  EXPECT_THAT(script.err(), testing::ContainsRegex("was lost: broken by .*a test; the script continues"));
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
}

TEST_F(HolderContract, TheRenewerKeepsNoPipeOpenAndStillReportsThroughOne) {
  auto script = start("{ t=$($L acquire --while-pid $$ --on-lost warn -t 9s $N 2>&1); exec 2>&1; " + work_ +
                      "; } 2> >(cat) > >(cat)");
  written_pid("work");
  break_hold();
  EXPECT_TRUE(world::eventually([&] { return script.out().find("was lost") != std::string::npos; }));
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
}

TEST_F(HolderContract, ALossStopsTheScriptAndACommandThatIgnoresSigterm) {
  auto script = start("t=$($L acquire --while-pid $$ -t 9s $N); (trap '' TERM; " + work_ + "); true");
  const pid_t work = written_pid("work");
  break_hold();
  auto next =
      start("$L -q run $N -- sh -c '! grep -s \"^State:.[^Z]\" /proc/" + std::to_string(work) + "/status'");
  EXPECT_EQ(next.wait().code, 0);
  const auto end = script.wait();
  EXPECT_EQ(end.code, 1000 + SIGTERM);
  EXPECT_THAT(end.err, HasSubstr("was lost: broken by"));
}

TEST_F(HolderContract, TheScriptIsWarnedBeforeItsMaximumHoldTime) {
  auto script = start("t=$($L acquire --while-pid $$ --on-lost warn --max-hold 9s $N); " + work_);
  ASSERT_TRUE(world::eventually([&] { return script.err().find("was lost") != std::string::npos; }));
  EXPECT_THAT(script.err(), testing::ContainsRegex("^[^\n]* reaches its --max-hold in [0-9.]+m?s\n"));
  EXPECT_THAT(script.err(), testing::Not(testing::ContainsRegex("not running|after all")));
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
}

TEST_F(HolderContract, AStoppedOrKilledRenewerDoesNotLeaveTheScriptRunning) {
  for (const int signal : {SIGSTOP, SIGKILL}) {
    std::ofstream(file_ + ".work").flush();
    auto script = start("t=$($L acquire --while-pid $$ -t 9s $N); " + work_);
    const pid_t work = written_pid("work"), keeper = renewer_of(script);
    ::kill(keeper, signal);
    ASSERT_TRUE(becomes_free());
    EXPECT_TRUE(world::dead(work)) << signal;
    EXPECT_THAT(script.wait().err, HasSubstr("the process that renews the lease"));
    if (signal == SIGSTOP) ::kill(keeper, SIGCONT);
    EXPECT_TRUE(world::eventually([&] { return world::dead(keeper); }));
  }
}

TEST_F(HolderContract, OnlyAReleaseByAnotherProcessIsALoss) {
  const std::string acquire = "t=$($L acquire --while-pid $$ -t 9s $N); ";
  auto own = start(acquire + "echo $$ >$F.held; until [ -e $F.release ]; do sleep 0.02; done; " +
                   "$L release $N --token $t; " + work_);
  written_pid("held");
  const pid_t keeper = renewer_of(own);
  create("release");
  EXPECT_TRUE(world::eventually([&] { return world::dead(keeper); }));
  create("finish");
  const auto end = own.wait();
  EXPECT_EQ(end.code, 0);
  EXPECT_EQ(end.err, "");

  auto robbed = start(acquire + "echo $t >$F.token; sleep 60");
  ASSERT_EQ(world::ctl({"release", name_, "--token", std::to_string(written_pid("token"))}).code, 0);
  EXPECT_THAT(robbed.wait().err, HasSubstr("release: released from outside its script"));
}

TEST_F(HolderContract, TheLockOfAKilledScriptLastsUntilItsCommandHasEnded) {
  auto script = start("sleep 60 & echo $! >$F.earlier; t=$($L acquire --while-pid $$ -t 9s $N); " + work_);
  written_pid("work");
  script.signal(SIGKILL);
  EXPECT_TRUE(stays_renewed());
  create("finish");
  EXPECT_TRUE(becomes_free());
  ::kill(written_pid("earlier"), SIGKILL);
}

// No scan can have seen the command, because it kills the script as soon as it starts.
TEST_F(HolderContract, TheLockIsKeptForACommandThatWasOrphanedAtOnce) {
  auto script = start("t=$($L acquire --while-pid $$ -t 9s $N); (kill -KILL $$; " + work_ + "); true");
  written_pid("work");
  EXPECT_TRUE(stays_renewed());
  create("finish");
  EXPECT_TRUE(becomes_free());
}

TEST_F(HolderContract, TheWorkOfAScriptKeepsItsLockHoweverTheScriptEnds) {
  for (const auto* form :
       {"(%) &", "nohup % >$F.log 2>&1 &", "( (%) & ); false", "trap true EXIT; (%) & false", "(%) | cat &",
        "trap 'exit 0' TERM; (%) & kill $$", "echo >$F.go > >(%)"}) {
    SCOPED_TRACE(form);
    std::string body = form;
    body.replace(body.find('%'), 1, "sh $F.sh");
    create("sh", work_);
    (void)start("rm -f $F.work $F.finish; t=$($L acquire --while-pid $$ -t 9s $N); " + body).wait();
    written_pid("work");
    EXPECT_TRUE(stays_renewed());
    create("finish");
    ASSERT_TRUE(becomes_free());
  }
}

// These programs reset the limit that marks the work of a script.
TEST_F(HolderContract, ACommandUnderSuKeepsTheLockOfAKilledScript) {
  if (::geteuid() != 0) GTEST_SKIP() << "su needs root";
  create("sh", work_);
  create("script",
         "t=$($L acquire --while-pid $$ -t 9s $N); (ulimit -x unlimited; exec su -m -c 'sh $F.sh'); true");
  // Every script of its process group would take the orphan for its own, and other tests stop their scripts.
  auto script = start("exec setsid bash $F.script");
  written_pid("work");
  script.signal(SIGKILL);
  EXPECT_TRUE(stays_renewed());
  create("finish");
  EXPECT_TRUE(becomes_free());
}

TEST_F(HolderContract, AWorkerThatALauncherHasOrphanedKeepsTheLockAndIsKilled) {
  auto script = start("t=$($L acquire --while-pid $$ -t 9s $N); ( (" + work_ +
                      ") & ); (setsid sleep 60 & echo $! >$F.daemon); read -t 60 <> <(:)");
  const pid_t work = written_pid("work"), daemon = written_pid("daemon");
  ASSERT_TRUE(stays_renewed());
  script.signal(SIGKILL);
  ASSERT_TRUE(stays_renewed());
  break_hold();
  EXPECT_TRUE(world::eventually([&] { return world::dead(work) && world::dead(daemon); }));
}

TEST_F(HolderContract, ADaemonOfAKilledScriptDoesNotKeepTheLock) {
  auto script = start(
      "t=$($L acquire --while-pid $$ -t 9s $N); (setsid sleep 60 & echo $! >$F.daemon); "
      "mkfifo $F.fifo; read <>$F.fifo");
  const pid_t daemon = written_pid("daemon");
  ASSERT_TRUE(stays_renewed());
  script.signal(SIGKILL);
  EXPECT_TRUE(becomes_free());
  EXPECT_FALSE(world::dead(daemon));
  ::kill(daemon, SIGKILL);
}

TEST_F(HolderContract, AScriptThatWaitsForItsOwnFinishedSubshellGetsAHint) {
  auto script = start("for i in 1 2; do (t=$($L -v acquire --while-pid $$ $N) || exit; true); done");
  EXPECT_TRUE(world::eventually(
      [&] { return script.err().find("a subshell that has exited") != std::string::npos; }));
}

TEST_F(HolderContract, ALossSparesTheOrphansOfOtherProcesses) {
  auto script = start("trap '' TERM; t=$($L acquire --while-pid $$ -t 9s $N); " + work_);
  written_pid("work");
  auto other = start("until [ -e $F.finish ]; do (sleep 60 & echo $! >>$F.orphans); sleep 0.01; done");
  break_hold();
  EXPECT_EQ(script.wait().code, 1000 + SIGKILL);
  create("finish");
  EXPECT_EQ(other.wait().code, 0);
  EXPECT_TRUE(becomes_free());
  for (const auto& line : world::lines_of(file_ + ".orphans")) {
    EXPECT_FALSE(world::dead(std::stoi(line)));
    ::kill(std::stoi(line), SIGKILL);
  }
}

// dash redirects its own standard error while the command runs.
TEST_F(HolderContract, ALossIsNotReportedIntoTheRedirectionOfACommand) {
  auto script = start(
      "exec dash -c 't=$($L acquire --while-pid $$ --on-lost warn -t 9s $N); echo $$ >$F.held; "
      "sh -c \"until [ -e $F.finish ]; do sleep 0.02; done\" >$F.data 2>&1; true'");
  written_pid("held");
  break_hold();
  EXPECT_TRUE(world::eventually([&] { return script.err().find("was lost") != std::string::npos; }));
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
  EXPECT_EQ(world::read_file(file_ + ".data"), "");
}

TEST_F(HolderContract, ACommandOfAKilledScriptDoesNotWaitForItsOwnLock) {
  auto script = start("t=$($L acquire --while-pid $$ -t 9s $N); (" + work_ +
                      "; $L -q run $N -- sh -c 'echo $LOCKD_TOKEN >$F.inner'); true");
  written_pid("work");
  const auto token = status()["holder"]["token"];
  ASSERT_TRUE(stays_renewed());
  script.signal(SIGTERM);
  ASSERT_TRUE(stays_renewed());
  create("finish");
  EXPECT_EQ(written_pid("inner"), token);
  EXPECT_TRUE(becomes_free());
}

TEST_F(HolderContract, AWaitingJobOfAKilledScriptDoesNotKeepTheLock) {
  auto script = start(
      "(t=$($L acquire --while-pid $$ $N); echo $t >$F.token) & wait; "
      "$L -q run $N -- sh -c 'echo $LOCKD_TOKEN >$F.next'; true");
  ASSERT_TRUE(gets_a_waiter());
  script.signal(SIGKILL);
  EXPECT_GT(written_pid("next"), written_pid("token"));
}

TEST_F(HolderContract, AWaitingJobDoesNotFreeTheLockOfItsWorkingSibling) {
  auto script = start("( (t=$($L acquire --while-pid $$ -t 9s $N); (" + work_ +
                      ") & ); until [ -s $F.work ]; do :; done; "
                      "$L -q run $N -- sh -c 'echo $$ >$F.next' | cat; true); true");
  written_pid("work");
  ASSERT_TRUE(gets_a_waiter());
  script.signal(SIGKILL);
  EXPECT_TRUE(stays_renewed());
  EXPECT_EQ(world::pid_in(file_ + ".next"), 0);
  create("finish");
  written_pid("next");
}

TEST_F(HolderContract, AnOrphanOfAnInnerScriptWithItsOwnLockIsKilled) {
  auto script = start(
      "t=$($L acquire --while-pid $$ -t 9s $N); "
      "bash -c 'u=$($L acquire --while-pid $$ $N-inner); sleep 60 & echo $! >$F.work'; sleep 60; true");
  const pid_t work = written_pid("work");
  break_hold();
  EXPECT_TRUE(world::eventually([&] { return world::dead(work); }));
}

TEST_F(HolderContract, WatchingLockctlItselfGetsAHint) {
  const auto own = start("t=$($L acquire --while-pid $BASHPID $N)").wait();
  EXPECT_THAT(own.err, HasSubstr("names lockctl itself"));
  EXPECT_EQ(own.code, 2);
}

TEST_F(HolderContract, OnLostKillRefusesAProcessThatSignalsCannotEnd) {
  if (!may_create_pid_namespace()) GTEST_SKIP() << "this user may not create a pid namespace";
  const auto end = start_as_init(
                       "marks() { ulimit -x; }; marks >$F.before; "
                       "$L acquire --while-pid $$ --on-lost kill $N; echo $?; marks >$F.after")
                       .wait();
  EXPECT_EQ(end.out, "2\n");
  EXPECT_THAT(end.err, HasSubstr("first process of a container"));
  EXPECT_EQ(read("after"), read("before"));
}

TEST_F(HolderContract, OnLostRequiresARenewedLease) {
  const auto end = world::ctl({"acquire", "-t", "1m", "--on-lost", "kill", name_});
  EXPECT_EQ(end.code, 2);
  EXPECT_THAT(end.err, HasSubstr("add --while-pid"));
}

// The jobs ignore SIGINT, and their parent and the script end.
TEST_F(HolderContract, ASignalToTheProcessGroupKeepsTheLockWhateverTheExitCode) {
  std::ofstream(file_ + ".sh")
      << "echo $$ >$F.group; trap 'exit 0' INT; trap '' TSTP; t=$($L acquire --while-pid $$ -t 9s $N)\n"
      << "sh $F.jobs; true\n";
  std::ofstream(file_ + ".jobs") << "(" << work_ << ") & wait\n";
  auto script = start("setsid -w env --default-signal=INT bash $F.sh");
  written_pid("work");
  ::kill(-written_pid("group"), SIGINT);
  EXPECT_EQ(script.wait().code, 0);
  EXPECT_TRUE(stays_renewed());
  create("finish");
  EXPECT_TRUE(becomes_free());
}

// The jobs take turns, because a hold has at most 64 entries at a time.
TEST_F(HolderContract, AHundredJobsOfAKilledScriptReacquireItsLock) {
  auto script = start(
      "t=$($L acquire --while-pid $$ $N); mkfifo $F.gate; exec 5<>$F.gate; for i in $(seq 100); do "
      "(read -r <&5; flock $F.turn $L -q run $N -- sh -c 'echo $LOCKD_TOKEN >>$F.tokens'; true) & done; "
      "echo $t >$F.token; wait");
  const auto token = std::to_string(written_pid("token"));
  script.signal(SIGTERM);
  ASSERT_TRUE(stays_held());
  std::ofstream(file_ + ".gate") << std::string(100, '\n');
  ASSERT_TRUE(world::eventually([&] { return world::lines_of(file_ + ".tokens").size() == 100; }))
      << script.err();
  EXPECT_THAT(world::lines_of(file_ + ".tokens"), testing::Each(token));
  EXPECT_TRUE(becomes_free());
}

TEST_F(HolderContract, AJobOfAKilledScriptThatWaitsAfterManyOthersDoesNotKeepTheLock) {
  auto script = start(
      "(t=$($L acquire --while-pid $$ $N); echo $t >$F.token) & wait; until [ -e $F.queue ]; do sleep 0.02; "
      "done; "
      "$L -q run $N -- sh -c 'echo $LOCKD_TOKEN >$F.next'; true");
  written_pid("token");
  auto others = start("for i in $(seq 12); do $L -q run -w 1m $N -- true & done; wait");
  ASSERT_TRUE(world::eventually([&] { return status()["waiters"] == 12; }));
  create("queue");
  ASSERT_TRUE(world::eventually([&] { return status()["waiters"] == 13; }));
  script.signal(SIGKILL);
  EXPECT_GT(written_pid("next"), written_pid("token"));
}

TEST_F(HolderContract, ALossIsReportedNeitherToTheNullDeviceNorIntoData) {
  auto script = start(
      "exec dash -c 't=$($L acquire --while-pid $$ --on-lost warn -t 9s $N); exec 2>>$F.log >$F.data; "
      "sh -c \"echo 1 >$F.held; until [ -e $F.finish ]; do sleep 0.02; done\" 2>/dev/null >/dev/null; true'");
  written_pid("held");
  break_hold();
  EXPECT_TRUE(world::eventually([&] { return script.err().find("was lost") != std::string::npos; }));
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
  EXPECT_EQ(world::read_file(file_ + ".data"), "");
}

}  // namespace
