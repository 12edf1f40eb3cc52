// Tests the checks of pools and slots with one valid and one invalid history for each rule.
#include <gtest/gtest.h>

#include "sim/check/linearizability.hpp"

namespace check {
namespace {

Operation granted(std::uint64_t client, const std::string& key, std::int64_t start, Token token,
                  std::vector<std::string> of, std::uint64_t any = 1) {
  Acquire acquire;
  acquire.any = any;
  acquire.of = std::move(of);
  return {client, key, acquire, start, start + 10, Granted{token}};
}
Operation released(std::uint64_t client, const std::string& key, std::int64_t start, Token token) {
  return {client, key, Release{token}, start, start + 10, Stood{true}};
}
std::string why(const std::optional<NotLinearizable>& found) {
  return found ? found->why : "";
}

TEST(Pools, GrantSoManyOfTheirNames) {
  EXPECT_EQ(why(check_pools({granted(1, "a", 0, 1, {"a", "b"})})), "");
  EXPECT_EQ(why(check_pools({granted(1, "c", 0, 1, {"a", "b"})})),
            "client 1 was granted c, which is not in its pool");
  EXPECT_EQ(why(check_pools({granted(1, "a", 0, 1, {"a", "b", "c"}, 2)})),
            "client 1 requested any 2 of a pool but was granted 1");
}

TEST(Pools, PassOverNoNameThatWasFree) {
  const auto second = granted(2, "b", 100, 2, {"a", "b"});
  EXPECT_EQ(why(check_pools({second})),
            "client 2 was granted b, although a comes earlier in its pool and was free the whole time");
  const auto first = granted(1, "a", 0, 1, {"a", "b"});
  EXPECT_EQ(why(check_pools({first, second})), "");
  EXPECT_EQ(why(check_pools({first, second, released(1, "a", 105, 1)})), "");
  EXPECT_NE(why(check_pools({first, released(1, "a", 50, 1), second})), "");
  // Another client may have acquired it.
  const Operation unknown{3, "a", Acquire{}, 90, std::nullopt, std::nullopt};
  EXPECT_EQ(why(check_pools({first, released(1, "a", 50, 1), unknown, second})), "");
}

Operation slot(std::uint64_t client, std::int64_t start, Token token, std::uint64_t slot) {
  Acquire acquire;
  acquire.mode = check::Mode::counted;
  acquire.limit = 2;
  return {client, "a", acquire, start, start + 10, Granted{token, 1, slot}};
}

TEST(Slots, BelongToOneAtATime) {
  const auto first = slot(1, 0, 1, 0);
  EXPECT_EQ(why(check_slots({first, slot(2, 20, 2, 1)})), "");
  EXPECT_EQ(why(check_slots({first, slot(2, 20, 2, 0)})),
            "slot 0 of a is held by client 1 and by client 2 at the same time");
  EXPECT_EQ(why(check_slots({first, released(1, "a", 15, 1), slot(2, 20, 2, 0)})), "");
  EXPECT_EQ(why(check_slots({slot(1, 0, 1, 2)})), "client 1 has slot 2 of a, whose limit is 2");
}

TEST(Slots, StayWithABrokenHolderUntilItLearnsOfTheBreak) {
  const Operation broken{3, "a", Break{1, false}, 12, 15, Stood{true}};
  const Operation gone{1, "a", Expire{1}, 40, std::nullopt, std::nullopt};
  EXPECT_NE(why(check_slots({slot(1, 0, 1, 0), broken, slot(2, 20, 2, 0), gone})), "");
  EXPECT_EQ(why(check_slots({slot(1, 0, 1, 0), broken, slot(2, 40, 2, 0), gone})), "");
}

}  // namespace
}  // namespace check
