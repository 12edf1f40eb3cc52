// `lockctl backup` receives the whole state as of its request, while the cluster keeps working.
#include <gtest/gtest.h>

#include "core/state/snapshot/image.hpp"
#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

constexpr node::SnapshotPolicy kSmallPieces{.piece_bytes = 100};

struct BackupTest : testing::Test {
  Servers servers{3, kSmallPieces};
  lock::SessionId session;
  std::uint64_t sequence = 0;

  BackupTest() {
    servers.elect(1);
    session = servers.open(1);
    for (int i = 0; i < 20; ++i) set("job" + std::to_string(i));
  }
  void set(const std::string& name) { servers.ask(1, set_status(session, ++sequence, name, "done")); }
  lock::Reply ask(std::uint64_t server, std::uint64_t index, const std::string& cursor) {
    const auto consistency = index == 0 ? lock::Consistency::linearizable : lock::Consistency::stale;
    return servers.ask(server, lock::Query(lock::GetBackup{index, cursor}), consistency);
  }
  // Reads all chunks, and calls `meanwhile` after each.
  base::Result<lock::Machine> take(
      std::uint64_t server, const std::function<void()>& meanwhile = [] {}) {
    lock::ImageReader reader{lock::Limits{}};
    lock::BackupPiece chunk;
    do {
      const auto reply = ask(server, chunk.source.index, chunk.next);
      if (!is<lock::BackupPiece>(reply)) return base::Error{lock::name_of(reply)};
      chunk = base::get<lock::BackupPiece>(reply);
      if (const auto fed = reader.feed(chunk.bytes.view()); !fed) return fed.failure();
      meanwhile();
    } while (!chunk.next.empty());
    return reader.finish();
  }
};

TEST_F(BackupTest, HoldsEverythingThatWasAcknowledgedAndNothingThatComesLater) {
  const auto digest = servers.at(1).node.machine().digest();
  const auto machine = take(1, [this] { set("later" + std::to_string(sequence)); });
  ASSERT_TRUE(machine.ok()) << machine.error();
  EXPECT_EQ(machine->digest(), digest);
  EXPECT_EQ(machine->records().size(), 20u);
}

TEST_F(BackupTest, IsTakenFromAFollowerAsWell) {
  const auto machine = take(2);
  ASSERT_TRUE(machine.ok()) << machine.error();
  EXPECT_EQ(machine->records().size(), 20u);
}

TEST_F(BackupTest, NamesItsSource) {
  const auto reply = ask(1, 0, "");
  ASSERT_TRUE(is<lock::BackupPiece>(reply));
  const auto& source = base::get<lock::BackupPiece>(reply).source;
  EXPECT_EQ(source.cluster, 77u);
  EXPECT_EQ(source.index, servers.at(1).node.applied().value);
  EXPECT_EQ(source.members.size(), 3u);
}

TEST_F(BackupTest, ExpiresAfterAMinuteWithoutARequest) {
  const auto first = base::get<lock::BackupPiece>(ask(1, 0, ""));
  servers.run(20s);
  EXPECT_TRUE(is<lock::BackupPiece>(ask(1, first.source.index, first.next)));
  servers.run(60s);
  const auto reply = ask(1, first.source.index, first.next);
  ASSERT_TRUE(is<lock::Refused>(reply));
  EXPECT_NE(base::get<lock::Refused>(reply).text().find("start the backup again"), std::string::npos);
}

TEST_F(BackupTest, RefusesAnInventedCursor) {
  const auto first = base::get<lock::BackupPiece>(ask(1, 0, ""));
  for (const std::string cursor : {"\x01", "\x02", "\x05", "\x07zzz", "\xFF", "nonsense"}) {
    EXPECT_TRUE(is<lock::Refused>(ask(1, first.source.index, cursor)));
  }
}

TEST_F(BackupTest, ManyAtOnceAreRefused) {
  for (int i = 0; i < 4; ++i) {
    EXPECT_TRUE(is<lock::BackupPiece>(ask(1, 0, "")));
    set("another" + std::to_string(i));
  }
  EXPECT_TRUE(is<lock::Refused>(ask(1, 0, "")));
}

TEST_F(BackupTest, ThatIsFinishedBlocksNoOther) {
  for (int i = 0; i < 8; ++i) {
    EXPECT_TRUE(take(1).ok()) << i;
    set("another" + std::to_string(i));
  }
}

TEST_F(BackupTest, IsWholeAndHasTheLevelOfTheCluster) {
  lock::Acquire request{{{"x", lock::Exclusive{}}}, false, lock::Millis(600'000), ""};
  request.terms.origin = base::Bytes("script");
  const lock::Command command = lock::Sequenced{session, lock::Sequence(++sequence), {}, request};
  ASSERT_TRUE(is<lock::Granted>(servers.ask(1, command)));
  for (const auto level : {base::kLevelBaseline, base::kLevelNewest}) {
    for (const std::uint64_t id : {1, 2, 3}) servers.announce(id, node::Announcement{level, false, ""});
    servers.run(1s);
    const auto machine = take(1);
    ASSERT_TRUE(machine.ok()) << machine.error();
    EXPECT_EQ(machine->level(), level);
    EXPECT_EQ(machine->digest(), servers.at(1).node.machine().digest());
    EXPECT_EQ(machine->holds().begin()->second.entries,
              servers.at(1).node.machine().holds().begin()->second.entries);
  }
}

TEST_F(BackupTest, NeedsTheRightToAdminister) {
  const lock::Identity root{"root", {}}, ci{"ci", {}};
  const auto asked_by = [&](const lock::Identity& by, lock::Request request) {
    return servers.ask(1, std::move(request), lock::Consistency::linearizable, by);
  };
  const std::vector<lock::PolicyChange> rules = {
      lock::Allow{"root", "*", {lock::Right::administer}},
      lock::Allow{"ci", "*", {lock::Right::see, lock::Right::lock}}};
  ASSERT_TRUE(is<lock::PolicyChanged>(asked_by(root, lock::Admin(lock::ChangePolicy{rules, {}}))));
  EXPECT_TRUE(is<lock::Refused>(asked_by(ci, lock::Query(lock::GetBackup{}))));
  EXPECT_TRUE(is<lock::BackupPiece>(asked_by(root, lock::Query(lock::GetBackup{}))));
}

}  // namespace
}  // namespace node_test
