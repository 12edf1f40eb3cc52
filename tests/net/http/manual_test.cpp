// docs/reference/http.md lists the routes and the error codes that the code defines.
#include <gtest/gtest.h>

#include "core/http/error_codes.hpp"
#include "net/http/routes.hpp"
#include "tests/net/http/source_text.hpp"

namespace http_test {
namespace {

TEST(HttpManual, ListsExactlyTheRoutes) {
  std::set<std::string> served;
  for (const auto& routes : net::http::all_routes()) {
    for (const auto& route : routes) served.insert(std::string(route.method) + " " + route.path);
  }
  const auto table =
      std::regex_replace(table_under("docs/reference/http.md", "Routes"), std::regex("/[A-Z]+`"), "/*`");
  EXPECT_EQ(all_matches(table, R"(\n\| `([^`]+)`)"), served);
}

TEST(HttpManual, ListsExactlyTheErrorCodes) {
  std::ostringstream table;
  table << "| Status | `code` | Meaning |\n|---|---|---|\n";
  for (const auto& error : http::all_errors())
    table << "| " << error.status << " | `" << error.name << "` | " << error.meaning << " |\n";
  EXPECT_EQ(table_under("docs/reference/http.md", "Errors"), table.str());
}

}  // namespace
}  // namespace http_test
