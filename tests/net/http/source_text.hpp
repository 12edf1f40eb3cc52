// Reads files of the source tree, for tests that compare them with the code.
#pragma once

#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <sstream>
#include <string>

namespace http_test {

inline std::string source_file(const std::string& path) {
  std::ifstream file(std::filesystem::path(LOCKD_SOURCE_DIR) / path);
  std::stringstream text;
  text << file.rdbuf();
  return text.str();
}

// Returns the rows of the tables under a second-level heading of a Markdown file.
inline std::string table_under(const std::string& path, const std::string& heading) {
  std::istringstream page(source_file(path));
  std::string rows;
  bool is_inside = false;
  for (std::string line; std::getline(page, line);) {
    if (line.starts_with("## ")) is_inside = line == "## " + heading;
    if (is_inside && line.starts_with('|')) rows += line + "\n";
  }
  return rows;
}

// Returns the first group of every match.
inline std::set<std::string> all_matches(const std::string& text, const std::string& pattern) {
  const std::regex regex(pattern);
  std::set<std::string> all;
  for (std::sregex_iterator at(text.begin(), text.end(), regex), end; at != end; ++at) all.insert((*at)[1]);
  return all;
}

}  // namespace http_test
