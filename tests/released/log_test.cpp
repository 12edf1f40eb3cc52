// The effect of an entry never changes once it is released: servers of two versions run in one cluster, and
// any difference would make their states diverge. record_log wrote the files with the sources of the release
// that their folder names.
#include <fstream>
#include <gtest/gtest.h>
#include <set>
#include <sstream>

#include "core/state/snapshot/image.hpp"
#include "core/state/snapshot/message_codec.hpp"
#include "core/wire/codec.hpp"
#include "tests/released/command_log.hpp"

namespace released {
namespace {

std::vector<LogEntry> read_log(const std::string& release, base::GroupId group) {
  std::ifstream file(std::string(LOCKD_SOURCE_DIR) + "/tests/released/" + release + "/" + log_name(group),
                     std::ios::binary);
  std::stringstream bytes;
  bytes << file.rdbuf();
  auto log = decode(bytes.str());
  EXPECT_TRUE(log.ok()) << log.error();
  return log.ok() ? std::move(log).value() : std::vector<LogEntry>();
}

struct Release {
  const char* name;
  base::Level level;  // the newest level of the release
  std::uint64_t groups;
  // The number of kinds of commands and operations that the release knows.
  std::size_t commands;
  std::size_t operations;
};

class ReleasedLog : public testing::TestWithParam<Release> {
 protected:
  ReleasedLog() {
    for (base::GroupId group; group.value < GetParam().groups; group = group.next())
      logs_[group] = read_log(GetParam().name, group);
  }

  std::map<base::GroupId, std::vector<LogEntry>> logs_;
  const base::Level level_ = GetParam().level;
};

TEST_P(ReleasedLog, GivesTheStateTheAnswersAndTheSnapshotsThatItGave) {
  for (const auto& [group, log] : logs_) {
    SCOPED_TRACE(log_name(group));
    ASSERT_GE(log.size(), 3'000u / logs_.size());
    auto machine = initial_state(level_, group);
    for (std::size_t i = 0; i < log.size(); ++i) {
      const auto commands = wire::decode_commands(lock::kMessageCodec, log[i].commands, level_);
      ASSERT_TRUE(commands.ok()) << "entry " << i << ": " << commands.error();
      EXPECT_EQ(wire::encode(lock::kMessageCodec, commands.value(), level_), log[i].commands)
          << "entry " << i;
      const State after = apply(machine, log[i].stamp, commands.value());
      ASSERT_EQ(after.digest, log[i].after.digest) << "the state differs after entry " << i;
      ASSERT_EQ(after.answers, log[i].after.answers) << "an answer differs at entry " << i;
      ASSERT_EQ(after.snapshot, log[i].after.snapshot) << "the snapshot differs after entry " << i;
    }
  }
}

TEST_P(ReleasedLog, ResumesFromEachOfItsSnapshots) {
  for (const auto& [group, log] : logs_) {
    SCOPED_TRACE(log_name(group));
    ASSERT_FALSE(log.empty());
    auto machine = initial_state(level_, group);
    for (std::size_t i = 0; i < log.size(); ++i) {
      const auto commands = wire::decode_commands(lock::kMessageCodec, log[i].commands, level_);
      ASSERT_TRUE(commands.ok());
      machine.apply(log[i].stamp, commands.value());
      ASSERT_EQ(machine.digest(), log[i].after.digest) << "the state differs after entry " << i;
      if (i % 20 != 0) continue;
      lock::ImageReader reader{lock::Limits()};
      ASSERT_TRUE(reader.feed(snapshot_of(machine)).ok());
      auto opened = reader.finish();
      ASSERT_TRUE(opened.ok()) << "the snapshot after entry " << i << ": " << opened.error();
      machine = std::move(opened).value();
    }
  }
}

// A log that lacks one kind could not reveal a change in its effect.
TEST_P(ReleasedLog, HasEveryKindOfCommand) {
  std::set<std::size_t> commands;
  std::set<std::size_t> operations;
  for (const auto& [group, log] : logs_) {
    for (const auto& entry : log) {
      const auto decoded = wire::decode_commands(lock::kMessageCodec, entry.commands, level_);
      ASSERT_TRUE(decoded.ok());
      for (const auto& command : decoded.value()) {
        commands.insert(command.index());
        if (const auto* request = base::get_if<lock::Sequenced>(&command))
          operations.insert(request->operation.index());
      }
    }
  }
  EXPECT_EQ(commands.size(), GetParam().commands);
  EXPECT_EQ(operations.size(), GetParam().operations);
}

std::set<lock::Code> refusals_in(const std::string& release, base::Level level) {
  std::set<lock::Code> reached;
  for (base::GroupId group; group.value < 3; group = group.next()) {
    auto machine = initial_state(level, group);
    for (const auto& entry : read_log(release, group)) {
      const auto commands = wire::decode_commands(lock::kMessageCodec, entry.commands, level);
      if (!commands.ok()) return {};
      for (const auto& answer : machine.apply(entry.stamp, commands.value()).answers) {
        if (const auto* refused = base::get_if<lock::Refused>(&answer.reply)) reached.insert(refused->code);
      }
    }
  }
  return reached;
}

// A log that never reaches a refusal could not reveal a change in its condition. too_many_holders is
// left out, because it needs more holders than the log has entries.
TEST(FourthLevelLog, ReachesTheRefusalsOfItsLevel) {
  const auto reached = refusals_in("6609a03", base::Level(4));
  using enum lock::Code;
  for (const auto code : {bad_period_claim, bad_pause, job_paused, job_not_listed, period_forgotten,
                          period_is_running, quota_holders, entry_not_named, origin_too_long})
    EXPECT_TRUE(reached.contains(code)) << lock::name_of(code);
}

// Only clients report wait_delays_client and too_many_waits.
TEST(FifthLevelLog, ReachesTheRefusalsOfItsLevel) {
  const auto reached = refusals_in("a92921a", base::Level(5));
  using enum lock::Code;
  for (const auto code : {bad_owner, entry_has_owner})
    EXPECT_TRUE(reached.contains(code)) << lock::name_of(code);
}

INSTANTIATE_TEST_SUITE_P(Releases, ReleasedLog,
                         testing::Values(Release{"83c91c0", base::kLevelFirst, 1, 6, 11},
                                         Release{"c2c429b", base::Level(2), 3, 14, 12},
                                         Release{"c1d0e16", base::Level(3), 3, 19, 15},
                                         Release{"6609a03", base::Level(4), 3, 20, 16},
                                         Release{"a92921a", base::Level(5), 3, 20, 16},
                                         Release{"ec27239", base::Level(6), 3, 20, 16},
                                         Release{"0_8_0", base::Level(7), 3, 21, 16}),
                         [](const auto& release) { return std::string(release.param.name); });

}  // namespace
}  // namespace released
