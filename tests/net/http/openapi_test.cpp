// /openapi.json lists every route, and each response matches its schema.
#include <algorithm>
#include <gtest/gtest.h>
#include <set>

#include "core/http/error_codes.hpp"
#include "net/http/routes.hpp"
#include "tests/net/http/fixture.hpp"

namespace http_test {
namespace {

using nlohmann::json;

class Document {
 public:
  Document() : all_(server().call("GET", "/openapi.json").json()) {}

  const json& paths() const { return all_.at("paths"); }
  const json& at(const json& node) const {
    const auto ref = node.find("$ref");
    return ref == node.end() ? node : at(all_.at(json::json_pointer(ref->get<std::string>().substr(1))));
  }
  // Returns the first violation of the schema, or an empty string.
  std::string fault(const json& node, const json& value, const std::string& place = "") const {
    const auto& schema = at(node);
    if (schema.contains("oneOf")) {
      const auto& all = schema["oneOf"];
      const bool fits = std::ranges::any_of(all, [&](const json& one) { return fault(one, value).empty(); });
      return fits ? "" : place + " matches no alternative: " + value.dump();
    }
    if (schema.contains("const") && schema["const"] != value) return place + " differs from the constant";
    if (schema.contains("enum") && std::ranges::find(schema["enum"], value) == schema["enum"].end())
      return place + " is not in the enum";
    if (schema.contains("type") && !is_a(schema["type"], value))
      return place + " has the wrong type: " + value.dump();
    for (const auto& name : schema.value("required", json::array())) {
      if (!value.contains(name.get<std::string>())) return place + " lacks " + name.dump();
    }
    if (value.is_object() && schema.contains("properties")) return fault_within(schema, value, place);
    for (std::size_t i = 0; value.is_array() && i < value.size(); ++i) {
      if (auto invalid = fault(schema.at("items"), value[i], place + "[]"); !invalid.empty()) return invalid;
    }
    return "";
  }

 private:
  static bool is_a(const json& type, const json& value) {
    if (type.is_array()) return std::ranges::any_of(type, [&](const json& one) { return is_a(one, value); });
    if (type == "number") return value.is_number();
    return type == (value.is_number_integer() ? "integer" : value.type_name());
  }
  std::string fault_within(const json& schema, const json& value, const std::string& place) const {
    for (const auto& [name, part] : value.items()) {
      const auto property = schema["properties"].find(name);
      if (property == schema["properties"].end()) {
        if (schema.value("additionalProperties", true)) continue;
        return place + " has the undocumented field '" + name + "'";
      }
      if (auto invalid = fault(*property, part, place + "." + name); !invalid.empty()) return invalid;
    }
    return "";
  }

  json all_;
};

// `/v1/locks/*` is `/v1/locks/{name}` there.
std::string path_of(const Document& document, std::string pattern) {
  if (!pattern.ends_with('*')) return pattern;
  pattern.back() = '{';
  for (const auto& [path, item] : document.paths().items()) {
    if (path.starts_with(pattern)) return path;
  }
  return pattern;
}

TEST(OpenApi, ListsExactlyTheRoutes) {
  const Document document;
  std::set<std::string> served, described;
  for (const auto& routes : net::http::all_routes()) {
    for (const auto& route : routes) {
      const std::string path = route.path;
      // OpenAPI cannot describe LOCK and UNLOCK.
      if (!path.starts_with("/v1/terraform/"))
        served.insert(lower(route.method) + " " + path_of(document, path));
    }
  }
  for (const auto& [path, item] : document.paths().items()) {
    for (const auto& [method, operation] : item.items()) described.insert(method + " " + path);
  }
  EXPECT_EQ(served, described);
}

TEST(OpenApi, ListsExactlyTheErrorCodes) {
  std::set<std::string> defined;
  for (const auto& error : http::all_errors()) defined.insert(error.name);
  const Document document;
  const auto& code = document.at({{"$ref", "#/components/schemas/Problem/properties/code"}});
  EXPECT_EQ(code.value("enum", std::set<std::string>()), defined);
}

class Responses : public testing::Test {
 protected:
  json expect(unsigned status, const std::string& method, const std::string& path, const std::string& target,
              const std::string& body = "", const Headers& headers = {}) {
    const auto response = server().call(method, target, body, headers);
    EXPECT_EQ(response.status, status) << method << " " << target << ": " << response.body;
    const auto& responses = document_.paths().at(path).at(lower(method)).at("responses");
    const auto code = std::to_string(status);
    const auto& described = document_.at(responses.at(responses.contains(code) ? code : "default"));
    const auto& schema = described.at("content").at("application/json").at("schema");
    EXPECT_EQ(document_.fault(schema, response.json()), "")
        << method << " " << target << ": " << response.body;
    return response.json();
  }
  static std::string token(const json& held) {
    return "?token=" + std::to_string(held["token"].get<std::uint64_t>());
  }

  Document document_;
};

TEST_F(Responses, MatchTheOpenApiDocument) {
  const auto lock = fresh_name(), job = fresh_name();
  const std::string locks = "/v1/locks/", records = "/v1/records/", once = "/v1/once/";
  expect(200, "GET", "/health", "/health");
  expect(200, "GET", "/ready", "/ready");
  const auto held = expect(200, "POST", locks + "{name}", locks + lock, R"({"limit": 2})");
  expect(422, "POST", locks + "{name}", locks + lock, R"({"limit": 3})");
  expect(200, "POST", "/v1/locks", "/v1/locks", R"({"limit": 2, "names": [")" + lock + R"("]})");
  expect(409, "POST", "/v1/locks", "/v1/locks", R"({"limit": 2, "names": [")" + lock + R"("]})");
  EXPECT_FALSE(document_.at({{"$ref", "#/components/schemas/Problem"}}).value("additionalProperties", true));
  expect(200, "GET", locks + "{name}", locks + lock + token(held));
  expect(200, "PUT", locks + "{name}", locks + lock + token(held));
  expect(200, "GET", "/v1/holds/{name}", "/v1/holds/" + lock + token(held));
  expect(404, "GET", "/v1/holds/{name}", "/v1/holds/" + job + token(held));
  expect(200, "PUT", records + "{name}", records + lock + token(held), R"({"state": "done", "value": "x"})");
  expect(200, "GET", records + "{name}", records + lock);
  expect(200, "GET", locks + "{name}", locks + lock);
  expect(200, "GET", "/v1/locks", "/v1/locks?prefix=test/");
  expect(200, "DELETE", locks + "{name}", locks + lock + token(held));
  expect(404, "DELETE", locks + "{name}", locks + lock + token(held));
  expect(200, "DELETE", records + "{name}", records + lock);
  expect(404, "GET", records + "{name}", records + lock);
  const auto run = expect(200, "POST", once + "{name}", once + job, R"({"every": "day"})");
  expect(200, "PUT", once + "{name}", once + job + token(run), R"({"output": "x"})");
  expect(200, "POST", once + "{name}", once + job, R"({"every": "day"})");
  expect(200, "GET", records + "{name}", records + job);
  const std::string jobs = "/v1/jobs/", pools = "/v1/pools/";
  expect(200, "GET", "/v1/jobs", "/v1/jobs");
  expect(200, "PUT", "/v1/pauses/{name}", "/v1/pauses/" + job, R"({"for": "1h", "reason": "test"})");
  expect(200, "GET", jobs + "{name}", jobs + job);
  expect(200, "DELETE", "/v1/pauses/{name}", "/v1/pauses/" + job);
  expect(200, "DELETE", jobs + "{name}", jobs + job);
  expect(404, "GET", jobs + "{name}", jobs + job);
  const json addition = {{"action", "add"}, {"members", {fresh_name()}}, {"labels", {"gpu=t4"}}};
  expect(200, "PATCH", pools + "{name}", pools + lock, addition.dump());
  expect(200, "POST", pools + "{name}", pools + lock);
  expect(200, "GET", pools + "{name}", pools + lock);
  for (const auto* path :
       {"/v1/pools", "/v1/search", "/v1/audit", "/v1/groups", "/v1/cluster", "/v1/caller", "/v1/metrics"})
    expect(200, "GET", path, path);
  const std::string keys = "/v1/keys/", key = keys + lock;
  expect(200, "PUT", keys + "{key}", key, R"({"value": "1", "ttl": "1m", "if_index": 0})");
  expect(412, "PUT", keys + "{key}", key, R"({"value": "2", "if_index": 0})");
  expect(200, "GET", keys + "{key}", key);
  expect(200, "GET", "/v1/keys", "/v1/keys?prefix=test/");
  const auto swap =
      R"({"if": [{"key": ")" + lock + R"(", "is": "1"}], "then": [{"add": ")" + lock + R"("}]})";
  EXPECT_EQ(expect(200, "POST", "/v1/transactions", "/v1/transactions", swap)["sums"], json({2}));
  expect(412, "POST", "/v1/transactions", "/v1/transactions", swap);
  for (const auto* invalid : {R"({"then": [{"putt": "a"}]})", R"({"then": [{"add": "a", "by": 1e999}]})",
                              R"({"then": [{"rm": "a"}], "then": [{"rm": "b"}]})", R"({"then": [)",
                              R"({"then": [{"put": "a", "value": "", "ttl": "36500.5d"}]})"})
    expect(400, "POST", "/v1/transactions", "/v1/transactions", invalid);
  expect(200, "DELETE", keys + "{key}", key);
  expect(404, "GET", keys + "{key}", key);
  const auto opened = expect(200, "POST", "/v1/sessions", "/v1/sessions");
  const auto session = "/v1/sessions/" + std::to_string(opened["session"].get<std::uint64_t>());
  expect(200, "PUT", "/v1/sessions/{session}", session);
  expect(200, "DELETE", "/v1/sessions/{session}", session);
  expect(410, "PUT", "/v1/sessions/{session}", session);
}

}  // namespace
}  // namespace http_test
