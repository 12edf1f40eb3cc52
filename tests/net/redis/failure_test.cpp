// What clients of Redis are told where the cluster refuses something.
#include <gtest/gtest.h>

#include "net/redis/execution.hpp"

namespace net::redis {
namespace {

std::string told(const lock::Refused& refused) {
  return base::get<Failure>(failure_of(lock::Reply(refused)).value).text;
}

TEST(RedisFailure, SaysWhetherItIsTheRightThatLacks) {
  EXPECT_EQ(told(refusal(lock::Code::foreign_token, 7)), "NOPERM token 7 is another account's");
  EXPECT_EQ(told(refusal(lock::Code::key_written_twice)), "ERR a transaction writes each key once");
}

TEST(RedisFailure, IsOomForAQuotaAndBusyForARate) {
  EXPECT_TRUE(told(refusal(lock::Code::quota_keys, "kv:*", 1)).starts_with("OOM the quota"));
  const client::TimedOut throttled{refusal(lock::Code::quota_requests, "kv:*", 1)};
  EXPECT_TRUE(base::get<Failure>(failure_of(throttled).value).text.starts_with("BUSY the quota"));
}

}  // namespace
}  // namespace net::redis
