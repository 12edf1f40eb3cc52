// Tests lockctl dev and lockctl bench on a local cluster of one server.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/lockctl_world.hpp"

namespace dev_verb_test {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

class DevVerb : public testing::Test {
 protected:
  DevVerb() { fs::create_directories(directory_); }
  ~DevVerb() override { static_cast<void>(shell("lockctl dev down")); }

  world::Outcome shell(const std::string& command, world::Environment environment = {}) const {
    environment["PATH"] = LOCKD_BINARY_DIR ":" + std::string(std::getenv("PATH"));
    environment.try_emplace("LOCKD_ENDPOINTS", "");
    environment.try_emplace("LOCKCTL_CONFIG", "none");
    return world::Running({"sh", "-ec", command}, environment, directory_.string()).wait();
  }

  const fs::path directory_ = fs::path(world::folder()) / world::fresh_name();
};

TEST_F(DevVerb, StopKeepsTheDataForTheNextStart) {
  ASSERT_EQ(shell("lockctl dev start --dir . --servers 1; lockctl kv put a kept; lockctl dev stop").code, 0);
  EXPECT_THAT(shell("lockctl dev list").out, HasSubstr(" down "));
  EXPECT_EQ(shell("lockctl dev start >/dev/null; lockctl kv get a").out, "kept");
  EXPECT_THAT(shell("lockctl dev rm 1").err, HasSubstr("it is the last server"));
}

TEST_F(DevVerb, UpMentionsAConfigurationFileThatNamesAnotherCluster) {
  std::ofstream(directory_ / "other.toml")
      << "endpoints = \"unix:" << (directory_ / "socket").string() << "\"\n";
  const auto up = shell("lockctl dev up --dir . --servers 1", {{"LOCKCTL_CONFIG", "other.toml"}});
  EXPECT_EQ(up.code, 0) << up.err;
  EXPECT_THAT(up.err, testing::AllOf(HasSubstr("other.toml:1"), HasSubstr("LOCKCTL_CONFIG=none")));
}

TEST_F(DevVerb, BenchLeavesNeitherAnEarlierReportNorAnEmptyOne) {
  const std::string bench =
      "echo '<!DOCTYPE html><title>lockctl bench: earlier' >page; "
      "lockctl bench --endpoints unix:$PWD/absent --report page ";
  EXPECT_THAT(shell(bench + "--clients 0 || cat page").out, HasSubstr("<p>--clients: must be"));
  EXPECT_EQ(shell("echo mine >own; lockctl bench --report own --clients 0 || cat own").out, "mine\n");
  EXPECT_THAT(shell(bench + "--warmup 0s --secs 1ms || cat page").out, HasSubstr("bench: no result</h1>"));
  // The history is opened after the report, and opening its pipe waits for that.
  const auto killed =
      shell("mkfifo pipe; " + bench +
            "--secs 1h --workload mixed --history pipe & exec 3<pipe; kill -KILL $!; cat page");
  EXPECT_THAT(killed.out, HasSubstr("it has ended early"));
}

// The pause is longer than the run.
TEST_F(DevVerb, BenchReportsAnOutageThatOutlastsIt) {
  const auto end = shell(R"(lockctl -q dev up --dir . --servers 1 >/dev/null
    lockctl bench --workload status --clients 1 --warmup 0s --secs 3s >table &
    until lockctl ls | grep -q bench/ || ! kill -0 $!; do :; done
    lockctl -q dev pause 1; sleep 3; lockctl -q dev resume 1; wait
    awk 'NR == 2 { exit !($7 > 2500 || $8 > 0) }' table || cat table)");
  EXPECT_EQ(end.out, "");
  EXPECT_EQ(end.code, 0) << end.err;
}

TEST_F(DevVerb, BenchWritesItsReportIntoANamedPipe) {
  ASSERT_EQ(shell("lockctl dev up --dir . --servers 1; mkfifo pipe").code, 0);
  world::Running reader({"cat", "pipe"}, {}, directory_.string());
  EXPECT_EQ(shell("exec lockctl bench --clients 1 --warmup 0s --duration 1s --report pipe").code, 0);
  const auto page = reader.wait().out;
  EXPECT_THAT(page, HasSubstr("p99 latency"));
  EXPECT_THAT(page, testing::ContainsRegex("Date</th><td>20[0-9-]{8} [0-9:]{8} UTC<"));
  EXPECT_THAT(page, HasSubstr("Servers</th><td>127."));
}

}  // namespace
}  // namespace dev_verb_test
