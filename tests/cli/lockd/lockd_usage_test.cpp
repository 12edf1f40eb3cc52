// Tests lockd's help, its hints about units, and that an error names the place where a value was set.
#include <csignal>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sstream>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"

namespace lockd_usage_test {
namespace {

using lockd_test::Program;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

using Arguments = std::vector<std::string>;
using Environment = std::map<std::string, std::string>;

std::string output_of(const Arguments& arguments, int code = 0, const Environment& environment = {}) {
  Program lockd(arguments, environment);
  EXPECT_EQ(lockd.exit_code(), code) << lockd.output();
  return lockd.output();
}

TEST(LockdHelp, ListsSubcommandsAndThenCommonOptionsFirst) {
  const auto help = output_of({"--help"});
  std::size_t at = 0;
  for (const auto* part : {"\nCommands:\n  check ", "\n  restore ", "\n  recover ", "\nCommon options:\n",
                           "--data DIR", "[$LOCKD_DATA]", "\nTuning options:\n", "(default: 50ms)"}) {
    at = help.find(part, at);
    ASSERT_NE(at, std::string::npos) << part << " in\n" << help;
  }
}

TEST(LockdHelp, IsAlsoASubcommandAndFitsInOneHundredColumns) {
  auto all = output_of({"help"});
  EXPECT_EQ(all, output_of({"--help"}));
  for (const std::string name : {"check", "restore", "recover", "help", "version"}) {
    const auto help = output_of({"help", name});
    EXPECT_THAT(help, HasSubstr("Usage: lockd " + name));
    EXPECT_EQ(help, output_of({name, "--help"}));
    all += help;
  }
  std::istringstream lines(all);
  for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 100u) << line;
}

TEST(LockdHelp, PrintsTheVersionUnderThreeNames) {
  for (const auto* name : {"--version", "-V", "version"})
    EXPECT_EQ(output_of({name}), std::string("lockd " LOCKD_VERSION) + world::kVersionSuffix);
}

TEST(LockdHelp, ExplainsAMistakenCommandLine) {
  EXPECT_THAT(output_of({"chek"}, 64), HasSubstr("unknown subcommand 'chek'; did you mean check?"));
  EXPECT_THAT(output_of({"help", "restor"}, 64), HasSubstr("did you mean restore?"));
  EXPECT_THAT(output_of({"--data", "d", "recover"}, 64), HasSubstr("'recover' must be the first argument"));
  EXPECT_THAT(output_of({"recover", "--data", "d", "--yse"}, 64), HasSubstr("did you mean --yes?"));
  EXPECT_THAT(output_of({"--data"}, 64), HasSubstr("--data: missing value"));
  EXPECT_THAT(output_of({"--data", "a", "--data", "b"}, 64), HasSubstr("--data: given more than once"));
}

class LockdSettings : public testing::Test {
 protected:
  ~LockdSettings() override { std::filesystem::remove_all(data_); }

  // The file's first line is `data`, so `settings` start at line 2.
  Arguments with_file(const std::string& settings) const {
    std::ofstream(file_) << "data = \"" << data_ << "\"\n" << settings << "\n";
    return {"--config", file_};
  }
  std::string one_member() const { return "listen = \"" + at_ + "\"\nmembers = \"" + at_ + "\""; }

  const std::string at_ = testing_net::own_loopback_address() + ":7901";
  const std::string data_ = world::folder() + "/usage" + world::fresh_name().substr(5);
  const std::string file_ = data_ + ".toml";
};

TEST_F(LockdSettings, OfEtcdAndConsulGetAHintAsFlagsAndAsKeys) {
  const struct {
    std::string name, for_flag, for_key;
  } cases[] = {
      {"data-dir", "did you mean --data?", "did you mean data?"},
      {"retry_join", "did you mean --join?", "did you mean join?"},
      {"name", "servers have no names; --listen", "servers have no names; listen"},
      {"listen-client-urls", "use --listen with", "use listen with"},
      {"initial-cluster", "use --members with", "use members with"},
      {"heartbeat-interval", "use --heartbeat with a unit", "use heartbeat with a unit"},
      {"election-timeout", "--election-min and --election-max", "election-min and election-max"},
      {"log-level", "use --verbose", "use verbose"},
  };
  for (const auto& [name, for_flag, for_key] : cases) {
    EXPECT_THAT(output_of({"--" + name, "1"}, 64), HasSubstr(for_flag));
    EXPECT_THAT(output_of(with_file(name + " = 1"), 64), HasSubstr(for_key));
  }
  EXPECT_THAT(output_of({"-data-dir=d"}, 64), HasSubstr("did you mean --data?"));
  EXPECT_THAT(output_of({"check", "file", "--data-dir=d"}, 64), Not(HasSubstr("did you mean")));
}

TEST_F(LockdSettings, WithABadValueAreReportedUnderTheirFlagVariableOrLine) {
  const struct {
    std::string setting, variable, value;
  } cases[] = {
      {"listen", "LOCKD_LISTEN", "x"},
      {"bootstrap", "LOCKD_BOOTSTRAP", "x"},
      {"join", "LOCKD_JOIN", "x"},
      {"http", "LOCKD_HTTP", "x"},
      {"redis", "LOCKD_REDIS", "x"},
      {"socket", "LOCKD_SOCKET", "x"},
      {"advertise", "LOCKD_ADVERTISE", "x"},
      {"id", "LOCKD_ID", "x"},
      {"learner", "LOCKD_LEARNER", "true"},
      {"priority", "LOCKD_PRIORITY", "x"},
      {"hold-level", "LOCKD_HOLD_LEVEL", "maybe"},
      {"cert", "LOCKD_CERT", "x"},
      {"key", "LOCKD_KEY", "x"},
      {"ca", "LOCKD_CA", "x"},
      {"insecure", "LOCKD_INSECURE", "maybe"},
      {"log-format", "LOCKD_LOG_FORMAT", "x"},
      {"heartbeat", "LOCKD_HEARTBEAT", "1s"},
      {"election-min", "LOCKD_ELECTION_MIN", "1s"},
      {"election-max", "LOCKD_ELECTION_MAX", "1ms"},
      {"snapshot-entries", "LOCKD_SNAPSHOT_ENTRIES", "0"},
      {"snapshot-bytes", "LOCKD_SNAPSHOT_BYTES", "x"},
      {"keep-entries", "LOCKD_KEEP_ENTRIES", "x"},
      {"keep-bytes", "LOCKD_KEEP_BYTES", "x"},
      {"loops", "LOCKD_LOOPS", "0"},
  };
  for (const auto& [setting, variable, value] : cases) {
    EXPECT_THAT(output_of({"--data", data_, "--" + setting + "=" + value}, 64),
                StartsWith("lockd: --" + setting + ": "));
    EXPECT_THAT(output_of(with_file(setting + " = \"" + value + "\""), 64),
                StartsWith("lockd: " + file_ + ":2: " + setting + ": "));
    EXPECT_THAT(output_of({"--config", file_}, 64, {{variable, value}}),
                StartsWith("lockd: " + variable + ": "));
  }
  EXPECT_THAT(output_of({}, 64, {{"LOCKD_CONFIG", data_}}), StartsWith("lockd: LOCKD_CONFIG: cannot read "));
}

TEST_F(LockdSettings, ThatConflictAreBothReportedWithTheirOrigin) {
  EXPECT_THAT(output_of(with_file("join = \"" + at_ + "\""), 64, {{"LOCKD_BOOTSTRAP", at_}}),
              HasSubstr("LOCKD_BOOTSTRAP: cannot be combined with join (" + file_ + ":2)"));
  EXPECT_THAT(
      output_of(with_file("election-min = \"1s\""), 64, {{"LOCKD_HEARTBEAT", "600ms"}}),
      HasSubstr(file_ +
                ":2: election-min: 1s is too short: it must be at least twice LOCKD_HEARTBEAT = 600ms"));
}

TEST_F(LockdSettings, ThatFailLaterAreReportedWithTheirOrigin) {
  EXPECT_THAT(output_of({}, 78, {{"LOCKD_DATA", data_}}), HasSubstr("LOCKD_DATA: " + data_ + " contains no"));
  const auto arguments = with_file(one_member());
  EXPECT_THAT(output_of(arguments, 78, {{"LOCKD_CERT", data_}, {"LOCKD_KEY", data_}, {"LOCKD_CA", data_}}),
              HasSubstr(data_ + " (from LOCKD_CERT)"));
  EXPECT_THAT(output_of(arguments, 69, {{"LOCKD_HTTP", at_}}),
              HasSubstr("LOCKD_HTTP: cannot listen on " + at_));
  EXPECT_THAT(output_of(arguments, 69, {{"LOCKD_REDIS", at_}}),
              HasSubstr("LOCKD_REDIS: cannot listen on " + at_));
  EXPECT_THAT(output_of(arguments, 69, {{"LOCKD_SOCKET", file_}}),
              HasSubstr("LOCKD_SOCKET: cannot listen on "));
  Program other({"--data", data_ + "/other", "--listen", at_, "--members", at_});
  ASSERT_TRUE(other.says("serving on")) << other.output();
  EXPECT_THAT(output_of(arguments, 69), HasSubstr(file_ + ":2: listen: cannot listen on " + at_));
}

TEST_F(LockdSettings, WithAnImplausibleBareNumberCauseAWarningEvenWhenQuietAndOnReload) {
  const auto timings = "\nquiet = true\nheartbeat = 100\nelection-min = 1000\nelection-max = 2000";
  Program lockd(with_file(one_member() + timings), {{"LOCKD_JOIN_WITHIN", "30000"}});
  for (const auto& warning :
       {"warning: " + file_ +
            ":5: heartbeat: 100 has no unit and is read as seconds (1m 40s); write \"100ms\"",
        file_ + ":6: election-min: 1000 has no unit", file_ + ":7: election-max: 2000 has no unit",
        std::string("LOCKD_JOIN_WITHIN: 30000 has no unit")})
    ASSERT_TRUE(lockd.says(warning)) << lockd.output();
  with_file(one_member() + timings + "\nsnapshot-bytes = 32\nkeep-bytes = 8");
  lockd.signal(SIGHUP);
  EXPECT_TRUE(lockd.says(":8: snapshot-bytes: 32 has no unit and is read as bytes; write \"32MiB\""));
  EXPECT_TRUE(lockd.says(":9: keep-bytes: 8 has no unit"));
}

TEST_F(LockdSettings, WithAUnitOrAPlausibleBareNumberCauseNoWarning) {
  const auto arguments = with_file(
      "heartbeat = 0.1\nelection-min = 1\nelection-max = \"2000s\"\nsnapshot-bytes = 65536\nkeep-bytes = 0");
  EXPECT_THAT(output_of(arguments, 78), Not(HasSubstr("warning")));
}

TEST_F(LockdSettings, ThatAreRefusedForABareNumberGetTheHintToo) {
  EXPECT_THAT(output_of(with_file("heartbeat = 100"), 64), HasSubstr("write \"100ms\""));
  EXPECT_THAT(output_of({"--data", data_, "--election-min", "1000"}, 64), HasSubstr("write \"1000ms\""));
  EXPECT_THAT(output_of({"recover", "--data", data_, "--grant-after", "30000"}, 78),
              HasSubstr("warning: --grant-after: 30000 has no unit"));
}

TEST_F(LockdSettings, WithAPrivateKeyInAWorldReadableFileCauseAWarning) {
  const auto arguments = with_file("key = \"-----BEGIN PRIVATE KEY-----\"\ncert = \"none\"\nca = \"none\"");
  std::filesystem::permissions(file_, std::filesystem::perms(0644));
  EXPECT_THAT(output_of(arguments, 78),
              HasSubstr(":2: key: this is a private key, and " + file_ + " is readable"));
  std::filesystem::permissions(file_, std::filesystem::perms(0640));
  EXPECT_THAT(output_of(arguments, 78), Not(HasSubstr("warning")));
}

TEST_F(LockdSettings, AreEscapedInMessages) {
  const auto is_escaped = AllOf(HasSubstr("?[2J?b"), Not(HasSubstr("\x1b")));
  const auto name = data_ + "\x1b[2J\nb";
  EXPECT_THAT(output_of({"--data", name}, 78), is_escaped);
  EXPECT_THAT(output_of({"--config", name}, 64), is_escaped);
  EXPECT_THAT(output_of({"check", name}, 74), is_escaped);
  EXPECT_THAT(output_of({"restore", name, "--data", data_, "--listen", at_}, 74), is_escaped);
  EXPECT_THAT(output_of({"recover", "--data", name}, 78), is_escaped);
}

}  // namespace
}  // namespace lockd_usage_test
