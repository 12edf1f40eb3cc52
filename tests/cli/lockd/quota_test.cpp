// A real server under a disk quota that statvfs does not show, or on a disk that fails.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/level.hpp"
#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"

namespace lockd_test {
namespace {

class DiskQuota : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(server_.says("feature level is now " + std::to_string(base::kLevelNewest.value)))
        << server_.output();
  }

  void set_quota_mib(std::uint64_t size) const {
    std::ofstream(quota_file_ + ".new") << (size << 20);
    std::filesystem::rename(quota_file_ + ".new", quota_file_);
  }
  world::Outcome ctl(std::vector<std::string> words) const {
    words.insert(words.begin(), {world::lockctl(), "--endpoints", address_});
    return world::Running(std::move(words), {}, world::folder()).wait();
  }

  std::string address_ = testing_net::own_loopback_address() + ":7901";
  std::string data_ =
      world::folder() + "/quota-" + testing::UnitTest::GetInstance()->current_test_info()->name();
  std::string quota_file_ = data_ + ".quota";
  Program server_{{"--data", data_, "--listen", address_, "--members", address_},
                  {{"LD_PRELOAD", LOCKD_BINARY_DIR "/tests/libquota_preload.so"},
                   {"QUOTA_DIRECTORY", data_ + "/"},
                   {"QUOTA_FILE", quota_file_}}};
};

TEST_F(DiskQuota, RefusesGrowthButRecordsAReleaseAndResumes) {
  const auto held = ctl({"acquire", "held"});
  ASSERT_EQ(held.code, 0) << held.err;
  // The reserve alone fills this quota.
  set_quota_mib(16);
  const auto try_lock = [&] { return ctl({"run", "-n", "other", "--", "true"}); };
  EXPECT_TRUE(world::eventually([&] { return try_lock().err.find("is full") != std::string::npos; }));
  EXPECT_EQ(ctl({"release", "held", "--token", held.out.substr(0, held.out.size() - 1)}).code, 0);
  set_quota_mib(100);
  EXPECT_TRUE(world::eventually([&] { return try_lock().code == 0; }));
}

TEST_F(DiskQuota, WaitsWhenTheReserveIsNotEnough) {
  ASSERT_EQ(ctl({"kv", "put", "before", "1"}).code, 0);
  set_quota_mib(0);
  // A small value would fit into the space that the WAL already has.
  EXPECT_NE(ctl({"--timeout", "500ms", "kv", "put", "during", std::string(63 << 10, '2')}).code, 0);
  EXPECT_TRUE(server_.says("disk full")) << server_.output();
  set_quota_mib(100);
  EXPECT_TRUE(world::eventually([&] { return ctl({"kv", "put", "after", "3"}).code == 0; }));
  EXPECT_THAT(ctl({"kv", "get", "before"}).out, testing::StartsWith("1"));
}

// A read waits for the entry that ends an expired lease.
TEST_F(DiskQuota, ThatStopsAllWritesStillAllowsABackupAndNamesStaleReads) {
  ASSERT_EQ(ctl({"acquire", "-t", "9s", "held"}).code, 0);
  set_quota_mib(0);
  EXPECT_NE(ctl({"--timeout", "500ms", "kv", "put", "during", std::string(63 << 10, '2')}).code, 0);
  world::Outcome read;
  EXPECT_TRUE(world::eventually([&] {
    read = ctl({"--timeout", "1s", "ls"});
    return read.err.find("read with --stale") != std::string::npos;
  })) << read.err;
  EXPECT_EQ(read.code, 124);
  const auto backup = ctl({"backup", data_ + ".backup"});
  EXPECT_EQ(backup.code, 0) << backup.err;
}

class FailingDisk : public DiskQuota {
 protected:
  void expect_exit_when_failing(const std::string& call) {
    ASSERT_EQ(ctl({"kv", "put", "before", "1"}).code, 0);
    std::ofstream(quota_file_) << call;
    EXPECT_NE(ctl({"--timeout", "1s", "kv", "put", "during", "2"}).code, 0);
    EXPECT_EQ(server_.exit_code(), 74) << server_.output();
    EXPECT_TRUE(std::filesystem::exists(data_ + "/failed-sync"));
  }
};

TEST_F(FailingDisk, StopsTheServerWith74AtAFailedWrite) {
  expect_exit_when_failing("write");
}

TEST_F(FailingDisk, StopsTheServerWith74AtAFailedSync) {
  expect_exit_when_failing("sync");
}

}  // namespace
}  // namespace lockd_test
