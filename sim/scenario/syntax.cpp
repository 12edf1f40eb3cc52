#include "sim/scenario/syntax.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/base/check.hpp"
#include "core/json/parse.hpp"
#include "sim/scenario/pretty_json.hpp"

namespace sim::syntax {

struct Type::Node {
  const char* json_type = nullptr;
  std::optional<Range> range = {};
  std::vector<std::string> names = {};
  std::vector<Key> keys = {};
  std::vector<std::pair<std::string, Type>> subschemas = {};  // by keyword
  std::vector<std::string> keywords = {};
  const char* definition = nullptr;  // the name of the subschema "$ref"
};

class SchemaWriter {
 public:
  using Schema = nlohmann::ordered_json;

  Schema document(const Type& type) {
    Schema root{{"$schema", "https://json-schema.org/draft/2020-12/schema"}};
    root.update(write(type));
    root["$defs"] = definitions_;
    return root;
  }

 private:
  Schema write(const Type& type) {
    const auto& node = *type.node_;
    auto schema = Schema::object();
    if (node.json_type != nullptr) schema["type"] = node.json_type;
    if (node.range) schema["minimum"] = node.range->least;
    if (node.range && node.range->greatest != std::numeric_limits<std::int64_t>::max())
      schema["maximum"] = node.range->greatest;
    if (node.names.size() == 1) schema["const"] = node.names.front();
    if (node.names.size() > 1) schema["enum"] = node.names;
    if (!node.keys.empty()) write_keys(node.keys, schema);
    write_subschemas(node, schema);
    for (const auto& members : node.keywords)
      schema.merge_patch(
          bounded_json::parse_ordered("{" + members + "}", bounded_json::kOwnValuesMax).value());
    return schema;
  }

  void write_keys(const std::vector<Key>& keys, Schema& schema) {
    schema["additionalProperties"] = false;
    auto properties = Schema::object();
    for (const auto& key : keys) {
      CHECK(!properties.contains(key.name));
      if (key.is_required) schema["required"].push_back(key.name);
      properties[key.name] = {{"description", key.description}};
      properties[key.name].update(write(key.type));
    }
    schema["properties"] = std::move(properties);
  }

  void write_subschemas(const Type::Node& node, Schema& schema) {
    for (const auto& [keyword, inner] : node.subschemas) {
      auto written = write(inner);
      if (keyword == "$ref") {
        definitions_[node.definition] = std::move(written);
        schema[keyword] = std::string("#/$defs/") + node.definition;
      } else if (keyword.starts_with('^')) {
        schema["patternProperties"][keyword] = std::move(written);
      } else if (keyword.ends_with("Of") || keyword == "prefixItems") {
        schema[keyword].push_back(std::move(written));
      } else {
        schema[keyword] = std::move(written);
      }
    }
  }

  Schema definitions_ = Schema::object();
};

Type::Type() = default;

Type::Type(Node node) : node_(std::make_shared<const Node>(std::move(node))) {}

Type Type::with(std::string keywords) const {
  auto node = node_ ? *node_ : Node();
  node.keywords.push_back(std::move(keywords));
  return Type(std::move(node));
}

Type Type::with(std::string keyword, Type inner) const {
  auto node = node_ ? *node_ : Node();
  node.subschemas.emplace_back(std::move(keyword), std::move(inner));
  return Type(std::move(node));
}

Type Type::examples(const std::string& values) const {
  return with(R"("examples": [)" + values + "]");
}

Type Type::defined_as(const char* name, const char* title) const {
  const auto titled = title == nullptr ? *this : with(R"("title": ")" + std::string(title) + '"');
  return Type(Node{.definition = name}).with("$ref", titled);
}

std::vector<const Type::Node*> Type::alternatives() const {
  std::vector<const Node*> nodes;
  if (node_) nodes.push_back(node_.get());
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    for (const auto& [keyword, inner] : nodes[i]->subschemas) {
      if (keyword == "$ref" || keyword.ends_with("Of")) nodes.push_back(inner.node_.get());
    }
  }
  return nodes;
}

Type Type::member(std::string_view key) const {
  for (const auto* node : alternatives()) {
    if (const auto found = std::ranges::find(node->keys, key, &Key::name); found != node->keys.end())
      return found->type;
    for (const auto& [keyword, inner] : node->subschemas) {
      if (keyword == "additionalProperties") return inner;
    }
  }
  return {};
}

Type Type::element() const {
  for (const auto* node : alternatives()) {
    for (const auto& [keyword, inner] : node->subschemas) {
      if (keyword == "items") return inner;
    }
  }
  return {};
}

std::vector<std::string> Type::key_names() const {
  std::vector<std::string> all;
  for (const auto* node : alternatives()) {
    for (const auto& key : node->keys) all.push_back(key.name);
  }
  return all;
}

std::vector<std::string> Type::names() const {
  std::vector<std::string> all;
  for (const auto* node : alternatives()) all.insert(all.end(), node->names.begin(), node->names.end());
  return all;
}

std::optional<Range> Type::range() const {
  for (const auto* node : alternatives()) {
    if (node->range) return node->range;
  }
  return std::nullopt;
}

std::string Type::schema() const {
  return pretty(SchemaWriter().document(*this));
}

Type object(std::vector<Key> keys) {
  return Type(Type::Node{.json_type = "object", .keys = std::move(keys)});
}

Type map_of(const Type& value) {
  return object({}).with("additionalProperties", value);
}

Type array_of(const Type& element, int size_min) {
  const auto array = Type(Type::Node{.json_type = "array"}).with("items", element);
  return size_min == 0 ? array : array.with(R"("minItems": )" + std::to_string(size_min));
}

Type pair_of(const Type& element) {
  return array_of(element, 2).with(R"("maxItems": 2)");
}

Type tuple_of(const std::vector<Type>& elements) {
  const auto size = std::to_string(elements.size());
  auto tuple =
      Type(Type::Node{.json_type = "array"}).with(R"("minItems": )" + size + R"(, "maxItems": )" + size);
  for (const auto& element : elements) tuple = tuple.with("prefixItems", element);
  return tuple;
}

Type one_of(const std::vector<Type>& alternatives) {
  Type::Node node;
  for (const auto& alternative : alternatives) node.subschemas.emplace_back("oneOf", alternative);
  return Type(std::move(node));
}

Type integer(std::int64_t least, std::int64_t greatest) {
  return Type(Type::Node{.json_type = "integer", .range = Range{least, greatest}});
}

Type choice(std::vector<std::string> names) {
  return Type(Type::Node{.names = std::move(names)});
}

Type text() {
  return Type(Type::Node{.json_type = "string"});
}

Type text_matching(const std::string& pattern) {
  return text().with(R"("pattern": ")" + pattern + '"');
}

Type boolean() {
  return Type(Type::Node{.json_type = "boolean"});
}

Type flag() {
  return Type().with(R"("const": true)");
}

Type drawn(const Type& value) {
  return one_of(
      {value, object({{"uniform", pair_of(value),
                       "Uniform distribution over [minimum, maximum], both inclusive.", kRequired}})});
}

namespace {

Type distributions_of(const Type& value) {
  const auto lognormal = object(
      {{"dist", choice({"lognormal"}), "Log-normal distribution, given by its median and p99.", kRequired},
       {"p50", duration(), "Median. Must be more than 0.", kRequired},
       {"p99", duration(), "99th percentile. At most 1000 times the median.", kRequired}});
  return drawn(value).with("oneOf", lognormal);
}

constexpr const char* kDistributionExamples =
    R"({"uniform": ["1s", "2s"]}, {"dist": "lognormal", "p50": "1s", "p99": "2s"})";

}  // namespace

Type duration() {
  static const auto type =
      text_matching(R"(^([0-9]+(us|ms|s|m|h|d) ?)*([0-9]+(\\.[0-9]+)?|\\.[0-9]+)(ns|us|ms|s|m|h|d)$)")
          .examples(R"("1s")")
          .defined_as("duration", "A duration, such as 250ms, 1.5s, 1m30s or 2h");
  return type;
}

Type durations() {
  static const auto type = distributions_of(duration())
                               .examples(R"("1s", )" + std::string(kDistributionExamples))
                               .defined_as("durations", "A duration, or a distribution of durations");
  return type;
}

Type signed_durations() {
  const auto either = one_of({duration(), text_matching("^[-+][0-9.]+[0-9a-z. ]*$")});
  return distributions_of(either)
      .examples(R"("-1s", )" + std::string(kDistributionExamples))
      .defined_as("signed_durations", "A signed duration, or a distribution of them");
}

Type frequency() {
  return text_matching("^[1-9][0-9]{0,6}/([1-9][0-9]*)?(ns|us|ms|s|m|h|d)$")
      .examples(R"("20/m", "1/10s")")
      .defined_as("frequency", "A rate, such as 20/m or 5000/s");
}

Type probability() {
  return Type(Type::Node{.json_type = "number", .range = Range{0, 1}})
      .examples("0.25")
      .defined_as("probability", "A probability from 0 to 1 with at most six decimals");
}

Type probabilities() {
  static const auto type =
      drawn(probability())
          .examples(R"(0.25, {"uniform": [0, 0.25]})")
          .defined_as("probabilities", "A probability, or a range from which it is drawn");
  return type;
}

Type times() {
  static const auto type = integer(0, std::int64_t{1} << 53).defined_as("times", "A count");
  return type;
}

}  // namespace sim::syntax
