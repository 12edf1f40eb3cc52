// Who may include whom: the table of the architecture, kept.
#include <gtest/gtest.h>
#include <map>
#include <regex>
#include <set>

#include "tests/rules/source_tree.hpp"

namespace rules {
namespace {

// A folder of lockctl names those beside it that it may include, and libraries. The order of the lines is
// theirs: none leads back up.
std::vector<std::string> below_lockctl(const std::vector<std::string>& named) {
  std::vector<std::string> may = {"core/", "net/", "cli/common/"};
  for (const auto& one : named) may.push_back(one.starts_with('<') ? one : "cli/lockctl/" + one + "/");
  return may;
}

// Folder → what its files may include besides the standard library. A subfolder needs a rule of its own.
const std::map<std::string, std::vector<std::string>> kMayInclude = {
    {"core/base/", {"core/base/"}},
    {"core/json/", {"core/base/", "core/json/", "<nlohmann/"}},
    {"core/raft/", {"core/base/", "core/raft/"}},
    {"core/lock/", {"core/base/", "core/lock/"}},
    {"core/wire/", {"core/base/", "core/raft/", "core/lock/", "core/wire/"}},
    {"core/node/", {"core/base/", "core/raft/", "core/lock/", "core/wire/", "core/node/"}},
    {"core/client/", {"core/base/", "core/lock/", "core/client/"}},
    {"core/store/", {"core/base/", "core/raft/", "core/wire/", "core/store/", "<sqlite3.h>"}},
    {"core/host/", {"core/base/", "core/raft/", "core/lock/", "core/wire/", "core/node/", "core/host/"}},
    {"net/", {"core/", "net/", "<boost/asio", "<openssl/"}},
    {"net/json/", {"core/", "net/json/", "<nlohmann/"}},
    {"net/http/", {"core/", "net/", "<boost/asio", "<boost/beast", "<nlohmann/", "<openssl/"}},
    {"net/pki/", {"core/base/", "net/pki/", "<openssl/"}},
    {"net/process/", {"core/", "net/", "<boost/asio"}},
    {"net/redis/", {"core/", "net/", "<boost/asio", "<openssl/", "<lua5.1/", "<rapidjson/"}},
    {"library/", {"core/", "net/", "library/", "<boost/asio"}},
    {"library/include/lockd/", {}},
    {"sim/check/", {"core/", "sim/check/", "<nlohmann/", "<rapidjson/"}},
    {"sim/engine/", {"core/", "sim/engine/"}},
    {"sim/machine/", {"core/", "sim/engine/", "sim/machine/"}},
    {"sim/client/", {"core/", "sim/check/", "sim/engine/", "sim/machine/", "sim/client/"}},
    {"sim/scenario/",
     {"core/", "sim/check/", "sim/engine/", "sim/machine/", "sim/client/", "sim/scenario/", "<nlohmann/"}},
    {"sim/world/",
     {"core/", "sim/check/", "sim/engine/", "sim/machine/", "sim/client/", "sim/scenario/", "sim/world/",
      "<nlohmann/"}},
    {"sim/campaign/",
     {"core/", "sim/check/", "sim/engine/", "sim/machine/", "sim/client/", "sim/scenario/", "sim/world/",
      "sim/campaign/", "<nlohmann/"}},
    {"sim/shrink/",
     {"core/", "sim/check/", "sim/engine/", "sim/machine/", "sim/client/", "sim/scenario/", "sim/world/",
      "sim/campaign/", "sim/shrink/", "<nlohmann/"}},
    {"sim/explain/",
     {"core/", "sim/check/", "sim/engine/", "sim/machine/", "sim/client/", "sim/scenario/", "sim/world/",
      "sim/campaign/", "sim/shrink/", "sim/explain/", "<nlohmann/"}},
    {"sim/explore/", {"core/", "sim/check/", "sim/machine/", "sim/explore/"}},
    {"sim/real/",
     {"core/", "net/", "sim/check/", "sim/engine/", "sim/machine/", "sim/client/", "sim/scenario/",
      "sim/world/", "sim/real/", "<boost/asio"}},
    {"cli/common/", {"core/", "cli/common/"}},
    {"cli/lockd/", {"core/", "net/", "cli/common/", "cli/lockd/", "<CLI/"}},
    {"cli/raftsim/", {"core/", "sim/", "cli/common/", "cli/raftsim/", "<CLI/", "<nlohmann/"}},
    {"cli/raftsim/page/", {"core/", "sim/", "cli/common/", "cli/raftsim/", "<nlohmann/"}},
    {"cli/lockctl/", {"core/", "cli/common/", "cli/lockctl/"}},
    {"cli/lockctl/args/", below_lockctl({"args", "<CLI/"})},
    {"cli/lockctl/output/", below_lockctl({"args", "output", "<nlohmann/"})},
    {"cli/lockctl/process/", below_lockctl({"output", "process", "<boost/asio"})},
    {"cli/lockctl/cluster/", below_lockctl({"args", "output", "cluster", "<boost/asio", "<nlohmann/"})},
    {"cli/lockctl/run/", below_lockctl({"args", "output", "process", "cluster", "run", "<boost/asio"})},
    {"cli/lockctl/verbs/", below_lockctl({"args", "output", "process", "cluster", "verbs"})},
    {"cli/lockctl/kv/", below_lockctl({"args", "output", "cluster", "verbs", "kv", "<nlohmann/"})},
    {"cli/lockctl/groups/", below_lockctl({"args", "output", "cluster", "groups"})},
    {"cli/lockctl/access/", below_lockctl({"args", "output", "cluster", "access"})},
    {"cli/lockctl/dev/", below_lockctl({"args", "output", "cluster", "dev"})},
    {"cli/lockctl/cert/", below_lockctl({"args", "output", "cluster", "cert"})},
    {"cli/lockctl/bench/", below_lockctl({"args", "output", "cluster", "bench", "<boost/asio"})},
};
// One source each, because a library is wanted there and nowhere else in its folder.
const std::map<std::string, std::vector<std::string>> kAlso = {
    {"cli/lockd/toml_settings.cpp", {"<toml++/"}},
    {"sim/machine/sqlite_vfs.cpp", {"<sqlite3.h>"}},
    {"net/name_query.cpp", {"<ares.h>"}},
    {"net/json/base64.cpp", {"<openssl/evp.h>"}},
};

const std::vector<std::string> kProductFolders = {"core", "net", "library", "sim", "cli"};

std::string folder_of(const std::string& path) {
  return path.substr(0, path.rfind('/') + 1);
}

// <vector>, <sys/stat.h>, but not <boost/…>: the standard library and the operating system.
bool is_system(const std::string& include) {
  if (include[0] != '<' || starts_with_any(include, {"<sqlite3", "<ares"})) return false;
  return include.find('/') == std::string::npos ||
         starts_with_any(include, {"<sys/", "<linux/", "<arpa/", "<netinet/"});
}

bool is_operating_system(const std::string& include) {
  return is_system(include) && include.find(".h>") != std::string::npos;
}

TEST(Includes, HaveARuleForEveryFolderAndAFolderForEveryRule) {
  std::set<std::string> folders;
  for (const auto& source : sources_below(kProductFolders)) folders.insert(folder_of(source.path));
  for (const auto& folder : folders)
    EXPECT_TRUE(kMayInclude.contains(folder)) << folder << " has no rule: add one to kMayInclude";
  for (const auto& [folder, may] : kMayInclude)
    EXPECT_TRUE(folders.contains(folder)) << folder << " has no sources: remove its rule";
}

TEST(Includes, FollowTheArchitecture) {
  const std::regex include(R"re(^\s*#include\s+([<"][^>"]+[>"]))re");
  for (const auto& source : sources_below(kProductFolders)) {
    const auto folder = folder_of(source.path);
    ASSERT_TRUE(kMayInclude.contains(folder)) << source.path << " lies in no known folder";
    auto may = kMayInclude.at(folder);
    if (const auto also = kAlso.find(source.path); also != kAlso.end()) {
      may.insert(may.end(), also->second.begin(), also->second.end());
    }
    for (const auto& line : source.lines) {
      std::smatch match;
      if (!std::regex_search(line.text, match, include)) continue;
      const std::string what = match[1];
      const std::string name = what[0] == '"' ? what.substr(1, what.size() - 2) : what;
      EXPECT_TRUE(is_system(what) || starts_with_any(name, may))
          << source.path << ":" << line.number << ": " << folder << " may not include " << what;
    }
  }
}

TEST(Includes, KeepTheOperatingSystemOutOfThePureFolders) {
  const std::regex include(R"re(^\s*#include\s+([<"][^>"]+[>"]))re");
  for (const auto& source : sources_below({"core", "sim"})) {
    // The store meets the disk; the simulator's workers are processes, and sim/real is not simulated.
    if (starts_with_any(source.path,
                        {"core/store/", "sim/real/", "sim/campaign/workers", "sim/campaign/child_processes"}))
      continue;
    for (const auto& line : source.lines) {
      std::smatch match;
      if (!std::regex_search(line.text, match, include)) continue;
      EXPECT_FALSE(is_operating_system(match[1]))
          << source.path << ":" << line.number << ": includes " << match[1];
    }
  }
}

TEST(Includes, KeepAsioAndCli11OutOfHeadersElsewhere) {
  for (const auto& source : sources_below({"core", "sim", "cli"})) {
    if (source.path.find(".hpp") == std::string::npos) continue;
    for (const auto& line : source.lines) {
      EXPECT_EQ(line.text.find("#include <boost/asio"), std::string::npos)
          << source.path << ":" << line.number;
      EXPECT_EQ(line.text.find("#include <CLI/"), std::string::npos) << source.path << ":" << line.number;
    }
  }
}

}  // namespace
}  // namespace rules
