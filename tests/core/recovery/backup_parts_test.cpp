#include "core/recovery/backup_parts.hpp"

#include <gtest/gtest.h>

#include "core/state/snapshot/merge.hpp"
#include "tests/core/state/founding.hpp"

namespace node {
namespace {

// Each of two groups has a record: "a" is in the first, and "n" is in the other.
class BackupOfGroups : public testing::Test {
 protected:
  BackupOfGroups() : other_(lock::add_group(first_)) {
    first_.apply({}, {lock::OpenSession{lock::Millis(10'000), "test"}});
    std::uint64_t sequence = 0;
    for (const char* name : {"a", "n"}) {
      lock::SetStatus record;
      record.name = name;
      record.state = "done";
      first_.apply({}, {lock::Sequenced{lock::SessionId(1), lock::Sequence(++sequence), {}, record}});
    }
    move(first_, other_, {"m", ""});
  }

  static void move(lock::Machine& from, lock::Machine& to, const lock::KeyRange& names) {
    from.apply({}, {lock::MoveNames{names, to.placement()->self}});
    lock::deliver_messages(from, to);
  }
  static lock::BackupPiece piece_of(const lock::Machine& frozen, const std::string& cursor = {}) {
    auto chunk = lock::Image(frozen).piece(cursor, 50);
    lock::BackupPiece reply{{.index = 7, .members = {}, .version = {}},
                            base::Bytes(std::move(chunk.bytes)),
                            std::move(chunk.next),
                            frozen.shards().owned({})};
    for (const auto& [group, replicas] : frozen.map().groups) reply.others.push_back(group);
    return reply;
  }
  static std::optional<lock::Machine> backup_of(const lock::Machine& first, const lock::Machine& other) {
    return backup_over({first}, {other});
  }
  // Each group freezes its states one after the other, and then always the last.
  static std::optional<lock::Machine> backup_over(const std::vector<lock::Machine>& firsts,
                                                  const std::vector<lock::Machine>& others) {
    MemorySpool spool;
    BackupParts parts(piece_of(firsts.front()), spool);
    std::size_t frozen[] = {1, 0};
    while (const auto question = parts.next()) {
      if (parts.fruitless_rounds() > 3) return std::nullopt;
      const auto& states = question->group ? others : firsts;
      auto& count = frozen[question->group.value];
      if (question->index == 0) count = std::min(count + 1, states.size());
      parts.take(piece_of(states[count - 1], question->cursor));
    }
    lock::ImageReader reader{lock::Limits{}};
    EXPECT_TRUE(parts.finish([&](std::string_view chunk) { EXPECT_TRUE(reader.feed(chunk)); }));
    return reader.finish().value();
  }

  lock::Machine first_, other_;
};

TEST_F(BackupOfGroups, KeepsTheRemainingTtlOfARecordWhoseGroupHasAnotherClock) {
  other_.apply(other_.stamp() + lock::Millis(50), {});
  const auto all = backup_of(first_, other_);
  ASSERT_TRUE(all);
  all->check();
  const auto& name = other_.records().begin()->first;
  EXPECT_EQ(all->view(name, all->stamp()).record->left, other_.view(name, other_.stamp()).record->left);
}

TEST_F(BackupOfGroups, IsOneMachineWithAllNames) {
  const auto all = backup_of(first_, other_);
  ASSERT_TRUE(all);
  EXPECT_EQ(all->records().size(), 2u);
  EXPECT_EQ(all->shards().other_owner("n"), std::nullopt);
}

TEST_F(BackupOfGroups, HasTheAuditTrailsOfAll) {
  const auto opened = other_.apply({}, {lock::OpenSession{lock::Millis(10'000), "test"}});
  const auto session = base::get<lock::SessionOpened>(opened.answers.at(0).reply).session;
  other_.apply(
      {}, {lock::Sequenced{session, lock::Sequence(1), {}, lock::Acquire{{{"o"}}, true, std::nullopt, ""}}});
  const auto all = backup_of(first_, other_);
  ASSERT_TRUE(all);
  lock::GetAudit question;
  question.name = "o";
  EXPECT_EQ(all->audit(question, {}).entries.back().what, "granted");
}

TEST_F(BackupOfGroups, HasAuditEntriesAsOldAsTheirOwnGroupsClockMadeThem) {
  const auto opened = other_.apply({}, {lock::OpenSession{lock::Millis(10'000), "test"}});
  const auto session = base::get<lock::SessionOpened>(opened.answers.at(0).reply).session;
  other_.apply(
      lock::LogTime{1'000},
      {lock::Sequenced{session, lock::Sequence(1), {}, lock::Acquire{{{"o"}}, true, std::nullopt, ""}}});
  other_.apply(lock::LogTime{1'500}, {});
  first_.apply(lock::LogTime{9'000}, {});
  const auto all = backup_of(first_, other_);
  ASSERT_TRUE(all);
  const auto is_the_grant = [](const auto& its) {
    return its.second.record->what == lock::AuditWhat::granted;
  };
  const auto& entries = all->audit().entries();
  const auto grant = std::find_if(entries.begin(), entries.end(), is_the_grant);
  ASSERT_TRUE(grant != entries.end());
  EXPECT_EQ(grant->second.record->at.ms, 8'500u);
}

TEST_F(BackupOfGroups, HasAHoldOfAPoolThatHasMovedWithoutThePoolsFirstName) {
  lock::Acquire pool{{{"b"}, {"c"}}, true, std::nullopt, ""};
  pool.any = 1;
  for (const std::uint64_t id : {2, 3}) {
    first_.apply({}, {lock::OpenSession{lock::Millis(10'000), "test"}});
    first_.apply({}, {lock::Sequenced{lock::SessionId(id), lock::Sequence(1), {}, pool}});
  }
  move(first_, other_, lock::only("c"));
  const auto all = backup_of(first_, other_);
  ASSERT_TRUE(all);
  EXPECT_EQ(all->holds().size(), 2u);
}

// "o" is held by a session of the other group, and a session of the first waits for it.
class BackupOfARemoteSession : public BackupOfGroups {
 protected:
  BackupOfARemoteSession() {
    const auto opened = other_.apply({}, {lock::OpenSession{lock::Millis(10'000), "holder"}});
    holder_ = base::get<lock::SessionOpened>(opened.answers.at(0).reply).session;
    const lock::Acquire acquire{{{"o"}}, true, std::nullopt, ""};
    other_.apply({}, {lock::Sequenced{holder_, lock::Sequence(1), {}, acquire}});
    move(other_, first_, lock::only("o"));
    first_.apply({}, {lock::OpenSession{lock::Millis(60'000), "waiter"}});
    first_.apply({}, {lock::Sequenced{lock::SessionId(2), lock::Sequence(1), {}, acquire}});
  }
  static lock::SessionId holder_at(lock::Machine& machine, std::uint64_t ms) {
    machine.apply(lock::LogTime{ms}, {});
    machine.check();
    return machine.holds().size() == 1 ? machine.holds().begin()->second.acquirer : lock::SessionId();
  }

  lock::SessionId holder_;
};

TEST_F(BackupOfARemoteSession, KeepsItsHoldForAsLongAsItIsRenewed) {
  auto all = backup_of(first_, other_);
  ASSERT_TRUE(all);
  EXPECT_EQ(holder_at(*all, 9'000), holder_);
  all->apply(lock::LogTime{9'000}, {lock::KeepAlive{holder_}});
  EXPECT_EQ(holder_at(*all, 18'000), holder_);
  EXPECT_EQ(holder_at(*all, 19'000), lock::SessionId(2));
}

TEST_F(BackupOfARemoteSession, ThatItsOwningGroupHasEndedGrantsNothingBeforeTheNewClusterDoes) {
  other_.apply({}, {lock::CloseSession{holder_}});
  auto all = backup_of(first_, other_);
  ASSERT_TRUE(all);
  EXPECT_EQ(holder_at(*all, 0), holder_);
  EXPECT_EQ(holder_at(*all, 1), lock::SessionId(2));
}

TEST_F(BackupOfARemoteSession, WithoutItsOwningGroupEndsItAndAllSessionsRegisteredThere) {
  first_.apply({}, {lock::RegisterSession{lock::SessionId(1), other_.placement()->self}});
  auto merged = lock::merge_groups({first_}).value().machine;
  merged.apply(lock::LogTime{1}, {});
  EXPECT_FALSE(merged.sessions().contains(holder_));
  EXPECT_FALSE(merged.sessions().contains(lock::SessionId(1)));
  EXPECT_TRUE(merged.sessions().contains(lock::SessionId(2)));
}

TEST_F(BackupOfARemoteSession, LetsItRegisterInGroupsThatTheNewClusterAdds) {
  auto all = backup_of(first_, other_);
  ASSERT_TRUE(all);
  auto added = lock::add_group(*all);
  move(*all, added, lock::only("o"));
  EXPECT_EQ(holder_at(added, 1), holder_);
  all->apply(lock::LogTime{1}, {lock::CloseSession{holder_}});
  lock::deliver_messages(*all, added);
  EXPECT_EQ(holder_at(added, 2), lock::SessionId(2));
}

// No two states of one round have all names between them.
TEST_F(BackupOfGroups, FinishesAlthoughSomeNameIsAlwaysInTransit) {
  other_.apply({}, {lock::MoveNames{lock::only("n"), base::GroupId(0)}});
  const auto first_before = first_, other_before = other_;
  lock::deliver_messages(other_, first_);
  first_.apply({}, {lock::MoveNames{lock::only("a"), base::GroupId(1)}});
  EXPECT_FALSE(backup_of(first_before, other_before));
  const auto all = backup_over({first_before, first_before, first_}, {other_before, other_});
  ASSERT_TRUE(all);
  all->check();
  EXPECT_EQ(all->records().size(), 2u);
}

TEST_F(BackupOfGroups, TakesANameThatIsInTwoPartsFromTheNewer) {
  const auto other_before = other_;
  move(other_, first_, lock::only("n"));
  first_.apply({}, {lock::Sequenced{lock::SessionId(1), lock::Sequence(3), {}, lock::ClearStatus{"n", {}}}});
  const auto all = backup_of(first_, other_before);
  ASSERT_TRUE(all);
  EXPECT_FALSE(all->records().contains("n"));
}

TEST_F(BackupOfGroups, FreezesAGroupAgainWhoseLeaderHasChanged) {
  MemorySpool spool;
  BackupParts parts(piece_of(first_), spool);
  bool has_refused = false;
  while (const auto question = parts.next()) {
    if (question->group && question->index != 0 && !std::exchange(has_refused, true)) {
      ASSERT_TRUE(parts.take(refusal(lock::Code::no_such_backup, question->index)));
    } else {
      parts.take(piece_of(question->group ? other_ : first_, question->cursor));
    }
  }
  lock::ImageReader reader{lock::Limits{}};
  ASSERT_TRUE(parts.finish([&](std::string_view chunk) { EXPECT_TRUE(reader.feed(chunk)); }));
  EXPECT_TRUE(has_refused);
  EXPECT_EQ(reader.finish().value().records().size(), 2u);
}

TEST_F(BackupOfARemoteSession, KeepsItIfItsGroupIsRemovedMeanwhile) {
  move(other_, first_, {"", "o"});
  move(other_, first_, {"o", ""});
  MemorySpool spool;
  const auto first_before = first_;
  BackupParts parts(piece_of(first_before), spool);
  first_.apply({}, {lock::ChangeMap{lock::RemoveGroups{}}});
  lock::deliver_messages(first_, other_);
  lock::deliver_messages(other_, first_);
  ASSERT_FALSE(first_.shards().has_other_groups());
  const lock::Machine* frozen = &first_before;
  while (const auto question = parts.next()) {
    if (question->group) {
      ASSERT_TRUE(parts.take(refusal(lock::Code::no_such_group, question->group)));
      continue;
    }
    if (question->index == 0) frozen = &first_;
    parts.take(piece_of(*frozen, question->cursor));
  }
  lock::ImageReader reader{lock::Limits{}};
  ASSERT_TRUE(parts.finish([&](std::string_view chunk) { EXPECT_TRUE(reader.feed(chunk)); }));
  auto all = reader.finish().value();
  EXPECT_EQ(holder_at(all, 9'000), holder_);
}

TEST_F(BackupOfGroups, HasANameOnceThatWentThereAndBackInBetween) {
  const auto first_before = first_;
  move(other_, first_, lock::only("n"));
  move(first_, other_, lock::only("n"));
  const auto all = backup_of(first_before, other_);
  ASSERT_TRUE(all);
  EXPECT_EQ(all->records().size(), 2u);
}

}  // namespace
}  // namespace node
