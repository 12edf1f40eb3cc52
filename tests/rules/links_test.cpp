// Checks that every link in a Markdown file names a file of this tree, and that its #anchor names a heading.
#include <gtest/gtest.h>
#include <map>
#include <regex>
#include <set>

#include "tests/rules/source_tree.hpp"

namespace rules {
namespace {

namespace fs = std::filesystem;

// Returns paths relative to the root, without the folders of builds, Git and `lockctl dev`.
std::set<std::string> markdown_files() {
  const fs::path root = LOCKD_SOURCE_DIR;
  const std::set<std::string> foreign = {".git", ".lockd-dev", "build"};
  std::set<std::string> files;
  for (fs::recursive_directory_iterator entry(root), end; entry != end; ++entry) {
    if (entry->is_directory() && foreign.contains(entry->path().filename().string()))
      entry.disable_recursion_pending();
    else if (entry->path().extension() == ".md")
      files.insert(fs::relative(entry->path(), root).generic_string());
  }
  return files;
}

// Returns the lines outside of fenced blocks.
std::vector<std::string> prose_lines(const std::string& markdown) {
  std::vector<std::string> lines;
  std::istringstream text(markdown);
  std::string line;
  for (bool fenced = false; std::getline(text, line);) {
    const bool fence = line.find_first_not_of(' ') != std::string::npos &&
                       line.compare(line.find_first_not_of(' '), 3, "```") == 0;
    if (fence) fenced = !fenced;
    if (!fence && !fenced) lines.push_back(line);
  }
  return lines;
}

std::string without_code(const std::string& line) {
  static const std::regex code(R"(`[^`]*`)");
  return std::regex_replace(line, code, "");
}

// Finds `[text](target)` and `[name]: target`. The text may begin on an earlier line.
std::vector<std::string> link_targets(const std::string& markdown) {
  static const std::regex link(R"(\]\(\s*<?([^)\s>]+)|^\s*\[[^\]]+\]:\s+<?([^\s>]+))");
  std::vector<std::string> targets;
  for (const auto& line : prose_lines(markdown)) {
    const auto prose = without_code(line);
    for (std::sregex_iterator match(prose.begin(), prose.end(), link), end; match != end; ++match)
      targets.push_back((*match)[1].matched ? (*match)[1] : (*match)[2]);
  }
  return targets;
}

// Follows GitHub: lower case, a hyphen for each space and no other punctuation. A repeated heading gets -1.
std::set<std::string> anchors_of(const std::string& markdown) {
  static const std::regex heading(R"(^#{1,6}\s+(.*?)\s*#*$)");
  static const std::regex link(R"(\[([^\]]*)\]\([^)]*\))");
  std::set<std::string> anchors;
  std::map<std::string, int> seen;
  for (const auto& line : prose_lines(markdown)) {
    std::smatch match;
    if (!std::regex_match(line, match, heading)) continue;
    std::string anchor;
    for (const char c : std::regex_replace(match[1].str(), link, "$1")) {
      const auto byte = static_cast<unsigned char>(c);
      if (c == ' ')
        anchor += '-';
      else if (std::isalnum(byte) || c == '-' || c == '_' || byte >= 0x80)
        anchor += static_cast<char>(std::tolower(byte));
    }
    const int earlier = seen[anchor]++;
    anchors.insert(earlier == 0 ? anchor : anchor + "-" + std::to_string(earlier));
  }
  return anchors;
}

// Returns "" if the link is valid.
std::string fault_of(const std::string& page, const std::string& target) {
  static const std::regex elsewhere(R"(^[a-z][a-z0-9+.-]*:.*)");
  if (std::regex_match(target, elsewhere)) return "";
  const auto hash = target.find('#');
  const auto path = target.substr(0, hash);
  const auto file = path.empty() ? fs::path(page) : (fs::path(page).parent_path() / path).lexically_normal();
  if (*file.begin() == "..") return "leads out of this tree";
  const auto found = fs::path(LOCKD_SOURCE_DIR) / file;
  if (file.is_absolute() || !fs::exists(found)) return "there is no " + file.generic_string();
  if (hash == std::string::npos || anchors_of(read(found)).contains(target.substr(hash + 1))) return "";
  return file.generic_string() + " has no heading for it";
}

TEST(Links, LeadSomewhere) {
  const auto pages = markdown_files();
  ASSERT_TRUE(pages.contains("README.md"));
  ASSERT_FALSE(link_targets(read(fs::path(LOCKD_SOURCE_DIR) / "README.md")).empty());
  for (const auto& page : pages) {
    for (const auto& target : link_targets(read(fs::path(LOCKD_SOURCE_DIR) / page)))
      EXPECT_EQ(fault_of(page, target), "") << page << ": (" << target << ")";
  }
}

}  // namespace
}  // namespace rules
