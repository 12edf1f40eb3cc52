// Tests scenarios, histories and results that are too deep or too large.
#include <gtest/gtest.h>

#include "sim/campaign/results.hpp"
#include "sim/check/history/history_file.hpp"
#include "sim/check/read_history.hpp"
#include "tests/sim/scenario_text.hpp"

namespace input_limits_test {
namespace {

std::string deep_list() {
  return std::string(500'000, '[') + std::string(500'000, ']');
}

std::string repeated(const std::string& part, int count) {
  std::string text;
  for (int i = 0; i < count; ++i) text += part;
  return text;
}

std::string history_error(check::Format format, const std::string& text) {
  const auto history = check::parse_history(format, text, "h");
  return history ? "" : history.error();
}

std::string report_error(const std::string& lines, std::size_t known_scenarios = 0) {
  std::vector<sim::Results> all(known_scenarios, sim::Results{});
  const auto status = sim::read_results("{\"raftsim_results\": 1}\n" + lines, "r", all);
  return status ? "" : status.error();
}

std::string scenario_line(int name, const std::string& seeds) {
  return R"({"scenario": ")" + std::to_string(name) + R"(", "seeds": )" + seeds +
         R"(, "file": "", "about": "", "text": "0", "machines": 1, "swarm": false, "require": {},)"
         R"( "require_per_seed": {}})"
         "\n";
}

TEST(InputLimits, RefuseADeepScenario) {
  EXPECT_EQ(sim::scenario_error("\n" + deep_list()),
            "s.json:2:257: the JSON is nested more than 256 levels deep");
}

// Comparing each key with each other would take minutes.
TEST(InputLimits, StopAtTheFirstErrorOfAScenario) {
  EXPECT_EQ(sim::scenario_error("{" + repeated(R"("name": 1,)", 500'000) + R"("name": 1})"),
            "s.json:1:2: name: duplicate key");
}

TEST(InputLimits, ShortenALongKeyInAPath) {
  const auto zones = R"(, "cluster": {"zones": {")" + std::string(10'000, 'z') + R"(": [0]}})";
  EXPECT_LT(sim::scenario_error(sim::scenario_with(zones)).size(), 300u);
}

TEST(InputLimits, RefuseADeepHistoryInEveryFormat) {
  EXPECT_EQ(history_error(check::Format::json, R"({"client": )" + deep_list() + "}"),
            "h:1: the JSON is nested more than 256 levels deep");
  EXPECT_EQ(history_error(check::Format::edn, "{:process " + deep_list() + "}"),
            "h:1: an event is nested more than 64 levels deep");
  EXPECT_EQ(history_error(check::Format::jepsen_etcd, "INFO jepsen.util - 0 :invoke :read " + deep_list()),
            "h:1: an event is nested more than 64 levels deep");
}

TEST(InputLimits, CountTheValuesOfEachEdnEvent) {
  const auto event = [](int values) {
    return "{:process :nemesis :value [" + repeated("1 ", values - 5) + "]}\n";
  };
  EXPECT_EQ(history_error(check::Format::edn, event(1'000'000) + event(1'000'001)),
            "h:2: an event has more than 1000000 values");
}

TEST(InputLimits, RefuseABinaryHistoryThatRepeatsAHugeKey) {
  const auto error_with_key = [](std::size_t bytes) {
    const check::Operation read{1, std::string(bytes, 'k'), check::Read{}, 0, std::nullopt, std::nullopt};
    return history_error(check::Format::binary, check::to_binary({read, read}));
  };
  EXPECT_EQ(error_with_key(4'096), "");
  EXPECT_EQ(error_with_key(4'097), "h: operation 2 repeats a key of more than 4096 bytes");
}

TEST(InputLimits, RefuseResultsThatAreTooLarge) {
  EXPECT_EQ(report_error(deep_list() + "\n"),
            "r:2: not a raftsim results file: the JSON is nested more than 256 levels deep");
  EXPECT_EQ(report_error(scenario_line(0, "[[0, 18446744073709551615]]")),
            "r:2: the file lists more than 100000000 seeds");
  EXPECT_EQ(report_error(scenario_line(0, "[]") + scenario_line(1, "[]"), 9'999),
            "r:3: the results list more than 10000 scenarios");
}

}  // namespace
}  // namespace input_limits_test
