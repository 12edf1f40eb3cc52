// The status record of a lock after its writer has ended, `run --status` and `status --wait --current`.
#include <csignal>
#include <gmock/gmock.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using testing::HasSubstr;

class RunStatus : public ScriptFixture {
 protected:
  nlohmann::json state() const { return status()["record"]["state"]; }
  int exit_code_of(const std::string& script) const { return start(script).wait().code; }
};

TEST_F(RunStatus, IsLostAfterAFailedCommand) {
  EXPECT_EQ(exit_code_of("$L run $N -- sh -c '$L status $N --set running; exit 4'"), 4);
  EXPECT_EQ(state(), "lost");
  EXPECT_EQ(exit_code_of("$L status $N --wait"), 1);
}

TEST_F(RunStatus, StaysAfterASuccessfulCommandAndSaysThatItsWriterHasLeft) {
  const auto end = start("$L run $N -- sh -c '$L status $N --set running; $L status $N'").wait();
  EXPECT_THAT(end.out, testing::Not(HasSubstr("no longer")));
  EXPECT_EQ(state(), "running");
  EXPECT_THAT(world::ctl({"status", name_}).out, HasSubstr("the writer no longer holds the lock"));
}

TEST_F(RunStatus, IsLostAfterLockctlWasKilled) {
  create("sh", work_);
  auto run = start("exec $L run --status -t 9s $N -- sh $F.sh");
  written_pid("work");
  EXPECT_EQ(state(), "running");
  auto waiter = start("exec $L status $N --wait");
  run.signal(SIGKILL);
  EXPECT_EQ(waiter.wait().code, 1);
  EXPECT_EQ(state(), "lost");
}

TEST_F(RunStatus, HasTheOutcomeOfTheCommand) {
  EXPECT_EQ(exit_code_of("$L run --status $N-other,$N -- $L status $N --set running --value 42"), 0);
  EXPECT_EQ(state(), "done");
  EXPECT_EQ(status()["record"]["code"], 0);
  EXPECT_EQ(status()["record"]["value"], "42");
  EXPECT_EQ(exit_code_of("$L status $N-other --wait -w 0"), 0);
  EXPECT_EQ(exit_code_of("$L run --status $N -- /no/such/command"), 127);
  EXPECT_EQ(state(), "failed");
  EXPECT_EQ(status()["record"]["code"], 127);
  EXPECT_EQ(status()["record"]["value"], "");
}

TEST_F(RunStatus, IsNotDoneAfterAStopSignal) {
  create("sh", "trap 'exit 0' TERM; " + work_);
  auto run = start("exec $L run --status $N -- sh $F.sh");
  written_pid("work");
  run.signal(SIGTERM);
  EXPECT_EQ(run.wait().code, 0);
  EXPECT_EQ(state(), "failed");
}

TEST_F(RunStatus, ThatCannotBeWrittenKeepsTheCommandFromStarting) {
  ASSERT_EQ(exit_code_of("$L once $N -- true"), 0);
  const auto end = start("$L run --status $N -- echo ran").wait();
  EXPECT_EQ(end.code, 125);
  EXPECT_EQ(end.out, "");
  EXPECT_THAT(end.err, HasSubstr("cannot write the status"));
  EXPECT_FALSE(is_held());
}

TEST_F(RunStatus, OfAnEarlierHoldIsIgnoredOnRequest) {
  ASSERT_EQ(exit_code_of("$L run --status $N -- false"), 1);
  const auto token = world::acquired(name_);
  EXPECT_EQ(exit_code_of("$L status $N --wait"), 1);
  EXPECT_EQ(exit_code_of("$L status $N --wait --current -w 0"), 124);
  auto waiter = start("exec $L status $N --wait --current");
  EXPECT_EQ(exit_code_of("$L status $N --wait --current -w 300ms"), 124);
  for (const char* next : {"running", "done"})
    ASSERT_EQ(world::ctl({"status", name_, "--set", next, "--token", token}).code, 0);
  EXPECT_EQ(waiter.wait().code, 0);
}

TEST_F(RunStatus, IsNotAwaitedFromAHoldThatHasEndedWithoutOne) {
  ASSERT_EQ(exit_code_of("$L run --status $N -- true"), 0);
  const auto end = start("$L acquire -t 9s $N && $L status $N --wait --current").wait();
  EXPECT_EQ(end.code, 1);
  EXPECT_THAT(end.err, HasSubstr("has written no outcome"));
  EXPECT_EQ(exit_code_of("t=$($L acquire -t 9s $N) && $L status $N --set migrating --token $t && "
                         "$L status $N --wait --current"),
            1);
}

TEST_F(RunStatus, IsNotEndedByANestedRun) {
  const auto end = start("$L run --status $N -- sh -c '$L run --status $N -- true; $L status $N'").wait();
  EXPECT_THAT(end.out, HasSubstr("state     running"));
  EXPECT_EQ(state(), "done");
}

TEST_F(RunStatus, IsWrittenByARetryUnderTheSameToken) {
  const auto token = world::acquired(name_);
  ASSERT_EQ(world::ctl({"status", name_, "--set", "running", "--token", token}).code, 0);
  EXPECT_EQ(exit_code_of("$L run --status --token " + token + " $N -- true"), 0);
  EXPECT_EQ(state(), "done");
}

TEST_F(RunStatus, OfASharedNameIsLeftAlone) {
  ASSERT_EQ(exit_code_of("$L run --status $N -- false"), 1);
  EXPECT_EQ(exit_code_of("$L run --status $N:s,$N-copy -- true && $L status $N-copy --wait -w 0"), 0);
  EXPECT_EQ(state(), "failed");
  EXPECT_EQ(exit_code_of("$L run --status -s $N -- true"), 125);
}

TEST_F(RunStatus, KeepsALongerRetention) {
  ASSERT_EQ(exit_code_of("$L status $N --set ready -t 30d && $L run --status $N -- true"), 0);
  EXPECT_GT(status()["record"]["left_ms"], 29LL * 24 * 3'600'000);
}

TEST_F(RunStatus, IsLostAfterAScriptWithWhilePidWasKilled) {
  auto script = start("t=$($L acquire --while-pid $$ $N); $L status $N --set running --token $t; " + work_);
  written_pid("work");
  script.signal(SIGKILL);
  ASSERT_TRUE(world::eventually([&] { return world::dead(script.pid()); }));
  create("finish");
  EXPECT_EQ(exit_code_of("$L status $N --wait"), 1);
}

TEST_F(RunStatus, ThatAWaiterHasTakenOverCanBeBackedUp) {
  create("sh", "$L status $N --set running; " + work_ + "; false");
  auto run = start("exec $L run $N -- sh $F.sh");
  written_pid("work");
  auto waiter = start("exec $L acquire $N");
  ASSERT_TRUE(gets_a_waiter());
  create("finish");
  ASSERT_EQ(waiter.wait().code, 0);
  EXPECT_EQ(state(), "running");
  EXPECT_EQ(exit_code_of("$L backup $F.backup && $L health"), 0);
}

}  // namespace
