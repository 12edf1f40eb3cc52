#include "core/base/fnv1a.hpp"

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(Fnv1a, MatchesTheReferenceValues) {
  EXPECT_EQ(fnv1a<std::uint32_t>("foobar"), 0xBF9CF968u);
  EXPECT_EQ(fnv1a<std::uint64_t>("foobar"), 0x85944171F73967E8u);
}

TEST(Fnv1a, TreatsBytesAsUnsigned) {
  EXPECT_EQ(fnv1a<std::uint32_t>("\xff"), (0x811C9DC5u ^ 0xFFu) * 0x01000193u);
}

TEST(Fnv1a, ContinuesFromTheHashOfAPrefix) {
  EXPECT_EQ(fnv1a("bar", fnv1a<std::uint64_t>("foo")), fnv1a<std::uint64_t>("foobar"));
}

}  // namespace
}  // namespace base
