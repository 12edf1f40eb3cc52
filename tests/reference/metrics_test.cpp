// Generates metrics.md from the metrics of a real server.
#include <algorithm>
#include <gtest/gtest.h>
#include <map>
#include <nlohmann/json.hpp>

#include "tests/reference/page.hpp"
#include "tests/reference/product.hpp"

namespace reference {
namespace {

// Returns the names without `lockd_`. A metric that the sampled server does not report is found only here.
std::set<std::string> metrics_in_sources() {
  auto names = identifiers_after("\"lockd_", {"core", "net"});
  for (const char* call : {"rows.count(\"", "rows.gauge(\"", "rows.histogram(\""})
    names.merge(identifiers_after(call, {"core/node"}));
  return names;
}

TEST(Reference, ListsEveryMetric) {
  std::map<std::string, std::vector<Row>> rows_by_type;
  const auto* script = "lockctl -q once --every year NAME -- true && lockctl --output json metrics";
  for (const auto& line : lines_of(output_with_server(script))) {
    const auto metric = nlohmann::json::parse(line);
    const auto name = split(metric.at("name").get<std::string>(), "{").front();
    const auto stem = split(name, "_nanoseconds").front();
    rows_by_type[metric.at("kind").get<std::string>()].push_back(
        {stem == name ? code(name) : code(stem + "_seconds") + ", " + code(name),
         prose(metric.at("help").get<std::string>())});
  }
  Page page("metrics.md");
  for (auto& [type, rows] : rows_by_type) {
    std::ranges::sort(rows);
    page.fill(type, Table{{"Metric", "Help"}, rows});
  }
  page.check();
  for (const auto& name : metrics_in_sources()) {
    EXPECT_TRUE(page.mentions("lockd_" + name))
        << "docs/reference/metrics.md lacks lockd_" << name << "; make start_server enable that metric";
  }
}

}  // namespace
}  // namespace reference
