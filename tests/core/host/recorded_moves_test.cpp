#include "core/state/snapshot/image.hpp"
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// The first group has 2,000 keys, which take four steps to copy.
struct RecordedMoves : RemoteGroup {
  RecordedMoves() {
    add_group();
    session = open_near(1, "a");
    put_keys(session, sequence, kKeys);
  }
  // Group 1 loses its majority once it has received the first copies.
  std::uint64_t begin_and_stop_destination() {
    const auto call = begin(1, lock::Admin(lock::MoveNames{lock::key_scope(), GroupId(1)}));
    while (machine(1, 1).keys().empty() && cluster.step()) continue;
    stop_group();
    return call;
  }
  lock::Reply write(std::vector<lock::KeyWrite> writes) {
    return reply_to(1, sequenced(session, ++sequence, lock::Transaction{{}, {}, std::move(writes)}));
  }
  std::vector<lock::MoveView> moves() { return expect<lock::Groups>(lock::Query(lock::GetGroups{})).moves; }

  static constexpr int kKeys = 2'000;
  lock::SessionId session;
  std::uint64_t sequence = 0;
};

TEST_F(RecordedMoves, LeaveAllKeysInServiceWhileTheDestinationIsDown) {
  begin_and_stop_destination();
  EXPECT_THAT(write({put_of(0, "new"), put_of(kKeys - 1, "new")}), is_a<lock::Committed>());
  const auto shown = moves();
  ASSERT_EQ(shown.size(), 1u);
  EXPECT_EQ(shown[0].phase, "copying");
  EXPECT_GT(shown[0].copied, 0u);
  EXPECT_EQ(shown[0].from, GroupId(0));
}

TEST_F(RecordedMoves, CarryTheChangesOfKeysThatWereCopiedAlready) {
  const auto call = begin_and_stop_destination();
  write({put_of(0, "new"), lock::EraseKey{key_at(1)}});
  heal();
  EXPECT_THAT(replies_of(1, call), ElementsAre(is_a<lock::NamesMoved>()));
  EXPECT_TRUE(machine(1, 0).keys().empty());
  EXPECT_EQ(machine(1, 1).keys().size(), kKeys - 1u);
  EXPECT_EQ(machine(1, 1).keys().at(key_at(0)).value.view(), "new");
}

TEST_F(RecordedMoves, ContinueWithoutTheirClientAndTheirLeader) {
  const auto call = begin_and_stop_destination();
  cluster.at(1).host->client_gone(ConnectionId(100 + call));
  cluster.cut.clear();
  isolate(1);
  cluster.run(10s);
  EXPECT_EQ(machine(2, 1).keys().size(), std::size_t{kKeys});
  EXPECT_TRUE(machine(2, 0).keys().empty());
  EXPECT_THAT(machine(2, 0).map().moves, IsEmpty());
}

TEST_F(RecordedMoves, AreJoinedByARepeatedRequest) {
  begin_and_stop_destination();
  const auto again = begin(1, lock::Admin(lock::MoveNames{lock::key_scope(), GroupId(1)}));
  EXPECT_EQ(moves().size(), 1u);
  heal();
  EXPECT_THAT(replies_of(1, again), ElementsAre(is_a<lock::NamesMoved>()));
}

TEST_F(RecordedMoves, LeaveNoTraceWhenTheyAreAborted) {
  const auto call = begin_and_stop_destination();
  expect<lock::MapChanged>(lock::Admin(lock::ChangeMap{lock::AbortMove{moves().at(0).id}}));
  EXPECT_THAT(replies_of(1, call), ElementsAre(is_refused_with("was aborted")));
  heal();
  EXPECT_EQ(machine(1, 0).keys().size(), std::size_t{kKeys});
  EXPECT_TRUE(machine(1, 1).keys().empty());
  EXPECT_THAT(moves(), IsEmpty());
}

TEST_F(RecordedMoves, KeepTheirCopiesOutOfBackups) {
  begin_and_stop_destination();
  for (const std::uint64_t group : {0, 1}) {
    lock::ImageReader reader(lock::Limits{});
    const auto image = lock::Image::of_backup(machine(1, group));
    ASSERT_TRUE(reader.feed(image.piece({}, 1u << 24).bytes).ok());
    EXPECT_EQ(reader.finish().value().keys().size(), group == 0 ? kKeys : 0u);
  }
}

TEST_F(RecordedMoves, CarryOnlyTheSessionsThatHaveUsedTheirNames) {
  const auto involved = open_near(1, "b"), other = open_near(1, "c");
  for (const std::uint64_t number : {1, 2}) {
    reply_to(1, sequenced(involved, number, lock::ClearStatus{"b", {}}));
    reply_to(1, sequenced(other, number, lock::ClearStatus{"c", {}}));
  }
  move({"b", "c"}, 1);
  EXPECT_TRUE(machine(1, 1).sessions().contains(involved));
  EXPECT_FALSE(machine(1, 1).sessions().contains(other));
  EXPECT_THAT(reply_to(1, sequenced(involved, 1, lock::ClearStatus{"b", {}})), is_a<lock::StaleSequence>());
}

using KeyRanges = RecordedMoves;

TEST_F(KeyRanges, RefuseATransactionAcrossTheirBoundary) {
  move({lock::scoped(key_at(1'000)), lock::key_scope().end}, 1);
  EXPECT_THAT(write({put_of(1'000, "new"), put_of(1'001, "new")}), is_a<lock::Committed>());
  const auto reply = write({put_of(999, "new"), put_of(1'000, "newer")});
  EXPECT_EQ(base::get<lock::Refused>(reply).code, lock::Code::keys_in_several_groups);
  EXPECT_EQ(machine(1, 0).keys().at(key_at(999)).value.view(), "old");
  move(lock::key_scope(), 0);
  EXPECT_THAT(write({put_of(999, "new"), put_of(1'000, "newer")}), is_a<lock::Committed>());
}

TEST_F(KeyRanges, AreListedOneAfterAnother) {
  move(lock::scoped(lock::KeyRange{key_at(10), key_at(20)}), 1);
  std::vector<std::size_t> pages;
  lock::GetKeys query{{key_at(5), key_at(22)}};
  for (bool more = true; more;) {
    const auto page = expect<lock::Keys>(lock::Query(query));
    pages.push_back(page.keys.size());
    more = page.more;
    if (more) query.range.first = page.keys.back().key + '\0';
  }
  EXPECT_THAT(pages, ElementsAre(5, 10, 2));
}

TEST_F(KeyRanges, AreWatchedTogether) {
  move({lock::scoped(key_at(1'000)), lock::key_scope().end}, 1);
  const auto watch = begin(4, lock::Query(lock::Watch{std::string(lock::kKeyScope), {}}));
  cluster.run(100ms);
  write({put_of(0, "new")});
  write({put_of(1'999, "new")});
  EXPECT_THAT(seen(4, watch), ElementsAre("reset", lock::scoped(key_at(0)), lock::scoped(key_at(1'999))));
}

TEST_F(KeyRanges, AreSplitBySizeOnlyIfThePolicyAllowsIt) {
  const auto owners_with = [&](bool splits_keys) {
    expect<lock::MapChanged>(lock::Admin(lock::ChangeMap{lock::SetPlacementPolicy{
        .is_manual = false, .groups_max = 4, .splits_keys = splits_keys, .split_size = 1'500}}));
    cluster.run(10s);
    return machine(1, 0).map().directory.groups_of(lock::key_scope()).size();
  };
  EXPECT_EQ(owners_with(false), 1u);
  EXPECT_EQ(owners_with(true), 2u);
  EXPECT_NEAR(static_cast<double>(expect<lock::Groups>(lock::Query(lock::GetGroups{})).groups.back().records),
              1'000, 100);
}

}  // namespace
}  // namespace host
