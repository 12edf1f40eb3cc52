// After a restore no counter outruns the epoch of the next restore, however fast clients write.
#include "core/recovery/recovery.hpp"
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

struct RestoredCluster : RemoteGroup {
  RestoredCluster() {
    propose(GroupId(0), lock::Recover{epoch_now(), lock::Millis(0), "restored"});
    add_group();
  }

  std::uint64_t epoch_now() const {
    return node::epoch_at(lock::Token(1), std::chrono::hours(24 * 365 * 7) + (cluster.now - Instant()))
        .value()
        .value;
  }

  // Offers 50,000 writes a second for five seconds. Returns how many were committed.
  std::size_t flood() {
    const auto session = open_near(1, "a");
    lock::Transaction puts;
    for (int i = 0; i < 250; ++i) puts.writes.push_back(put_of(i, "new"));
    for (std::uint64_t sequence = 1; sequence <= 1'000; ++sequence) {
      begin(1, sequenced(session, sequence, puts));
      cluster.settle();
      if (sequence % 2 == 0) cluster.run(10ms);
      if (machine(1, 0).counters().revision.value >= epoch_now())
        return ADD_FAILURE() << "after " << sequence, 0;
    }
    return machine(1, 0).keys().at(key_at(0)).writes * 250;
  }
};

TEST_F(RestoredCluster, WithGroupsStaysBehindTheClockAndStillWritesQuickly) {
  EXPECT_GE(flood(), 5 * 29'000u);
}

TEST_F(RestoredCluster, ChargesNothingForRequestsOfUnknownSessions) {
  const auto session = open_near(1, "a");
  lock::Transaction puts;
  for (int i = 0; i < 250; ++i) puts.writes.push_back(put_of(i, "new"));
  for (int i = 0; i < 50; ++i) begin(1, sequenced(lock::SessionId(5), 1, puts));
  EXPECT_THAT(reply_to(1, sequenced(session, 1, puts)), is_a<lock::Committed>());
}

TEST_F(RemoteGroup, OfAClusterThatWasNeverRestoredIsNotPaced) {
  add_group();
  std::uint64_t sequence = 0;
  const auto session = open_near(1, "a");
  lock::Transaction puts;
  for (int i = 0; i < 250; ++i) puts.writes.push_back(put_of(i, "new"));
  while (sequence < 60) begin(1, sequenced(session, ++sequence, puts));
  cluster.settle();
  EXPECT_EQ(machine(1, 0).keys().at(key_at(0)).writes, 60u);
}

}  // namespace
}  // namespace host
