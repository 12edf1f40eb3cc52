// Tests comments in the text of a scenario, on each path that reads it.
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "core/json/parse.hpp"
#include "sim/scenario/settings.hpp"
#include "sim/scenario/switches.hpp"
#include "sim/shrink/scenario_edits.hpp"
#include "tests/rules/shell.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim::comments {
namespace {

using testing::HasSubstr;
using testing::StartsWith;
using namespace std::string_literals;

const std::string kCommented = R"(// note: a "quote, a ] and a }
{"raftsim": 1/* one */, "name": "a // b /* c */ \" // d", /* two
 lines, "config" */ "cluster": {"servers"/**/: 5// five
 }, "workload": [{"program": "locks"}]} // the end)";

TEST(Comments, StandBetweenAnyTokensButNotInStrings) {
  const auto scenario = parse_scenario(kCommented, "s.json");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  EXPECT_EQ(scenario->name, R"(a // b /* c */ " // d)");
  EXPECT_EQ(scenario->servers, 5u);
}

TEST(Comments, KeepTheLineAndColumnOfAnError) {
  EXPECT_THAT(scenario_error("/* a\n b */ {\"raftsim\": /* \" */ 2}"),
              StartsWith("s.json:2:27: raftsim: expected 1"));
  EXPECT_EQ(scenario_error("{\"raftsim\": 1, // a\n}"), "s.json:2:1: invalid JSON: trailing comma");
  EXPECT_EQ(scenario_error("{\n /* a }"), "s.json:2:2: invalid JSON: this comment has no end; add */");
  EXPECT_THAT(scenario_error("// only a comment"), HasSubstr("unexpected end of file"));
}

TEST(Comments, CannotHideNestingFromItsLimit) {
  for (const auto& comment : {"/* \" */"s, "// \"\n"s, "// \"\r"s, "// \"\0"s})
    EXPECT_THAT(scenario_error(comment + std::string(300, '[')), HasSubstr("nested more than 256"));
  EXPECT_EQ(scenario_error("/*" + std::string(300, '[') + "*/" + scenario_with("")), "none");
}

TEST(Comments, AreNoObstacleToAVariationASwitchOrShrinking) {
  auto scenario = parse_scenario(kCommented, "s.json").value();
  EXPECT_EQ(parse_scenario(with_setting(kCommented, "cluster.servers=7").value(), "").value().servers, 7u);
  EXPECT_EQ(scenario_of(story_of(kCommented, 1)).value().servers, 5u);
  scenario.with_option = {"sqlite"};
  EXPECT_EQ(switched(scenario, 1).store, StoreKind::sqlite);
  // `--real` edits this text with the strict parser.
  EXPECT_TRUE(bounded_json::parse_ordered(scenario.text, bounded_json::kOwnValuesMax).ok());
  EXPECT_FALSE(bounded_json::parse_ordered(kCommented, bounded_json::kOwnValuesMax).ok());
}

TEST(Comments, AreNoObstacleToTheSettingsOfAServer) {
  const rules::Shell shell;
  shell.write("lockd.toml", "loops = 2\n");
  shell.write("s.json", scenario_with(R"(, /* a */ "cluster": {"config": "lockd.toml"})"));
  const auto scenario = read_scenario(shell.folder() / "s.json");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  EXPECT_EQ(scenario->loops, 2u);
}

}  // namespace
}  // namespace sim::comments
