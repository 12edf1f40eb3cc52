// Generates the lists of HTTP routes and errors, Redis commands, permissions and the simulator's checks.
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "cli/common/join.hpp"
#include "core/api/rights.hpp"
#include "core/http/error_codes.hpp"
#include "core/http/routes.hpp"
#include "core/redis/commands/commands.hpp"
#include "core/redis/session.hpp"
#include "tests/reference/page.hpp"
#include "tests/reference/product.hpp"
#include "tests/rules/shell.hpp"

namespace reference {
namespace {

// Returns the query parameters and the fields of the body. A parameter with `$ref` is a header or a part of
// the path.
Row fields_of_route(const nlohmann::ordered_json& operation) {
  using Json = nlohmann::ordered_json;
  Row fields;
  for (const auto& parameter : operation.value("parameters", Json::array())) {
    if (parameter.value("in", "") == "query") fields.push_back(code(parameter.at("name")));
  }
  if (!operation.contains("requestBody")) return fields;
  const auto& body = operation.at("requestBody").at("content").at("application/json").at("schema");
  for (const auto& [name, field] : body.at("properties").items()) fields.push_back(code(name));
  return fields;
}

// The server embeds this openapi.json, and tests/net/http/openapi_test.cpp compares it with the routes.
Table http_routes() {
  const auto document = nlohmann::ordered_json::parse(rules::read(LOCKD_SOURCE_DIR "/net/http/openapi.json"));
  Table table{{"Route", "Purpose", "Fields"}};
  for (const auto& [path, operations] : document.at("paths").items()) {
    for (const auto& [method, operation] : operations.items()) {
      table.rows.push_back({code(redis::to_upper(method) + " " + path), prose(operation.at("summary")),
                            cli::join(fields_of_route(operation), ", ")});
    }
  }
  // OpenAPI cannot describe LOCK and UNLOCK.
  for (const auto& route : http::terraform_routes()) {
    const auto path = cli::join(split(route.path, "*"), "{name}");
    table.rows.push_back({code(route.method + (" " + path)), "See [Terraform](#terraform)", ""});
  }
  return table;
}

TEST(Reference, ListsEveryHttpRouteAndError) {
  Table errors{{"Status", "`code`", "Meaning"}};
  for (const auto& error : http::all_errors())
    errors.rows.push_back({std::to_string(error.status), code(error.name), error.meaning});
  Page page("http.md");
  page.fill("routes", http_routes());
  page.fill("errors", errors);
  page.check();
}

TEST(Reference, ListsEveryRedisCommand) {
  std::set<std::string> others;
  for (const auto& name : redis::Session::command_names()) others.insert(code(name));
  Table table{{"Group", "Commands"}};
  const auto add_group = [&](const char* group, const std::vector<std::span<const redis::Command>>& parts) {
    std::set<std::string> names;
    for (const auto& part : parts) {
      for (const auto& command : part) names.insert(others.extract(code(command.name)));
    }
    table.rows.push_back({group, cli::join(Row(names.begin(), names.end()), " ")});
  };
  add_group("Strings", {redis::string_commands()});
  add_group("Hashes", {redis::hash_commands()});
  add_group("Lists", {redis::list_commands()});
  add_group("Sets", {redis::set_commands()});
  add_group("Sorted sets", {redis::sorted_set_commands(), redis::combination_commands()});
  add_group("Keys and expiry", {redis::expiry_commands()});
  table.rows.push_back({"Other", cli::join(Row(others.begin(), others.end()), " ")});
  Page page("redis.md");
  page.fill("commands", table);
  page.check();
}

TEST(Reference, ListsEveryPermission) {
  Table table{{"Permission", "What it allows"}};
  for (const auto& item : items_of(help_of("lockctl access allow"), "Permissions:")) {
    EXPECT_TRUE(lock::right_of(item.term)) << item.term << " is not a permission";
    table.rows.push_back({code(item.term), prose(item.description)});
  }
  EXPECT_EQ(table.rows.size(), lock::kRightMax) << "lockctl access allow --help must list every permission";
  Page page("accounts.md");
  page.fill("permissions", table);
  page.check();
}

// The schema names the checks as the values of `expect.fail`.
TEST(Reference, ListsEveryCheckOfTheSimulator) {
  const auto schema = nlohmann::ordered_json::parse(output_of("raftsim schema"));
  const nlohmann::ordered_json::json_pointer names("/properties/expect/oneOf/1/properties/fail/enum");
  Table table{{"Check", "Requirement"}};
  for (const auto& name : schema.at(names)) table.rows.push_back({code(name)});
  Page page("sim/checks.md", rules::read(LOCKD_SOURCE_DIR "/sim/checks.md"));
  page.fill("checks", table);
  page.check();
}

}  // namespace
}  // namespace reference
