// The alert rules and the dashboard use metrics that exist, and each alert has a runbook section.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/net/http/fixture.hpp"
#include "tests/net/http/source_text.hpp"

namespace http_test {
namespace {

using testing::HasSubstr;

TEST(Monitoring, UsesOnlyMetricsThatExist) {
  run_job(fresh_name(), 0);
  const auto reported = server().call("GET", "/metrics").body;
  const auto named = all_matches(
      source_file("packaging/monitoring/alerts.yml") + source_file("packaging/monitoring/dashboard.json"),
      R"((lockd_[a-z_]+?)(?:_bucket)?\b)");
  EXPECT_GT(named.size(), 15u);
  for (const auto& name : named) {
    // A server without certificates has no expiry metric.
    if (name.find("_expiry_") != std::string::npos) continue;
    EXPECT_THAT(reported, HasSubstr("# TYPE " + name + " "));
  }
}

TEST(Monitoring, HasASectionForEachAlert) {
  const auto rules = source_file("packaging/monitoring/alerts.yml");
  const auto page = source_file("docs/alerts.md");
  const auto alerts = all_matches(rules, "alert: (\\w+)");
  ASSERT_FALSE(alerts.empty());
  for (const auto& alert : alerts) {
    EXPECT_THAT(page, HasSubstr("\n## " + alert + "\n"));
    auto anchor = alert;
    for (char& c : anchor) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    EXPECT_THAT(rules, HasSubstr("runbook: docs/alerts.md#" + anchor + "\n"));
  }
}

TEST(Monitoring, HasRulesThatFireWhenTheyShould) {
  if (run("command -v promtool").empty()) GTEST_SKIP() << "promtool is not installed";
  EXPECT_THAT(run("cd '" LOCKD_SOURCE_DIR
                  "/packaging/monitoring' && promtool test rules alerts_test.yml 2>&1; echo $?"),
              testing::AllOf(HasSubstr("SUCCESS"), testing::EndsWith("\n0\n")));
}

}  // namespace
}  // namespace http_test
