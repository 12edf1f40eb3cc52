#include "sim/real/invented_faults.hpp"

#include <gmock/gmock.h>

#include "sim/real/copy_clients.hpp"
#include "sim/real/unsupported.hpp"

namespace real {
namespace {

sim::Scenario scenario_with(const std::string& keys) {
  return sim::parse_scenario(R"({"raftsim": 1, "name": "x", )" + keys + "}", "x.json").value();
}

TEST(InventedFaults, FollowFromTheSeedAndCanAllBeInjected) {
  const auto written = sized_for_copies(scenario_with(R"("expect": {"leases_lost": 0}, "timeline": [
      {"at": "1s", "do": "transfer"}, {"at": "2s", "do": "disk", "how": "slow", "select": "one", "for": "1s"}, {"at": "20s", "do": "heal"}])"),
                                        3);
  std::set<std::string> timelines;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const auto invented = with_invented_faults(written.value(), seed, /*pauses_clients=*/true);
    ASSERT_TRUE(invented.ok()) << invented.error();
    EXPECT_EQ(invented->text, with_invented_faults(written.value(), seed, /*pauses_clients=*/true)->text);
    timelines.insert(invented->text);
    EXPECT_EQ(invented->timeline.front().words, "transfer");
    EXPECT_EQ(invented->timeline_ends(), std::chrono::seconds(20));
    EXPECT_EQ(invented->bounds.size(), 1U);
    for (const auto& one : unplayed(invented.value(), false, false)) EXPECT_FALSE(one.weighs) << one.path;
  }
  EXPECT_EQ(timelines.size(), 10U);
}

TEST(InventedFaults, PauseNoClientWhoseWorkMustNotOverlap) {
  const auto written = sized_for_copies(scenario_with(R"("workload": [])"), 3).value();
  for (const bool pauses_clients : {false, true}) {
    const auto timeline = with_invented_faults(written, 1, pauses_clients).value().timeline;
    const auto pauses_client = [](const sim::Step& step) {
      return (step.words == "pause" || step.words == "suspend") &&
             (step.select.selector == sim::Selector::client ||
              step.select.selector == sim::Selector::event_client);
    };
    EXPECT_EQ(std::ranges::any_of(timeline, pauses_client), pauses_clients);
  }
}

TEST(CopyClients, AreTheExternalThenTheIdleAndThenNewOnes) {
  const auto written = scenario_with(R"("cluster": {"servers": 1, "clients": 3}, "workload": [
      {"program": "locks"}, {"program": "idle", "clients": [2]}, {"program": "external", "clients": [3]}])");
  EXPECT_THAT(copy_places(with_copies(written, 1)), testing::ElementsAre(3U));
  EXPECT_THAT(copy_places(with_copies(written, 3)), testing::ElementsAre(2U, 3U, 4U));
  EXPECT_FALSE(has_only_copies(with_copies(written, 3)));
}

}  // namespace
}  // namespace real
