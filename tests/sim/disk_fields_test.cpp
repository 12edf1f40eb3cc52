#include "sim/scenario/disk_fields.hpp"

#include <gtest/gtest.h>

namespace sim {
namespace {

base::Result<Scenario> parsed(const std::string& more) {
  return parse_scenario(
      "{\"raftsim\": 1, \"name\": \"x\", \"workload\": [{\"program\": \"locks\"}], \"checks\": []" + more +
          "}",
      "s.json");
}
std::string disk_error(const std::string& more) {
  const auto scenario = parsed(more);
  return scenario.ok() ? "none" : scenario.error();
}
std::string with_disk_step(const std::string& step) {
  return ",\n\"timeline\": [{\"at\": \"1s\", \"do\": \"disk\", \"select\": \"one\", " + step + "}]";
}

TEST(DiskFields, AreReadAsPartsPerMillionAndBytes) {
  const auto scenario = parsed(
      ", \"cluster\": {\"store\": \"sqlite\"}, \"disk\": {\"torn\": 0.1, \"fsync_error\": 0.000001, "
      "\"full_at\": "
      "300000, \"budget\": \"none\"}");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  EXPECT_EQ(scenario->store, StoreKind::sqlite);
  EXPECT_EQ(scenario->disk.torn, 100'000u);
  EXPECT_EQ(scenario->disk.sync_error, 1u);
  EXPECT_EQ(scenario->disk.full_at, 300'000u);
  EXPECT_FALSE(scenario->disk.recoverable);
}

TEST(DiskFields, SayWhatNeedsFiles) {
  EXPECT_EQ(disk_error(",\n\"disk\": {\"torn\": 0.1}"),
            "s.json:2:18: disk.torn: requires \"store\": \"sqlite\", because writes to the memory store are "
            "atomic");
  EXPECT_EQ(disk_error(with_disk_step("\"how\": \"torn\", \"for\": \"1s\"")),
            "s.json:2:65: timeline[0].how: requires \"store\": \"sqlite\", because writes to the memory "
            "store are atomic");
}

TEST(DiskFields, NameTheNearestWayOfFailing) {
  EXPECT_EQ(disk_error(with_disk_step("\"how\": \"fail_sync\", \"for\": \"1s\"")),
            "s.json:2:65: timeline[0].how: unknown disk fault 'fail_sync', did you mean 'fail_syncs'?");
}

TEST(DiskFields, AskHowLongATroubleLastsButForRot) {
  EXPECT_EQ(disk_error(with_disk_step("\"how\": \"full\"")),
            "s.json:2:14: timeline[0]: 'for' is missing: a disk fault needs a duration");
  EXPECT_EQ(disk_error(with_disk_step("\"how\": \"rot\", \"for\": \"1s\"")),
            "s.json:2:79: timeline[0].for: 'for' is not allowed with 'rot', because corruption is permanent");
  EXPECT_EQ(disk_error(with_disk_step("\"how\": \"rot\"")), "none");
}

TEST(DiskFields, KeepThePowerWhereOnlyTheProcessCrashes) {
  const auto scenario = parsed(
      ", \"timeline\": [{\"at\": \"1s\", \"do\": \"crash\", \"what\": \"process\", \"select\": \"one\"}, "
      "{\"at\": "
      "\"2s\", \"do\": \"recover\"}]");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  EXPECT_TRUE(base::get<Crash>(scenario->timeline[0].action).process);
  EXPECT_TRUE(base::holds_alternative<Recovery>(scenario->timeline[1].action));
}

}  // namespace
}  // namespace sim
