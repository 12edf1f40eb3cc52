// Tests `--preempt`. tests/cluster/preempt.sh races it under faults.
#include <gmock/gmock.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using Preempt = ScriptFixture;

TEST_F(Preempt, StartsWhenTheHolderHasStopped) {
  auto older = start(
      "$L run -t 9s $N sh -c 'trap \"echo stopped >>$F.log; exit\" TERM; echo $$ >$F.work; "
      "while sleep 0.02; do :; done; sleep 5'");
  written_pid("work");
  const auto newer = start("$L run --preempt $N sh -c 'echo started >>$F.log'").wait();
  EXPECT_EQ(newer.code, 0) << newer.err;
  const auto end = older.wait();
  EXPECT_EQ(end.code, 122);
  EXPECT_THAT(end.err, testing::ContainsRegex("run sh.*replaced"));
  EXPECT_EQ(read("log"), "stopped\nstarted\n");
}

TEST_F(Preempt, StopsAScriptThatHasPreemptedOthers) {
  const std::string acquire = "$L acquire -t 9s --preempt --while-pid $$ $N >/dev/null && ";
  auto older = start("exec 9>$F.file; " + acquire + "flock 9 && " + work_);
  written_pid("work");
  EXPECT_EQ(start(acquire + "flock -n $F.file true").wait().code, 0);
}

TEST_F(Preempt, ReplacesAnOlderWaiter) {
  const auto token = world::acquired(name_);
  auto older = start("$L run --preempt $N echo older");
  ASSERT_TRUE(gets_a_waiter());
  auto newer = start("$L run --preempt $N echo newer");
  const auto end = older.wait();
  EXPECT_EQ(end.code, 122);
  EXPECT_EQ(end.out, "");
  ASSERT_TRUE(becomes_free());
  EXPECT_EQ(newer.out(), "") << "the broken holder has not stopped";
  (void)world::ctl({"release", name_, "--token", token});
  EXPECT_EQ(newer.wait().out, "newer\n");
}

TEST_F(Preempt, ReplacesAWaiterWithoutTheFlag) {
  const auto token = world::acquired(name_);
  auto older = start("$L run $N echo older");
  ASSERT_TRUE(gets_a_waiter());
  auto newer = start("$L run --preempt $N echo newer");
  ASSERT_TRUE(becomes_free());
  (void)world::ctl({"release", name_, "--token", token});
  const auto end = older.wait();
  EXPECT_EQ(end.code, 122);
  EXPECT_EQ(end.out, "");
  EXPECT_THAT(end.err, testing::HasSubstr("(--preempt)"));
  EXPECT_EQ(newer.wait().out, "newer\n");
}

TEST_F(Preempt, LetsAReplacedStandbyWaitAgain) {
  const auto token = world::acquired(name_);
  auto standby = start("$L elect $N echo elected");
  ASSERT_TRUE(gets_a_waiter());
  auto newer = start("$L run --preempt $N true");
  ASSERT_TRUE(becomes_free());
  (void)world::ctl({"release", name_, "--token", token});
  EXPECT_EQ(newer.wait().code, 0);
  EXPECT_EQ(standby.wait().out, "elected\n");
}

}  // namespace
