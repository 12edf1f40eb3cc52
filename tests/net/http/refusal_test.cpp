#include <algorithm>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "core/api/refusal_class.hpp"
#include "core/http/responses.hpp"

namespace http {
namespace {

std::string status_and_codes(const client::Outcome& outcome) {
  const auto response = problem_of(outcome);
  const auto body = nlohmann::json::parse(response.body);
  return std::to_string(response.status) + " " + body.value("code", "") + " " + body.value("refusal", "");
}

TEST(HttpRefusal, BlamesAQuotaOnTheClientAndAFullClusterOnTheServer) {
  EXPECT_EQ(status_and_codes(lock::Reply(refusal(lock::Code::quota_locks, "a/*", 1))),
            "429 over_quota quota_locks");
  EXPECT_EQ(status_and_codes(lock::Reply(refusal(lock::Code::too_many_locks, 1))),
            "503 no_room too_many_locks");
}

TEST(HttpRefusal, AlwaysHasAStatusAndACodeFromTheErrorTable) {
  for (std::size_t number = 0; number < lock::kCodeCount; ++number) {
    const lock::Refused refused{static_cast<lock::Code>(number)};
    const auto& its = lock::class_of(refused);
    const auto is_same = [&](const ErrorDefinition& error) {
      return error.status == its.http_status && std::string_view(error.name) == its.http_code;
    };
    ASSERT_TRUE(std::ranges::any_of(all_errors(), is_same)) << its.http_status << " " << its.http_code;
  }
}

TEST(HttpRefusal, DoesNotReportPacingAsAQuota) {
  EXPECT_EQ(status_and_codes(client::TimedOut{refusal(lock::Code::paced, 1)}), "503 unavailable paced");
  EXPECT_EQ(status_and_codes(client::TimedOut{refusal(lock::Code::quota_requests, "a/*", 1)}),
            "429 over_quota quota_requests");
}

}  // namespace
}  // namespace http
