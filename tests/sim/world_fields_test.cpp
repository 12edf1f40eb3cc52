#include "sim/scenario/world_fields.hpp"

#include <algorithm>
#include <gmock/gmock.h>

namespace sim {
namespace {

std::string with_world(const std::string& more) {
  return R"({"raftsim": 1, "name": "x", "workload": [{"program": "locks"}], "checks": [],
)" + more +
         "}";
}

base::Result<Scenario> parse(const std::string& more) {
  return parse_scenario(with_world(more), "s.json");
}

std::string world_error(const std::string& more) {
  const auto scenario = parse(more);
  return scenario.ok() ? "none" : scenario.error();
}

using testing::HasSubstr;

const std::string kZones =
    R"("cluster": {"servers": 3, "clients": 2, "zones": {"a": [1, "client:2"], "b": [2, 3]}}, )";

TEST(WorldFields, ReadsZonesAsPlaces) {
  const auto scenario =
      parse(kZones + R"("network": {"links": [{"from": "zone:a", "to": "any", "loss": 0.5}]})");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  ASSERT_EQ(scenario->links.size(), 1u);
  EXPECT_EQ(scenario->links[0].from, (std::vector<Place>{0, 4}));
  EXPECT_EQ(scenario->links[0].to.size(), 5u);
  EXPECT_FALSE(scenario->links[0].latency_ns);
}

std::string crash_of(const std::string& select) {
  return kZones + R"("timeline": [{"at": "1s", "do": "crash", "select": )" + select + "}]";
}

std::string cut_of(const std::string& links, const std::string& cluster = kZones) {
  return cluster + R"("timeline": [{"at": "1s", "do": "partition", "links": )" + links + "}]";
}

TEST(Machines, AreTheSameInLinksAsInSides) {
  const auto links = [](const std::string& listed) {
    return *listed_links(parse(cut_of(listed)).value().timeline.at(0).action);
  };
  EXPECT_EQ(links(R"([[1, 2], [3, "client:1"]])"), (Network::Cut{{0, 1}, {2, 3}}));
  EXPECT_EQ(links(R"([["client:any", "server:1"]])"), (Network::Cut{{3, 0}, {4, 0}}));
  EXPECT_EQ(links(R"([["zone:b", "server:any"]])"), (Network::Cut{{1, 0}, {2, 0}}));
  EXPECT_EQ(links(R"([["zone:b", "zone:b"]])"), (Network::Cut{{1, 2}, {2, 1}}));
  EXPECT_EQ(links(R"([["any", "any"]])").size(), 20u);
  EXPECT_THAT(world_error(cut_of("[[1, 1]]")), HasSubstr("between two machines"));
  EXPECT_THAT(world_error(cut_of("[[[1], [2]]]")), HasSubstr("or the number of a server, not an array"));
  EXPECT_THAT(world_error(cut_of("[[1, 4]]")), HasSubstr("expected an integer from 1 to 3"));
}

TEST(Machines, MakeALimitedNumberOfLinks) {
  const std::string large = R"("cluster": {"servers": 200, "clients": 1000}, )";
  EXPECT_EQ(world_error(cut_of(R"([["any", "any"]])", large)), "none");
  EXPECT_THAT(world_error(cut_of(R"([["any", "any"], ["any", "any"]])", large)), HasSubstr("more than 2000000 links"));
}

TEST(Machines, AreNumbersNamesOrZonesInAnyList) {
  EXPECT_EQ(parse(crash_of(R"([2, "zone:b", "client:1"])")).value().timeline.at(0).select.places,
            (std::vector<Place>{1, 2, 3}));
  EXPECT_EQ(parse(R"("network": {"links": [{"from": 2, "to": 3}]})").value().links.at(0).to, std::vector<Place>{2});
  EXPECT_THAT(world_error(crash_of(R"(["server:any"])")), HasSubstr("cannot be in an array"));
}

TEST(Machines, AreNotSuggestedInAFormThatIsRefused) {
  EXPECT_THAT(world_error(R"("disk": {"nodes": {"1": {"latency": "1s"}}})"),
              testing::EndsWith("expected one of: server:N, server:any, zone:Z"));
  const auto where = [](const std::string& client) {
    return world_error(kZones + R"("timeline": [{"do": "heal",
        "when": {"event": "lock_granted", "where": {"client": )" + client + "}}}]");
  };
  EXPECT_EQ(where("2"), "none");
  EXPECT_THAT(where("0"), HasSubstr("expected an integer from 1 to 2,"));
  EXPECT_THAT(where(R"("any")"), HasSubstr("omit this key"));
}

TEST(WorldFields, NamesTheNearestZone) {
  EXPECT_EQ(world_error(kZones + R"("network": {"links": [{"from": "zone:bb", "to": "any"}]})"),
            "s.json:2:119: network.links[0].from: unknown zone 'bb', did you mean 'b'?");
  EXPECT_NE(
      world_error(R"("network": {"links": [{"from": "zone:a", "to": "any"}]})").find("no zones are defined"),
      std::string::npos);
}

TEST(WorldFields, RefusesAPlaceThatIsNone) {
  EXPECT_NE(world_error(R"("network": {"links": [{"from": "sever:1", "to": "any"}]})")
                .find("did you mean 'server:N'?"),
            std::string::npos);
  EXPECT_NE(world_error(R"("network": {"links": [{"from": "server:4", "to": "any"}]})")
                .find("expected server:1 to server:3, not 'server:4'"),
            std::string::npos);
}

TEST(WorldFields, TurnsClockJumpsIntoStepsOfTheTimeline) {
  const auto scenario =
      parse(R"("clock": {"jumps": [{"rate": "2/m", "by": {"uniform": ["-1s", "1s"]}, "who": "clients"}]})");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  ASSERT_EQ(scenario->timeline.size(), 1u);
  EXPECT_EQ(scenario->timeline[0].select.selector, Selector::client);
  EXPECT_EQ(base::get<ClockJump>(scenario->timeline[0].action).by_ns.least(), -1'000'000'000);
  EXPECT_NE(world_error(R"("clock": {"jumps": {"rate": "2/m", "by": "-1s", "of": "monotonic"}})")
                .find("only jump forward"),
            std::string::npos);
}

TEST(WorldFields, GivesAMachineAClockOfItsOwn) {
  const auto scenario =
      parse(R"("clock": {"nodes": {"server:2": {"drift_ppm": 70}, "client:1": {"offset": "1h"}}})");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  EXPECT_EQ(scenario->own_clocks.at(1).drift_ppm->least(), 70);
  EXPECT_FALSE(scenario->own_clocks.at(1).offset_ns);
  EXPECT_TRUE(scenario->own_clocks.at(3).offset_ns);
}

TEST(TimelineFields, RefusesAPeerOfWhatIsNoMessage) {
  EXPECT_NE(
      world_error(R"("timeline": [{"when": {"event": "joint"}, "do": "crash", "select": "event.peer"}])")
          .find("this selector requires a 'when' trigger on a message, such as vote_granted, or on the "
                "start of a transfer"),
      std::string::npos);
  EXPECT_NE(
      world_error(R"("timeline": [{"at": "1s", "do": "crash", "select": "event.peer"}])").find("a message"),
      std::string::npos);
  EXPECT_TRUE(
      parse(R"("timeline": [{"when": {"event": "piece_sent"}, "do": "crash", "select": "event.peer"}])")
          .ok());
}

TEST(TimelineFields, AnUpgradeBeginsWithTheBaselineUnlessTheClusterSaysOtherwise) {
  const auto upgraded = parse(R"("timeline": [{"at": "1s", "do": "upgrade"}])");
  ASSERT_TRUE(upgraded.ok()) << upgraded.error();
  EXPECT_EQ(upgraded->program, InstalledProgram{base::kLevelBaseline});
  const auto back =
      parse(R"("cluster": {"program": 7}, "timeline": [{"at": "1s", "do": "upgrade", "program": 6}])");
  ASSERT_TRUE(back.ok()) << back.error();
  EXPECT_EQ(back->program.newest, base::kLevelNewest);
  EXPECT_NE(world_error(R"("timeline": [{"at": "1s", "do": "upgrade", "program": 8}])").find("from 6 to 7"),
            std::string::npos);
}

TEST(TimelineFields, AProgramBelowTheBaselineIsRefusedWithItsReplacement) {
  for (const char* fields : {R"("cluster": {"program": 1})", R"("cluster": {"program": 5})",
                             R"("timeline": [{"at": "1s", "do": "upgrade", "program": 2}])"})
    EXPECT_NE(world_error(fields).find("write 6 for lockd 0.7.0, or 7"), std::string::npos) << fields;
}

TEST(TimelineFields, OnlyAnOldLogStartsAtLevel1) {
  const auto is_at_first_level = [](const std::string& cluster) {
    return parse(R"("cluster": )" + cluster).value().starts_at_first_level();
  };
  EXPECT_TRUE(is_at_first_level(R"({"program": 6, "old_log": true})"));
  EXPECT_FALSE(is_at_first_level(R"({"program": 6, "hold_level": true})"));
  for (const char* fields : {R"("cluster": {"old_log": true})",
                             R"("cluster": {"program": 6, "old_log": true, "safe_start": true})"})
    EXPECT_NE(world_error(fields).find("needs servers of the older version"), std::string::npos) << fields;
  const auto redis = parse_scenario(R"({"raftsim": 1, "name": "x", "workload": [{"program": "redis"}],
      "cluster": {"program": 6, "old_log": true}})", "x.json");
  ASSERT_FALSE(redis.ok());
  EXPECT_NE(redis.error().find("allows only the workloads"), std::string::npos);
}

TEST(TimelineFields, AFaultThatIsNeverHealedHasNoEnd) {
  EXPECT_NE(world_error(
                R"("timeline": [{"at": "1s", "do": "crash", "select": "one", "heal": "never", "for": "1s"}])")
                .find("'for' cannot be combined with \"heal\": \"never\""),
            std::string::npos);
  const auto scenario =
      parse(R"("timeline": [{"at": "1s", "do": "pause", "select": "one", "heal": "never"}])");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  EXPECT_TRUE(scenario->timeline[0].forever);
}

TEST(TimelineFields, ARingNeedsNoSelectorAndASwizzleATime) {
  EXPECT_EQ(world_error(R"("timeline": [{"at": "1s", "do": "partition", "shape": "ring", "for": "1s"}])"),
            "none");
  EXPECT_NE(
      world_error(R"("timeline": [{"at": "1s", "do": "partition", "shape": "swizzle", "select": "one"}])")
          .find("'for' is missing"),
      std::string::npos);
  EXPECT_NE(world_error(R"("timeline": [{"at": "1s", "do": "partition", "shape": "split", "for": "1s"}])")
                .find("'select' is missing"),
            std::string::npos);
}

std::string workload_error(const std::string& workload) {
  const auto scenario = parse_scenario(
      R"({"raftsim": 1, "name": "x", "checks": [], "workload": [)" + workload + "]}", "s.json");
  return scenario.ok() ? "none" : scenario.error();
}

TEST(WorkloadFields, MixesOnlyWhatTheProgramDoes) {
  EXPECT_EQ(workload_error(R"({"program": "status", "mix": {"read": 1, "write": 2}})"), "none");
  EXPECT_NE(workload_error(R"({"program": "status", "mix": {"reed": 1}})").find("did you mean 'read'?"),
            std::string::npos);
  EXPECT_NE(workload_error(R"({"program": "upload", "mix": {"read": 1}})").find("does not take this key"),
            std::string::npos);
  EXPECT_NE(workload_error(R"({"program": "locks", "mix": {"try": 0}})").find("above 0"), std::string::npos);
}

TEST(WorkloadFields, TakesEitherAPauseOrARate) {
  EXPECT_EQ(workload_error(R"({"program": "locks", "rate": "10/s"})"), "none");
  EXPECT_NE(workload_error(R"({"program": "locks", "rate": "10/s", "pause": "1ms"})").find("either"),
            std::string::npos);
}

std::string step_error(const std::string& step) {
  return world_error(R"("timeline": [)" + step + "]");
}

TEST(TimelineFields, RefusesWhatAnEventNeverTells) {
  EXPECT_NE(step_error(R"({"at": "1s", "do": "crash", "select": "event.node"})")
                .find("timeline[0].select: this selector requires a 'when' trigger"),
            std::string::npos);
  const auto when = [](const std::string& event, const std::string& where, const std::string& select) {
    return step_error(R"({"when": {"event": ")" + event + R"(", "where": {)" + where +
                      R"(}}, "do": "pause", "for": "1s", "select": ")" + select + "\"}");
  };
  EXPECT_NE(when("leader_elected", R"("lock": "lock/1")", "leader")
                .find("where.lock: the event 'leader_elected' has no lock"),
            std::string::npos);
  EXPECT_NE(when("leader_elected", "", "event.client").find("the event 'leader_elected' has no client"),
            std::string::npos);
  EXPECT_NE(when("hold_ended", R"("reason": "broke")", "leader").find("did you mean 'broken'?"),
            std::string::npos);
  EXPECT_NE(when("lock_granted", R"("client": 9)", "leader").find("from 1 to 3, not 9"),
            std::string::npos);
  EXPECT_EQ(when("hold_ended", R"("reason": "broken", "client": 3, "server": "2")", "event.client"), "none");
}

}  // namespace
}  // namespace sim
