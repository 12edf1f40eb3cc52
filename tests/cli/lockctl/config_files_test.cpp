// lockctl.toml, and how lockctl chooses and reaches a cluster. No test reads the machine's own files.
#include "cli/lockctl/args/config_files.hpp"

#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/common/environment.hpp"
#include "cli/lockctl/args/global_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "tests/cli/lockctl_world.hpp"
#include "tests/net/loopback.hpp"

namespace {

using testing::HasSubstr;

// Sets a variable until the end of the scope. An empty variable counts as unset.
class ScopedVariable {
 public:
  ScopedVariable(const char* name, const std::string& value) : name_(name), before_(cli::environment(name)) {
    ::setenv(name, value.c_str(), 1);
  }
  ScopedVariable(const ScopedVariable&) = delete;
  ScopedVariable& operator=(const ScopedVariable&) = delete;
  ~ScopedVariable() { before_.empty() ? ::unsetenv(name_) : ::setenv(name_, before_.c_str(), 1); }

 private:
  const char* name_;
  std::string before_;
};

class LockctlToml : public testing::Test {
 protected:
  LockctlToml() { std::filesystem::create_directories(directory_ + "/lockd"); }

  static void write(const std::string& path, const std::string& text) { std::ofstream(path) << text; }

  lockctl::Global settings(const std::map<std::string, std::string>& flags = {}) const {
    lockctl::GivenValues given;
    for (const auto& [key, text] : flags) given[key] = {text, {lockctl::Origin::Kind::flag, "--" + key}};
    return lockctl::merge_settings(given, lockctl::read_config_files("", "", system_), {"text", "json"});
  }
  std::string error() const {
    try {
      settings();
    } catch (const lockctl::UsageError& failure) {
      return failure.what();
    }
    return "";
  }

  const std::string directory_ = world::folder() + "/" + world::fresh_name();
  const std::string user_ = directory_ + "/lockd/lockctl.toml", system_ = directory_ + "/system.toml";
  const ScopedVariable home_{"XDG_CONFIG_HOME", directory_}, access_key_{"LOCKD_ACCESS_KEY", ""};
};

TEST_F(LockctlToml, OfTheUserOverridesThatOfTheSystemAndYieldsToFlags) {
  EXPECT_EQ(settings().endpoints, "");
  write(system_, "endpoints = ['a', 'b:1']\nns = 'system'\ntimeout = '3s'\nquiet = true\n");
  write(user_, "\xef\xbb\xbfns = 'user'\r\ntimeout = 4\r\n");
  const auto global = settings({{"timeout", "5s"}});
  EXPECT_EQ(global.endpoints, "a,b:1");
  EXPECT_EQ(global.ns, "user");
  EXPECT_EQ(global.timeout, std::chrono::seconds(5));
  EXPECT_TRUE(global.timeout_is_from_flag && global.quiet);
  EXPECT_FALSE(settings().timeout_is_from_flag);
  EXPECT_FALSE(settings({{"verbose", "true"}}).quiet);
}

TEST_F(LockctlToml, GivesItsCredentialsOnlyToItsOwnCluster) {
  write(system_, "endpoints = ['a', 'b']\nca = '/ca'\naccess-key-file = '/key'\nns = 'team'\n");
  EXPECT_EQ(settings().security.access_key, "/key");
  EXPECT_EQ(settings({{"endpoints", "B:7101"}}).security.access_key, "/key");
  EXPECT_EQ(settings({{"endpoints", "a,c"}}).security.access_key, "");
  write(user_, "endpoints = 'c'\n");
  EXPECT_EQ(settings().security.access_key, "");
  EXPECT_EQ(settings().security.authorities, "");
  EXPECT_EQ(settings().ns, "team");
}

TEST_F(LockctlToml, DoesNotMixIdentities) {
  write(system_, "endpoints = 'a'\nca = '/ca'\ncert = '/cert'\nkey = '/key'\n");
  write(user_, "access-key-file = '/mine'\n");
  EXPECT_EQ(settings().security.certificate, "");
  EXPECT_EQ(settings().security.access_key, "/mine");
  const ScopedVariable key("LOCKD_ACCESS_KEY", "given");
  EXPECT_EQ(settings().security.access_key, "");
  EXPECT_EQ(settings().security.authorities, "/ca");
}

TEST_F(LockctlToml, ResolvesPathsAgainstItsOwnDirectory) {
  const ScopedVariable home("HOME", "/users/me");
  write(user_, "ca = 'none'\ncert = 'me.crt'\nkey = '~/me.key'\n");
  EXPECT_EQ(settings().security.authorities, "none");
  EXPECT_EQ(settings().security.certificate, directory_ + "/lockd/me.crt");
  EXPECT_EQ(settings().security.key, "/users/me/me.key");
}

TEST_F(LockctlToml, OfTheSystemIsReadWithoutHome) {
  const ScopedVariable home("HOME", ""), config("XDG_CONFIG_HOME", "");
  write(system_, "endpoints = 'a'\n");
  EXPECT_EQ(settings().endpoints, "a");
  EXPECT_THAT(settings().unsearched, testing::ElementsAre(HasSubstr("HOME is not set")));
}

TEST_F(LockctlToml, ReportsAMistakeWithItsLine) {
  const std::pair<const char*, const char*> cases[] = {
      {"endpoint = 'a'", "unknown key 'endpoint'; did you mean endpoints?"},
      {"endpoints = []", "endpoints: the value is empty"},
      {"ns = ['a', 'b']", "ns: expected one value"},
      {"ns = '/a'", "ns: "},
      {"output = 'xml'", "output: 'xml' is not valid"},
      {"quiet = 'yes'", "quiet: 'yes' is not true or false"},
      {"timeout = 0", "timeout: must be greater than 0"},
      {"ca = \"a\\u0000\"", "ca: the value contains a NUL"},
      {"[prod]", "unknown table [prod]"},
      {"ns = team", ""}};
  for (const auto& [line, message] : cases) {
    write(user_, std::string("# comment\n") + line + "\n");
    EXPECT_THAT(error(), testing::StartsWith(user_ + ":2: " + message));
  }
}

TEST_F(LockctlToml, IsAnErrorIfItExistsButCannotBeRead) {
  std::filesystem::create_directory(system_);
  EXPECT_EQ(error(), "cannot read configuration file " + system_ + ": Is a directory");
  std::filesystem::create_symlink("gone", user_);
  EXPECT_EQ(error(), "cannot read configuration file " + user_ + ": No such file or directory");
}

TEST_F(LockctlToml, StaysUnreadByANestedCallIfAFlagClearedItsNamespace) {
  write(user_, "ns = 'team'\n");
  EXPECT_EQ(settings().nested_config, "");
  EXPECT_EQ(settings({{"ns", ""}}).nested_config, "none");
}

TEST_F(LockctlToml, YieldsToVariablesAndNamesTheLineOfACredential) {
  write(user_, "endpoints = 'unix:" + directory_ + "/socket'\nca = 'missing.crt'\ntimeout = 'soon'\n");
  const auto end = world::Running({world::lockctl(), "--config", user_, "--endpoints",
                                   "unix:" + directory_ + "/socket", "ls"},
                                  {{"LOCKD_TIMEOUT", "1s"}}, directory_)
                       .wait();
  EXPECT_EQ(end.code, 2);
  EXPECT_THAT(end.err, testing::AllOf(HasSubstr("missing.crt"), HasSubstr(user_ + ":2")));
}

TEST_F(LockctlToml, AndALocalClusterAreNeverChosenBetween) {
  const auto lockctl = [&](std::vector<std::string> words) {
    words.insert(words.begin(), world::lockctl());
    return world::Running(words, {{"LOCKCTL_CONFIG", user_}, {"LOCKD_ENDPOINTS", ""}}, directory_).wait();
  };
  write(user_, "endpoints = 'unix:" + directory_ + "/socket'\n");
  EXPECT_EQ(lockctl({"dev", "up", "--servers", "1", "--dir", ".", "--config", "none"}).code, 0);
  const auto refused = lockctl({"run", "a", "echo", "ran"});
  EXPECT_EQ(refused.code, 125);
  EXPECT_EQ(refused.out, "");
  EXPECT_THAT(refused.err, testing::AllOf(HasSubstr(user_ + ":1"), HasSubstr("LOCKCTL_CONFIG=none")));
  EXPECT_EQ(lockctl({"ls", "--config", "none"}).code, 0);
  EXPECT_EQ(lockctl({"ls", "--endpoints", world::endpoints()}).code, 0);
  EXPECT_EQ(lockctl({"dev", "status"}).code, 0);
  EXPECT_THAT(lockctl({"dev", "up", "--dir", "."}).err, HasSubstr(user_ + ":1"));
  EXPECT_EQ(lockctl({"dev", "down"}).code, 0);
}

// One server on the default port of this process's own loopback address, with HTTP and Redis ports.
class ServerOnDefaultPort : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(lockctl({"--endpoints", host_ + ":7101", "--timeout", "50s", "ls"}).wait().code, 0)
        << server_.err();
  }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  static std::string make_directory() {
    auto pattern = (std::filesystem::temp_directory_path() / "lockctl-port-XXXXXX").string();
    return ::mkdtemp(pattern.data());
  }
  world::Running lockctl(std::vector<std::string> words) const {
    words.insert(words.begin(), world::lockctl());
    return {words, {{"LOCKD_ENDPOINTS", ""}, {"XDG_CACHE_HOME", directory_}}, directory_};
  }

  // It is not below world::folder(), where the shared local cluster would conflict with a file.
  const std::string directory_ = make_directory();
  const std::string host_ = testing_net::own_loopback_address();
  const world::Running server_{
      {LOCKD_BINARY_DIR "/lockd", "--data", "data", "--members", host_ + ":7101", "--listen", host_ + ":7101",
       "--http", host_ + ":7131", "--redis", host_ + ":7132"},
      {},
      directory_};
};

TEST_F(ServerOnDefaultPort, IsReachedThroughAFileByNestedCallsInOtherDirectories) {
  std::ofstream(directory_ + "/my.toml") << "endpoints = '" << host_ << "'\nns = 'team'\n";
  const auto nested =
      "cd / && " + world::lockctl() + " run -n a echo $LOCKD_ENDPOINTS $LOCKD_NS $LOCKCTL_CONFIG";
  const auto end = lockctl({"--config", "my.toml", "run", "a", "sh", "-c", nested}).wait();
  EXPECT_EQ(end.out, host_ + ":7101 team " + directory_ + "/my.toml\n") << end.err;
  EXPECT_EQ(lockctl({"metrics", "--server", host_}).wait().code, 0);
}

TEST_F(ServerOnDefaultPort, ReportsAWrongPortBeforeTheTimeoutUnlessAnotherEndpointWorks) {
  for (const auto& [port, protocol] : {std::pair{":7131", "HTTP"}, std::pair{":7132", "Redis"}}) {
    const auto waiting = lockctl({"--endpoints", host_ + port, "--timeout", "1h", "ls"});
    EXPECT_TRUE(world::eventually([&, word = protocol] {
      return waiting.err().find(word) != std::string::npos;
    })) << protocol
        << ": " << waiting.err();
  }
  const auto end =
      lockctl({"--endpoints", host_ + ":7131," + host_ + ":7132," + world::endpoints(), "ls"}).wait();
  EXPECT_EQ(end.code, 0);
  EXPECT_EQ(end.err, "");
}

}  // namespace
