// Moves and maps that are larger than a frame.
#include "core/state/types/group_message.hpp"
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

struct LargeState : RemoteGroup {
  LargeState() : RemoteGroup([](node::Config& config) { config.snapshots.keep_entries = 1; }) {
    add_group();
    reply_to(1, lock::Admin(lock::Configure{{{"names_per_request", 256}, {"value_bytes", 500'000}}}));
    session = open_near(1, "z");
  }

  lock::Reply send(const lock::Operation& operation) {
    return reply_to(1, sequenced(session, ++sequence, operation));
  }
  // Holds "z" shared, together with names whose records have that many bytes in all.
  void tie_records_to_z(std::size_t bytes) {
    lock::Acquire acquire{{{"z", lock::Shared{}}}, true, std::nullopt, ""};
    for (std::size_t i = 0; i < bytes / 500'000; ++i) {
      acquire.locks.push_back({"z/" + std::to_string(i)});
      const lock::SetStatus set{acquire.locks.back().name, "ready", {}, std::string(500'000, 'x'), {}, {}};
      ASSERT_THAT(send(set), is_a<lock::StatusSet>());
    }
    ASSERT_THAT(send(acquire), is_a<lock::Granted>());
  }
  lock::Reply acquire_with_a(const std::string& name) {
    const auto other = open_near(4, "a");
    const lock::Acquire both{{{"a", lock::Shared{}}, {name, lock::Shared{}}}, true, std::nullopt, ""};
    return reply_to(4, sequenced(other, 1, both));
  }
  // Holds 250 long names, whose move adds 130 KB to the map. Returns the first.
  std::string hold_long_names(int round) {
    lock::Acquire acquire;
    for (int i = 0; i < 250; ++i) {
      const auto name = "z/" + std::string(240, 'x') + "/" + std::to_string(round * 250 + i);
      acquire.locks.push_back({name, lock::Shared{}});
    }
    send(acquire);
    return acquire.locks[0].name;
  }
  void grow_map_past_a_frame() {
    for (int round = 0; round < 36; ++round)
      propose(GroupId(1), lock::MoveNames{lock::only(hold_long_names(round)), GroupId(0)});
    // A server that was away needs the snapshot then.
    ASSERT_THAT(reply_to(1, lock::Admin(lock::TakeSnapshot{})), is_a<lock::SnapshotTaken>());
  }
  // Adds that many bytes of ranges, as if another group had reported them.
  void fill_map(int bytes) {
    lock::RangeImported arrived{{}, GroupId(0), 1'000};
    for (int i = 0; i < bytes / 2'080; ++i)
      arrived.names.push_back(lock::only("b/" + std::to_string(i) + std::string(1'024, 'x')));
    propose(GroupId(0),
            lock::ReceiveMessages{
                GroupId(7), 1, {std::make_shared<const lock::GroupMessage>(lock::GroupMessage{arrived})}});
  }

  lock::SessionId session;
  std::uint64_t sequence = 0;
};

TEST_F(LargeState, AMoveThatFitsAFrameIsMade) {
  tie_records_to_z(8'000'000);
  EXPECT_THAT(acquire_with_a("z"), is_a<lock::Granted>());
  EXPECT_EQ(machine(5, 0).records().size(), 16u);
}

TEST_F(LargeState, ALargerMoveIsRefusedAndTheNamesStay) {
  tie_records_to_z(9'000'000);
  EXPECT_THAT(acquire_with_a("z"), is_refused_with("cannot be moved now"));
  EXPECT_THAT(reply_to(4, lock::Admin(lock::MoveNames{{}, GroupId(0)})),
              is_refused_with("the limit is 8188 KiB"));
  EXPECT_EQ(machine(1, 1).records().size(), 18u);
}

TEST_F(LargeState, IsRefusedAtTheSwitchOfAMoveThatTwoRequestsWaitFor) {
  ASSERT_THAT(put_keys(session, sequence, 600), is_a<lock::Committed>());
  ASSERT_THAT(reply_to(1, lock::Admin(lock::MoveNames{{"k", ""}, GroupId(1)})), is_a<lock::NamesMoved>());
  tie_records_to_z(9'000'000);
  const lock::Admin move = lock::MoveNames{{}, GroupId(0)};
  const auto one = begin(1, move), other = begin(1, move);
  cluster.run(500ms);
  for (const auto call : {one, other})
    EXPECT_THAT(replies_of(1, call), testing::ElementsAre(is_refused_with("the limit is")));
  cluster.run(4s);
  EXPECT_EQ(machine(1, 1).records().size(), 18u);
  EXPECT_EQ(machine(1, 1).keys().size(), 600u);
  EXPECT_TRUE(machine(1, 0).keys().empty());
}

// 0.2.0 left such messages behind: it applied the move, and aborted when it sent the names.
TEST_F(LargeState, ALargerMoveThatIsInTheLogAlreadyArrives) {
  tie_records_to_z(9'000'000);
  lock::Machine source = machine(1, 1);
  source.apply(source.stamp(), {lock::MoveNames{lock::only("z"), GroupId(0)}});
  const auto& outbox = source.placement()->outboxes.at(GroupId(0));
  propose(GroupId(0), lock::ReceiveMessages{GroupId(1), outbox.last, {outbox.waiting.back()}});
  EXPECT_EQ(machine(5, 0).records().size(), 18u);
}

// A copy stalls the servers as long as the first one did, which can cost the sender its leadership again.
TEST_F(LargeState, IsSentOnceThoughTheReplyIsLost) {
  reply_to(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(1)}));
  tie_records_to_z(2'000'000);
  std::size_t large = 0;
  cluster.is_lost = [&](NodeId to, const std::string& frame) {
    if (frame.size() > 2'000'000 && to == NodeId(1)) cluster.cut_for_relays = {{1, 2}};
    large += frame.size() > 2'000'000 ? 1 : 0;
    return false;
  };
  begin(2, lock::Admin(lock::MoveNames{lock::only("z"), GroupId(0)}));
  cluster.run(3s);
  cluster.cut_for_relays.clear();
  cluster.run(3s);
  cluster.is_lost = {};
  EXPECT_TRUE(machine(2, 1).placement()->outboxes.at(GroupId(0)).waiting.empty());
  EXPECT_EQ(large, 1 + 4u) << "to the first group's leader, and from there to each follower";
}

TEST_F(LargeState, MessagesToAGroupThatWasAwayArriveWhateverTheirSum) {
  std::vector<lock::PolicyChange> changes;
  for (int i = 0; i < 1'500; ++i)
    changes.push_back(lock::JoinGroup{"team", std::string(120, 'x') + std::to_string(i)});
  ASSERT_THAT(reply_to(1, lock::Admin(lock::ChangePolicy{changes})), is_a<lock::PolicyChanged>());
  const auto before = machine(1, 1).placement()->received.at(GroupId(0));
  // Of 64 changes in one entry, only the first and the last are sent.
  for (int i = 0; i < 64; ++i) begin(1, lock::Admin(lock::Configure{}));
  std::size_t largest = 0;
  cluster.is_lost = [&](NodeId, const std::string& frame) {
    return largest = std::max(largest, frame.size()), false;
  };
  cluster.run(1s);
  cluster.is_lost = {};
  EXPECT_EQ(machine(2, 1).placement()->received.at(GroupId(0)), before + 2);
  EXPECT_LE(largest, wire::kPayloadBytesMax);
}

TEST_F(LargeState, AServerCatchesUpWithAMapOfMoreThanAFrameAndABackupHasIt) {
  isolate(5);
  grow_map_past_a_frame();
  cluster.cut.clear();
  cluster.run(2s);
  EXPECT_EQ(machine(5, 0).map(), machine(1, 0).map());
  const auto piece = reply_to(1, lock::Query(lock::GetBackup{}));
  ASSERT_THAT(piece, is_a<lock::BackupPiece>());
  EXPECT_GT(base::get<lock::BackupPiece>(piece).bytes.size(), wire::kPayloadBytesMax);
}

TEST_F(LargeState, NoClientGrowsTheMapPastItsLimit) {
  EXPECT_THAT(acquire_with_a("y"), is_a<lock::Granted>());
  fill_map(32 << 20);
  EXPECT_THAT(acquire_with_a("z"), is_refused_with("the map of groups is full"));
  EXPECT_THAT(acquire_with_a("y"), is_a<lock::Granted>());
}

}  // namespace
}  // namespace host
