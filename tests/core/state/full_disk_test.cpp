// While a member's disk is full, no replica's state grows.
#include <gtest/gtest.h>

#include "world.hpp"

namespace lock {
namespace {

Once run_of(const std::string& name) {
  Once request;
  request.name = name;
  return request;
}

class FullDisk : public testing::Test {
 protected:
  void fill(std::vector<base::NodeId> members) { world.apply(FullDisks{std::move(members)}); }
  Reply set(const std::string& name, const std::string& value) {
    return world.ask(session, SetStatus{name, "done", {}, value, {}, {}});
  }

  World world;
  SessionId session = world.open();
};

TEST_F(FullDisk, RefusesWhatGrowsAndSaysWhoseDiskIsFull) {
  fill({base::NodeId(2)});
  EXPECT_EQ(base::get<Refused>(world.ask(session, try_for("a"))).text(),
            "the disk of server 2 is full: new locks and writes are refused until space is freed; "
            "existing holds can still be renewed and released");
  EXPECT_THAT(set("a", ""), is<Refused>());
  EXPECT_THAT(world.ask(session, run_of("a")), is<Refused>());
  fill({});
  EXPECT_THAT(set("a", ""), is<StatusSet>());
}

TEST_F(FullDisk, LetsHoldersRenewAndReleaseAndOthersGetWhatIsFree) {
  const auto token = world.take(session, "a");
  const auto detached = world.take_detached(session, "b", Millis(1'000));
  const auto other = world.open();
  const auto waits = world.ask(other, wait_for("a"));
  EXPECT_THAT(waits, is<Queued>());
  fill({base::NodeId(1), base::NodeId(3)});
  EXPECT_THAT(world.ask(session, Renew{"b", detached, Millis(5'000)}), is<Renewed>());
  EXPECT_THAT(world.ask(session, Release{"a", token}), is<Released>());
  EXPECT_TRUE(world.has(other));
}

TEST_F(FullDisk, LetsRecordsShrinkAndReportsOutcomes) {
  set("a", "xxx");
  const auto run = base::get<Granted>(world.ask(session, run_of("b")));
  fill({base::NodeId(2)});
  EXPECT_THAT(set("a", "yyyy"), is<Refused>());
  EXPECT_THAT(set("a", "yyy"), is<StatusSet>());
  EXPECT_THAT(world.ask(session, FinishOnce{"b", run.token, 0, {}, false}), is<OnceFinished>());
  EXPECT_THAT(world.ask(session, run_of("b")), is<OnceEnded>());
  EXPECT_THAT(world.ask(session, ClearStatus{"a", {}}), is<StatusCleared>());
}

}  // namespace
}  // namespace lock
