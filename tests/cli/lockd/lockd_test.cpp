// lockd's command line: what it says and how it ends when something is wrong.
#include <algorithm>
#include <arpa/inet.h>
#include <boost/asio/io_context.hpp>
#include <boost/asio/local/datagram_protocol.hpp>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <thread>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"

namespace lockd_test {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;
using testing::Not;

class Lockd : public testing::Test {
 protected:
  Lockd() {
    std::string pattern = (fs::temp_directory_path() / "lockd-cli-XXXXXX").string();
    EXPECT_NE(::mkdtemp(pattern.data()), nullptr);
    folder_ = pattern;
  }
  ~Lockd() override { fs::remove_all(folder_); }

  std::string data(const std::string& name = "one") const { return (folder_ / name).string(); }
  std::string at(int port) const { return testing_net::own_loopback_address() + ":" + std::to_string(port); }
  std::vector<std::string> alone() const {
    return {"--data", data(), "--listen", at(7901), "--members", at(7901)};
  }

  // One line says what is wrong, and the code which kind of wrong it is.
  void expect_end(std::vector<std::string> arguments, int code, const std::string& text) {
    Program lockd(std::move(arguments));
    EXPECT_EQ(lockd.exit_code(), code) << lockd.output();
    EXPECT_THAT(lockd.output(), HasSubstr(text));
    EXPECT_EQ(std::ranges::count(lockd.output(), '\n'), 1) << lockd.output();
  }

  void serve_once(std::vector<std::string> arguments) {
    Program lockd(std::move(arguments));
    ASSERT_TRUE(lockd.says("leader of term")) << lockd.output();
    lockd.signal(SIGTERM);
    ASSERT_EQ(lockd.exit_code(), 0) << lockd.output();
  }

  fs::path folder_;
};

TEST_F(Lockd, SaysItsVersionAndHowItIsUsed) {
  Program version({"--version"});
  EXPECT_EQ(version.exit_code(), 0);
  EXPECT_EQ(version.output(), std::string("lockd " LOCKD_VERSION) + world::kVersionSuffix);
  Program help({"--help"});
  EXPECT_EQ(help.exit_code(), 0);
  EXPECT_THAT(help.output(), HasSubstr("--members $members"));
}

TEST_F(Lockd, RefusesWrongUsageWith64) {
  const auto a = at(7901), b = at(7902);
  expect_end({}, 64, "--data: missing");
  expect_end({"--dat", "x"}, 64, "--dat");
  expect_end({"--data", data(), "--listen", "7901"}, 64, "--listen: '7901' has no port");
  expect_end({"--data", data(), "--bootstrap", a + "," + a, "--id", "1"}, 64, "listed twice");
  expect_end({"--data", data(), "--bootstrap", a + ",", "--id", "1"}, 64,
             "--bootstrap: '" + a + ",' ends in a comma; add the missing member");
  expect_end({"--data", data(), "--bootstrap", a + "," + b}, 64,
             "--bootstrap: this server's address is unknown");
  expect_end({"--data", data(), "--bootstrap", a, "--id", "2"}, 64, "--id: 2 is out of range");
  expect_end({"--data", data(), "--id", "2"}, 64, "--id: requires --bootstrap");
  expect_end({"--data", data(), "--advertise", a}, 64,
             "--advertise: requires --members or --join");
  expect_end({"--data", data(), "--listen", a, "--bootstrap", a, "--join", b}, 64,
             "--bootstrap: cannot be combined with --join");
  expect_end({"--data", data(), "--join", b}, 64, "this server's address is unknown");
  expect_end({"--data", data(), "--listen", "0.0.0.0:7901", "--join", b}, 64, "set --advertise");
  expect_end({"--data", data(), "--listen", a, "--join", "b"}, 64, "--join: 'b' has no port");
  expect_end({"--data", data(), "--listen", a, "--join", b, "--priority", "256"}, 64,
             "256 is out of range; use 0 to 255");
  expect_end({"--data", data(), "--learner"}, 64, "--learner: requires --join");
  expect_end({"--data", data(), "--snapshot-bytes", "much"}, 64, "--snapshot-bytes: 'much' is not a size");
  expect_end({"--data", data(), "--snapshot-entries", "0"}, 64,
             "--snapshot-entries: must be a whole number from 1 to 1000000000");
  expect_end({"--data", data(), "--heartbeat", "fast"}, 64, "--heartbeat");
  expect_end(
      {"--data", data(), "--heartbeat", "200ms"}, 64,
      "--heartbeat: 200ms is too long: --election-min = 300ms (the default) must be at least twice this");
  expect_end({"--data", data(), "--election-max", "300ms"}, 64,
             "--election-max: 300ms is too short: it must be longer than --election-min");
  expect_end({"--data", data(), "-v", "-q"}, 64, "--quiet: cannot be combined with --verbose");
  expect_end({"--data", data(), "--config", data("none.toml")}, 64, "none.toml");
  std::string ten = at(7901);
  for (int port = 7902; port <= 7910; ++port) ten += "," + at(port);
  expect_end({"--data", data(), "--bootstrap", ten, "--id", "1"}, 64, "10 members are too many");
  EXPECT_FALSE(fs::exists(data()));
}

TEST_F(Lockd, StopsCleanlyOnTermAndStartsAgainByTheSameWordsOrByItsFolder) {
  serve_once(alone());
  serve_once(alone());
  serve_once({"--data", data()});
}

TEST_F(Lockd, SaysWhereItServes) {
  Program lockd(alone());
  ASSERT_TRUE(lockd.says("leader of term"));
  EXPECT_THAT(lockd.output(), HasSubstr("lockd[1]: serving on " + at(7901) + ", cluster "));
  EXPECT_THAT(lockd.output(), HasSubstr(", member address " + at(7901) + ", data in " + data()));
}

TEST_F(Lockd, RefusesAFolderWithoutAStoreWith78) {
  expect_end({"--data", data()}, 78, "contains no lockd database; create or join a cluster with --members");
  EXPECT_FALSE(fs::exists(data()));
}

TEST_F(Lockd, RefusesAPortInUseWith69AndMakesNothing) {
  Program first(alone());
  ASSERT_TRUE(first.says("serving on"));
  expect_end({"--data", data("two"), "--listen", at(7901), "--members", at(7901)}, 69,
             "--listen: cannot listen on " + at(7901));
  EXPECT_FALSE(fs::exists(data("two")));
}

TEST_F(Lockd, RefusesAnAddressThatIsNotLoopbackWith64) {
  expect_end({"--data", data(), "--listen", "0.0.0.0:7901", "--bootstrap", at(7901), "--id", "1"}, 64,
             "--insecure");
  EXPECT_FALSE(fs::exists(data()));
  serve_once(alone());
  expect_end({"--data", data(), "--listen", "0.0.0.0:7901"}, 64, "--insecure");
}

TEST_F(Lockd, RefusesAnHttpOrRedisAddressThatIsNotLoopbackBeforeItBinds) {
  // This server occupies the port, so an attempt to bind it would fail with 69 and expose nothing.
  Program occupant({"--data", data("two"), "--listen", at(7902), "--members", at(7902)});
  ASSERT_TRUE(occupant.says("serving on")) << occupant.output();
  for (const std::string flag : {"--http", "--redis"}) {
    for (const std::string start : {"--members", "--bootstrap"}) {
      expect_end({"--data", data(flag + start), "--listen", at(7901), start, at(7901), flag, "0.0.0.0:7902"},
                 64, flag + ": 0.0.0.0:7902 is not a loopback address");
    }
  }
}

TEST_F(Lockd, RefusesAnAddressThatCannotBeResolvedWith69) {
  expect_end({"--data", data(), "--listen", "nowhere.invalid:7901", "--bootstrap", at(7901), "--id", "1"}, 69,
             "--listen: cannot resolve nowhere.invalid:7901");
  EXPECT_FALSE(fs::exists(data()));
}

TEST_F(Lockd, RefusesADamagedStoreWith65) {
  serve_once(alone());
  fs::path largest;
  for (const auto& file : fs::directory_iterator(data())) {
    if (file.is_regular_file() && (largest.empty() || file.file_size() > fs::file_size(largest)))
      largest = file.path();
  }
  std::fstream file(largest, std::ios::in | std::ios::out | std::ios::binary);
  const auto size = static_cast<std::streamoff>(fs::file_size(largest));
  for (std::streamoff place = 200; place < size; place += 97) {
    file.seekp(place);
    file.put('\x5a');
  }
  file.close();
  Program lockd({"--data", data()});
  EXPECT_EQ(lockd.exit_code(), 65) << lockd.output();
}

TEST_F(Lockd, LetsFlagsWinOverTheEnvironmentAndThatOverTheFile) {
  std::ofstream(data("lockd.toml")) << "data = \"" << data("file") << "\"\nlisten = \"" << at(7903)
                                    << "\"\nmembers = [\"" << at(7901) << "\"]\n";
  Program lockd({"--config", data("lockd.toml"), "--listen", at(7901)},
                {{"LOCKD_LISTEN", at(7902)}, {"LOCKD_DATA", data("environment")}});
  ASSERT_TRUE(lockd.says("serving on")) << lockd.output();
  EXPECT_THAT(lockd.output(), HasSubstr("lockd[1]: serving on " + at(7901)));
  EXPECT_THAT(lockd.output(), HasSubstr("data in " + data("environment")));
}

TEST_F(Lockd, RefusesAFileWithAnUnknownKey) {
  std::ofstream(data("lockd.toml")) << "lisen = \"" << at(7903) << "\"\n";
  expect_end({"--config", data("lockd.toml"), "--data", data()}, 64, "lisen");
}

// Whether somebody listens there before patience ends.
bool is_served(const std::string& host, std::uint16_t port) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(20);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  ::inet_pton(AF_INET, host.c_str(), &address.sin_addr);
  while (std::chrono::steady_clock::now() < end) {
    const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
    const bool connected = ::connect(socket, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
    ::close(socket);
    if (connected) return true;
    std::this_thread::yield();
  }
  return false;
}

TEST_F(Lockd, SaysNothingWhenQuiet) {
  auto arguments = alone();
  arguments.push_back("-q");
  Program lockd(arguments);
  ASSERT_TRUE(is_served(testing_net::own_loopback_address(), 7901));
  lockd.signal(SIGTERM);
  EXPECT_EQ(lockd.exit_code(), 0);
  EXPECT_EQ(lockd.output(), "");
}

// A file system of its own that can be filled up.
class SmallDisk : public Lockd {
 protected:
  void SetUp() override {
    fs::create_directory(disk_);
    if (::mount("tmpfs", disk_.c_str(), "tmpfs", 0, "size=64m") != 0) GTEST_SKIP() << "mounting needs root";
    mounted_ = true;
  }
  void TearDown() override {
    if (mounted_) ::umount2(disk_.c_str(), MNT_DETACH);
  }
  void fill() {
    std::ofstream file(disk_ / "ballast", std::ios::binary);
    const std::string block(1 << 20, 'x');
    while (file.write(block.data(), static_cast<std::streamsize>(block.size())).flush()) {
    }
  }

  fs::path disk_ = folder_ / "disk";
  bool mounted_ = false;
};

TEST_F(SmallDisk, ThatIsFullHoldsTheServerUpUntilThereIsRoom) {
  const std::vector<std::string> words{
      "--data", (disk_ / "one").string(), "--listen", at(7901), "--members", at(7901)};
  serve_once(words);
  fill();
  Program lockd(words);
  EXPECT_TRUE(lockd.says("writes are paused until space is freed")) << lockd.output();
  fs::remove(disk_ / "ballast");
  EXPECT_TRUE(lockd.says("leader of term")) << lockd.output();
}

TEST_F(SmallDisk, ThatIsTooFullForAStoreDelaysAServerThatHasJoined) {
  Program first(alone());
  ASSERT_TRUE(first.says("leader of term")) << first.output();
  boost::asio::io_context io;
  const auto expect_delay = [&](const std::string& name, std::vector<std::string> words, bool has_no_byte) {
    fill();
    if (!has_no_byte) fs::resize_file(disk_ / "ballast", 56 << 20);
    const auto path = (folder_ / name).string();
    const boost::asio::local::datagram_protocol::socket service_manager(io, path);
    words.insert(words.end(), {"--data", (disk_ / name).string()});
    Program joiner(words, {{"NOTIFY_SOCKET", path}});
    ASSERT_TRUE(joiner.says("the server starts when space is freed")) << joiner.output();
    EXPECT_GT(service_manager.available(), 0U);
    fs::remove(disk_ / "ballast");
    EXPECT_TRUE(joiner.says("serving on")) << joiner.output();
  };
  expect_delay("two", {"--listen", at(7902), "--join", at(7901), "--learner"}, false);
  expect_delay("three", {"--listen", at(7904), "--join", at(7901), "--learner"}, true);
  expect_delay("four", {"--listen", at(7903), "--members", at(7901) + "," + at(7903)}, true);
}

TEST_F(SmallDisk, ThatIsTooFullToOpenTheStoreDelaysTheStart) {
  const std::vector<std::string> words{
      "--data", (disk_ / "one").string(), "--listen", at(7901), "--members", at(7901)};
  {
    Program killed(words);
    ASSERT_TRUE(killed.says("leader of term")) << killed.output();
    // The next start has to move this value from the write-ahead log into the database.
    const std::string value(60'000, 'x');
    const auto put =
        world::Running({world::lockctl(), "--endpoints", at(7901), "kv", "put", "key", value}, {}, folder_)
            .wait();
    ASSERT_EQ(put.code, 0) << put.err;
  }
  fill();
  Program lockd(words);
  EXPECT_TRUE(lockd.says("the server starts when space is freed")) << lockd.output();
  fs::remove(disk_ / "ballast");
  EXPECT_TRUE(lockd.says("leader of term")) << lockd.output();
}

}  // namespace
}  // namespace lockd_test
