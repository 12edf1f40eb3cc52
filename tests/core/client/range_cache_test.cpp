#include "core/client/range_cache.hpp"

#include <gtest/gtest.h>

namespace client {
namespace {

TEST(RangeCache, KnowsTheRangesThatWereReported) {
  RangeCache cache(1024);
  cache.note({{"c", "f"}, "b:1", 1});
  cache.note({{"m", ""}, "c:1", 1});
  for (const char* name : {"", "a", "f", "l"}) EXPECT_EQ(cache.server_of(name), "") << name;
  for (const char* name : {"c", "e/x"}) EXPECT_EQ(cache.server_of(name), "b:1") << name;
  EXPECT_EQ(cache.server_of("zz"), "c:1");
}

TEST(RangeCache, DropsAllThatACorrectionOverlaps) {
  RangeCache cache(1024);
  for (const char* first : {"a", "c", "e", "g"}) cache.note({lock::beginning_with(first), "b:1", 1});
  cache.note({{"c/x", "g"}, "c:1", 1});
  const std::vector<lock::Location> left{
      {{"a", "b"}, "b:1", 1}, {{"c/x", "g"}, "c:1", 1}, {{"g", "h"}, "b:1", 1}};
  EXPECT_EQ(cache.locations(), left);
}

TEST(RangeCache, IsNotCorrectedByAnEarlierMap) {
  RangeCache cache(1024);
  cache.note({{"c", "f"}, "b:1", 5});
  cache.note({{"", ""}, "c:1", 4});
  EXPECT_EQ(cache.server_of("d"), "b:1");
}

TEST(RangeCache, IgnoresARangeThatEndsBeforeItBegins) {
  RangeCache cache(1024);
  cache.note({{"c", "f"}, "b:1", 1});
  cache.note({{"x", "a"}, "c:1", 2});
  EXPECT_EQ(cache.locations().size(), 1u);
}

TEST(RangeCache, IsBounded) {
  RangeCache cache(1024);
  for (int i = 0; i < 10'000; ++i) cache.note({lock::only(std::to_string(i)), "b:1", 1});
  EXPECT_LE(cache.locations().size(), 4'096u);
  EXPECT_EQ(cache.server_of("9999"), "b:1");
}

}  // namespace
}  // namespace client
