// Which processes get a signal that is meant for lockctl or its job, and what lockctl does afterwards.
#include <csignal>
#include <gmock/gmock.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

class StopSignals : public ScriptFixture {
 protected:
  // The counter writes a line for each SIGTERM, and exits on SIGUSR1.
  StopSignals() {
    create(
        "counter",
        "trap 'echo TERM >>$F.signals' TERM; trap exit USR1; echo $$ >$F.pid; while :; do sleep 0.01; done");
  }
  // lockctl forwards signals in order, so a duplicate would precede the SIGUSR1.
  std::string signals_until_the_end(world::Running& run) const {
    EXPECT_TRUE(world::eventually([&] { return !read("signals").empty(); }));
    run.signal(SIGUSR1);
    static_cast<void>(run.wait());
    return read("signals");
  }
  static pid_t child_named(pid_t parent, const std::string& name) {
    return std::stoi(
        world::Running({"pgrep", "-P", std::to_string(parent), "-x", name}, {}, world::folder()).wait().out);
  }
};

TEST_F(StopSignals, ToTheGroupArriveOnce) {
  auto run = start("exec setsid $L -q run $N -- bash $F.counter");
  written_pid("pid");
  ::kill(-run.pid(), SIGTERM);
  EXPECT_EQ(signals_until_the_end(run), "TERM\n");
}

TEST_F(StopSignals, ArriveOnceThroughTwoLocks) {
  auto run = start("exec setsid $L -q run $N -- $L -q run $N-inner -- bash $F.counter");
  written_pid("pid");
  run.signal(SIGTERM);
  EXPECT_EQ(signals_until_the_end(run), "TERM\n");
}

TEST_F(StopSignals, ToTheGroupAreForwardedToACommandInAnotherGroup) {
  auto run = start("exec setsid $L -q run $N -- setsid bash $F.counter");
  written_pid("pid");
  ::kill(-run.pid(), SIGTERM);
  EXPECT_EQ(signals_until_the_end(run), "TERM\n");
}

TEST_F(StopSignals, ToAllProcessesOfLockctlAreNotLost) {
  auto run = start("exec setsid $L -q run $N -- bash $F.counter");
  written_pid("pid");
  const pid_t watchdog = child_named(run.pid(), "lock-guard");
  for (const pid_t pid :
       {child_named(watchdog, "signal-witness"), child_named(watchdog, "lock-guard"), watchdog})
    ::kill(pid, SIGTERM);
  run.signal(SIGTERM);
  EXPECT_EQ(signals_until_the_end(run), "TERM\n");
}

TEST_F(StopSignals, AreForwardedWithoutAWitness) {
  auto run = start("exec setsid $L -q run $N -- bash $F.counter");
  written_pid("pid");
  ::kill(child_named(child_named(run.pid(), "lock-guard"), "signal-witness"), SIGKILL);
  run.signal(SIGTERM);
  EXPECT_EQ(signals_until_the_end(run), "TERM\n");
}

TEST_F(StopSignals, ArriveOnceAtAProgramWhoseScriptTheyHaveEnded) {
  auto run = start("exec setsid $L -q run --leftover-wait 1m $N -- sh -c 'bash $F.counter; true'");
  written_pid("pid");
  ::kill(-run.pid(), SIGTERM);
  const auto held_for = status()["holder"]["held_for_ms"].get<std::int64_t>();
  ASSERT_TRUE(world::eventually([&] { return status()["holder"]["held_for_ms"] > held_for + 1'500; }));
  EXPECT_EQ(signals_until_the_end(run), "TERM\n");
}

TEST_F(StopSignals, ReachOnlyTheCommandInTheMixedMode) {
  create("sh", "trap 'touch $F.finish; wait; exit 0' TERM; (" + work_ + "; echo whole >$F.result) & wait");
  auto run = start("exec $L -q elect --kill-mode mixed $N -- sh $F.sh");
  written_pid("work");
  run.signal(SIGTERM);
  EXPECT_EQ(run.wait().code, 0);
  EXPECT_EQ(read("result"), "whole\n");
}

TEST_F(StopSignals, EndAnElectionAlthoughTheLockIsLostAfterwards) {
  auto run = start("exec $L -q elect -t 9s $N -- bash $F.counter");
  written_pid("pid");
  run.signal(SIGTERM);
  ASSERT_TRUE(world::eventually([&] { return !read("signals").empty(); }));
  break_hold();
  EXPECT_EQ(run.wait().code, 122);
}

TEST_F(StopSignals, LeaveAJobWithoutAResultWhateverItsExitCode) {
  create("sh", "trap 'exit 0' TERM; " + work_);
  auto run = start("exec $L -q once $N -- sh $F.sh");
  written_pid("work");
  run.signal(SIGTERM);
  EXPECT_EQ(run.wait().code, 128 + SIGTERM);
  EXPECT_EQ(start("$L -q once $N -- echo again").wait().out, "again\n");
}

TEST_F(StopSignals, ThatTheJobSendsToItsOwnGroupLeaveItsResult) {
  create("sh", "sleep 60 & trap '' TERM; echo first; kill 0; exit 0");
  EXPECT_EQ(start("setsid -w $L -q once $N -- sh $F.sh").wait().code, 0);
  EXPECT_EQ(start("$L -q once $N -- echo again").wait().out, "first\n");
}

TEST_F(StopSignals, ThatTheJobSendsToItsOwnGroupLeaveItsFailure) {
  create("sh", "sleep 60 & trap '' TERM; kill 0; exit 3");
  EXPECT_EQ(start("setsid -w $L -q once $N -- sh $F.sh").wait().code, 3);
  EXPECT_EQ(start("$L -q once $N -- true").wait().code, 3);
}

// lockctl is stopped until the sender has been reaped.
TEST_F(StopSignals, ThatAVanishedHelperHasSentLeaveASuccess) {
  create("sh",
         "trap : TERM; echo $$ >$F.pid; until [ -e $F.go ]; do sleep 0.01; done; (trap '' TERM; kill 0); "
         "echo first; echo $$ >$F.sent");
  auto once = start("exec setsid $L -q once $N -- sh $F.sh");
  written_pid("pid");
  once.signal(SIGSTOP);
  create("go");
  written_pid("sent");
  once.signal(SIGCONT);
  EXPECT_EQ(once.wait().code, 0);
  EXPECT_EQ(start("$L -q once $N -- echo again").wait().out, "first\n");
}

TEST_F(StopSignals, OfAVanishedSenderEndACatchUp) {
  create("sh", "trap 'echo $$ >$F.ended; exit 0' TERM; echo >>$F.runs; echo $$ >$F.pid; sleep 100 & wait");
  const std::string call = "$L -q once --every 1s --catch-up $N -- ";
  ASSERT_EQ(start(call + "true").wait().code, 0);
  const auto first = std::time(nullptr);
  ASSERT_TRUE(world::eventually([&] { return std::time(nullptr) >= first + 3; }));
  auto once = start("exec setsid " + call + "sh $F.sh");
  written_pid("pid");
  once.signal(SIGSTOP);
  ASSERT_EQ(start("kill -TERM -- -" + std::to_string(once.pid())).wait().code, 0);
  written_pid("ended");
  create("sh", "echo >>$F.runs");
  once.signal(SIGCONT);
  EXPECT_EQ(once.wait().code, 143);
  EXPECT_EQ(read("runs"), "\n");
}

TEST_F(StopSignals, OfASenderWhoseAncestorsAreHiddenComeFromOutside) {
  if (start("unshare -mpf mount -t proc -o hidepid=2 proc /proc").wait().code != 0)
    GTEST_SKIP() << "mounting /proc needs root";
  create("sh", R"(mount -t proc -o hidepid=2 proc /proc; mkdir -m 777 $F.home; cd $F.home; cp $L .
    as_nobody() { setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=. "$@"; }
    as_nobody timeout 100 ./lockctl -q once $N -- sh -c 'trap "exit 0" TERM; : >started; sleep 100 & wait' &
    until [ -e started ]; do sleep 0.02; done
    kill -ALRM $(pgrep -x timeout); wait
    as_nobody ./lockctl -q once $N -- echo again)");
  const auto end = start("unshare -mpf bash $F.sh").wait();
  EXPECT_EQ(end.out, "again\n") << end.err;
}

TEST_F(StopSignals, ThatALeftoverProcessSendsDoNotChangeTheExitCode) {
  create("sh", "(trap '' TERM; while [ -e /proc/$$ ]; do sleep 0.01; done; kill 0; sleep 0.1) &");
  EXPECT_EQ(start("setsid -w $L -q run $N -- sh $F.sh").wait().code, 0);
}

TEST_F(StopSignals, AreNotCausedByAStalledStandardError) {
  create("sh", "head -c 65536 /dev/zero >&2; (sleep 10; echo $$ >$F.finished) &");
  auto run = start(
      "set -o pipefail; $L run -t 9s $N -- sh $F.sh 2>&1 | { until [ -e $F.go ]; do sleep 0.02; done; cat "
      ">/dev/null; }");
  written_pid("finished");
  create("go");
  EXPECT_EQ(run.wait().code, 0);
}

TEST_F(StopSignals, AStalledStandardErrorDoesNotDelayAcquireBeyondItsLease) {
  const auto token = world::acquired(name_);
  auto acquire = start(
      "set -o pipefail; { head -c 65536 /dev/zero; $L --verbose acquire -t 1s $N 2>&1 >$F.token; } | "
      "{ until [ -e $F.go ]; do sleep 0.02; done; cat >/dev/null; }");
  ASSERT_TRUE(gets_a_waiter());
  ASSERT_EQ(world::ctl({"release", name_, "--token", token}).code, 0);
  world::acquired(name_);
  create("go");
  EXPECT_NE(acquire.wait().code, 0);
  EXPECT_EQ(read("token"), "");
}

TEST_F(StopSignals, ThatAReapedSubscriptHasSentDoNotEndElect) {
  create("daemon", "trap 'kill 0' EXIT; echo $$ >$F.pid; sleep 100 & wait");
  create("sh", "trap : TERM; echo $LOCKD_TOKEN >$F.token; bash $F.daemon; exit $?");
  auto elect = start("exec setsid nice $L -q elect -t 9s $N -- bash $F.sh 2>$F.log");
  for (int round = 0; round < 8; ++round) {
    written_pid("pid");
    create("pid", "");
    const auto token = world::lines_of(file_ + ".token").at(0);
    ASSERT_EQ(world::ctl({"break", name_, "--token", token, "--reason", "test"}).code, 0);
  }
  written_pid("pid");
  elect.signal(SIGTERM);
  EXPECT_NE(elect.wait().code, 122);
}

TEST_F(StopSignals, ThatTheJobSendsToItsOwnGroupDoNotEndCatchingUp) {
  const std::string once = "setsid -w $L -q once --every 1s --catch-up $N -- ";
  ASSERT_EQ(start(once + "true").wait().code, 0);
  const auto three_periods_later = std::time(nullptr) + 3;
  ASSERT_TRUE(world::eventually([&] { return std::time(nullptr) >= three_periods_later; }));
  create("sh", "echo $LOCKD_PERIOD >>$F.periods; trap '' TERM; kill 0");
  EXPECT_EQ(start(once + "sh $F.sh").wait().code, 0);
  EXPECT_GE(world::lines_of(file_ + ".periods").size(), 3u);
}

TEST_F(StopSignals, ThatWereIgnoredInterruptACommandWithAHandler) {
  create("sh", "trap 'exit 0' INT; echo $$ >$F.pid; while :; do sleep 0.01; done");
  for (const bool is_for_group : {true, false}) {
    create("pid", "");
    auto run =
        start("exec setsid env --ignore-signal=INT $L -q once $N -- env --default-signal=INT sh $F.sh");
    written_pid("pid");
    ::kill(is_for_group ? -run.pid() : run.pid(), SIGINT);
    EXPECT_NE(run.wait().code, 0);
    ASSERT_EQ(status()["record"]["state"], "pending") << is_for_group;
  }
}

// The command is either outside the signaled group, or still ignores the signals. SIGUSR1 is forwarded last.
TEST_F(StopSignals, ThatWereIgnoredDoNotDisturbAShieldedJob) {
  create("sh", "trap 'exit 0' USR1; echo $$ >$F.pid; while :; do sleep 0.01; done");
  const std::pair<std::string, bool> jobs[] = {{"setsid env --default-signal=INT,HUP", true},
                                               {"", true},
                                               {"", false},
                                               {"$L -q run $N-inner --", false}};
  for (const auto& [wrapper, is_for_group] : jobs) {
    create("pid", "");
    auto run =
        start("exec setsid env --ignore-signal=INT,HUP $L -q run --status $N -- " + wrapper + " sh $F.sh");
    written_pid("pid");
    for (const int signal : {SIGINT, SIGHUP}) ::kill(is_for_group ? -run.pid() : run.pid(), signal);
    run.signal(SIGUSR1);
    EXPECT_EQ(run.wait().code, 0) << wrapper;
    EXPECT_EQ(status()["record"]["state"], "done") << wrapper;
  }
}

TEST_F(StopSignals, ThatInterruptLeftoversAreNoSuccess) {
  create("sh", "(" + work_ + ") &");
  for (const int signal : {SIGTERM, SIGHUP}) {
    const std::string mode = signal == SIGTERM ? "mixed" : "group";
    auto run = start("exec env --default-signal=HUP $L once --kill-mode " + mode +
                     " --leftover-wait 1h $N -- sh $F.sh");
    ASSERT_TRUE(
        world::eventually([&] { return run.err().find("the command has exited") != std::string::npos; }));
    run.signal(signal);
    EXPECT_EQ(run.wait().code, 128 + signal);
  }
  EXPECT_EQ(start("$L -q once $N -- echo again").wait().out, "again\n");
}

TEST_F(StopSignals, EndCatchingUp) {
  const std::string once = "$L -q once --every 1s --catch-up $N -- ";
  ASSERT_EQ(start(once + "true").wait().code, 0);
  const auto three_periods_later = std::time(nullptr) + 3;
  ASSERT_TRUE(world::eventually([&] { return std::time(nullptr) >= three_periods_later; }));
  create("sh", "echo $LOCKD_PERIOD >>$F.periods; " + work_);
  auto run = start("exec " + once + "sh $F.sh");
  written_pid("work");
  run.signal(SIGTERM);
  EXPECT_EQ(run.wait().code, 143);
  EXPECT_EQ(world::lines_of(file_ + ".periods").size(), 1u);
}

TEST_F(StopSignals, AloneEndAStandby) {
  const auto token = world::acquired(name_);
  auto standby = start("exec env --default-signal=HUP $L -q elect $N -- echo elected </dev/null");
  ASSERT_TRUE(gets_a_waiter());
  for (const int reload : {SIGHUP, SIGUSR1, SIGUSR2}) standby.signal(reload);
  ASSERT_TRUE(gets_a_waiter());
  ASSERT_EQ(world::ctl({"release", name_, "--token", token}).code, 0);
  EXPECT_EQ(standby.wait().out, "elected\n");
}

}  // namespace
