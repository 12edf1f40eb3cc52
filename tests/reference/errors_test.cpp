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

TEST(Reference, ListsEveryExitCodeAndRefusal) {
  Table codes{{"Number", "Code", "Kind", "Message"}};
  std::map<lock::RefusalKind, lock::RefusalClass> classes;
  for (std::size_t number = 0; number < lock::kCodeCount; ++number) {
    const lock::Refused refused{static_cast<lock::Code>(number), std::vector<std::string>(5, "…")};
    const auto& its = class_of(refused);
    classes.emplace(its.kind, its);
    codes.rows.push_back(
        {std::to_string(number), code(name_of(refused.code)), its.name, prose(refused.text())});
  }
  Table kinds{{"Kind", "Temporary", "Exit code", "With a command", "HTTP", "Redis", "Meaning"}};
  for (const auto& [kind, its] : classes) {
    kinds.rows.push_back({code(its.name), its.is_temporary ? "yes" : "no", std::to_string(its.exit_code),
                          std::to_string(its.run_exit_code),
                          std::to_string(its.http_status) + " " + code(its.http_code),
                          code(its.redis_error)});
  }
  Page page("errors.md");
  for (const char* program : {"lockctl", "lockd", "raftsim"}) page.fill(program, exit_codes_of(program));
  page.fill("kinds", kinds);
  page.fill("codes", codes);
  page.check();
}

}  // namespace
}  // namespace reference
