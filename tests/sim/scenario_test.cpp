#include "sim/scenario/scenario.hpp"

#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <sstream>

#include "tests/sim/scenario_text.hpp"

namespace sim {
namespace {

TEST(Scenario, NamesTheNearestSelector) {
  EXPECT_EQ(scenario_error(scenario_with(
                ",\n \"timeline\": [{\"at\": \"1s\", \"do\": \"crash\", \"select\": \"leeder\"}]")),
            "s.json:2:53: timeline[0].select: unknown selector 'leeder', did you mean 'leader'?");
}

TEST(Scenario, PointsAtAnUnknownKey) {
  EXPECT_EQ(scenario_error(scenario_with(",\n\"network\": {\"los\": 0.1}")),
            "s.json:2:13: network.los: unknown key, did you mean 'loss'?");
}

TEST(Scenario, RefusesAWrongType) {
  EXPECT_EQ(scenario_error(scenario_with(",\n\"cluster\": {\"servers\": \"five\"}")),
            "s.json:2:24: cluster.servers: expected an integer from 1 to 200, not \"five\"");
}

TEST(Scenario, RefusesAKeyThatStandsTwice) {
  EXPECT_EQ(scenario_error(scenario_with(",\n\"name\": \"y\"")), "s.json:1:16: name: duplicate key");
}

TEST(Scenario, RefusesAProbabilityBeyondMillionths) {
  EXPECT_NE(scenario_error(scenario_with(",\"network\": {\"loss\": 0.0000001}")).find("at most six decimals"),
            std::string::npos);
}

std::string error_of_workload(const std::string& load) {
  return scenario_error(R"({"raftsim": 1, "name": "x", "cluster": {"clients": 3}, "checks": [],)"
                        "\n\"workload\": [" +
                        load + "]}");
}

TEST(Scenario, RefusesWhatAProgramDoesNotDo) {
  EXPECT_EQ(error_of_workload(R"({"program": "locks", "lease": "1s"})"),
            "s.json:2:44: workload[0].lease: the program 'locks' does not take this key; it takes keys, of, "
            "hold, mix, pause, rate; did you mean 'ttl'?");
  EXPECT_EQ(error_of_workload(R"({"program": "detached", "max_hold": "50ms"})"),
            "s.json:2:50: workload[0].max_hold: expected 100ms to 8760h");
  EXPECT_EQ(error_of_workload(R"({"program": "locks", "max_hold": "1s"})"),
            "s.json:2:47: workload[0].max_hold: the program 'locks' does not take this key; it takes keys, "
            "of, hold, mix, pause, rate");
  EXPECT_EQ(error_of_workload(R"({"program": "upload", "session": "round"})"),
            "s.json:2:47: workload[0].session: the program 'upload' does not run in rounds");
  EXPECT_EQ(error_of_workload(R"({"program": "detached", "mix": {"lapse": 0}})"),
            "s.json:2:45: workload[0].mix: expected at least one weight above 0");
}

TEST(Scenario, RefusesARunUnderItself) {
  EXPECT_EQ(error_of_workload(R"({"program": "reenter", "under": 1})"),
            "s.json:2:46: workload[0].under: a client cannot be nested in itself");
  EXPECT_EQ(error_of_workload(R"({"clients": [2], "program": "reenter", "under": 4})"),
            "s.json:2:62: workload[0].under: expected an integer from 1 to 3, not 4");
  EXPECT_EQ(error_of_workload(R"({"clients": [2], "program": "reenter", "under": 1, "session": "client"})"),
            "s.json:2:76: workload[0].session: must be \"round\" with 'under', because a nested client opens "
            "one session per round");
  EXPECT_EQ(error_of_workload(R"({"clients": [2, 3], "program": "reenter", "under": 1})"), "none");
  EXPECT_NE(error_of_workload(R"({"clients": [2, 3], "program": "multi", "under": 1})").find("several names"),
            std::string::npos);
  EXPECT_NE(
      error_of_workload(R"({"clients": [2, 3], "program": "locks", "under": 1})").find("can stop waiting"),
      std::string::npos);
}

TEST(Scenario, ReadsARateAsPartsPerMillion) {
  const auto scenario = parse_scenario(scenario_with(",\"network\": {\"loss\": 0.002}"), "s.json");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  EXPECT_EQ(scenario->network.loss.least(), 2000);
}

TEST(Scenario, SaysWhereTheJsonBreaks) {
  EXPECT_EQ(scenario_error("{\"raftsim\": 1,\n  oops}").rfind("s.json:2:3: invalid JSON", 0), 0u)
      << scenario_error("{\"raftsim\": 1,\n  oops}");
}

// The first object key of a scenario that the schema doesn't name at its place, or "".
std::string unknown_to_schema(const nlohmann::json& root, const nlohmann::json& schema,
                              const nlohmann::json& value, const std::string& at) {
  if (const auto ref = schema.find("$ref"); ref != schema.end())
    return unknown_to_schema(root, root.at(nlohmann::json::json_pointer(ref->get<std::string>().substr(1))),
                             value, at);
  if (const auto any = schema.find("oneOf"); any != schema.end()) {
    std::string said;
    for (const auto& one : *any) {
      const bool fits = !one.contains("type") || (one["type"] == "object") == value.is_object();
      if (fits) said = unknown_to_schema(root, one, value, at);
      if (fits && said.empty()) return said;
    }
    return said;
  }
  if (value.is_array() && schema.contains("items")) {
    for (const auto& item : value)
      if (auto said = unknown_to_schema(root, schema["items"], item, at); !said.empty()) return said;
  }
  if (!value.is_object() || !schema.contains("properties")) return "";
  for (const auto& [key, inner] : value.items()) {
    const auto known = schema["properties"].find(key);
    if (known == schema["properties"].end()) {
      const auto is_closed = [&](const char* rule) {
        return schema.value(rule, nlohmann::json(true)) == false;
      };
      // The other keys of a command are its variables.
      if (is_closed("additionalProperties") ||
          (is_closed("unevaluatedProperties") && value.contains("program")))
        return at + "." + key;
      continue;
    }
    if (auto said = unknown_to_schema(root, *known, inner, at + "." + key); !said.empty()) return said;
  }
  return "";
}

TEST(Scenario, SchemaKnowsEveryKeyOfTheStandingOnes) {
  const auto schema = nlohmann::json::parse(scenario_schema());
  int scenarios = 0;
  for (const auto& entry : std::filesystem::directory_iterator(LOCKD_SOURCE_DIR "/scenarios")) {
    if (entry.path().extension() != ".json") continue;
    std::ifstream file(entry.path());
    EXPECT_EQ(unknown_to_schema(schema, schema, nlohmann::json::parse(file), entry.path().stem()), "");
    ++scenarios;
  }
  EXPECT_GT(scenarios, 0);
}

TEST(Scenario, EveryStandingOneIsRead) {
  int read = 0;
  for (const auto& entry : std::filesystem::directory_iterator(LOCKD_SOURCE_DIR "/scenarios")) {
    const auto path = entry.path().string();
    if (entry.path().extension() != ".json" || path.find(".schema.") != std::string::npos) continue;
    const auto scenario = read_scenario(path);
    EXPECT_TRUE(scenario.ok()) << scenario.error();
    ++read;
  }
  EXPECT_GE(read, 6);
}

TEST(Scenario, RefusesAStepBehindTheEndOfItsTimeline) {
  const auto steps = [](const std::string& step) {
    return scenario_error(
        scenario_with(",\n\"timeline\": [" + step + R"(], "limits": {"sim": "60s"})"));
  };
  EXPECT_EQ(steps(R"({"at": "70s", "do": "crash", "select": "one"})"),
            "s.json:2:21: timeline[0].at: is after the end of the timeline at 1m, so this step never runs; "
            "raise limits.sim");
  EXPECT_NE(steps(R"({"every": "61s", "do": "crash", "select": "one"})").find("first fires after the end"),
            std::string::npos);
  EXPECT_EQ(steps(R"({"at": {"uniform": ["50s", "70s"]}, "do": "crash", "select": "one"})"), "none");
}

TEST(Scenario, RefusesTwoProgramsThatWouldUploadUnderTheSameNames) {
  EXPECT_EQ(
      scenario_error(R"({"raftsim": 1, "name": "x", "checks": [],
"workload": [{"program": "upload"}, {"program": "upload_once"}]})"),
      "s.json:2:13: workload: 'upload' and 'upload_once' use the same object names; keep only one of them");
}

TEST(Scenario, SaysHowACheckIsWritten) {
  const auto check = [](const std::string& text) {
    return scenario_error(R"({"raftsim": 1, "name": "x", "workload": [{"program": "locks"}], "checks": [)" +
                          text + "]}");
  };
  EXPECT_NE(
      check(R"("converge_within")").find(R"('converge_within' takes a value: {"converge_within": "15s"})"),
      std::string::npos);
  EXPECT_NE(check(R"({"each_once": true})").find(R"(takes no value: write "each_once" alone)"),
            std::string::npos);
  EXPECT_NE(check(R"("linearisable")").find("did you mean 'linearizable'?"), std::string::npos);
}

TEST(Scenario, ReadsRatesWithAndWithoutANumberBeforeTheUnit) {
  const auto mean = [](const std::string& rate) {
    const auto scenario =
        parse_scenario(R"({"raftsim": 1, "name": "x", "checks": [], "workload": [{"program": "locks"}],
"timeline": [{"random": {"rate": ")" +
                           rate + R"("}, "do": "crash", "select": "one", "for": "1s"}]})",
                       "s.json");
    return scenario.ok() ? base::get<AtRandom>(scenario->timeline.at(0).trigger).mean : Duration(0);
  };
  EXPECT_EQ(mean("20/m"), std::chrono::seconds(3));
  EXPECT_EQ(mean("1/10s"), std::chrono::seconds(10));
}

TEST(Scenario, RestartsOneAfterTheOtherOnlyWhereItIsToBeRolling) {
  const auto is_rolling = [](const std::string& rolling) {
    const auto scenario =
        parse_scenario(R"({"raftsim": 1, "name": "x", "checks": [], "workload": [{"program": "locks"}],
"timeline": [{"at": "1s", "do": "restart", "rolling": )" +
                           rolling + "}]}",
                       "s.json");
    return scenario.ok() && base::holds_alternative<Order>(scenario->timeline.at(0).action);
  };
  EXPECT_TRUE(is_rolling("true"));
  EXPECT_FALSE(is_rolling("false"));
}

// What people write, and what they are told would be right.
TEST(ScenarioErrors, SayWhatWouldBeRight) {
  const std::pair<const char*, const char*> kSlips[] = {
      {R"("calm": 5)", "expected a duration such as 5s or 1m30s, in double quotes, not 5"},
      {R"("limits": {"sim": "10"})", "expected a duration such as 5s or 1m30s, not \"10\""},
      {R"("seeds": "1..5")",
       R"(expected an object such as {"first": 1, "count": 40} or [3, 17], not "1..5")"},
      {R"("timeline": [{"at": "1s", "do": "crash", "select": "client 2"}])", "did you mean 'client:2'?"},
      {R"("timeline": [{"at": "1s", "do": "crash", "select": "s2"}])", "did you mean 'server:2'?"},
      {R"("timeline": [{"at": "1s", "do": "crash", "select": "holder"}])", "did you mean 'holder:LOCK'?"},
      {R"("timeline": [{"at": "1s", "do": "pause"}])",
       R"('select' is missing; example: "select": "leader")"},
      {R"("timeline": [{"do": "recover"}])", "the step has no trigger"},
      {R"("timeline": [{"random": "6/m", "do": "recover"}])",
       R"(expected an object such as {"rate": "6/m"}, not "6/m")"},
      {R"("network": {"loss": "5%"})", "not \"5%\""}};
  for (const auto& [slip, expected] : kSlips)
    EXPECT_NE(scenario_error(scenario_with(std::string(", ") + slip)).find(expected), std::string::npos)
        << scenario_error(scenario_with(std::string(", ") + slip));
  EXPECT_NE(scenario_error(R"({"raftsim": 2})").find("expected 1, the only version"), std::string::npos);
}

TEST(ScenarioErrors, NameTheSlipsOfJson) {
  const std::pair<const char*, const char*> kSlips[] = {
      {R"({"raftsim": 1,})", "s.json:1:15: invalid JSON: trailing comma"},
      {"{\"raftsim\": 1\n \"name\": 2}", "s.json:2:2: invalid JSON: missing comma before this token"},
      {"{'raftsim': 1}", "s.json:1:2: invalid JSON: strings need double quotes"},
      {"{\"raftsim\": 1, # x\n}", "s.json:1:16: invalid JSON: a comment begins with // or /*"},
      {R"({"raftsim": 1)", "unexpected end of file"},
      {R"({"raftsim": True})",
       "s.json:1:13: invalid JSON: expected a string in double quotes, a number, true, false"},
      {"{\"name\": \"caf\xE9\"}", "save the file as UTF-8"},
      {R"({"raftsim": 1} {})", "unexpected text after the end"}};
  for (const auto& [slip, expected] : kSlips)
    EXPECT_NE(scenario_error(slip).find(expected), std::string::npos) << scenario_error(slip);
}

}  // namespace
}  // namespace sim
