// Jobs that run once, and the locks of Terraform.
#include <ctime>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/net/http/fixture.hpp"

namespace http_test {
namespace {

using testing::HasSubstr;

std::string session_of(const Response& run) {
  return "/v1/sessions/" + std::to_string(run.json()["session"].get<std::uint64_t>());
}
std::string token_of(const Response& run) {
  return "?token=" + std::to_string(run.json()["token"].get<std::uint64_t>());
}

TEST(HttpOnce, GivesTheRunToTheFirstAndItsOutcomeToTheOthers) {
  const auto path = "/v1/once/" + fresh_name();
  const auto run = server().call("POST", path, R"({"lease": "20s"})");
  ASSERT_EQ(run.status, 200u) << run.body;
  EXPECT_TRUE(run.json()["run"]);
  EXPECT_EQ(run.json()["attempt"], 1);
  EXPECT_EQ(server().call("PUT", session_of(run)).status, 200u);
  EXPECT_EQ(server().call("POST", path).code(), "held");
  Wire waiting(server().http_port());
  waiting.send(request("POST", path, R"({"wait": "1m"})"));
  const auto reported = server().call("PUT", path + token_of(run), R"({"code": 3, "output": "42 rows"})");
  EXPECT_EQ(reported.json()["state"], "failed") << reported.body;
  for (const auto& outcome : {waiting.response(), server().call("POST", path)}) {
    EXPECT_FALSE(outcome.json()["run"]) << outcome.body;
    EXPECT_EQ(outcome.json()["code"], 3);
    EXPECT_EQ(outcome.json()["output"], "42 rows");
  }
}

TEST(HttpOnce, PassesToTheNextCallerWhenTheRunnersSessionEnds) {
  const auto path = "/v1/once/" + fresh_name();
  const auto first = server().call("POST", path);
  EXPECT_GT(first.json()["left_ms"], 23 * 3'600'000) << "nothing renews a lease that was not stated";
  Wire waiting(server().http_port());
  waiting.send(request("POST", path, R"({"wait": "1m"})"));
  server().call("DELETE", session_of(first));
  EXPECT_EQ(waiting.response().json()["attempt"], 2);
  const auto late = server().call("PUT", path + token_of(first), "");
  EXPECT_EQ(late.code(), "stale_token") << late.body;
}

TEST(HttpOnce, RunsOncePerUtcPeriod) {
  const auto path = "/v1/once/" + fresh_name();
  const auto run = server().call("POST", path, R"({"every": "year"})");
  ASSERT_EQ(run.status, 200u) << run.body;
  server().call("PUT", path + token_of(run), "");
  EXPECT_FALSE(server().call("POST", path, R"({"every": "year"})").json()["run"]);
  EXPECT_EQ(server().call("POST", path, R"({"every": "now and then"})").status, 400u);
}

TEST(HttpOnce, TakesAZoneAndRecordsWhenTheRunStarted) {
  const auto name = fresh_name();
  const auto before = std::time(nullptr) * 1000;
  const auto run = server().call("POST", "/v1/once/" + name, R"({"every": "@yearly", "zone": "asia/tokyo"})");
  ASSERT_EQ(run.status, 200u) << run.body;
  const auto job = server().call("GET", "/v1/locks/" + name).json()["job"];
  EXPECT_EQ(job["schedule"], "0 0 1 1 *, Asia/Tokyo");
  EXPECT_EQ(job["period_begins_ms"].get<std::int64_t>() / 3'600'000 % 24, 15);
  EXPECT_GE(job["runs"][0]["started_ms"], before);
  EXPECT_FALSE(server().call("PUT", "/v1/once/" + name + token_of(run), "").json().contains("warning"));
}

TEST(HttpOnce, AcceptsOnlyNamesOfZones) {
  const auto path = "/v1/once/" + fresh_name();
  for (const std::string zone :
       {"", "Mars/Base", "Europe", "zone.tab", "localtime", "/etc/localtime", "/usr/share/zoneinfo/CET",
        "../zoneinfo/CET", "./CET", "Europe//Berlin", "Europe/Berlin/", "CET\\u0000", "JST-9"}) {
    const auto refused = server().call("POST", path, R"({"every": "day", "zone": ")" + zone + "\"}");
    EXPECT_EQ(refused.status, 400u) << zone;
    EXPECT_THAT(refused.body, HasSubstr("unknown time zone"));
  }
  EXPECT_EQ(server().call("POST", path, R"({"zone": "UTC"})").status, 400u);
}

TEST(HttpOnce, WarnsOfAZoneWithoutEffectAndOfAnUnlistedJob) {
  const auto name = fresh_name();
  const auto run = server().call("POST", "/v1/once/" + name, R"({"every": "1w", "zone": "Asia/Tokyo"})");
  EXPECT_THAT(run.json().value("warning", ""), HasSubstr("counted in UTC"));
  ASSERT_EQ(server().call("DELETE", "/v1/jobs/" + name).status / 100, 2u);
  const auto finished = server().call("PUT", "/v1/once/" + name + token_of(run), "");
  EXPECT_THAT(finished.json().value("warning", ""), HasSubstr("not in the list of jobs"));
}

const std::string kInfo =
    R"({"ID": "11-22", "Operation": "OperationTypeApply", "Info": "", "Who": "ann@laptop", "Version": "1.11.4",)"
    R"( "Created": "2026-12-23T20:00:00Z", "Path": ""})";
const std::string kOther = R"({"ID": "33-44", "Operation": "OperationTypePlan", "Who": "bob@ci"})";

TEST(Terraform, ReceivesTheHolderOfTheLock) {
  const auto path = "/v1/terraform/" + fresh_name();
  EXPECT_EQ(server().call("LOCK", path, kInfo).status, 200u);
  // Terraform repeats the request because the response was lost.
  EXPECT_EQ(server().call("LOCK", path, kInfo).status, 200u);
  const auto locked = server().call("LOCK", path, kOther);
  EXPECT_EQ(locked.status, 423u);
  EXPECT_EQ(locked.json()["ID"], "11-22");
  EXPECT_EQ(locked.json()["Operation"], "OperationTypeApply");
  EXPECT_THAT(locked.json()["Who"], HasSubstr("ann@laptop"));
  EXPECT_EQ(server().call("UNLOCK", path, kOther).status, 404u);
  EXPECT_EQ(server().call("UNLOCK", path, kInfo).status, 200u);
  EXPECT_EQ(server().call("LOCK", path, kOther).status, 200u);
  EXPECT_EQ(server().call("UNLOCK", path).status, 200u);  // by force-unlock
  EXPECT_EQ(server().call("LOCK", path, kInfo).status, 200u);
}

TEST(Terraform, HasALockWithoutExpiryAndLearnsHowToEndItsBreak) {
  const auto name = fresh_name();
  EXPECT_EQ(server().call("LOCK", "/v1/terraform/" + name, kInfo).status, 200u);
  const auto holder = server().call("GET", "/v1/locks/" + name).json().at("holder");
  EXPECT_TRUE(holder.at("left_ms").is_null()) << holder;
  const auto token = holder.at("token").dump();
  EXPECT_EQ(server().call("DELETE", "/v1/locks/" + name + "?reason=test&token=" + token).status, 200u);
  EXPECT_THAT(server().call("LOCK", "/v1/terraform/" + name, kOther).json()["Info"],
              HasSubstr("lockctl break " + name + " --token " + token + " --now"));
}

TEST(Terraform, GetsAnErrorOtherThan404ForItsState) {
  const auto response = server().call("GET", "/v1/terraform/" + fresh_name());
  EXPECT_EQ(response.status, 501u);
  EXPECT_THAT(response.body, HasSubstr("lock_address"));
}

}  // namespace
}  // namespace http_test
