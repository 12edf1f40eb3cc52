// Generates errors.md from --help and from the tables of refusals.
#include <gtest/gtest.h>
#include <map>

#include "core/api/refusal_class.hpp"
#include "tests/reference/page.hpp"
#include "tests/reference/product.hpp"

namespace reference {
namespace {

Table exit_codes_of(const std::string& program) {
  Table table{{"Exit code", "Meaning"}};
  for (const auto& item : items_of(help_of(program), "Exit codes:"))
    table.rows.push_back({item.term, prose(item.description)});
  EXPECT_FALSE(table.rows.empty()) << program << " --help lists no exit codes";
  return table;
}

// Removes the advice after the last semicolon, unless that has an argument.
std::string without_advice(const std::string& message) {
  const auto at = message.rfind("; ");
  return message.find("…", at) == std::string::npos ? message.substr(0, at) : message;
}

TEST(Reference, ListsEveryExitCodeAndRefusal) {
  std::map<lock::RefusalKind, lock::RefusalClass> classes;
  std::map<lock::RefusalKind, std::vector<Row>> rows;
  for (std::size_t number = 0; number < lock::kCodeCount; ++number) {
    const lock::Refused refused{static_cast<lock::Code>(number), std::vector<std::string>(5, "…")};
    const auto& its = class_of(refused);
    classes.emplace(its.kind, its);
    rows[its.kind].push_back(
        {std::to_string(number), code(name_of(refused.code)), prose(without_advice(refused.text()))});
  }
  Page page("errors.md");
  Table kinds{{"Kind", "Temporary", "Exit code", "With a command", "HTTP", "Redis", "Meaning"}};
  for (const auto& [kind, its] : classes) {
    page.fill(its.name, Table{{"Number", "Code", "Message"}, rows.at(kind)});
    kinds.rows.push_back({code(its.name), its.is_temporary ? "yes" : "no", std::to_string(its.exit_code),
                          std::to_string(its.run_exit_code),
                          std::to_string(its.http_status) + " " + code(its.http_code),
                          code(its.redis_error)});
  }
  for (const char* program : {"lockctl", "lockd", "raftsim"}) page.fill(program, exit_codes_of(program));
  page.fill("kinds", kinds);
  page.check();
}

}  // namespace
}  // namespace reference
