#include "sim/real/log_monitor.hpp"

#include <boost/asio/io_context.hpp>
#include <gmock/gmock.h>

namespace real {
namespace {

// No process is started.
class LogMonitorTest : public ::testing::Test {
 protected:
  LogMonitorTest() {
    run_.subscriber = [this](const sim::Happening& event) { published_.push_back(event.event); };
  }

  static sim::Scenario scenario() {
    return sim::parse_scenario(R"({"raftsim": 1, "name": "x", "cluster": {"servers": 3, "clients": 1},
        "workload": [{"program": "locks"}], "checks": [], "timeline": []})",
                               "s.json")
        .value();
  }
  static Time now() { return Time(0); }

  sim::RunContext run_{scenario(), 1, nullptr, nullptr};
  boost::asio::io_context io_;
  Network network_{io_, run_.queue, now, run_.coverage, run_.scenario, 4, run_.streams, {}};
  sim::History history_{run_.queue, run_.trace};
  sim::ObjectStore store_{run_.coverage};
  sim::Surroundings clients_{run_.queue, network_, history_, run_.coverage, store_, 3, {}, {}};
  Servers servers_{io_, network_, run_.scenario, run_.streams, {}, false, "", {}};
  CallRecords records_{run_.scenario, testing::TempDir()};
  LogMonitor monitor_{run_, clients_, servers_, records_, {}, now};
  std::vector<std::string> published_;
};

TEST_F(LogMonitorTest, TakesTheFirstGroupsHighestTermForTheLeader) {
  monitor_.on_event(1, {.event = "leader_elected", .term = 3});
  monitor_.on_event(0, {.event = "leader_elected", .term = 2});
  monitor_.on_event(2, {.event = "leader_elected", .group = 1, .term = 9});
  EXPECT_EQ(monitor_.leader(), 1u);
  monitor_.on_stopped(1);
  EXPECT_EQ(monitor_.leader(), 0u);
}

TEST_F(LogMonitorTest, PublishesALockEventOnceForAllReplicas) {
  const LogEvent ended{.event = "hold_ended", .group = 1, .lock = "a", .reason = "lease_expired", .token = 5};
  for (const Place place : {0u, 1u, 2u}) monitor_.on_event(place, ended);
  EXPECT_THAT(published_, testing::ElementsAre("hold_ended", "lease_ended"));
}

}  // namespace
}  // namespace real
