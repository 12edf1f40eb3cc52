// `lockd recover` makes a new cluster of a surviving data folder.
#include "core/recovery/recovery.hpp"

#include <gtest/gtest.h>

#include "core/node/beginning.hpp"
#include "core/node/node.hpp"
#include "core/recovery/restore.hpp"

namespace node {
namespace {

raft::Recovered with_one_entry() {
  raft::Recovered found;
  found.hard_state.term = raft::Term(3);
  found.snapshot.configuration = raft::bootstrap(3, {"a:1", "b:2", "c:3"});
  found.entries.push_back({{raft::Index(1), raft::Term(3)}, {1'000}, raft::Noop{}});
  return found;
}

DataDirectory directory_of(std::uint64_t server, raft::Recovered log) {
  return {base::NodeId(server), "here:1", {{base::GroupId(0), std::move(log)}}};
}

TEST(Recovery, TakesTheNewestLogWhicheverServerContinues) {
  auto newer = with_one_entry();
  newer.hard_state.term = raft::Term(4);
  newer.entries.push_back({{raft::Index(2), raft::Term(4)}, {2'000}, raft::Noop{}});
  const auto remains = look_at({directory_of(2, with_one_entry()), directory_of(3, newer)});
  ASSERT_TRUE(remains.ok());
  EXPECT_EQ(remains->self, base::NodeId(2));
  EXPECT_EQ(remains->newest_log, base::NodeId(3));
  EXPECT_EQ(remains->state->stamp().ms, 2'000u);
  EXPECT_TRUE(remains->at_risk.empty());
  EXPECT_FALSE(remains->may_lack_settings);
}

TEST(Recovery, NamesTheServersThatCouldHaveCommittedMore) {
  const auto remains = look_at({directory_of(2, with_one_entry())});
  ASSERT_TRUE(remains.ok());
  ASSERT_EQ(remains->at_risk.size(), 1u);
  EXPECT_EQ(remains->at_risk[0].servers, std::vector({base::NodeId(1), base::NodeId(3)}));
  EXPECT_TRUE(remains->may_lack_settings);
}

TEST(Recovery, DoesNotAdviseADirectoryThatWasGiven) {
  const auto remains = look_at({directory_of(2, with_one_entry()), directory_of(3, {})});
  ASSERT_TRUE(remains.ok());
  EXPECT_EQ(remains->at_risk.at(0).servers, std::vector({base::NodeId(1)}));
}

// Counters restart only from level 2 on, so a log of level 1 must be raised.
TEST(Recovery, ContinuesAtTheNewestLevelBecauseItIsTheOnlyMember) {
  const auto remains = look_at({directory_of(2, with_one_entry())});
  ASSERT_TRUE(remains.ok());
  const auto write = refounding(remains.value(), next_epoch(remains->token), lock::Millis(0), "lost");
  ASSERT_EQ(write.entries.size(), 2u);
  EXPECT_EQ(base::get<raft::Configuration>(write.entries[0].payload).level, base::kLevelNewest);
  EXPECT_EQ(write.level, base::kLevelNewest);
}

TEST(Recovery, FailsForAServerThatNeverReceivedAnything) {
  const auto remains = look_at({directory_of(4, {})});
  ASSERT_FALSE(remains.ok());
  EXPECT_NE(remains.error().find("never received any of its data"), std::string::npos);
}

// The cluster of a backup may have had other groups, without names.
TEST(Restore, BeginsWithOneGroup) {
  lock::Machine machine;
  machine.apply({1'000}, {lock::AddGroup{.servers = {base::NodeId(1)}}});
  wire::BackupWriter writer;
  auto file = writer.begin({});
  for (const auto& part : beginning(machine, {}, 1'000).parts) file += writer.piece(part.bytes.view());
  file += writer.end();
  MemorySpool spool;
  BackupBuilder builder(&spool);
  ASSERT_TRUE(builder.feed(file));
  const auto backup = builder.finish();
  ASSERT_TRUE(backup.ok()) << backup.error();
  EXPECT_EQ(backup->machine.placement()->gone, base::GroupId(1));
  const auto restored = whole_state_of(backup.value(), spool);
  ASSERT_TRUE(restored.ok());
  EXPECT_EQ(restored->digest(), backup->machine.digest());
}

constexpr std::chrono::nanoseconds kSince2020 = std::chrono::hours(24 * 365 * 7);

TEST(Epoch, IsAnotherOneAtEachMomentAndAboveAllTokens) {
  using namespace std::chrono_literals;
  const lock::Token last(812);
  const auto first = epoch_at(last, kSince2020).value();
  EXPECT_GT(first, next_epoch(last));
  EXPECT_GE(epoch_at(last, kSince2020 + 1ms).value().value - first.value, 1'900u);
  EXPECT_GE(epoch_at(last, kSince2020 + 1s).value().value - first.value, 1'900'000u);
  // This covers what a restored cluster has issued in a second.
  EXPECT_GT(epoch_at(lock::Token(first.value + 1'000'000), kSince2020 + 1s).value().value,
            first.value + 1'000'000);
}

TEST(Recovery, BeginsItsLogBeyondThePositionsOfTheOldCluster) {
  const auto remains = look_at({directory_of(2, with_one_entry())});
  ASSERT_TRUE(remains.ok());
  const auto epoch = epoch_at({}, kSince2020).value();
  MemorySpool spool;
  raft::Write write;
  ASSERT_TRUE(write_restored(backup_of(*remains->state, spool), spool, first_snapshot(remains.value(), epoch),
                             refounding(remains.value(), epoch, lock::Millis(0), "lost"),
                             [&](raft::Write one) {
                               write = std::move(one);
                               return true;
                             }));
  ASSERT_FALSE(write.parts.empty());
  const auto first = write.parts.back().completes->at.index;
  EXPECT_GT(first.value, 1'000'000'000u);
  EXPECT_EQ(write.compact_to, first);
  EXPECT_EQ(write.entries.front().at.index, first.next());
}

TEST(FirstIndex, SkipsTheLostEntriesAndThoseOfAnEarlierRestore) {
  const auto at = [](int seconds) {
    return epoch_at({}, kSince2020 + std::chrono::seconds(seconds)).value().value;
  };
  const auto restored = first_index_of(at(0), 9);
  for (const auto last : {std::uint64_t{9}, restored + 9}) {
    EXPECT_GT(first_index_of(at(1), last), last + 1'000'000'000);
    EXPECT_GT(first_index_of(at(2), last), first_index_of(at(1), last) + 1'900);
  }
  EXPECT_EQ(first_index_of(0, 0), 1u);
  EXPECT_EQ(first_index_of(at(0), 0), restored);
}

TEST(FirstIndex, LeavesRoomInAPosition) {
  constexpr auto end = std::uint64_t{1} << lock::kIndexBits;
  EXPECT_LT(first_index_of(lock::kEpochMax.value - 1, 9), end - end / 4);
  EXPECT_EQ(first_index_of(lock::kEpochMax.value, end - 1'000), end - 999);
}

// With groups, 0.2.0 advanced a counter by 1,024 for each write.
TEST(Epoch, RisesWithTimeAlsoForABackupThatHasOutrunTheEpochOfItsRelease) {
  using namespace std::chrono_literals;
  const lock::Token outrun(static_cast<std::uint64_t>(std::chrono::nanoseconds(kSince2020 + 1h).count()) /
                           512);
  EXPECT_LT(epoch_at(outrun, kSince2020).value(), epoch_at(outrun, kSince2020 + 2h).value());
}

TEST(Epoch, IsAboveAllTokensAlsoByAClockThatIsWrong) {
  const lock::Token last(std::uint64_t{5} << 40);
  for (const auto wrong : {-kSince2020, std::chrono::nanoseconds(0), std::chrono::nanoseconds(4096)})
    EXPECT_GE(epoch_at(last, wrong).value(), next_epoch(last));
  EXPECT_NE(epoch_at(last, std::chrono::nanoseconds(4096)).value(),
            epoch_at(last, std::chrono::nanoseconds(8192)).value());
}

// Otherwise the log would hold a Recover that every replica refuses.
TEST(Epoch, IsRefusedWhereNoTokensAreLeft) {
  EXPECT_TRUE(epoch_at(lock::Token(1), std::chrono::hours(24 * 365 * 72)).ok());
  EXPECT_FALSE(epoch_at(lock::Token(1), std::chrono::hours(24 * 365 * 74)).ok());
  EXPECT_FALSE(epoch_at(lock::kEpochMax, kSince2020).ok());
}

}  // namespace
}  // namespace node
