#include "sim/invariants/persist_before_send.hpp"

#include <gtest/gtest.h>

namespace check {
namespace {

using raft::Index;
using raft::NodeId;
using raft::Term;

raft::Entry entry_of(std::uint64_t index, std::uint64_t term) {
  return {{Index(index), Term(term)}, {}, raft::Noop{}};
}

raft::Recovered disk_with(std::uint64_t term, std::optional<NodeId> vote,
                          std::vector<raft::Entry> entries = {}) {
  return {{Term(term), vote}, {{}, {}, raft::bootstrap(3)}, std::move(entries), {}};
}

// Returns server 1 of three with two entries of term 2 in memory. Each test chooses its disk.
raft::Raft sender() {
  raft::Config config;
  config.self = NodeId(1);
  return {config, disk_with(2, NodeId(2), {entry_of(1, 2), entry_of(2, 2)}), raft::Instant{}};
}

std::string missing_for(const raft::Message& message, const raft::Recovered& disk) {
  return missing_promise(message, NodeId(2), sender(), disk).value_or("");
}

TEST(PersistBeforeSend, WantsTheVoteOnDiskBeforeItIsGranted) {
  EXPECT_EQ(missing_for(raft::VoteGranted{Term(2)}, disk_with(2, NodeId(2))), "");
  EXPECT_EQ(missing_for(raft::VoteGranted{Term(2)}, disk_with(3, {})), "");
  EXPECT_EQ(missing_for(raft::VoteGranted{Term(2)}, disk_with(1, NodeId(2))), "term 2; the disk has term 1");
  EXPECT_EQ(missing_for(raft::VoteGranted{Term(2)}, disk_with(2, NodeId(3))),
            "the vote for server 2 in term 2");
}

TEST(PersistBeforeSend, WantsACandidatesVoteForItselfOnDisk) {
  EXPECT_EQ(missing_for(raft::RequestVote{Term(2), {}}, disk_with(2, NodeId(1))), "");
  EXPECT_NE(missing_for(raft::RequestVote{Term(2), {}}, disk_with(2, NodeId(2))), "");
}

TEST(PersistBeforeSend, WantsAcknowledgedEntriesOnDiskAsTheyAreInTheLog) {
  const raft::AppendAccepted accepted{Term(2), Index(2)};
  EXPECT_EQ(missing_for(accepted, disk_with(2, {}, {entry_of(1, 2), entry_of(2, 2)})), "");
  EXPECT_EQ(missing_for(accepted, disk_with(2, {}, {entry_of(1, 2)})), "the entry at index 2");
  EXPECT_EQ(missing_for(accepted, disk_with(2, {}, {entry_of(1, 1), entry_of(2, 1)})),
            "the entry at index 2");
}

TEST(PersistBeforeSend, LetsAHeartbeatBeAnsweredWithWhatIsDurable) {
  const auto kept = disk_with(2, {}, {entry_of(1, 2)});
  EXPECT_EQ(missing_for(raft::HeartbeatReply{Term(2), raft::Round(1), Index(2), Index(1)}, kept), "");
  EXPECT_NE(missing_for(raft::HeartbeatReply{Term(2), raft::Round(1), Index(2), Index(2)}, kept), "");
}

TEST(PersistBeforeSend, TakesASnapshotForWhatItStandsFor) {
  auto kept = disk_with(2, {});
  kept.snapshot.at = {Index(2), Term(2)};
  EXPECT_EQ(missing_for(raft::AppendAccepted{Term(2), Index(2)}, kept), "");
  kept.snapshot.at = {Index(1), Term(2)};
  EXPECT_EQ(missing_for(raft::AppendAccepted{Term(2), Index(2)}, kept), "the entry at index 2");
}

TEST(PersistBeforeSend, WantsTheTermOfWhateverElseIsSent) {
  const raft::SnapshotMeta meta{{Index(1), Term(1)}, {}, raft::bootstrap(3)};
  const std::vector<raft::Message> messages = {
      raft::InstallSnapshot{Term(2), meta, 0, true, {}}, raft::PieceAccepted{Term(2), meta.at, 1},
      raft::TimeoutNow{Term(2)}, raft::ReadIndex{Term(2), raft::ReadId(1)},
      raft::ReadIndexAnswer{Term(2), raft::ReadId(1), Index(1)}};
  for (const auto& message : messages) {
    EXPECT_EQ(missing_for(message, disk_with(2, {})), "");
    EXPECT_EQ(missing_for(message, disk_with(1, {})), "term 2; the disk has term 1")
        << raft::name_of(message);
  }
}

TEST(PersistBeforeSend, WantsNothingForAPreVote) {
  EXPECT_EQ(missing_for(raft::PreVote{Term(9), {}}, {}), "");
  EXPECT_EQ(missing_for(raft::PreVoteGranted{Term(9)}, {}), "");
  EXPECT_NE(missing_for(raft::Heartbeat{Term(2), raft::Round(1), Index(0)}, {}), "");
}

}  // namespace
}  // namespace check
