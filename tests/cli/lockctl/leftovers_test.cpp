// Processes that outlive the command of `lockctl run`.
#include <algorithm>
#include <csignal>
#include <gmock/gmock.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using testing::HasSubstr;

class Leftovers : public ScriptFixture {};

TEST_F(Leftovers, KeepTheLockBeyondItsLeaseUntilTheyHaveEnded) {
  create("sh", "(" + work_ + "; echo whole >$F.result) & exit 3");
  auto run = start("exec $L -q run -t 9s $N -- sh $F.sh");
  written_pid("work");
  ASSERT_TRUE(world::eventually([&] { return !is_held() || status()["holder"]["held_for_ms"] > 9'500; }));
  EXPECT_TRUE(is_held());
  const auto named = std::to_string(written_pid("work")) + " (sh)";
  EXPECT_TRUE(world::eventually([&] { return run.err().find(named) != std::string::npos; })) << run.err();
  create("finish");
  const auto end = run.wait();
  EXPECT_EQ(end.code, 3);
  EXPECT_EQ(std::ranges::count(end.err, '\n'), 1) << end.err;
  EXPECT_EQ(read("result"), "whole\n");
  EXPECT_FALSE(is_held());
}

TEST_F(Leftovers, AreNamedEvenWithQuietIfTheyAreStopped) {
  for (const std::string launcher : {"", "setsid ", "cd /; setsid >/dev/null 2>&1 "}) {
    create("sh", launcher + "sleep 600 & echo $! >$F.job");
    const auto end = start("$L -q run --leftover-wait 200ms $N -- sh $F.sh").wait();
    EXPECT_EQ(end.code, 0);
    EXPECT_THAT(end.err, HasSubstr("may still have been working")) << launcher;
    EXPECT_TRUE(world::dead(written_pid("job")));
  }
}

TEST_F(Leftovers, ThatAreDaemonsAreLeftAlone) {
  create("sh", "setsid sleep 600 & echo $! >$F.daemon");
  for (const std::string verb : {"run", "once"}) {
    const auto end = start("$L -q " + verb + " $N-" + verb + " -- sh $F.sh").wait();
    const pid_t daemon = written_pid("daemon");
    EXPECT_EQ(end.code, 0) << end.err;
    EXPECT_FALSE(world::dead(daemon)) << verb;
    ::kill(daemon, SIGKILL);
  }
}

// The shell starts its job before it becomes a daemon, so the job is a descendant of that daemon.
TEST_F(Leftovers, KeepTheLockBesideAndBelowADaemon) {
  create("sh", "((" + work_ + ") & exec setsid sleep 600) & echo $! >$F.daemon");
  auto run = start("exec $L -q run $N -- sh $F.sh");
  const pid_t daemon = written_pid("daemon");
  written_pid("work");
  EXPECT_TRUE(stays_held());
  create("finish");
  EXPECT_EQ(run.wait().code, 0);
  EXPECT_FALSE(world::dead(daemon));
  ::kill(daemon, SIGKILL);
}

// Each process of the chain starts the next one and exits.
TEST_F(Leftovers, AreNotMissedWhileTheyReplaceEachOther) {
  create("chain", "if [ $1 = 300 ]; then echo whole >$F.result; else sh $F.chain $(($1 + 1)) & fi");
  create("sh", "setsid sleep 600 & echo $! >$F.daemon; sh $F.chain 1");
  EXPECT_EQ(start("$L -q run $N -- sh $F.sh").wait().code, 0);
  EXPECT_EQ(read("result"), "whole\n");
  ::kill(written_pid("daemon"), SIGKILL);
}

TEST_F(Leftovers, ThatAreDaemonsAreStoppedAfterACancel) {
  create("sh", "trap exit TERM; setsid sh -c 'echo $$ >$F.daemon; exec sleep 600' & wait");
  auto run = start("exec $L -q run $N -- sh $F.sh");
  const pid_t daemon = written_pid("daemon");
  run.signal(SIGTERM);
  (void)run.wait();
  EXPECT_TRUE(world::dead(daemon));
}

TEST_F(Leftovers, ThatAreDaemonsKeepTheOutputOfAJob) {
  create("sh", "setsid sh -c 'until [ -e $F.finish ]; do sleep 0.02; done; echo out; echo err >&2' &");
  EXPECT_EQ(start("$L -q once --every 1h --keep-stderr $N -- sh $F.sh >$F.out 2>$F.err").wait().code, 0);
  create("finish");
  EXPECT_TRUE(world::eventually([&] { return read("out") == "out\n" && read("err").ends_with("err\n"); }));
}

// The reader is slower than the daemon, so the pipe of the job is never empty.
TEST_F(Leftovers, ThatAreDaemonsAndNeverStopWritingDoNotDelayAJob) {
  create("sh", "setsid yes & echo $! >$F.daemon");
  const auto end =
      start("$L -q once $N -- sh $F.sh > >(while [ \"$(head -c 4096)\" ]; do sleep 0.01; done)").wait();
  const pid_t daemon = written_pid("daemon");
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(world::dead(daemon));
  ::kill(daemon, SIGKILL);
}

TEST_F(Leftovers, MayBeLeftRunning) {
  create("sh", "sleep 600 >/dev/null & echo $! >$F.daemon");
  for (const std::string verb : {"run", "once"}) {
    const auto end = start("$L " + verb + " --leave-running $N -- sh $F.sh").wait();
    const pid_t daemon = written_pid("daemon");
    EXPECT_EQ(end.code, 0) << end.err;
    EXPECT_FALSE(is_held());
    EXPECT_FALSE(world::dead(daemon)) << verb;
    ::kill(daemon, SIGKILL);
  }
}

TEST_F(Leftovers, AreKilledInEveryModeIfTheLockIsAtRisk) {
  create("sh", "trap '' TERM; sleep 600 & echo $! >$F.$1; wait");
  for (const std::string option : {"--leave-running", "--kill-mode=mixed"}) {
    auto run = start("exec $L -q run -t 9s " + option + " $N -- sh $F.sh " + option);
    const pid_t worker = written_pid(option);
    run.signal(SIGSTOP);
    ASSERT_TRUE(becomes_free());
    EXPECT_TRUE(world::dead(worker)) << option;
    run.signal(SIGCONT);
    EXPECT_EQ(run.wait().code, 122);
  }
}

TEST_F(Leftovers, ThatAreDaemonsGetAnExplicitWait) {
  create("sh", "cd /; setsid -f >/dev/null 2>&1 sh -c 'exec sleep 1'; echo $(date +%s%3N) >$F.exited");
  for (const std::string wait : {"1h", "unlimited"}) {
    const auto end = start("$L run --leftover-wait " + wait + " $N -- sh $F.sh && " +
                           "[ $(($(date +%s%3N) - $(cat $F.exited))) -gt 500 ]")
                         .wait();
    EXPECT_EQ(end.code, 0) << wait;
    EXPECT_THAT(end.err, testing::Not(HasSubstr("terminated"))) << wait;
  }
}

TEST_F(Leftovers, OfAScriptWithWhilePidAreNamed) {
  create("sh",
         "$L acquire --while-pid $$ -t 9s $N >/dev/null; sleep 600 >/dev/null 2>&1 & echo $! >$F.job; wait");
  auto script = start("exec bash $F.sh");
  const pid_t job = written_pid("job");
  script.signal(SIGKILL);
  const auto named = std::to_string(job) + " (sleep)";
  EXPECT_TRUE(world::eventually([&] { return status()["holder"].value("kept_for", "") == named; }));
  EXPECT_THAT(world::ctl({"status", name_}).out, HasSubstr(named));
  EXPECT_THAT(world::ctl({"run", "-n", name_, "--", "true"}).err, HasSubstr(named));
  EXPECT_TRUE(world::eventually([&] { return script.err().find(named) != std::string::npos; }))
      << script.err();
  ::kill(job, SIGKILL);
  EXPECT_TRUE(becomes_free());
}

// su(1) also runs its command in a new session.
TEST_F(Leftovers, OfAScriptInAnotherSessionGetAnExplicitWait) {
  create("sh", "echo whole > >(sleep 0.3; cat >$F.result)");
  const auto end =
      start("$L -q run --leftover-wait 1h $N -- sh -c 'setsid -w bash $F.sh >/dev/null 2>&1'").wait();
  EXPECT_THAT(end.err, testing::Not(HasSubstr("terminated")));
  EXPECT_EQ(read("result"), "whole\n");
}

TEST_F(Leftovers, OfAnInterruptedCommandAreNotLeftRunning) {
  create("sh", "sleep 600 & echo $! >$F.job; trap 'exit 1' TERM; echo $$ >$F.script; wait");
  auto run = start("exec $L -q run --kill-mode mixed --leave-running $N -- sh $F.sh");
  written_pid("script");
  run.signal(SIGTERM);
  EXPECT_EQ(run.wait().code, 1);
  EXPECT_TRUE(world::dead(written_pid("job")));
}

TEST_F(Leftovers, ThatNoStopSignalHasReachedAreNotWaitedForLong) {
  create("sh", "sleep 600 & echo $! >$F.job; wait");
  auto run = start("exec $L -q run --kill-mode mixed --leftover-wait 1h $N -- sh $F.sh");
  const pid_t job = written_pid("job");
  run.signal(SIGTERM);
  EXPECT_EQ(run.wait().code, 143);
  EXPECT_TRUE(world::dead(job));
}

}  // namespace
