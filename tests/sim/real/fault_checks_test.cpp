#include "sim/real/fault_checks.hpp"

#include <gmock/gmock.h>

namespace real {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Three servers and one client, whose faults are what the test says.
class FaultChecksTest : public testing::Test {
 protected:
  static constexpr sim::Place kClientPlace = 3;

  void isolate(sim::Place place) {
    for (sim::Place other = 0; other <= kClientPlace; ++other) cut_.insert({{place, other}, {other, place}});
  }
  void pass(sim::Duration time, sim::Duration step = milliseconds(100)) {
    for (const auto end = now_ + time; now_ < end;) checks_.observe(now_ += step);
  }
  // Returns the error, or an empty text.
  std::string report(sim::Place server, const LogEvent& event) {
    try {
      checks_.check_log(server, event, now_);
    } catch (const HarnessError& error) {
      return error.what();
    }
    return "";
  }

  const LogEvent elected_{.event = "leader_elected"};
  const LogEvent granted_{.event = "lock_granted", .lock = "a", .token = 7};
  std::set<std::pair<sim::Place, sim::Place>> cut_;
  std::set<sim::Place> paused_;
  sim::Duration delay_{0};
  sim::Time now_{0};
  FaultChecks checks_{3,
                      1,
                      {.is_up = [](sim::Place) { return true; },
                       .is_paused = [this](sim::Place place) { return paused_.contains(place); },
                       .is_cut =
                           [this](sim::Place from, sim::Place to) {
                             return cut_.contains({from, to});
                           },
                       .voters =
                           [](sim::Place) {
                             return std::vector<sim::Place>{0, 1, 2};
                           },
                       .least_delay = [this](sim::Place, sim::Place) { return delay_; },
                       .longest_delay = [this] { return delay_; }}};
};

TEST_F(FaultChecksTest, OnlyTheMajorityMayElectALeader) {
  isolate(0);
  pass(seconds(2));
  EXPECT_EQ(report(1, elected_), "");
  EXPECT_EQ(report(0, elected_),
            "server 1 was elected at 2s, although it had been cut off from a majority for 2s");
  cut_.clear();
  pass(milliseconds(100));
  EXPECT_EQ(report(0, elected_), "");
}

TEST_F(FaultChecksTest, VotesMayStillBeOnTheirWay) {
  isolate(0);
  pass(FaultChecks::kProcessingTimeMax);
  EXPECT_EQ(report(0, elected_), "");
  delay_ = seconds(1);
  pass(seconds(1));
  EXPECT_EQ(report(0, elected_), "");
  pass(milliseconds(100));
  EXPECT_NE(report(0, elected_), "");
}

TEST_F(FaultChecksTest, TimeInWhichTheMachineStoodStillDoesNotCount) {
  isolate(0);
  pass(seconds(20), seconds(10));
  EXPECT_EQ(report(0, elected_), "");
}

TEST_F(FaultChecksTest, AGrantNeedsALeaderThatReachesTheServer) {
  cut_ = {{0, 1}, {0, 2}};
  pass(seconds(2));
  EXPECT_EQ(report(0, {.event = "lock_granted", .token = 6}), "");
  isolate(0);
  pass(seconds(2));
  EXPECT_EQ(report(0, {.event = "lock_granted", .token = 6}), "") << "it is old";
  EXPECT_THAT(report(0, granted_), testing::HasSubstr("server 1 granted a"));
}

TEST_F(FaultChecksTest, APausedServerReportsNothingUntilItResumes) {
  isolate(0);
  paused_ = {0};
  pass(seconds(2));
  EXPECT_THAT(report(0, granted_), testing::HasSubstr("had been paused"));
  paused_.clear();
  pass(milliseconds(100));
  EXPECT_EQ(report(0, elected_), "") << "its socket may have held the votes";
}

TEST_F(FaultChecksTest, ASilencedClientCompletesNoRequest) {
  pass(seconds(1));
  isolate(kClientPlace);
  pass(seconds(2));
  cut_.clear();
  pass(seconds(1));
  paused_ = {kClientPlace};
  pass(seconds(2));
  const auto grant = [&](int requested, int received) {
    checks_.check_grant(kClientPlace, "a", milliseconds(requested), milliseconds(received));
  };
  EXPECT_THROW(grant(1500, 1600), HarnessError);
  EXPECT_THROW(grant(4500, 4600), HarnessError);
  EXPECT_NO_THROW(grant(900, 1600));
  EXPECT_NO_THROW(grant(2900, 3200));
}

TEST_F(FaultChecksTest, ADelayedClientIsNoFasterThanItsDelay) {
  delay_ = milliseconds(500);
  pass(seconds(2));
  EXPECT_THROW(checks_.check_grant(kClientPlace, "a", seconds(1), milliseconds(1499)), HarnessError);
  EXPECT_NO_THROW(checks_.check_grant(kClientPlace, "a", seconds(1), milliseconds(1500)));
}

}  // namespace
}  // namespace real
