// The alert rules and the dashboard use metrics that exist, and each alert has a runbook section.
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <regex>
#include <set>
#include <sstream>

#include "tests/net/http/fixture.hpp"

namespace http_test {
namespace {

using testing::HasSubstr;

std::string source(const std::string& path) {
  std::ifstream file(std::filesystem::path(LOCKD_SOURCE_DIR) / path);
  std::stringstream text;
  text << file.rdbuf();
  return text.str();
}

std::set<std::string> all_in(const std::string& text, const std::string& pattern) {
  const std::regex regex(pattern);
  std::set<std::string> all;
  for (std::sregex_iterator at(text.begin(), text.end(), regex), end; at != end; ++at) all.insert((*at)[1]);
  return all;
}

TEST(Monitoring, UsesOnlyMetricsThatExist) {
  const auto reported = server().call("GET", "/metrics").body;
  const auto named = all_in(source("monitoring/alerts.yml") + source("monitoring/dashboard.json"),
                            R"((lockd_[a-z_]+?)(?:_bucket)?\b)");
  EXPECT_GT(named.size(), 15u);
  for (const auto& name : named) {
    // A server without certificates has no expiry metric.
    if (name.find("_expiry_") != std::string::npos) continue;
    EXPECT_THAT(reported, HasSubstr("# TYPE " + name + " "));
  }
}

TEST(Monitoring, HasASectionForEachAlert) {
  const auto rules = source("monitoring/alerts.yml");
  const auto page = source("docs/alerts.md");
  const auto alerts = all_in(rules, "alert: (\\w+)");
  ASSERT_FALSE(alerts.empty());
  for (const auto& alert : alerts) {
    EXPECT_THAT(page, HasSubstr("\n## " + alert + "\n"));
    auto anchor = alert;
    for (char& c : anchor) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    EXPECT_THAT(rules, HasSubstr("runbook: docs/alerts.md#" + anchor + "\n"));
  }
}

TEST(Monitoring, HasRulesThatFireWhenTheyShould) {
  if (run("command -v promtool").empty()) GTEST_SKIP() << "no promtool here";
  EXPECT_THAT(
      run("cd '" LOCKD_SOURCE_DIR "/monitoring' && promtool test rules alerts_test.yml 2>&1; echo $?"),
      testing::AllOf(HasSubstr("SUCCESS"), testing::EndsWith("\n0\n")));
}

}  // namespace
}  // namespace http_test
