// The routes for Prometheus, load balancers and supervisors.
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/net/http/fixture.hpp"

namespace http_test {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(Metrics, UseBaseUnitsAndIncludeTheLimits) {
  const auto response = server().call("GET", "/metrics");
  EXPECT_EQ(response.status, 200u);
  EXPECT_EQ(response.headers.at("content-type"), "text/plain; version=0.0.4; charset=utf-8");
  EXPECT_THAT(response.body, HasSubstr("# TYPE lockd_disk_sync_seconds histogram\n"));
  EXPECT_THAT(response.body, HasSubstr("lockd_disk_sync_seconds_bucket{le=\"0.000001023\"} "));
  EXPECT_THAT(response.body, Not(HasSubstr("nanoseconds")));
  for (const char* bounded : {"sessions", "locks", "waiters", "records"}) {
    EXPECT_THAT(response.body, HasSubstr("\nlockd_" + std::string(bounded) + " "));
    EXPECT_THAT(response.body, HasSubstr("\nlockd_" + std::string(bounded) + "_limit "));
  }
  EXPECT_THAT(response.body, HasSubstr("\nlockd_raft_leads 1\n"));
  EXPECT_THAT(response.body, HasSubstr("\nlockd_disk_free_bytes "));
}

TEST(Metrics, PassPromtoolsCheck) {
  if (run("command -v promtool").empty()) GTEST_SKIP() << "promtool is not installed";
  const auto file = std::filesystem::temp_directory_path() / ("lockd-metrics-" + std::to_string(::getpid()));
  const auto metrics = server().call("GET", "/metrics").body;
  ASSERT_THAT(metrics, HasSubstr("# TYPE "));
  std::ofstream(file) << metrics;
  EXPECT_EQ(run("promtool check metrics <" + file.string() + " 2>&1; echo $?"), "0\n");
  std::filesystem::remove(file);
}

TEST(Readiness, NeedsALeaderAndHealthDoesNot) {
  Servers three(3, 1);
  const auto healthy = three.call("GET", "/health");
  EXPECT_EQ(healthy.status, 200u);
  EXPECT_FALSE(healthy.json()["ready"]);
  EXPECT_EQ(healthy.json()["waiting_for"], "no leader is known");
  EXPECT_EQ(three.call("GET", "/ready").status, 503u);
  // The server reports its own metrics even without a leader.
  EXPECT_THAT(three.call("GET", "/metrics").body, HasSubstr("\nlockd_raft_leads 0\n"));
  three.start(1);
  three.leader();
  const auto ready = three.call("GET", "/ready", "", {}, three.leader());
  EXPECT_EQ(ready.status, 200u);
  EXPECT_TRUE(ready.json()["ready"]);
  EXPECT_EQ(ready.json()["can_lose"], 0);
  EXPECT_EQ(ready.json()["members"].size(), 3u);
}

TEST(Requests, ForAnUnknownPathOrMethodGetAnError) {
  const auto missing = server().call("GET", "/nothing");
  EXPECT_EQ(missing.status, 404u);
  EXPECT_EQ(missing.code(), "no_such_path");
  const auto invalid = server().call("POST", "/metrics");
  EXPECT_EQ(invalid.status, 405u);
  EXPECT_EQ(invalid.headers.at("allow"), "GET, HEAD");
}

TEST(Requests, WithHeadGetOnlyTheHeaders) {
  Wire wire(server().http_port());
  wire.send(request("HEAD", "/health"));
  const auto head = wire.response(false);
  EXPECT_EQ(head.status, 200u);
  EXPECT_GT(std::stoi(head.headers.at("content-length")), 0);
  wire.send(request("GET", "/health"));
  EXPECT_EQ(wire.response().status, 200u);
}

}  // namespace
}  // namespace http_test
