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
  for (const auto& one : named)
    may.push_back(one.starts_with('<') ? one : "cli/lockctl/" + one + (one.ends_with(".hpp") ? "" : "/"));
  return may;
}

using Prefixes = std::vector<std::string>;

Prefixes with(Prefixes some, const Prefixes& more) {
  some.insert(some.end(), more.begin(), more.end());
  return some;
}

// The folders of the state machine are layers.
Prefixes state_below(const std::string& layer) {
  Prefixes may = {"core/api/"};
  for (const std::string lower :
       {"types", "parts", "views", "auth", "data", "locks", "legacy", "sessions", "shards"}) {
    if (lower == layer) break;
    may.push_back("core/state/" + lower + "/");
  }
  return may;
}

const Prefixes kNodeModule = {"core/api/", "core/raft/", "core/state/", "core/wire/", "core/node/step/"};
const Prefixes kNode = {"core/api/", "core/raft/", "core/state/", "core/wire/", "core/node/"};
const Prefixes kSockets = {"core/api/", "core/wire/", "net/os/",    "net/dns/",
                           "net/pki/",  "net/tls/",   "<boost/asio"};
const Prefixes kNetwork =
    with(kSockets, {"core/", "net/transport/", "net/client/", "net/log/", "net/render/"});
const Prefixes kScenario = {"core/",       "sim/check/",     "sim/engine/",   "sim/machine/",
                            "sim/client/", "sim/workloads/", "sim/scenario/", "<nlohmann/"};
const Prefixes kWorld = with(kScenario, {"sim/invariants/", "sim/world/"});

// Folder → what its files may include besides the standard library, core/base, the folder itself and the
// folders below it. A subfolder needs a rule of its own.
const std::map<std::string, Prefixes> kMayInclude = {
    {"core/base/", {}},
    {"core/json/", {"<nlohmann/"}},
    {"core/raft/", {}},
    {"core/api/", {}},
    {"core/schedule/", {"core/api/"}},
    {"core/client/", {"core/api/"}},
    {"core/history/", {"core/api/", "core/client/"}},
    {"core/redis/protocol/", {}},
    {"core/redis/commands/", {"core/api/", "core/redis/protocol/"}},
    {"core/redis/lua/",
     {"core/redis/protocol/", "core/redis/commands/", "<openssl/evp.h>", "<lua5.1/", "<rapidjson/"}},
    {"core/redis/", {"core/api/", "core/client/"}},
    {"core/holder/", {"core/api/", "core/client/"}},
    {"core/holder/verbs/", {"core/api/", "core/client/", "core/holder/", "core/schedule/"}},
    {"core/render/", {"core/api/", "core/json/", "<nlohmann/"}},
    {"core/http/",
     {"core/api/", "core/json/", "core/client/", "core/holder/", "core/schedule/", "core/render/",
      "<nlohmann/"}},
    {"core/state/types/", {"core/api/", "<boost/container/small_vector.hpp>"}},
    {"core/wire/", {"core/api/"}},
    {"core/wire/peer/", {"core/api/", "core/raft/", "core/wire/"}},
    {"core/peers/", with(kNode, {"core/client/event_loop.hpp", "core/host/ports/"})},
    {"core/startup/",
     {"core/api/", "core/raft/", "core/wire/", "core/peers/", "core/host/host.hpp",
      "core/node/writes/epoch.hpp"}},
    {"core/store/", {"core/raft/", "core/wire/", "<sqlite3.h>"}},
    {"core/state/parts/", state_below("parts")},
    {"core/state/views/", state_below("views")},
    {"core/state/auth/", state_below("auth")},
    {"core/state/data/", state_below("data")},
    {"core/state/locks/", state_below("locks")},
    {"core/state/legacy/", state_below("legacy")},
    {"core/state/sessions/", state_below("sessions")},
    {"core/state/shards/", state_below("shards")},
    {"core/state/", state_below("snapshot")},
    {"core/state/snapshot/", {"core/api/", "core/state/", "core/wire/"}},
    {"core/node/step/", kNodeModule},
    {"core/node/disk/", kNodeModule},
    {"core/node/reads/", with(kNodeModule, {"core/node/disk/"})},
    {"core/node/writes/", with(kNodeModule, {"core/node/reads/"})},
    {"core/node/admin/", with(kNodeModule, {"core/node/disk/", "core/node/writes/"})},
    {"core/node/", {"core/api/", "core/raft/", "core/state/", "core/wire/"}},
    {"core/recovery/", {"core/api/", "core/raft/", "core/state/", "core/wire/", "core/node/"}},
    {"core/host/ports/", kNode},
    {"core/host/replicas/", with(kNode, {"core/host/ports/"})},
    {"core/host/calls/", with(kNode, {"core/host/ports/", "core/host/replicas/"})},
    {"core/host/routing/", with(kNode, {"core/host/ports/", "core/host/replicas/", "core/host/calls/"})},
    {"core/host/placement/",
     with(kNode, {"core/host/ports/", "core/host/replicas/", "core/host/calls/", "core/host/routing/"})},
    {"core/host/", with(kNode, {"core/client/event_loop.hpp"})},
    {"net/os/", {"<boost/asio"}},
    {"net/pki/", {"<openssl/"}},
    {"net/dns/", {"net/os/", "<boost/asio"}},
    {"net/tls/", {"core/api/", "net/dns/", "net/pki/", "<boost/asio", "<openssl/"}},
    {"net/transport/", with(kSockets, {"<openssl/"})},
    {"net/client/", with(kSockets, {"core/client/", "net/transport/"})},
    {"net/log/", {"core/json/", "net/os/", "net/tls/", "<boost/asio"}},
    {"net/relay/", {"net/os/", "<boost/asio"}},
    {"net/render/", {"core/api/"}},
    {"net/peers/", kNetwork},
    {"net/server/", with(kNetwork, {"net/peers/"})},
    {"net/process/", with(kNetwork, {"net/peers/", "net/server/"})},
    {"net/zone/", {"core/schedule/", "<absl/time/"}},
    {"net/http/",
     with(kNetwork, {"net/server/", "net/zone/", "<boost/beast", "<boost/url/", "<nlohmann/", "<openssl/"})},
    {"net/redis/", with(kNetwork, {"net/server/"})},
    {"net/library/", with(kSockets, {"core/client/", "core/holder/", "net/client/"})},
    {"net/library/include/lockd/", {}},
    {"sim/check/util/", {}},
    {"sim/check/history/", {"core/json/", "sim/check/util/", "<nlohmann/", "<rapidjson/"}},
    {"sim/check/history/jepsen/", {"sim/check/util/", "sim/check/history/", "<rapidjson/"}},
    {"sim/check/models/", {"sim/check/util/", "sim/check/history/"}},
    {"sim/check/search/", {"sim/check/util/", "sim/check/history/", "sim/check/models/"}},
    {"sim/check/redis/", {}},
    {"sim/check/", {}},
    {"sim/invariants/", kNode},
    {"sim/engine/", {"core/"}},
    {"sim/machine/", {"core/", "sim/engine/"}},
    {"sim/client/", {"core/", "sim/check/", "sim/engine/", "sim/machine/"}},
    {"sim/workloads/", {"core/", "sim/check/", "sim/engine/", "sim/client/"}},
    {"sim/workloads/general/", {"core/", "sim/check/", "sim/engine/", "sim/client/", "sim/workloads/"}},
    {"sim/workloads/http/", {"core/", "sim/engine/", "sim/client/", "sim/workloads/", "<nlohmann/"}},
    {"sim/workloads/redis/", {"core/", "sim/check/redis/", "sim/engine/", "sim/client/", "sim/workloads/"}},
    {"sim/workloads/scripts/", {"core/", "sim/engine/", "sim/client/", "sim/workloads/"}},
    {"sim/inputs/",
     {"core/", "sim/check/history/", "sim/engine/", "sim/workloads/", "net/zone/", "cli/common/",
      "cli/lockctl/call_reader.hpp"}},
    {"sim/scenario/", with(kScenario, {"sim/inputs/"})},
    {"sim/world/faults/", kScenario},
    {"sim/world/cluster/", with(kScenario, {"sim/invariants/", "sim/world/faults/"})},
    {"sim/world/record/", with(kScenario, {"sim/invariants/", "sim/world/faults/", "sim/world/cluster/"})},
    {"sim/world/checks/", with(kScenario, {"sim/invariants/", "sim/world/faults/", "sim/world/cluster/"})},
    {"sim/world/", kWorld},
    {"sim/campaign/", kWorld},
    {"sim/shrink/", with(kWorld, {"sim/campaign/"})},
    {"sim/explain/", with(kWorld, {"sim/campaign/", "sim/shrink/"})},
    {"sim/explore/", {"core/", "sim/invariants/", "sim/machine/"}},
    {"sim/real/", with(kWorld, {"net/", "<boost/asio"})},
    {"cli/common/", {"core/", "cli/common/"}},
    {"cli/on_demand/", {"cli/common/", "<openssl/"}},
    {"cli/lockd/", {"core/", "net/", "cli/common/", "cli/lockd/", "<CLI/"}},
    {"cli/raftsim/",
     {"core/", "sim/", "cli/common/", "cli/raftsim/", "net/os/memory.hpp", "<CLI/", "<nlohmann/"}},
    {"cli/raftsim/histories/",
     {"core/", "sim/check/", "sim/scenario/", "cli/common/", "cli/raftsim/", "net/os/memory.hpp", "<nlohmann/"}},
    {"cli/raftsim/page/", {"core/", "sim/", "cli/common/", "<nlohmann/"}},
    {"cli/lockctl/", {"core/", "cli/common/", "cli/lockctl/", "net/os/memory.hpp"}},
    {"cli/lockctl/args/", below_lockctl({"args", "<CLI/"})},
    {"cli/lockctl/output/", below_lockctl({"args", "output", "<nlohmann/"})},
    {"cli/lockctl/held_work/", below_lockctl({"held_work"})},
    {"cli/lockctl/process/", below_lockctl({"output", "held_work", "process", "<boost/asio"})},
    {"cli/lockctl/script/", below_lockctl({"held_work", "process", "script"})},
    {"cli/lockctl/cluster/", below_lockctl({"args", "output", "held_work", "process", "script", "cluster",
                                            "<boost/asio", "<nlohmann/"})},
    {"cli/lockctl/renewer/",
     below_lockctl({"output", "held_work", "process", "script", "cluster", "renewer", "<boost/asio"})},
    {"cli/lockctl/run/", below_lockctl({"args", "output", "held_work", "process", "script", "cluster",
                                        "renewer", "run", "<boost/asio"})},
    {"cli/lockctl/flock/",
     below_lockctl({"args", "output", "held_work", "process", "cluster", "renewer", "run", "flock", "<boost/asio"})},
    {"cli/lockctl/verbs/", below_lockctl({"args", "output", "held_work", "process", "script", "cluster",
                                          "renewer/renewer.hpp", "verbs"})},
    {"cli/lockctl/pool/", below_lockctl({"args", "output", "cluster", "pool"})},
    {"cli/lockctl/kv/", below_lockctl({"args", "output", "cluster", "verbs", "kv", "<nlohmann/"})},
    {"cli/lockctl/groups/", below_lockctl({"args", "output", "cluster", "groups"})},
    {"cli/lockctl/access/", below_lockctl({"args", "output", "cluster", "access"})},
    {"cli/lockctl/cert/", below_lockctl({"args", "output", "cluster", "cert"})},
    {"cli/lockctl/setup/",
     below_lockctl({"args", "output", "cert", "setup", "access/change_policy.hpp", "cluster/one_shot.hpp"})},
    {"cli/lockctl/dev/relay/", below_lockctl({"held_work", "process", "cluster", "dev/relay", "<boost/asio"})},
    {"cli/lockctl/dev/", below_lockctl({"args", "output", "held_work", "process", "cluster", "cert/directory.hpp", "dev",
                                        "<boost/asio", "<nlohmann/"})},
    {"cli/lockctl/bench/", below_lockctl({"args", "output", "cluster", "bench", "<boost/asio"})},
};
// One source each, because a library is wanted there and nowhere else in its folder.
const std::map<std::string, std::vector<std::string>> kAlso = {
    {"core/base/encoding.cpp", {"<rapidjson/encodedstream.h>", "<rapidjson/encodings.h>"}},
    {"core/api/sentence.cpp", {"<fmt/core.h>"}},
    {"core/http/terraform.cpp", {"<fmt/chrono.h>"}},
    {"net/log/log_format.cpp", {"<fmt/chrono.h>"}},
    {"net/pki/period.cpp", {"<fmt/chrono.h>"}},
    {"core/schedule/iso_time.cpp", {"<fmt/chrono.h>"}},
    {"cli/lockd/recovery_command.cpp", {"<fmt/chrono.h>"}},
    {"cli/common/toml_settings.cpp", {"<toml++/"}},
    {"sim/machine/sqlite_vfs.cpp", {"<sqlite3.h>"}},
    {"sim/check/history/read_text.cpp", {"<zlib.h>"}},
    {"net/dns/name_query.cpp", {"<ares.h>"}},
    {"core/render/base64.cpp", {"<openssl/evp.h>"}},
};

const std::vector<std::string> kProductFolders = {"core", "net", "sim", "cli"};

std::string folder_of(const std::string& path) {
  return path.substr(0, path.rfind('/') + 1);
}

// <vector>, <sys/stat.h>, but not <boost/…>: the standard library and the operating system.
bool is_system(const std::string& include) {
  if (include[0] != '<' || starts_with_any(include, {"<sqlite3", "<ares", "<zlib"})) return false;
  return include.find('/') == std::string::npos ||
         starts_with_any(include, {"<sys/", "<linux/", "<arpa/", "<netinet/"});
}

bool is_operating_system(const std::string& include) {
  return is_system(include) && include.find(".h>") != std::string::npos;
}

// Folder → the other folders whose headers it includes → one such include, as "file:line".
using FolderGraph = std::map<std::string, std::map<std::string, std::string>>;

FolderGraph folder_graph() {
  const std::string directive = "#include \"";
  FolderGraph graph;
  for (const auto& source : sources_below(kProductFolders)) {
    const auto from = folder_of(source.path);
    for (const auto& line : source.lines) {
      if (!line.text.starts_with(directive)) continue;
      const auto length = line.text.find('"', directive.size()) - directive.size();
      const auto to = folder_of(line.text.substr(directive.size(), length));
      if (to != from) graph[from].emplace(to, source.path + ":" + std::to_string(line.number));
    }
  }
  return graph;
}

bool reaches(const FolderGraph& graph, const std::string& from, const std::string& to) {
  std::set<std::string> seen = {from};
  for (std::vector<std::string> pending = {from}; !pending.empty();) {
    const auto edges = graph.find(pending.back());
    pending.pop_back();
    if (edges == graph.end()) continue;
    for (const auto& [next, where] : edges->second) {
      if (seen.insert(next).second) pending.push_back(next);
    }
  }
  return seen.contains(to);
}

TEST(Includes, FormNoCycleBetweenFolders) {
  const auto graph = folder_graph();
  ASSERT_TRUE(reaches(graph, "cli/lockd/", "core/raft/"));
  for (const auto& [from, edges] : graph) {
    for (const auto& [to, where] : edges) {
      EXPECT_FALSE(reaches(graph, to, from))
          << where << ": " << from << " includes " << to << ", which depends on " << from;
    }
  }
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
    ASSERT_TRUE(kMayInclude.contains(folder)) << source.path << " is in no known directory";
    auto may = with(kMayInclude.at(folder), {"core/base/", folder});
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

// A rule for core/wire/ also admits its subfolder, which only servers may use.
TEST(Includes, KeepThePeerProtocolOutOfClients) {
  for (const auto& source : sources_below({"core/wire", "net/client", "net/transport", "net/library"})) {
    if (source.path.starts_with("core/wire/peer/")) continue;
    for (const auto& line : source.lines) {
      EXPECT_EQ(line.text.find("#include \"core/wire/peer/"), std::string::npos)
          << source.path << ":" << line.number;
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
