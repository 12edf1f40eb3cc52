// What clients of Redis are told where the cluster refuses something.
#include <gtest/gtest.h>

#include "net/redis/execution.hpp"

namespace net::redis {
namespace {

std::string told(const std::string& why) {
  return base::get<Failure>(failure_of(lock::Reply(lock::Refused{why})).value).text;
}

TEST(RedisFailure, SaysWhetherItIsTheRightThatLacks) {
  EXPECT_EQ(told("ann lacks the right to write kv:a"), "NOPERM ann lacks the right to write kv:a");
  EXPECT_EQ(told("session 7 is another account's"), "NOPERM session 7 is another account's");
  EXPECT_EQ(told("that is not the right length"), "ERR that is not the right length");
}

}  // namespace
}  // namespace net::redis
