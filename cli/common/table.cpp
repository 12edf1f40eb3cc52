#include "cli/common/table.hpp"

#include <algorithm>

#include "cli/common/display_width.hpp"
#include "cli/common/printable.hpp"
#include "core/base/check.hpp"

namespace cli {
namespace {

bool has_names(const std::string& heading) {
  return heading.starts_with("NAME") || heading == "KEY" || heading == "POOL" || heading == "MEMBER";
}

}  // namespace

std::string table(const std::vector<std::string>& header, std::vector<std::vector<std::string>> rows) {
  std::vector<std::size_t> widths;
  for (const auto& cell : header) widths.push_back(display_width(cell));
  for (auto& row : rows) {
    CHECK(row.size() == header.size());
    for (std::size_t i = 0; i < row.size(); ++i) {
      row[i] = has_names(header[i]) ? printable_name(row[i]) : printable(row[i]);
      widths[i] = std::max(widths[i], display_width(row[i]));
    }
  }
  std::string out;
  const auto print = [&](const std::vector<std::string>& row) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      line += row[i];
      if (i + 1 < row.size()) line.append(widths[i] - display_width(row[i]) + 2, ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    out += line + "\n";
  };
  print(header);
  for (const auto& row : rows) print(row);
  return out;
}

}  // namespace cli
