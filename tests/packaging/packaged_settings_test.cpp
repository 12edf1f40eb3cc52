// Tests the packaged /etc/lockd/lockd.toml: it lists every setting, and lockd accepts each line.
#include <cstdio>
#include <fstream>
#include <gtest/gtest.h>
#include <regex>
#include <set>
#include <sstream>
#include <unistd.h>

#include "cli/lockd/options.hpp"

namespace {

using Keys = std::set<std::string>;

// For each start mode, the keys that cannot be combined with it.
const Keys kNotWithMembers{"bootstrap", "id", "join", "join-within", "learner", "priority"};
const Keys kNotWithBootstrap{"members", "join", "join-within", "learner", "priority"};
const Keys kNotWithJoin{"members", "bootstrap", "id", "cluster"};
// For these keys the file shows an example instead of the default.
const Keys kExamples{
    "advertise",  "id",    "cluster",         "join",         "priority",        "cert",
    "key",        "ca",    "administrator",   "http",         "http-public-url", "redis",
    "log-format", "loops", "redis-advertise", "display-name", "bootstrap",       "max-connections",
    "consoles"};

struct Line {
  std::string text;
  std::string key;  // empty if the line is not a setting
  bool is_set = false;
};

std::vector<Line> packaged_lines() {
  std::ifstream file(LOCKD_SOURCE_DIR "/packaging/lockd.toml");
  const std::regex setting("(#?)([a-z-]+) = .*");
  std::vector<Line> lines;
  for (std::string text; std::getline(file, text);) {
    std::smatch found;
    const bool is_setting = std::regex_match(text, found, setting);
    lines.push_back({text, is_setting ? found[2].str() : "", is_setting && found[1].length() == 0});
  }
  return lines;
}

// Returns the file with every setting enabled, except those in `without`.
std::string all_in_force(const Keys& without) {
  std::ostringstream text;
  for (const auto& line : packaged_lines())
    if (!line.key.empty() && !without.contains(line.key))
      text << line.text.substr(line.is_set ? 0 : 1) << '\n';
  return text.str();
}

lockd::Options read(const std::string& text) {
  const auto path = testing::TempDir() + "lockd-" + std::to_string(::getpid()) + ".toml";
  std::ofstream(path) << text;
  std::vector<std::string> arguments{"lockd", "--config", path};
  std::vector<char*> argv;
  for (auto& argument : arguments) argv.push_back(argument.data());
  auto options = lockd::parse_options(static_cast<int>(argv.size()), argv.data());
  std::remove(path.c_str());
  const auto* wrong = base::get_if<lockd::UsageError>(&options);
  EXPECT_FALSE(wrong) << wrong->message;
  return wrong ? lockd::Options() : base::get<lockd::Options>(std::move(options));
}

lockd::Options read_as_packaged() {
  std::ostringstream text;
  for (const auto& line : packaged_lines()) text << line.text << '\n';
  return read(text.str());
}

TEST(PackagedSettings, MakeAClusterOfThisMachineAlone) {
  const auto options = read_as_packaged();
  EXPECT_EQ(options.data, "/var/lib/lockd");
  ASSERT_TRUE(options.members);
  EXPECT_EQ(options.members->listed.size(), 1U);
  EXPECT_TRUE(options.no_port);
  EXPECT_EQ(options.socket_mode, 0660U);
  EXPECT_FALSE(options.founded_file.starts_with(options.data));
  EXPECT_FALSE(options.serves_everywhere());
}

TEST(PackagedSettings, AreAll) {
  Keys packaged;
  for (const auto& line : packaged_lines()) packaged.insert(line.key);
  const auto settings = read_as_packaged().settings;
  ASSERT_GT(settings.size(), 20u);
  for (const auto& [key, value] : settings) EXPECT_TRUE(packaged.contains(key)) << key << " is missing";
}

TEST(PackagedSettings, AreThoseOfTheManual) {
  Keys packaged;
  for (const auto& line : packaged_lines()) packaged.insert(line.key);
  std::ifstream file(LOCKD_SOURCE_DIR "/docs/configuration.md");
  std::string page(std::istreambuf_iterator<char>(file), {});
  // The sections before this one describe lockctl's file.
  page.erase(0, page.find("\n## Configure lockd\n"));
  const std::regex setting("([a-z-]+) = ");
  const std::sregex_iterator first(page.begin(), page.end(), setting), last;
  ASSERT_NE(first, last);
  for (auto each = first; each != last; ++each) EXPECT_TRUE(packaged.contains((*each)[1])) << each->str();
}

TEST(PackagedSettings, AreTakenLineByLine) {
  auto as_packaged = read_as_packaged().settings;
  for (const auto& without : {kNotWithMembers, kNotWithBootstrap, kNotWithJoin}) {
    for (const auto& [key, value] : read(all_in_force(without)).settings) {
      const bool is_packaged = !kExamples.contains(key) && !without.contains(key);
      EXPECT_TRUE(!is_packaged || value == as_packaged[key]) << key << " is " << value;
    }
  }
}

}  // namespace
