// The errors that Redis clients receive when the cluster refuses a request.
#include <gtest/gtest.h>

#include "core/redis/command_calls.hpp"

namespace redis {
namespace {

std::string error_text(const client::Outcome& outcome) {
  return base::get<Failure>(failure_of(outcome).value).text;
}

TEST(RedisFailure, IsNopermOnlyForAMissingPermission) {
  const auto forbidden = refusal(lock::Code::foreign_token, 7);
  EXPECT_EQ(error_text(lock::Reply(forbidden)), "NOPERM " + forbidden.text());
  const auto invalid = refusal(lock::Code::key_written_twice);
  EXPECT_EQ(error_text(lock::Reply(invalid)), "ERR " + invalid.text());
}

TEST(RedisFailure, IsOomForAQuotaAndBusyForARate) {
  const auto quota = refusal(lock::Code::quota_keys, "kv:*", 1);
  EXPECT_EQ(error_text(lock::Reply(quota)), "OOM " + quota.text());
  const auto rate = refusal(lock::Code::quota_requests, "kv:*", 1);
  EXPECT_EQ(error_text(client::TimedOut{rate}), "BUSY " + rate.text());
}

}  // namespace
}  // namespace redis
