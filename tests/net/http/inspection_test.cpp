// The read-only routes that the console uses: search, audit trail and recent metrics.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "net/http/metric_history.hpp"
#include "net/render/metric_rows.hpp"
#include "tests/net/http/fixture.hpp"

namespace http_test {
namespace {

using nlohmann::json;

// Returns the names that a search finds, followed by its `after`.
json search_at(const Servers& servers, const std::string& query) {
  const auto found = servers.call("GET", "/v1/search?" + query).json();
  auto names = json::array();
  for (const auto& row : found.at("names")) names.push_back(row["name"]);
  names.push_back(found.at("after"));
  return names;
}

TEST(Search, FiltersAndContinues) {
  const Servers servers;
  for (const std::string name : {"a/One", "b/one"}) servers.call("POST", "/v1/locks/" + name);
  const auto token = servers.call("POST", "/v1/locks/a/two").json().at("token").dump();
  servers.call("PUT", "/v1/records/c", R"({"state": "done"})");
  servers.call("DELETE", "/v1/locks/a/two?token=" + token + "&reason=test");
  EXPECT_EQ(search_at(servers, "contains=oNe"), json({"a/One", "b/one", nullptr}));
  EXPECT_EQ(search_at(servers, "contains=one&limit=1"), json::array({"a/One", "a/two"}));
  EXPECT_EQ(search_at(servers, "contains=one&limit=1&after=a/two"), json::array({"b/one", nullptr}));
  EXPECT_EQ(search_at(servers, "prefix=a/"), json({"a/One", "a/two", nullptr}));
  EXPECT_EQ(search_at(servers, "state=used"), json({"a/One", "a/two", "b/one", nullptr}));
  EXPECT_EQ(search_at(servers, "state=blocked"), json::array({"a/two", nullptr}));
  EXPECT_EQ(search_at(servers, "state=recorded"), json::array({"c", nullptr}));
  for (const std::string invalid : {"state=odd", "only=odd", "limit=0", "limit=1001", "odd=1", "pool=a"})
    EXPECT_EQ(servers.call("GET", "/v1/search?" + invalid).status, 400u) << invalid;
}

TEST(Search, ReadsABoundedNumberOfListings) {
  const Servers servers;
  // A row lists the other names of its hold, so about 250 of these fill a listing.
  for (int first = 10'000; first < 15'600; first += 16) {
    auto names = json::array();
    for (int i = 0; i < 16; ++i) names.push_back(std::to_string(first + i) + std::string(250, 'x'));
    const auto held = servers.call("POST", "/v1/locks", json({{"names", names}, {"lease", "10m"}}).dump());
    ASSERT_EQ(held.status, 200u) << held.body;
  }
  const auto first = search_at(servers, "contains=15599");
  ASSERT_EQ(first.size(), 1u);
  ASSERT_TRUE(first[0].is_string());
  EXPECT_EQ(search_at(servers, "contains=15599&after=" + first[0].get<std::string>()).size(), 2u);
}

TEST(AuditRoute, DatesEntriesAndContinuesBeforeANumber) {
  const auto name = fresh_name();
  const auto time = [] { return server().call("GET", "/v1/cluster").json().value("time_ms", 0.0); };
  const auto token = server().call("POST", "/v1/locks/" + name).json()["token"];
  server().call("DELETE", "/v1/locks/" + name + "?token=" + token.dump());
  const auto newest = server().call("GET", "/v1/audit?limit=1&name=" + name).json();
  ASSERT_EQ(newest["entries"].size(), 1u);
  const auto& entry = newest["entries"][0];
  EXPECT_EQ(entry["what"], "released");
  EXPECT_NEAR(entry["time_ms"].get<double>(), time(), 30'000);
  EXPECT_EQ(newest["more"], true);
  const auto rest =
      server().call("GET", "/v1/audit?name=" + name + "&before=" + entry["number"].dump()).json();
  EXPECT_EQ(rest["entries"].at(0)["what"], "granted");
  EXPECT_EQ(rest["more"], false);
}

TEST(MetricHistory, HasRatesAndQuantilesOfEachIntervalAndIsBounded) {
  net::http::MetricHistory history;
  base::Histogram latency;
  base::Instant now;
  const auto sample = [&](std::uint64_t commands) {
    now = now + std::chrono::seconds(5);
    history.add(now, {{net::counter("lockd_commands_applied_total", "", commands),
                       net::histogram("lockd_answer_nanoseconds", "", latency)}});
    return history.to_json(now)["points"].back();
  };
  latency.add(1'000'000'000);
  EXPECT_EQ(sample(100)["commands_per_s"], nullptr);
  latency.add(3'000'000);
  const auto busy = sample(150);
  EXPECT_EQ(busy["commands_per_s"], 10);
  EXPECT_NEAR(busy["request_p50_ms"].get<double>(), 3, 0.2);
  EXPECT_EQ(sample(150)["request_p99_ms"], nullptr);
  for (int i = 0; i < 200; ++i) sample(150);
  EXPECT_EQ(history.to_json(now)["points"].size(), net::http::MetricHistory::kPointsMax);
}

}  // namespace
}  // namespace http_test
