// A step or workload entry that achieves nothing is reported with its reason.
#include <gmock/gmock.h>
#include <string>

#include "sim/world/world.hpp"

namespace sim {
namespace {

std::map<std::string, std::string> obstacles_of(const std::string& step,
                                                const std::string& more_workload = "",
                                                const std::string& cluster = "{}") {
  const auto scenario = parse_scenario(
      R"({"raftsim": 1, "name": "x", "checks": [], "cluster": )" + cluster + R"(, "timeline": [)" + step +
          R"(, {"at": "3s", "do": "heal"}], "workload": [{"program": "locks"})" + more_workload + "]}",
      "x.json");
  EXPECT_TRUE(scenario.ok()) << scenario.error();
  return run_seed(scenario.value(), 1).obstacles;
}

auto has_only(const char* label, const char* reason) {
  return testing::ElementsAre(testing::Pair(testing::StartsWith(label), testing::HasSubstr(reason)));
}

TEST(StepEffects, OfTheOperatorAreKnownOnlyWhenItHasActed) {
  EXPECT_THAT(obstacles_of(R"({"at": "1s", "do": "reconfigure", "change": "replace"})"),
              has_only("timeline[0] (reconfigure replace)", "cluster.joiners"));
  EXPECT_THAT(obstacles_of(R"({"at": "1s", "do": "reconfigure", "change": "remove"})"),
              has_only("timeline[0]", "fewer than 3 voters"));
  EXPECT_THAT(obstacles_of(R"({"at": "1s", "do": "transfer", "select": "leader"})"),
              has_only("timeline[0] (transfer)", "the leader already"));
  EXPECT_THAT(obstacles_of(R"({"at": "1s", "do": "reconfigure", "change": "remove", "least": 2})"),
              testing::IsEmpty());
}

TEST(StepEffects, IncludeARequestThatTheClusterDeclinesIfItCarriesOutAnotherOfTheKind) {
  const std::string restore = R"({"at": "400ms", "do": "backup"}, {"at": "800ms", "do": "restore"}, )";
  const std::string end_grace = R"({"at": "2s", "do": "end_grace"})";
  EXPECT_THAT(obstacles_of(end_grace), has_only("timeline[0]", "no grace period"));
  EXPECT_THAT(obstacles_of(restore + end_grace + "," + end_grace, "", R"({"servers": 1})"),
              testing::IsEmpty());

  const std::string refused = R"({"at": "0s", "do": "crash", "select": "server:1", "for": "2500ms"},
                                 {"at": "1s", "do": "transfer", "select": "server:1"})";
  EXPECT_THAT(obstacles_of(refused), has_only("timeline[1]", "refused"));
  EXPECT_THAT(
      obstacles_of(refused + R"(, {"at": "2s", "do": "transfer", "select": ["server:2", "server:3"]})"),
      testing::IsEmpty());
}

TEST(StepEffects, OfADiskFaultNeedAnOperationOfTheDisk) {
  EXPECT_THAT(
      obstacles_of(R"({"at": "1s", "do": "disk", "how": "fail_reads", "select": "one", "for": "1s"})"),
      has_only("timeline[0]", "no operation"));
  EXPECT_THAT(obstacles_of(R"({"at": "1s", "do": "disk", "how": "slow", "select": "one", "for": "1s"})"),
              testing::IsEmpty());
}

TEST(StepEffects, OfAWorkloadEntryNeedAClientWithAReply) {
  const std::string step = R"({"at": "1s", "do": "snapshot"})";
  EXPECT_THAT(obstacles_of(step, R"(, {"program": "status"})"),
              has_only("workload[0] (locks)", "later entries"));
  EXPECT_THAT(obstacles_of(step, R"(, {"clients": [2], "program": "status", "begin": "4s"})"),
              has_only("workload[1] (status)", "no reply"));
}

TEST(StepEffects, OfAWorkloadEntryThatWritesNeedAWriteThatIsNotRefused) {
  EXPECT_THAT(obstacles_of(R"({"at": "1s", "do": "snapshot"})",
                           R"(, {"clients": [3], "program": "detached", "lease": "2m"})",
                           R"({"limits": {"ttl_max": "1m"}})"),
              has_only("workload[1] (detached)", "refus"));
}

TEST(StepEffects, OfAnOldCopyNeedItToBePutBack) {
  EXPECT_THAT(
      obstacles_of(R"({"at": "1s", "do": "mistake", "how": "old_copy", "select": "leader", "for": "1s"})", "",
                   R"({"safe_start": true})"),
      has_only("timeline[0]", "not put back"));
}

TEST(StepEffects, OfAnUpgradeNeedAnotherProgram) {
  const std::string step = R"({"at": "1s", "do": "upgrade", "for": "100ms"})";
  EXPECT_THAT(obstacles_of(step, "", R"({"program": 7})"), has_only("timeline[0]", "that program already"));
  EXPECT_THAT(obstacles_of(step, "", R"({"program": 6})"), testing::IsEmpty());
}

TEST(StepEffects, OfAPermanentCrashIncludeAServerThatIsDownAlready) {
  EXPECT_THAT(obstacles_of(R"({"at": "1s", "do": "crash", "select": "server:1", "for": "1s"},
                              {"at": "1500ms", "do": "crash", "select": "server:1", "heal": "never"})"),
              testing::IsEmpty());
}

}  // namespace
}  // namespace sim
