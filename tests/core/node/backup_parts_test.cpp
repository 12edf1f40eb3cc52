#include "core/node/backup_parts.hpp"

#include <gtest/gtest.h>

#include "tests/core/lock/founding.hpp"

namespace node {
namespace {

// A record in each of two groups: "a" in the first, "n" in the other.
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
    lock::deliver_letters(from, to);
  }
  static lock::BackupPiece piece_of(const lock::Machine& frozen, const std::string& cursor = {}) {
    auto piece = lock::Image(frozen).piece(cursor, 50);
    lock::BackupPiece told{{.index = 7, .members = {}, .version = {}},
                           base::Bytes(std::move(piece.bytes)),
                           std::move(piece.next),
                           frozen.names_here({})};
    for (const auto& [group, replicas] : frozen.map().groups) told.others.push_back(group);
    return told;
  }
  // Nothing: it has to begin anew.
  static std::optional<lock::Machine> backup_of(const lock::Machine& first, const lock::Machine& other) {
    BackupParts parts(piece_of(first));
    while (const auto question = parts.next())
      parts.take(piece_of(question->group ? other : first, question->cursor));
    if (parts.have_names_moved()) return std::nullopt;
    lock::ImageReader image{lock::Limits{}};
    const auto pieces = parts.finish();
    for (const auto& piece : pieces.value()) EXPECT_TRUE(image.feed(piece.view()));
    return image.finish().value();
  }

  lock::Machine first_, other_;
};

TEST_F(BackupOfGroups, IsOneMachineWithAllNames) {
  const auto all = backup_of(first_, other_);
  ASSERT_TRUE(all);
  EXPECT_EQ(all->records().size(), 2u);
  EXPECT_EQ(all->elsewhere("n"), std::nullopt);
}

TEST_F(BackupOfGroups, HasTheAuditTrailsOfAll) {
  const auto opened = other_.apply({}, {lock::OpenSession{lock::Millis(10'000), "test"}});
  const auto session = std::get<lock::SessionOpened>(opened.answers.at(0).reply).session;
  other_.apply(
      {}, {lock::Sequenced{session, lock::Sequence(1), {}, lock::Acquire{{{"o"}}, true, std::nullopt, ""}}});
  const auto all = backup_of(first_, other_);
  ASSERT_TRUE(all);
  lock::GetAudit question;
  question.name = "o";
  EXPECT_EQ(all->audit(question, {}).entries.back().what, "granted");
}

TEST_F(BackupOfGroups, BeginsAnewWhereANameIsInNoneOrInTwo) {
  const auto first_before = first_, other_before = other_;
  move(other_, first_, lock::only("n"));
  EXPECT_FALSE(backup_of(first_before, other_));
  EXPECT_FALSE(backup_of(first_, other_before));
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
