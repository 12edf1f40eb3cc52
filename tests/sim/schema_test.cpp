// The readers must read every key that is declared, and accept its names and examples. The test builds
// scenarios from the schema's examples.
#include <algorithm>
#include <gtest/gtest.h>
#include <list>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "sim/client/operation_mix.hpp"
#include "sim/scenario/scenario_schema.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim::schema {
namespace {

using Json = nlohmann::json;
using Pointer = Json::json_pointer;
using Names = std::set<std::string>;

// What is allowed at one path, such as timeline[].select. A user-defined key is written as *.
struct Grammar {
  Names keys;   // of an object
  Names names;  // the allowed strings
  std::vector<Json> examples;
};
using Grammars = std::map<std::string, Grammar>;

std::string inside(const std::string& place, const std::string& key) {
  return place.empty() ? key : place + "." + key;
}

void read_schema(const Json& schema, const Json& node, const std::string& place, Grammars& grammars) {
  auto& here = grammars[place];
  if (here.examples.empty()) here.examples = node.value("examples", std::vector<Json>());
  const auto names = node.value("enum", Json::array({node.value("const", Json())}));
  for (const auto& name : names) {
    if (name.is_string()) here.names.insert(name.get<std::string>());
  }
  const auto properties = node.value("properties", Json::object());
  for (const auto& [key, property] : properties.items()) {
    here.keys.insert(key);
    read_schema(schema, property, inside(place, key), grammars);
  }
  const auto others = node.value("additionalProperties", Json());
  if (others.is_object()) read_schema(schema, others, inside(place, "*"), grammars);
  if (node.contains("items")) read_schema(schema, node["items"], place + "[]", grammars);
  const auto elements = node.value("prefixItems", Json::array());
  for (const auto& element : elements) read_schema(schema, element, place + "[]", grammars);
  for (const char* alternatives : {"oneOf", "anyOf", "allOf"}) {
    const auto all = node.value(alternatives, Json::array());
    for (const auto& one : all) read_schema(schema, one, place, grammars);
  }
  if (!node.contains("$ref")) return;
  const auto definition = node["$ref"].get<std::string>().substr(1);
  read_schema(schema, schema.at(Pointer(definition)), place, grammars);
}

// A position in a scenario where a value is, or could be.
struct Slot {
  const Json* scenario;
  Pointer at;
  std::string path;  // as the reader reports it
};

Json with(const Slot& slot, const Json& value) {
  auto scenario = *slot.scenario;
  scenario[slot.at] = value;
  return scenario;
}

// Returns the reader's error for this value: "" if it accepts the scenario, nullopt if it fails elsewhere.
std::optional<std::string> error_for(const Json& value, const Slot& slot) {
  const auto error = scenario_error(with(slot, value).dump());
  if (error == "none") return "";
  const auto path = error.find(": ") + 2;
  if (error.compare(path, slot.path.size() + 2, slot.path + ": ") != 0) return std::nullopt;
  return error.substr(path + slot.path.size() + 2);
}

// The positions where values can be tried: in one scenario, and in its variants with each example of the
// schema.
class Slots {
 public:
  Slots(const Grammars& grammars, const std::string& scenario) : grammars_(grammars) {
    scenarios_.push_back(Json::parse(scenario));
    add({&scenarios_.back(), Pointer(), ""}, "");
    // Outer paths come first, and create the inner ones.
    for (const auto& [place, grammar] : grammars) {
      for (const auto& example : grammar.examples) show(example, place);
    }
  }
  const std::vector<Slot>& of(const std::string& place) { return slots_[place]; }
  bool takes(const Json& value, const std::string& place) {
    return std::ranges::any_of(of(place), [&](const Slot& slot) { return error_for(value, slot) == ""; });
  }

 private:
  void show(const Json& example, const std::string& place) {
    const auto& slots = of(place);
    const auto slot = std::ranges::find_if(slots, [&](const Slot& s) { return error_for(example, s) == ""; });
    if (slot == slots.end() || !example.is_structured()) return;
    scenarios_.push_back(with(*slot, example));
    add({&scenarios_.back(), slot->at, slot->path}, place);
  }
  void add(const Slot& slot, const std::string& place) {
    if (!grammars_.contains(place)) return;
    slots_[place].push_back(slot);
    const auto& grammar = grammars_.at(place);
    const bool stands = slot.scenario->contains(slot.at);
    if (!stands && !grammar.examples.empty()) return;
    const auto value = stands ? slot.scenario->at(slot.at) : Json();
    if (value.is_object() || value.is_null()) {
      auto keys = grammar.keys;
      for (const auto& [key, member] : value.items()) keys.insert(key);
      for (const auto& key : keys)
        add({slot.scenario, slot.at / key, inside(slot.path, key)},
            inside(place, grammar.keys.contains(key) ? key : "*"));
    }
    if (!grammars_.contains(place + "[]") || !(value.is_array() || value.is_null())) return;
    for (std::size_t i = 0; i < std::max<std::size_t>(value.size(), 1); ++i)
      add({slot.scenario, slot.at / i, slot.path + "[" + std::to_string(i) + "]"}, place + "[]");
  }

  const Grammars& grammars_;
  std::list<Json> scenarios_;
  std::map<std::string, std::vector<Slot>> slots_;
};

TEST(Schema, SaysWhatTheReaderTakes) {
  const auto schema = Json::parse(scenario_schema());
  Grammars grammars;
  read_schema(schema, schema, "", grammars);
  Slots slots(grammars, scenario_with(R"(, "cluster": {"store": "sqlite"})"));
  for (const auto& [place, grammar] : grammars) {
    // No value may be null, so a key that takes it is never read.
    EXPECT_FALSE(slots.of(place).empty()) << "no example reaches " << place;
    EXPECT_FALSE(slots.takes(nullptr, place)) << "no reader reads " << place;
    for (const auto& name : grammar.names)
      EXPECT_TRUE(slots.takes(name, place)) << place << " takes no " << name;
    for (const auto& example : grammar.examples)
      EXPECT_TRUE(slots.takes(example, place)) << place << " takes no " << example;
  }
}

// Editors show the first description that they find for a key's value: that of a definition or an alternative
// comes before the key's own, and a definition's keys replace those that stand beside `$ref`.
void check_descriptions(const Json& node, const std::string& at, bool is_key) {
  if (!node.is_structured()) return;
  if (node.is_object()) {
    EXPECT_TRUE(is_key || !node.contains("description")) << at << " hides the description of a key";
    EXPECT_FALSE(node.contains("$ref") && node.contains("properties")) << at << " loses its properties";
  }
  for (const auto& [name, inner] : node.items()) {
    const bool holds_keys = node.is_object() && (name == "properties" || name == "patternProperties");
    if (!holds_keys) {
      check_descriptions(inner, at + "/" + name, false);
      continue;
    }
    for (const auto& [key, property] : inner.items()) check_descriptions(property, at + "/" + key, true);
  }
}

TEST(Schema, ShowsTheDescriptionOfEveryKey) {
  check_descriptions(Json::parse(scenario_schema()), "", false);
}

TEST(Schema, HasTheOperationsOfAllPrograms) {
  Names operations;
  for (const auto& program : program_names()) {
    for (const auto& part : usual_mix(program)) operations.insert(part.what);
  }
  const auto declared = syntax::scenario_type().member("workload").element().member("mix").key_names();
  EXPECT_EQ(Names(declared.begin(), declared.end()), operations);
}

TEST(Schema, MayBeNamedByTheScenario) {
  EXPECT_EQ(scenario_error(scenario_with(R"(, "$schema": "./scenario.jsonschema")")), "none");
  EXPECT_NE(scenario_error(scenario_with(R"(, "$schema": 1)")), "none");
}

TEST(Schema, HasFrequenciesAsTheReader) {
  const auto jumps = [](const std::string& rate) {
    return scenario_error(scenario_with(R"(, "clock": {"jumps": {"by": "1s", "rate": ")" + rate + "\"}}"));
  };
  EXPECT_EQ(jumps("1/s"), "none");
  EXPECT_EQ(jumps("1/10s"), "none");
  EXPECT_NE(jumps("1/x").find("expected a rate such as"), std::string::npos);
}

}  // namespace
}  // namespace sim::schema
