#include "core/base/edit_distance.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>
#include <string>

namespace base {
namespace {

TEST(EditDistance, CountsWhatIsInsertedDeletedAndReplaced) {
  EXPECT_EQ(edit_distance("acquire", "aquire"), 1u);
  EXPECT_EQ(edit_distance("run", "rung"), 1u);
  EXPECT_EQ(edit_distance("kitten", "sitting"), 3u);
  EXPECT_EQ(edit_distance("", "abc"), 3u);
  EXPECT_EQ(edit_distance("", ""), 0u);
}

TEST(EditDistance, CountsTwoSwappedNeighboursAsOne) {
  EXPECT_EQ(edit_distance("relaese", "release"), 1u);
  // Swapped bytes are not edited again.
  EXPECT_EQ(edit_distance("ca", "abc"), 3u);
}

RC_GTEST_PROP(EditDistance, IsTheSameBothWaysAndNoneForEqualWordsOnly,
              (const std::string& a, const std::string& b)) {
  RC_ASSERT(edit_distance(a, b) == edit_distance(b, a));
  RC_ASSERT((edit_distance(a, b) == 0) == (a == b));
  RC_ASSERT(edit_distance(a, b) <= std::max(a.size(), b.size()));
}

}  // namespace
}  // namespace base
