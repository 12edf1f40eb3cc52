// Data directories and backups of a released lockd must open with this version and show the same contents.
#include <csignal>
#include <filesystem>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/cli/released.hpp"
#include "tests/net/loopback.hpp"

namespace lockd_test {
namespace {

namespace fs = std::filesystem;

// Times depend on when the query runs, so only their presence is compared.
void forget_times(nlohmann::json& value) {
  if (value.is_object()) {
    for (const char* key : {"age_ms", "blocked_for_ms", "held_for_ms", "left_ms"}) {
      if (const auto at = value.find(key); at != value.end() && at->is_number()) *at = "some time";
    }
    // 0.1.0 and 0.2.0 did not report why a name is blocked, and a restore adds a reason.
    value.erase("blocks");
    value.erase("grace_period_ms");
    // The health of a job depends on the reader's clock.
    for (const char* key : {"late_ms", "health", "due_ms", "pause"}) value.erase(key);
  }
  if (value.is_structured()) {
    for (auto& element : value) forget_times(element);
  }
}

std::vector<nlohmann::json> rows_of(const std::string& text) {
  std::vector<nlohmann::json> rows;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    rows.push_back(nlohmann::json::parse(line));
    forget_times(rows.back());
  }
  return rows;
}

struct ReleasedData {
  const char* test_name;
  const char* release;
  const char* data;
  bool has_keys = true;
  bool is_archived = false;  // in ../shared/released, which also has listings of pools and jobs
};

std::string test_name_of(const testing::TestParamInfo<ReleasedData>& info) {
  return info.param.test_name;
}

class ReleasedFolder : public testing::TestWithParam<ReleasedData> {
 protected:
  void SetUp() override {
    if (!GetParam().is_archived) {
      root_ = recorded(GetParam().release, world::fresh_name());
      return;
    }
    const auto folder = archived(GetParam().release, world::fresh_name());
    if (!folder) GTEST_SKIP() << folder.error();
    root_ = folder.value();
  }

  std::string path(const std::string& suffix) const { return (root_ / GetParam().data).string() + suffix; }
  world::Outcome run(const std::string& program, std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), LOCKD_BINARY_DIR "/" + program);
    return world::Running(arguments, {{"LOCKD_ENDPOINTS", address_}}, root_.string()).wait();
  }
  std::vector<nlohmann::json> listed(std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), {"--output", "json"});
    const auto listing = run("lockctl", std::move(arguments));
    EXPECT_EQ(listing.code, 0) << listing.err;
    return rows_of(listing.out);
  }
  // Runs `check` while a server runs on the directory.
  void serve(const std::string& directory, const std::function<void()>& check) const {
    Program lockd({"--data", directory, "--listen", address_});
    ASSERT_TRUE(lockd.says("leader of term")) << lockd.output();
    check();
    lockd.signal(SIGTERM);
    EXPECT_EQ(lockd.exit_code(), 0) << lockd.output();
  }
  void expect_what_it_showed() const {
    const auto expected = rows_of(world::read_file(path(".names.jsonl")));
    ASSERT_FALSE(expected.empty());
    auto found = listed({"ls"});
    std::erase_if(found, [](const nlohmann::json& row) { return row.at("name") == "lockd/recovered"; });
    EXPECT_EQ(found, expected);
    if (!GetParam().has_keys) return;
    EXPECT_EQ(listed({"kv", "ls", "-l"}), rows_of(world::read_file(path(".keys.jsonl"))));
    if (!GetParam().is_archived) return;
    EXPECT_EQ(listed({"pool", "ls"}), rows_of(world::read_file(path(".pools.jsonl"))));
    EXPECT_EQ(listed({"jobs"}), rows_of(world::read_file(path(".jobs.jsonl"))));
  }

  const std::string address_ = testing_net::own_loopback_address() + ":7601";
  fs::path root_;
};

TEST_P(ReleasedFolder, OpensAndShowsWhatItShowed) {
  // The second start reads what the first one has written at the newest level.
  for (int start = 0; start < 2; ++start) serve(path(""), [&] { expect_what_it_showed(); });
}

const auto kDataWithBackups = testing::Values(
    ReleasedData{"c2c429b_one", "c2c429b", "one"}, ReleasedData{"c2c429b_groups", "c2c429b", "groups"},
    ReleasedData{"c1d0e16_one", "c1d0e16", "one"}, ReleasedData{"c1d0e16_groups", "c1d0e16", "groups"},
    ReleasedData{"6609a03_one", "6609a03", "one"}, ReleasedData{"6609a03_groups", "6609a03", "groups"},
    ReleasedData{"a92921a_one", "a92921a", "one"}, ReleasedData{"a92921a_groups", "a92921a", "groups"},
    ReleasedData{"16838aa_one", "16838aa", "one"}, ReleasedData{"16838aa_groups", "16838aa", "groups"},
    ReleasedData{"ec27239_one", "ec27239", "one"}, ReleasedData{"ec27239_groups", "ec27239", "groups"},
    ReleasedData{"0_8_0_one", "0_8_0", "one"}, ReleasedData{"0_8_0_groups", "0_8_0", "groups"});
const auto kArchivedData = testing::Values(ReleasedData{"c1d0e16_one", "c1d0e16", "one", true, true},
                                           ReleasedData{"c1d0e16_groups", "c1d0e16", "groups", true, true},
                                           ReleasedData{"6609a03_one", "6609a03", "one", true, true},
                                           ReleasedData{"6609a03_groups", "6609a03", "groups", true, true},
                                           ReleasedData{"a92921a_one", "a92921a", "one", true, true},
                                           ReleasedData{"a92921a_groups", "a92921a", "groups", true, true},
                                           ReleasedData{"16838aa_one", "16838aa", "one", true, true},
                                           ReleasedData{"16838aa_groups", "16838aa", "groups", true, true},
                                           ReleasedData{"ec27239_one", "ec27239", "one", true, true},
                                           ReleasedData{"ec27239_groups", "ec27239", "groups", true, true});
INSTANTIATE_TEST_SUITE_P(Later, ReleasedFolder, kDataWithBackups, test_name_of);
INSTANTIATE_TEST_SUITE_P(Archived, ReleasedFolder, kArchivedData, test_name_of);
INSTANTIATE_TEST_SUITE_P(First, ReleasedFolder,
                         testing::Values(ReleasedData{"83c91c0_one", "83c91c0", "one", false},
                                         ReleasedData{"16838aa_first_level", "16838aa", "first-level",
                                                      false}),
                         test_name_of);

using ReleasedBackup = ReleasedFolder;

TEST_P(ReleasedBackup, IsRestoredWhole) {
  const auto restored = run("lockd", {"restore", path(".backup"), "--data", path(".restored"), "--listen",
                                      address_, "--grant-after", "now"});
  ASSERT_EQ(restored.code, 0) << restored.err;
  serve(path(".restored"), [&] { expect_what_it_showed(); });
}

INSTANTIATE_TEST_SUITE_P(Later, ReleasedBackup, kDataWithBackups, test_name_of);
INSTANTIATE_TEST_SUITE_P(Archived, ReleasedBackup, kArchivedData, test_name_of);

// 0.2.0 aborts at every start on this data: a transaction wrote the first and the last key while the keys
// moved.
class TornMove : public ReleasedFolder {
 protected:
  void expect_all_keys() const {
    const auto keys = listed({"kv", "ls", "-l"});
    ASSERT_EQ(keys.size(), 2'000u);
    const auto is_old = [](const nlohmann::json& key) { return key.at("value") == "old"; };
    EXPECT_EQ(static_cast<std::size_t>(std::ranges::count_if(keys, is_old)), keys.size() - 2);
    // One later write has an unknown outcome.
    const auto acknowledged = std::stoi(world::read_file(path("/acknowledged")));
    const auto value = std::stoi(keys.front().at("value").get<std::string>());
    EXPECT_TRUE(value == acknowledged || value == acknowledged + 1) << value;
    EXPECT_EQ(keys.back().at("value"), keys.front().at("value"));
  }
};

TEST_P(TornMove, IsRecoveredWithAllItsKeys) {
  const auto recovered = run("lockd", {"recover", "--data", path("/s1"), "--yes", "--grant-after", "now"});
  ASSERT_EQ(recovered.code, 0) << recovered.err;
  serve(path("/s1"), [&] { expect_all_keys(); });
}

INSTANTIATE_TEST_SUITE_P(Second, TornMove,
                         testing::Values(ReleasedData{"c2c429b", "c2c429b", "torn"},
                                         ReleasedData{"c2c429b_of_three", "c2c429b", "torn-of-three"}),
                         test_name_of);

using TornServer = TornMove;

TEST_P(TornServer, StartsAndFinishesTheMove) {
  serve(path("/s1"), [&] { expect_all_keys(); });
}

INSTANTIATE_TEST_SUITE_P(Second, TornServer, testing::Values(ReleasedData{"c2c429b", "c2c429b", "torn"}),
                         test_name_of);

}  // namespace
}  // namespace lockd_test
