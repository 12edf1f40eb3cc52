// Generates scenarios/scenario.jsonschema from `raftsim schema`, and the tables of scenarios/fields.md,
// scenarios/counters.md and sim/tunings.md from that schema. A region is named by the path of its keys, or by
// the definition of its counters.
#include <algorithm>
#include <cstdint>
#include <gtest/gtest.h>
#include <map>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "cli/common/join.hpp"
#include "tests/reference/page.hpp"
#include "tests/rules/shell.hpp"

namespace reference {
namespace {

std::string printed_schema() {
  const auto printed = rules::Shell().run("'" LOCKD_BINARY_DIR "/raftsim' schema");
  if (printed.status != 0) throw std::runtime_error("raftsim schema failed: " + printed.output);
  return printed.output;
}

class ScenarioFields {
 public:
  using Json = nlohmann::ordered_json;

  explicit ScenarioFields(const Page& page) : page_(page) {}

  // Keys that share their value with many others get a table without that column.
  std::string tables_of(const std::string& path) const {
    constexpr std::ptrdiff_t kManyRows = 15;
    if (path.ends_with("_counters")) return counters_of(path);
    const auto rows = rows_of(path);
    std::map<std::string, Table> shared;
    Table others{{"Key", "Value", "Description"}};
    for (const auto& row : rows) {
      if (std::ranges::count_if(rows, [&](const Row& other) { return other[1] == row[1]; }) < kManyRows)
        others.rows.push_back(row);
      else
        shared.try_emplace(row[1], Table{{"Key (" + row[1] + ")", "Description"}})
            .first->second.rows.push_back({row[0], row[2]});
    }
    std::vector<std::string> tables;
    for (auto at = shared.rbegin(); at != shared.rend(); ++at) tables.push_back(text_of(at->second));
    if (!others.rows.empty()) tables.push_back(text_of(others));
    return cli::join(tables, "\n");
  }

 private:
  std::string counters_of(const std::string& definition) const {
    Table table{{"Counter", "Description"}};
    for (const auto& [name, counter] : keys_in(schema_.at("$defs").at(definition)).items())
      table.rows.push_back({code(name), counter.at("description")});
    return text_of(table);
  }

  std::vector<Row> rows_of(const std::string& path) const {
    const Json* node = &schema_;
    if (path != "scenario") {
      for (const auto& key : split(path, ".")) node = &keys_in(*node).at(key);
    }
    std::vector<Row> rows;
    for (const auto& [key, property] : keys_in(*node).items()) {
      const auto inner = path == "scenario" ? key : path + "." + key;
      rows.push_back({code(key), value_of(inner, property), property.at("description")});
    }
    return rows;
  }

  const Json& definition_of(const Json& node) const {
    return schema_.at(Json::json_pointer(node.at("$ref").get<std::string>().substr(1)));
  }

  // Returns the keys of the object that `node` describes, directly or as one of its forms.
  const Json* find_keys(const Json& node) const {
    if (!node.is_object()) return nullptr;
    if (node.contains("properties")) return &node["properties"];
    if (node.contains("$ref")) return find_keys(definition_of(node));
    for (const auto* inner : {"items", "additionalProperties"}) {
      if (node.contains(inner)) return find_keys(node[inner]);
    }
    if (!node.contains("oneOf")) return nullptr;
    for (const auto& form : node["oneOf"]) {
      if (const auto* keys = find_keys(form)) return keys;
    }
    return nullptr;
  }

  const Json& keys_in(const Json& node) const {
    const auto* keys = find_keys(node);
    if (keys == nullptr) throw std::runtime_error("this part of the schema has no keys: " + node.dump());
    return *keys;
  }

  std::string value_of(const std::string& path, const Json& node) const {
    if (const auto link = explained_.find(path); link != explained_.end()) return link->second;
    if (node.contains("$ref")) {
      const auto named = named_types_.find(split(node["$ref"], "/").back());
      return named != named_types_.end() ? named->second : value_of(path, definition_of(node));
    }
    if (node.contains("const")) return literal(node["const"]);
    std::vector<std::string> forms;
    if (node.contains("enum")) {
      for (const auto& value : node["enum"]) forms.push_back(literal(value));
      return cli::join(forms, ", ");
    }
    if (!node.contains("type")) {
      for (const auto& form : node.at("oneOf")) forms.push_back(value_of(path, form));
      return cli::join(forms, " or ");
    }
    const std::string type = node["type"];
    if (type == "integer") return range_of(node);
    if (find_keys(node) == nullptr || page_.text().find("# " + path + "\n") == std::string::npos) return type;
    auto anchor = path;
    std::erase(anchor, '.');
    return "[" + type + "](#" + anchor + ")";
  }

  static std::string literal(const Json& value) {
    return code(value.is_string() ? value.get<std::string>() : value.dump());
  }

  static std::string range_of(const Json& node) {
    const auto minimum = node.at("minimum").dump();
    if (!node.contains("maximum")) return minimum + " or more";
    return minimum + " to " + (node["maximum"] == std::int64_t{1} << 53 ? "2^53" : node["maximum"].dump());
  }

  const Page& page_;
  const Json schema_ = Json::parse(printed_schema());
  // The page's first table explains these definitions of the schema.
  const std::map<std::string, std::string> named_types_{{"duration", "duration"},
                                                        {"durations", "random duration"},
                                                        {"signed_durations", "signed random duration"},
                                                        {"probability", "probability"},
                                                        {"probabilities", "random probability"},
                                                        {"count", "count"},
                                                        {"occurrence", "count"},
                                                        {"ppm", "ppm"},
                                                        {"frequency", "frequency"},
                                                        {"member", "machines"},
                                                        {"time_bound", "limits"},
                                                        {"count_bound", "number or limits"}};
  // The values of these keys have a page or a table of their own.
  const std::map<std::string, std::string> explained_{{"with", "[switch](switches.md) or array"},
                                                      {"timeline.do", "[action](faults.md#actions)"},
                                                      {"timeline.how", "see [faults](faults.md)"},
                                                      {"timeline.select", "[selector](#selectors) or array"},
                                                      {"timeline.when.event", "[event](#events)"},
                                                      {"timeline.when.where.reason", "see [events](#events)"},
                                                      {"workload.command", "[command line](commands.md)"},
                                                      {"workload.program", "[program](programs.md)"},
                                                      {"expect.fail", "[check](#checks)"}};
};

TEST(ScenarioSchemaFile, IsWhatRaftsimPrints) {
  const std::string file = "scenarios/scenario.jsonschema";
  Page page(file, rules::read(LOCKD_SOURCE_DIR "/" + file));
  page.replace(printed_schema());
  page.check();
}

TEST(ScenarioFieldsPage, HasTheTypesAndRangesOfTheSchema) {
  for (const std::string file : {"scenarios/fields.md", "scenarios/counters.md", "sim/tunings.md"}) {
    Page page(file, rules::read(LOCKD_SOURCE_DIR "/" + file));
    const ScenarioFields fields(page);
    for (const auto& path : page.regions()) page.fill(path, fields.tables_of(path));
    EXPECT_FALSE(page.regions().empty());
    page.check();
  }
}

}  // namespace
}  // namespace reference
