// One field list drives the codec, the level that a value needs, and the digest.
#include <gtest/gtest.h>

#include "core/state/types/hasher.hpp"
#include "core/wire/archive.hpp"
#include "core/wire/level_finder.hpp"

namespace wire {
namespace {

struct Listed {
  std::uint32_t first = 0;
  std::uint32_t required = 0;
  std::uint32_t sparse = 0;
  std::uint32_t hint = 0;
  bool operator==(const Listed&) const = default;
  FIELDS(first, SINCE(2, required), SPARSE_SINCE(2, sparse), IGNORABLE_SINCE(3, hint));
};

std::uint64_t digest_at(base::Level level, const auto&... values) {
  lock::Hasher hasher(level);
  hasher(values...);
  return hasher.value();
}

TEST(FieldList, IsEncodedInItsOrderUpToTheLevel) {
  EXPECT_EQ(wire::write(Listed{1, 0, 0, 4}, base::kLevelFirst), "\1");
  EXPECT_EQ(wire::write(Listed{1, 2, 3, 4}, base::kLevelSecond), "\1\2\3");
  EXPECT_EQ(wire::write(Listed{1, 2, 3, 4}, base::kLevelThird), "\1\2\3\4");
  EXPECT_EQ(wire::read<Listed>("\1\2\3", "a list", base::kLevelSecond).value(), (Listed{1, 2, 3, 0}));
}

TEST(FieldList, NeedsALevelOnlyForFieldsThatCannotBeDropped) {
  EXPECT_EQ(LevelFinder::of(Listed{.first = 1, .hint = 1}), base::kLevelFirst);
  EXPECT_EQ(LevelFinder::of(Listed{.required = 1}), base::kLevelSecond);
  EXPECT_EQ(LevelFinder::of(Listed{.sparse = 1}), base::kLevelSecond);
}

TEST(FieldList, IsDigestedUpToTheLevelWithoutUnsetSparseFields) {
  const Listed full{1, 2, 3, 4};
  EXPECT_EQ(digest_at(base::kLevelSecond, full), digest_at(base::kLevelSecond, 1, 2, 3));
  EXPECT_EQ(digest_at(base::kLevelThird, full), digest_at(base::kLevelThird, 1, 2, 3, 4));
  EXPECT_EQ(digest_at(base::kLevelThird, Listed{1, 0, 0, 4}), digest_at(base::kLevelThird, 1, 0, 4));
}

}  // namespace
}  // namespace wire
