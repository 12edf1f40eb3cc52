// The routes for jobs and pools, and the metrics of each job.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "net/render/job_metrics.hpp"
#include "net/render/prometheus.hpp"
#include "tests/net/http/fixture.hpp"

namespace http_test {
namespace {

using nlohmann::json;
using testing::HasSubstr;

TEST(HttpJobs, ShowAFailureInTheListAndInTheMetricsUntilTheJobIsRemoved) {
  const auto base = fresh_name(), path = base + "%22%5C%7D";
  run_job(path, 3);
  const auto listed = server().call("GET", "/v1/jobs?prefix=" + base + "%22").json()["names"];
  ASSERT_EQ(listed.size(), 1u);
  EXPECT_EQ(listed[0]["job"]["result"]["code"], 3);
  EXPECT_EQ(listed[0]["late_ms"], nullptr);
  EXPECT_EQ(server().call("GET", "/v1/jobs/" + path).json()["job"], listed[0]["job"]);
  const auto label = "{name=\"" + base + R"(\"\\}"})";
  EXPECT_THAT(server().call("GET", "/metrics").body,
              testing::AllOf(HasSubstr("lockd_job_failed" + label + " 1\n"),
                             HasSubstr("lockd_job_last_exit_code" + label + " 3\n"),
                             HasSubstr("lockd_job_late_seconds" + label + " 0\n"),
                             HasSubstr("lockd_job_metrics_complete 1\n")));

  EXPECT_EQ(server().call("DELETE", "/v1/jobs/" + path).json()["existed"], true);
  EXPECT_EQ(server().call("GET", "/v1/jobs/" + path).code(), "no_job");
  EXPECT_THAT(server().call("GET", "/metrics").body, testing::Not(HasSubstr(label)));
}

TEST(HttpJobs, ArePausedAndResumed) {
  const auto name = fresh_name(), once = "/v1/once/" + name, pause = "/v1/pauses/" + name;
  EXPECT_EQ(server().call("PUT", pause).code(), "no_job");
  const std::string request = R"({"every": "0 0 1 1 *", "on_fail": "next", "catch_up": true, "grace": "1h"})";
  const auto run = server().call("POST", once, request).json();
  server().call("PUT", once + "?token=" + run["token"].dump(), R"({"code": 1, "stderr": "why"})");
  EXPECT_EQ(server().call("PUT", pause, R"({"for": "1h", "reason": "test"})").json()["paused"], true);
  const auto job = server().call("GET", "/v1/jobs/" + name).json();
  EXPECT_EQ(job["pause"]["reason"], "test");
  EXPECT_EQ(job["health"], "failed");
  EXPECT_EQ(job["job"]["grace_ms"], 3'600'000);
  EXPECT_EQ(job["job"]["result"]["stderr"], "why");
  EXPECT_EQ(job["job"]["period_begins_ms"], run["period_begins_ms"]);
  EXPECT_THAT(server().call("GET", "/metrics").body,
              HasSubstr("lockd_job_paused{name=\"" + name + "\"} 1\n"));
  EXPECT_EQ(server().call("POST", once, request).json()["state"], "paused");
  EXPECT_EQ(server().call("DELETE", pause).json()["paused"], false);
  EXPECT_EQ(server().call("POST", once, R"({"every": "00 00 1 jan *", "on_fail": "next"})").json()["attempt"],
            2);
}

TEST(HttpJobs, CatchUpAlthoughTheyAreNotListed) {
  Servers own;
  const auto lockctl = LOCKD_BINARY_DIR "/lockctl -q --endpoints " + own.endpoints();
  ASSERT_EQ(
      run(lockctl + " access quota t/ records=1 >/dev/null && " + lockctl +
          " once --every year t/listed -- true && " + lockctl + " status t/listed --clear && " + lockctl +
          " once --every year --zone UTC --again --period 2020-01-01 t/job -- echo ran 2>/dev/null"),
      "ran\n");
  const auto call = [&] {
    return own.call("POST", "/v1/once/t/job", R"({"every": "year", "catch_up": true})").json();
  };
  std::vector<std::int64_t> periods;
  json reply = call();
  for (; reply.value("run", false); reply = call()) {
    periods.push_back(reply.at("period_begins_ms"));
    ASSERT_EQ(own.call("PUT", "/v1/once/t/job?token=" + reply["token"].dump()).status, 200u);
  }
  EXPECT_EQ(reply["state"], "done") << reply;
  ASSERT_GE(periods.size(), 2u);
  EXPECT_EQ(periods[0], 1'609'459'200'000);  // 2021-01-01
  EXPECT_EQ(periods[1], 1'640'995'200'000);
  EXPECT_EQ(own.call("GET", "/v1/jobs/t/job").code(), "no_job");
}

TEST(HttpJobs, HaveMetricsOnlyAtTheLeaderAndUpToALimit) {
  const auto server_with = [](std::uint64_t leads) {
    return net::JobMetrics({{{"lockd_raft_leads", "", lock::MetricKind::gauge, leads, {}}}});
  };
  EXPECT_FALSE(server_with(0).next());
  const auto text_for = [&](std::size_t jobs) {
    auto metrics = server_with(1);
    for (std::size_t sent = 0; metrics.next();) {
      lock::Listing page;
      for (; sent < jobs && page.names.size() < 500; ++sent) {
        page.names.emplace_back().name = "j" + std::to_string(sent);
        page.names.back().job = lock::Job{{0, 60'000, 0, "1m"}};
      }
      page.more = sent < jobs;
      metrics.add(&page, lock::Millis(90'000));
    }
    return net::prometheus(metrics.all(), net::TimeUnits::seconds);
  };
  EXPECT_THAT(text_for(1'000), testing::AllOf(HasSubstr("lockd_job_late_seconds{name=\"j999\"} 30\n"),
                                              HasSubstr("lockd_job_metrics_complete 1\n")));
  EXPECT_THAT(text_for(1'001),
              testing::AllOf(testing::Not(HasSubstr("j1000")), HasSubstr("lockd_job_metrics_complete 0\n")));
  auto failed = server_with(1);
  failed.add(nullptr, {});
  EXPECT_FALSE(failed.next());
  EXPECT_EQ(failed.all().metrics.back().value, 0u);
}

TEST(HttpPools, GrantByLabelAndNotWhileDrained) {
  const auto pool = "/v1/pools/" + fresh_name(), a = fresh_name(), b = fresh_name();
  const auto change = [&](const json& body) { return server().call("PATCH", pool, body.dump()); };
  EXPECT_EQ(server().call("POST", pool).status, 422u);
  EXPECT_EQ(change({{"action", "add"}, {"members", {a}}}).json()["changed"], 1);
  change({{"action", "add"}, {"members", {b}}, {"labels", {"gpu=a100", "linux"}}});
  change({{"action", "drain"}, {"members", {b}}, {"note", "fan"}});
  const std::string wanted = R"({"labels": ["gpu=a100"], "even": true})";
  EXPECT_EQ(server().call("POST", pool, wanted).code(), "held");
  EXPECT_EQ(server().call("GET", "/v1/locks/" + b).json()["member"]["drained"], "fan");
  change({{"action", "enable"}, {"members", {b}}});
  const auto grant = server().call("POST", pool, wanted).json();
  EXPECT_EQ(grant["names"], json({b}));
  EXPECT_EQ(server().call("GET", pool).json()["names"].size(), 2u);
  EXPECT_EQ(server().call("GET", "/v1/locks?only=locks&prefix=" + b).json()["names"].size(), 1u);
  EXPECT_EQ(server().call("DELETE", "/v1/locks/" + b + "?token=" + grant["token"].dump()).status, 200u);
  EXPECT_EQ(change({{"action", "remove"}, {"members", {a, b}}}).json()["changed"], 2);
}

TEST(HttpPools, RefuseMalformedRequests) {
  for (const char* body :
       {R"({"members": ["a"]})", R"({"action": "add"})", R"({"action": "drain", "members": ["a"]})",
        R"({"action": "add", "members": ["a"], "labels": ["a b"]})",
        R"({"action": "add", "members": ["a"], "labels": ["k=1", "k=2"]})",
        R"({"action": "remove", "members": ["a"], "labels": []})"}) {
    const auto response = server().call("PATCH", "/v1/pools/p", body);
    EXPECT_THAT(response.status, testing::AnyOf(400u, 422u)) << body << response.body;
  }
  EXPECT_THAT(server().call("POST", "/v1/pools/p", R"({"count": 4294967297})").body, HasSubstr("1 to 16"));
  EXPECT_EQ(server().call("GET", "/v1/locks?only=rigs").code(), "malformed");
}

}  // namespace
}  // namespace http_test
