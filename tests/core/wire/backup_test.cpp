#include "core/state/snapshot/backup.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace wire {
namespace {

const BackupHead kHead{.taken_ms = 1'700'000'000'000, .source = {7, 812, 3, {"a:1", "b:1"}, "0.2.0"}};

std::string file_of(const std::vector<std::string>& pieces) {
  BackupWriter writer;
  std::string file = writer.begin(kHead);
  for (const auto& piece : pieces) file += writer.piece(piece);
  return file + writer.end();
}

struct WholeBackup {
  std::optional<BackupHead> head;
  std::vector<std::string> pieces;
};

base::Result<WholeBackup> read(std::string_view file, std::size_t chunk) {
  BackupReader reader;
  WholeBackup content;
  for (; !file.empty(); file.remove_prefix(std::min(chunk, file.size()))) {
    reader.feed(file.substr(0, chunk));
    for (;;) {
      auto part = reader.next();
      if (!part.ok()) return part.failure();
      if (!part.value()) break;
      if (const auto* head = base::get_if<BackupHead>(&*part.value())) content.head = *head;
      if (const auto* piece = base::get_if<base::Bytes>(&*part.value()))
        content.pieces.emplace_back(piece->view());
    }
  }
  if (const auto whole = reader.finish(); !whole) return whole.failure();
  return content;
}

RC_GTEST_PROP(Backup, IsReadAsItWasWrittenHoweverItIsCut, (const std::vector<std::string>& pieces)) {
  const auto chunk = *rc::gen::inRange<std::size_t>(1, 50);
  const auto content = read(file_of(pieces), chunk);
  RC_ASSERT(content.ok());
  RC_ASSERT(content->head == kHead);
  RC_ASSERT(content->pieces == pieces);
}

TEST(Backup, IsRefusedIfAnyBitIsFlipped) {
  const auto file = file_of({"sessions", "records"});
  for (std::size_t bit = 0; bit < 8 * file.size(); ++bit) {
    auto rotten = file;
    rotten[bit / 8] = static_cast<char>(rotten[bit / 8] ^ (1 << bit % 8));
    EXPECT_FALSE(read(rotten, rotten.size()).ok()) << "bit " << bit;
  }
}

TEST(Backup, IsRefusedIfTruncatedOrExtended) {
  const auto file = file_of({"sessions", "records"});
  for (std::size_t length = 0; length < file.size(); ++length)
    EXPECT_FALSE(read(file.substr(0, length), file.size()).ok()) << length;
  EXPECT_EQ(read(file + "x", file.size() + 1).error(),
            "corrupt backup: unexpected data after the end marker");
}

// Each block is intact, but the next block's checksum also covers its predecessor.
TEST(Backup, IsRefusedIfAChunkIsMissingOrOutOfOrder) {
  BackupWriter writer;
  const auto begin = writer.begin(kHead), first = writer.piece("1"), second = writer.piece("2"),
             end = writer.end();
  const auto is_sound = [&](const std::string& file) { return read(file, file.size()).ok(); };
  EXPECT_TRUE(is_sound(begin + first + second + end));
  EXPECT_FALSE(is_sound(begin + first + end));
  EXPECT_FALSE(is_sound(begin + second + first + end));
  EXPECT_FALSE(is_sound(begin + first + first + second + end));
}

TEST(Backup, OfALaterFormatIsRefusedByItsNumber) {
  auto later = kHead;
  later.format = kBackupFormat + 1;
  BackupWriter writer;
  const auto file = writer.begin(later);
  const auto refused = read(file, file.size());
  ASSERT_FALSE(refused.ok());
  EXPECT_NE(refused.error().find("has format 2, but this program reads format 1"), std::string::npos);
}

}  // namespace
}  // namespace wire
