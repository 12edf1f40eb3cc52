// Tests `--owner` of acquire, release, renew and check.
#include <gmock/gmock.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using NamedOwner = ScriptFixture;

TEST_F(NamedOwner, NeedsNoToken) {
  const auto token = world::ctl({"acquire", "--owner", "host 1", name_}).out;
  EXPECT_EQ(world::ctl({"acquire", "-n", "--owner", "host 1", name_}).out, token);
  EXPECT_EQ(world::ctl({"acquire", "-n", "--owner", "host 2", name_}).code, 124);
  EXPECT_EQ(status()["holder"]["owner"], "host 1");
  EXPECT_EQ(status()["holder"]["entries"], 1);
  EXPECT_THAT(world::ctl({"status", name_}).out, testing::HasSubstr("owner     host 1\n"));
  for (const char* verb : {"check", "renew", "release"}) {
    EXPECT_EQ(world::ctl({verb, name_, "--owner", "host 2"}).code, 1) << verb;
    EXPECT_EQ(world::ctl({verb, name_, "--owner", "host 1"}).code, 0) << verb;
  }
  EXPECT_FALSE(is_held());
}

TEST_F(NamedOwner, WaitsOnceHoweverManyOfItsJobsWait) {
  const auto token = world::acquired(name_);
  auto first = start("$L -q acquire --owner pipeline $N"),
       second = start("$L -q acquire --owner pipeline $N");
  ASSERT_TRUE(world::eventually([&] { return status()["waiters"] == 2; }));
  ASSERT_EQ(world::ctl({"release", name_, "--token", token}).code, 0);
  const auto end = first.wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_EQ(second.wait().out, end.out);
}

TEST_F(NamedOwner, IsRefusedIfEmptyOrBesideATokenOrAProcess) {
  EXPECT_EQ(world::ctl({"acquire", "--owner", "", name_}).code, 2);
  EXPECT_EQ(world::ctl({"acquire", "--owner", "a", "--while-pid", "1", name_}).code, 2);
  EXPECT_EQ(world::ctl({"release", "--owner", "a", "--token", "1", name_}).code, 2);
  EXPECT_FALSE(is_held());
}

}  // namespace
