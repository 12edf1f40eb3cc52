// Tests `--owner` of acquire, release, renew and check.
#include <filesystem>
#include <gmock/gmock.h>

#include "tests/cli/lockctl/script_fixture.hpp"
#include "tests/net/loopback.hpp"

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

TEST_F(NamedOwner, HoldsWithoutExpiryUnlessItStatesALease) {
  const auto json_of = [&](const char* verb) {
    return nlohmann::json::parse(world::ctl({verb, "-o", "json", "--owner", "a", name_}).out);
  };
  EXPECT_TRUE(json_of("acquire").at("ttl_ms").is_null());
  for (const char* verb : {"check", "renew"}) EXPECT_TRUE(json_of(verb).at("left_ms").is_null()) << verb;
  EXPECT_TRUE(status()["holder"].at("left_ms").is_null());
  EXPECT_THAT(world::ctl({"status", name_}).out, testing::HasSubstr("no expiry"));
  break_hold();
  EXPECT_EQ(world::ctl({"acquire", "-n", name_}).code, 124);
  EXPECT_EQ(world::ctl({"release", "--owner", "a", name_}).code, 0);
  ASSERT_EQ(world::ctl({"acquire", "-n", "-t", "1m", "--owner", "a", name_}).code, 0);
  EXPECT_TRUE(status()["holder"].at("left_ms").is_number());
}

TEST_F(NamedOwner, ReleasesAllItsLocksWithoutAName) {
  const auto end = start(
                       "$L acquire --owner $N $N && $L acquire -s --owner $N $N-a,$N-b && "
                       "$L acquire -s --owner other $N-a")
                       .wait();
  ASSERT_EQ(end.code, 0) << end.err;
  EXPECT_EQ(world::ctl({"release", "--owner", name_, ""}).code, 2);
  EXPECT_EQ(world::ctl({"status", "--held", name_}).code, 0);
  EXPECT_EQ(world::ctl({"release", "--owner", name_}).code, 0);
  EXPECT_EQ(world::ctl({"status", "--held", name_}).code, 1);
  EXPECT_EQ(world::ctl({"status", "--held", name_ + "-b"}).code, 1);
  EXPECT_EQ(world::ctl({"check", "--owner", "other", name_ + "-a"}).code, 0);
  EXPECT_EQ(world::ctl({"release", "--owner", name_}).code, 1);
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

using StatusHeld = ScriptFixture;

TEST_F(StatusHeld, CountsABrokenHoldUntilItsHolderHasEnded) {
  const auto token = world::acquired(name_);
  ASSERT_EQ(world::ctl({"break", name_, "--token", token, "--reason", "test"}).code, 0);
  EXPECT_EQ(world::ctl({"status", "--held", name_}).code, 0);
  static_cast<void>(world::ctl({"release", name_, "--token", token}));
  EXPECT_EQ(world::ctl({"status", "--held", name_}).code, 1);
}

TEST_F(StatusHeld, IgnoresARecordAndReportsAnOutage) {
  ASSERT_EQ(world::ctl({"status", "--set", "done", name_}).code, 0);
  const auto free = world::ctl({"status", "--held", name_});
  EXPECT_EQ(free.code, 1);
  EXPECT_EQ(free.out + free.err, "");
  EXPECT_EQ(start("$L --endpoints " + testing_net::refusing_endpoint() + " --timeout 200ms status --held $N")
                .wait()
                .code,
            124);
}

TEST_F(NamedOwner, IsRefusedIfEmptyOrBesideATokenOrAProcess) {
  EXPECT_EQ(world::ctl({"acquire", "--owner", "", name_}).code, 2);
  EXPECT_EQ(world::ctl({"acquire", "--owner", "a", "--while-pid", "1", name_}).code, 2);
  EXPECT_EQ(world::ctl({"release", "--owner", "a", "--token", "1", name_}).code, 2);
  EXPECT_FALSE(is_held());
}

TEST_F(NamedOwner, RunsACommandOnlyUnderItsOwnHold) {
  const auto token = world::ctl({"acquire", "--owner", "pipeline", name_}).out;
  EXPECT_EQ(start("$L run -n --owner pipeline $N printenv LOCKD_TOKEN").wait().out, token);
  EXPECT_TRUE(is_held());
  EXPECT_EQ(start("$L run -n --owner other $N touch $F.ran").wait().code, 125);
  ASSERT_EQ(world::ctl({"release", "--owner", "pipeline", name_}).code, 0);
  EXPECT_EQ(start("$L run --owner pipeline $N touch $F.ran").wait().code, 125);
  EXPECT_FALSE(std::filesystem::exists(file_ + ".ran"));
}

TEST_F(NamedOwner, RunsACommandInTheModeOfItsHold) {
  for (const std::string mode : {"-s", "-S 2"}) {
    const auto end =
        start("$L acquire " + mode + " --owner a $N && $L run --owner a $N true && $L release --owner a $N")
            .wait();
    EXPECT_EQ(end.code, 0) << mode << ": " << end.err;
  }
}

TEST_F(NamedOwner, DoesNotEnterTheHoldOfAnInheritedToken) {
  const auto end = start(
                       "export LOCKD_TOKEN=$($L acquire -S 2 --owner a $N); "
                       "for host in b c; do $L -q acquire -n -S 2 --owner $host $N >/dev/null; echo $?; done")
                       .wait();
  EXPECT_EQ(end.out, "0\n124\n") << end.err;
}

TEST_F(NamedOwner, AppearsWhereverItsHolderDoes) {
  ASSERT_EQ(world::ctl({"acquire", "--owner", "web-7", name_}).code, 0);
  EXPECT_THAT(world::ctl({"acquire", "-n", name_}).err, testing::HasSubstr("web-7"));
  EXPECT_THAT(world::ctl({"audit", name_}).out, testing::HasSubstr("web-7"));
  EXPECT_THAT(world::ctl({"ls", "--owner", "web-7"}).out,
              testing::AllOf(testing::HasSubstr(name_), testing::HasSubstr("web-7")));
  EXPECT_THAT(world::ctl({"ls", "--owner", "web"}).out, testing::Not(testing::HasSubstr(name_)));
}

TEST_F(NamedOwner, IsToldWhichOptionsARepetitionIgnores) {
  EXPECT_EQ(world::ctl({"acquire", "--owner", "a", "--note", "first", "-t", "1h", name_}).err, "");
  EXPECT_THAT(world::ctl({"acquire", "--owner", "a", "--note", "second", "-t", "1m", name_}).err,
              testing::HasSubstr("has not applied --note, the shorter lease"));
  EXPECT_THAT(world::ctl({"acquire", "--owner", "a", "-t", "3d", name_}).err, testing::HasSubstr("ttl_max"));
}

TEST_F(NamedOwner, IsRenewedByTheLeaseOfItsAcquisition) {
  for (const std::string hold : {"--owner a", "--token $token"}) {
    const auto end = start("token=$($L acquire --owner a -t 10m $N); left() { $L -o json $1 $N " + hold +
                           " | grep -o '\"left_ms\":[0-9]*' | cut -d: -f2; }; "
                           "until [ $(left check) -lt 598000 ]; do sleep 0.1; done; before=$(left check); "
                           "[ $(left renew) -gt $before ] && $L release --owner a $N")
                         .wait();
    EXPECT_EQ(end.code, 0) << hold << ": " << end.err;
  }
}

}  // namespace
