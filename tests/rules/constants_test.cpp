// A size or a threshold in core must be a tuning, so that the simulator can make it tiny. sim/tunings.md
// lists the exceptions.
#include <gtest/gtest.h>
#include <optional>
#include <set>

#include "tests/rules/source_tree.hpp"

namespace rules {
namespace {

// Returns the name of the first number or duration that the line defines as a constant.
std::optional<std::string> numeric_constant_in(const std::string& line) {
  std::istringstream tokens(code_of(line));
  std::string token, type, name;
  while (tokens >> token && token != "constexpr") continue;
  tokens >> type >> name;
  const bool is_numeric = starts_with_any(type, {"std::size_t", "std::uint", "std::int",
                                                 "std::chrono::", "int", "unsigned", "auto"}) ||
                          type.ends_with("Duration") || type.ends_with("Millis");
  if (!is_numeric || name.size() < 2 || name[0] != 'k' || name[1] < 'A' || name[1] > 'Z') return std::nullopt;
  return name.substr(0, name.find('{'));
}

TEST(NumericConstants, AreRecognized) {
  EXPECT_EQ(numeric_constant_in("constexpr std::size_t kNamesMax = 512;"), "kNamesMax");
  EXPECT_EQ(numeric_constant_in("  static constexpr lock::Millis kRetry{20};"), "kRetry");
  EXPECT_EQ(numeric_constant_in("constexpr std::string_view kMagic = \"LKD\";"), std::nullopt);
  EXPECT_EQ(numeric_constant_in("constexpr std::size_t keys_max(Level level) {"), std::nullopt);
}

TEST(NumericConstants, OfCoreAreListedWithAReason) {
  const auto page = read(LOCKD_SOURCE_DIR "/sim/tunings.md");
  std::istringstream table(page.substr(page.find("| Reason |")));
  std::set<std::string> names;
  std::vector<std::string> paths;
  for (std::string text; std::getline(table, text, '`') && std::getline(table, text, '`');) {
    if (text.starts_with("core/")) paths.push_back(text);
    if (text.starts_with("k")) names.insert(text);
  }
  auto unused = names;
  for (const auto& source : sources_below({"core"})) {
    if (starts_with_any(source.path, paths)) continue;
    for (const auto& line : source.lines) {
      const auto name = numeric_constant_in(line.text);
      if (!name) continue;
      unused.erase(*name);
      EXPECT_TRUE(names.contains(*name)) << source.path << ":" << line.number << ": make " << *name
                                         << " a tuning, or list it in sim/tunings.md";
    }
  }
  for (const auto& name : unused)
    ADD_FAILURE() << "sim/tunings.md lists " << name << ", which core does not define";
}

}  // namespace
}  // namespace rules
