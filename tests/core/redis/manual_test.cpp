#include <gtest/gtest.h>

#include "core/redis/session.hpp"
#include "tests/net/http/source_text.hpp"

namespace redis {
namespace {

TEST(RedisManual, ListsExactlyTheSupportedCommands) {
  const auto supported = Session::command_names();
  const auto table = http_test::table_under("docs/reference/redis.md", "Supported commands");
  EXPECT_EQ(http_test::all_matches(table, "`([^`]+)`"), std::set(supported.begin(), supported.end()));
}

}  // namespace
}  // namespace redis
