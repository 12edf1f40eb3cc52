// Tests the server's log: its formats, a reader that stalls, and the report after SIGHUP.
#include <csignal>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <sstream>

#include "core/base/level.hpp"
#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"

namespace lockd_log_test {
namespace {

namespace fs = std::filesystem;
using lockd_test::Program;
using testing::HasSubstr;

class LockdLog : public testing::Test {
 protected:
  ~LockdLog() override { fs::remove_all(folder_); }

  const std::string at_ = testing_net::own_loopback_address() + ":7901";
  const std::string folder_ = world::folder() + "/log" + world::fresh_name().substr(5);
  const std::string file_ = folder_ + ".toml";

  std::vector<std::string> alone(std::vector<std::string> more) const {
    more.insert(more.end(), {"--data", folder_, "--listen", at_, "--members", at_});
    return more;
  }
  // Writes the required settings, followed by `settings`, one per line.
  void write_file(const std::string& settings) const {
    std::ofstream(file_) << "data = \"" << folder_ << "\"\nlisten = \"" << at_ << "\"\nmembers = \"" << at_
                         << "\"\n"
                         << settings;
  }
};

TEST_F(LockdLog, IsJsonOnRequest) {
  Program lockd(alone({"--log-format", "json"}));
  // The last line of the start. After an earlier signal, it could follow "stopping".
  ASSERT_TRUE(lockd.says("feature level is now " + std::to_string(base::kLevelNewest.value)));
  lockd.signal(SIGTERM);
  EXPECT_EQ(lockd.exit_code(), 0);
  std::istringstream lines(lockd.output());
  std::vector<std::string> messages;
  for (std::string line; std::getline(lines, line);) {
    const auto json = nlohmann::json::parse(line);
    EXPECT_EQ(json.at("level"), "info");
    // The server has no id until it has founded its cluster.
    if (messages.empty() && json.at("source") == "lockd") continue;
    EXPECT_EQ(json.at("source"), "lockd[1]");
    messages.push_back(json.at("message"));
  }
  EXPECT_THAT(messages, testing::Contains(testing::StartsWith("serving on " + at_)));
  EXPECT_EQ(messages.back(), "stopping");
}

TEST_F(LockdLog, HasNoOtherFormats) {
  Program lockd(alone({"--log-format", "xml"}));
  EXPECT_EQ(lockd.exit_code(), 64);
  EXPECT_THAT(lockd.output(), HasSubstr("--log-format: unknown format 'xml'; use plain, text or json"));
}

// The server's standard error is a pipe that is open for reading but already full.
TEST_F(LockdLog, DoesNotBlockWithoutAReader) {
  const auto pipe = folder_ + ".log";
  std::string line = "mkfifo " + pipe + "; exec 3<>" + pipe + "; dd if=/dev/zero of=" + pipe +
                     " bs=4096 oflag=nonblock 2>/dev/null; exec " LOCKD_BINARY_DIR "/lockd";
  for (const auto& argument : alone({"-v"})) line += " " + argument;
  Program lockd({"-c", line + " 2>" + pipe}, {}, "/bin/sh");
  const auto run =
      world::Running({world::lockctl(), "--endpoints", at_, "--timeout", "15s", "run", "build", "--", "true"},
                     {}, world::folder())
          .wait();
  EXPECT_EQ(run.code, 0) << run.err;
  lockd.signal(SIGTERM);
  EXPECT_EQ(lockd.exit_code(), 0);
}

TEST_F(LockdLog, ReportsWhatHupHasReloaded) {
  write_file("");
  Program lockd({"--config", file_});
  ASSERT_TRUE(lockd.says("leader of term"));
  lockd.signal(SIGHUP);
  ASSERT_TRUE(lockd.says("lockd[1]: reloaded the configuration; no changes\n"));
  write_file("verbose = true\nheartbeat = \"40ms\"\nclock-tokens = false\n");
  lockd.signal(SIGHUP);
  ASSERT_TRUE(
      lockd.says("reloaded the configuration; applied: verbose; requires a restart: heartbeat; used only "
                 "with an empty data directory: clock-tokens\n"));
  write_file("log-format = \"json\"\nheartbeat = \"50ms\"\n");
  lockd.signal(SIGHUP);
  ASSERT_TRUE(lockd.says("\"message\":\"reloaded the configuration; applied: log-format, verbose\"}\n"))
      << lockd.output();
  write_file("lisen = 1\n");
  lockd.signal(SIGHUP);
  ASSERT_TRUE(lockd.says("keeping the current settings: " + file_ + ":4: unknown setting 'lisen'"));
  lockd.signal(SIGTERM);
  EXPECT_EQ(lockd.exit_code(), 0);
}

TEST_F(LockdLog, SaysWhereTheLimitOfOpenFilesIsLow) {
  std::string line = "ulimit -n 500; exec " LOCKD_BINARY_DIR "/lockd";
  for (const auto& argument : alone({})) line += " " + argument;
  Program lockd({"-c", line}, {}, "/bin/sh");
  EXPECT_TRUE(lockd.says("the limit of open files is 500")) << lockd.output();
}

}  // namespace
}  // namespace lockd_log_test
