// Processes that outlive the command of `lockctl run`.
#include <csignal>
#include <gmock/gmock.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using testing::HasSubstr;

class Leftovers : public ScriptFixture {};

TEST_F(Leftovers, KeepTheLockBeyondItsLeaseUntilTheyHaveEnded) {
  create("sh", "(" + work_ + "; echo whole >$F.result) & exit 3");
  auto run = start("exec $L -q run -t 3s --leftover-wait 1m $N -- sh $F.sh");
  written_pid("work");
  ASSERT_TRUE(world::eventually([&] { return !is_held() || status()["holder"]["held_for_ms"] > 3'500; }));
  EXPECT_TRUE(is_held());
  create("finish");
  const auto end = run.wait();
  EXPECT_EQ(end.code, 3);
  EXPECT_EQ(end.err, "");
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

TEST_F(Leftovers, ThatAreIdleAgentsDoNotDelayTheRelease) {
  if (!world::installed_or_skip("ssh-agent")) return;
  create("sh", "eval $(ssh-agent -s) >/dev/null; echo $SSH_AGENT_PID >$F.agent");
  const auto end = start("$L -q run --leftover-wait 1h $N -- sh $F.sh").wait();
  EXPECT_EQ(end.code, 0);
  EXPECT_EQ(end.err, "");
  EXPECT_TRUE(world::dead(written_pid("agent")));
}

// A copy of ssh-agent stands for a worker that has a control socket.
TEST_F(Leftovers, ThatListenButAreNoKnownAgentsAreNamed) {
  if (!world::installed_or_skip("ssh-agent")) return;
  create("sh", "cp $(command -v ssh-agent) $F-worker; $F-worker -s >/dev/null");
  const auto end = start("$L -q run --leftover-wait 200ms $N -- sh $F.sh").wait();
  EXPECT_THAT(end.err, HasSubstr("may still have been working"));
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
    auto run = start("exec $L -q run -t 2s " + option + " $N -- sh $F.sh " + option);
    const pid_t worker = written_pid(option);
    run.signal(SIGSTOP);
    ASSERT_TRUE(becomes_free());
    EXPECT_TRUE(world::dead(worker)) << option;
    run.signal(SIGCONT);
    EXPECT_EQ(run.wait().code, 122);
  }
}

TEST_F(Leftovers, ThatLookIdleGetAnExplicitWait) {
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
         "$L acquire --while-pid $$ -t 3s $N >/dev/null; sleep 600 >/dev/null 2>&1 & echo $! >$F.job; wait");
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
TEST_F(Leftovers, OfAScriptInAnotherSessionAreWaitedFor) {
  create("sh", "echo whole > >(sleep 0.3; cat >$F.result)");
  EXPECT_EQ(start("$L -q run $N -- sh -c 'setsid -w bash $F.sh >/dev/null 2>&1'").wait().err, "");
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
