// The pages in scenarios/ must list every property of the schema with its description, and every scenario.
#include <filesystem>
#include <fstream>
#include <functional>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/scenario/scenario.hpp"

namespace sim::pages {
namespace {

const std::filesystem::path kFolder = LOCKD_SOURCE_DIR "/scenarios";

std::string page(const std::string& name) {
  std::ifstream file(kFolder / name);
  return {std::istreambuf_iterator<char>(file), {}};
}

// Receives a property's key and its description.
using Visit = std::function<void(const std::string& key, const std::string& description)>;

void each_property(const nlohmann::json& node, const Visit& visit) {
  if (!node.is_structured()) return;
  if (node.is_object() && node.contains("properties")) {
    for (const auto& [key, property] : node["properties"].items())
      visit(key, property.value("description", std::string()));
  }
  for (const auto& inner : node) each_property(inner, visit);
}

// Rows look like: | `key` | its values | description |
bool has_row(const std::string& text, const std::string& key, const std::string& description) {
  const auto begin = "\n| `" + key + "` |";
  const auto end = " | " + description + " |";
  for (auto at = text.find(begin); at != std::string::npos; at = text.find(begin, at + 1)) {
    const auto line = text.substr(at + 1, text.find('\n', at + 1) - at - 1);
    if (line.ends_with(end)) return true;
  }
  return false;
}

TEST(ScenarioPages, HaveEveryPropertyOfTheSchema) {
  const auto text = page("fields.md") + page("counters.md") + page("../sim/tunings.md");
  int properties = 0;
  each_property(nlohmann::json::parse(scenario_schema()), [&](const auto& key, const auto& description) {
    ++properties;
    EXPECT_NE(description, "") << "the schema doesn't describe " << key;
    EXPECT_TRUE(has_row(text, key, description)) << "no row | `" << key << "` | … | " << description << " |";
  });
  EXPECT_GT(properties, 0);
}

TEST(ScenarioPages, ListEveryStandingScenario) {
  const auto text = page("README.md");
  int scenarios = 0;
  for (const auto& entry : std::filesystem::directory_iterator(kFolder)) {
    if (entry.path().extension() != ".json") continue;
    EXPECT_NE(text.find(" `" + entry.path().stem().string() + "`"), std::string::npos) << entry.path();
    ++scenarios;
  }
  EXPECT_GT(scenarios, 0);
}

}  // namespace
}  // namespace sim::pages
