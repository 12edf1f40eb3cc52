// Tests lockd's configuration file: TOML, and the looser syntax that the first release accepted.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/lockd/options.hpp"
#include "tests/cli/lockctl_world.hpp"

namespace {

using testing::HasSubstr;

base::Variant<lockd::Options, lockd::Answer, lockd::UsageError> read(
    const std::string& text, std::vector<std::string> arguments = {}) {
  const auto path = std::filesystem::path(world::folder()) / "one.toml";
  std::ofstream(path, std::ios::binary) << text;
  arguments.insert(arguments.begin(), {"lockd", "--config", path.string()});
  std::vector<char*> argv;
  for (auto& argument : arguments) argv.push_back(argument.data());
  return lockd::parse_options(static_cast<int>(argv.size()), argv.data());
}

std::string members(const lockd::Options& options) {
  std::string all;
  if (!options.members) return all;
  for (const auto& member : options.members->listed) all += to_string(member) + " ";
  return all;
}

void expect_one(const std::string& text) {
  const auto options = read(text);
  SCOPED_TRACE(text);
  const auto* wrong = base::get_if<lockd::UsageError>(&options);
  ASSERT_FALSE(wrong) << wrong->message;
  const auto& one = base::get<lockd::Options>(options);
  EXPECT_EQ(one.data, "/srv/one");
  EXPECT_EQ(members(one), "127.0.0.1:7101 127.0.0.1:7102 ");
  EXPECT_TRUE(one.insecure);
  EXPECT_EQ(one.tuning.heartbeat, std::chrono::milliseconds(50));
}

void expect_wrong(const std::string& text, const std::string& line, const std::string& what) {
  const auto options = read(text);
  SCOPED_TRACE(text);
  const auto* wrong = base::get_if<lockd::UsageError>(&options);
  ASSERT_TRUE(wrong);
  EXPECT_THAT(wrong->message, HasSubstr("/one.toml:" + line + ": "));
  EXPECT_THAT(wrong->message, HasSubstr(what));
  EXPECT_EQ(wrong->message.find('\n'), std::string::npos);
}

const std::string kOne = R"(data = "/srv/one" # not the old disk
listen = "127.0.0.1:7101"
insecure = true
heartbeat = 0.05
bootstrap = [
  "127.0.0.1:7101", # here
  "127.0.0.1:7102",
]
)";

std::string with_line_ends(const std::string& ends) {
  std::string text;
  for (const char c : kOne) text += c == '\n' ? ends : std::string(1, c);
  return text;
}

std::string in_utf16(const std::string& ascii) {
  std::string text = "\xff\xfe";
  for (const char c : ascii) text += {c, '\0'};
  return text;
}

TEST(ConfigFile, IsToml) {
  expect_one(kOne);
  expect_one("[default]\n" + kOne);
  const auto options = base::get<lockd::Options>(read("data = \"/srv/a#b\"\nsnapshot-entries = 10_000\n"));
  EXPECT_EQ(options.data, "/srv/a#b");
  EXPECT_EQ(options.snapshots.entries, 10'000);
}

TEST(ConfigFile, MayBeSavedByWindows) {
  expect_one(with_line_ends("\r\n"));
  expect_one("\xef\xbb\xbf" + kOne);
  expect_one(in_utf16(with_line_ends("\r\n")));
  expect_wrong(in_utf16(kOne) + "\n", "1", "the file is not valid UTF-8 or UTF-16; save it as UTF-8");
}

// The truncated remains of such a list would found a permanent cluster.
TEST(ConfigFile, HasNoListThatIsTorn) {
  const std::string begin = "data = d\nlisten = 127.0.0.1:7101\n";
  expect_wrong(begin + "bootstrap = [127.0.0.1:7101, 127.0.0.1:7102\n", "3", "has no closing ]");
  expect_wrong("data = \"d\"\nbootstrap = [\"127.0.0.1:7101\",", "2", "has no closing ]");
  expect_wrong("data = [d\nlisten = 127.0.0.1:7101\n", "1", "has no closing ]");
  expect_wrong(begin + "bootstrap = 127.0.0.1:7101, # 127.0.0.1:7102\n", "3", "missing after the last comma");
  expect_wrong("data = d\nlisten = [::1]:7101\nbootstrap = [::1]:7101\n", "2", "quotes");
}

TEST(ConfigFile, MayBeWhatTheFirstReleaseTookForToml) {
  const std::string rest = "\ninsecure = true\nheartbeat = 50ms\nlisten = 127.0.0.1:7101\n";
  expect_one("; my server\ndata = /srv/one\nbootstrap = 127.0.0.1:7101,127.0.0.1:7102" + rest);
  expect_one("data=/srv/one\nbootstrap = 127.0.0.1:7101 127.0.0.1:7102" + rest);
  expect_one("data = '/srv/one'\nbootstrap = [127.0.0.1:7101, 127.0.0.1:7102]" + rest);
  expect_one("--data = /srv/one\nbootstrap = 127.0.0.1:7101\nbootstrap = 127.0.0.1:7102" + rest);
  expect_one(
      "# f\xfcr uns\ndata = /srv/one\nbootstrap = 127.0.0.1:7101,127.0.0.1:7102\ninsecure\nlisten = "
      "127.0.0.1:7101");
}

// The cluster id is derived from the name, so its servers would not restart with a changed one.
TEST(ConfigFile, LeavesANameThatLooksLikeANumberAsItIsWritten) {
  for (const std::string name : {"1.10", "2024-01-01", "0x10", "1e3"}) {
    const auto options =
        read("cluster = " + name +
             " # so\ndata = \"d\"\nlisten = \"127.0.0.1:7101\"\nbootstrap = \"127.0.0.1:7101\"\n");
    ASSERT_TRUE(base::holds_alternative<lockd::Options>(options)) << name;
    EXPECT_EQ(base::get<lockd::Options>(options).members->cluster, name);
  }
}

TEST(ConfigFile, IsRefusedWithTheLineWhatIsWrongAndWhatWouldBeRight) {
  expect_wrong("data = \"d\"\n\nlisen = \"127.0.0.1:7101\"\n", "3",
               "unknown setting 'lisen'; did you mean listen?");
  expect_wrong("data = \"d\"\nmembres = []\n", "2", "unknown setting 'membres'");
  expect_wrong("data = \"d\"\nlisten = \"127.0.0.1\"\n", "2",
               "listen: '127.0.0.1' has no port; use HOST:PORT");
  expect_wrong("data = d\nlisten = 127.0.0.1\n", "2", "has no port");
  expect_wrong("data = \"d\"\nheartbeat = \"fast\"\n", "2",
               "heartbeat: 'fast' is not a duration: use a number");
  expect_wrong("data = \"d\nlisten = \"127.0.0.1:7101\"\n", "1",
               "a string has no closing quote; expected lines such as");
  expect_wrong("data = \"d\"\nbootstrap = [\n  \"127.0.0.1:7101\"\n  \"127.0.0.1:7102\"\n]\n", "4",
               "expected comma or closing ']'");
  expect_wrong("data = \u201cd\u201d\n", "1", "expected lines such as listen = \"127.0.0.1:7101\"");
  expect_wrong("[server]\ndata = \"d\"\n", "1", "unknown table [server]");
  expect_wrong(
      "data = \"d\"\nheartbeat = \"200ms\"\n", "2",
      "heartbeat: 200ms is too long: --election-min = 300ms (the default) must be at least twice this");
  expect_wrong("data = \"d\"\nid = \"two\"\n", "2", "id: 'two' is not a number");
  expect_wrong("data = /srv/my data\n", "1",
               "data takes one value, not 2; quote a value that contains spaces");
  expect_wrong("data = \"d\"\nbootstrap = [::1]:7101\n", "2", "in quotes");
}

TEST(ConfigFile, IsNotBlamedForAFlag) {
  const auto options = read("data = \"d\"\nlisten = \"127.0.0.1:7101\"\n", {"--listen", "here"});
  EXPECT_THAT(base::get<lockd::UsageError>(options).message,
              testing::StartsWith("--listen: 'here' has no port"));
}

TEST(ConfigFile, NamesTheLimitThatItExceeds) {
  const auto times = [](int count, const std::string& part) {
    std::string text;
    for (int i = 0; i < count; ++i) text += part;
    return text;
  };
  expect_wrong(times(200'000, "a.") + "a = 1", "1", "at most 131072 bytes");
  expect_wrong(times(5'001, "\n"), "5001", "at most 5000 lines");
  for (const auto& line : {times(60'000, "a.") + "a = 1", "[" + times(2'000, ".") + "]",
                           "join = " + times(2'000, "["), "join = " + times(2'000, "a ")})
    expect_wrong("insecure = true\n" + line, "2", "at most 2000 words");
  expect_wrong("a = ['''\n#''', {" + times(60'000, "a.") + "a = 1}]", "2", "at most 2000 words");
  expect_one(times(2'000, "# Comment lines, however many, have no words.\n") + kOne);
}

TEST(ConfigFile, ASettingWithTwoValuesIsAnErrorThatNamesBothLines) {
  const std::string listen = "listen = \"127.0.0.1:7101\"\n";
  expect_wrong("data = \"old\"\n" + listen + "data = \"new\"\n", "3",
               "data has different values on lines 1 and 3");
  expect_wrong("data = old\ndata = new\n", "2", "lines 1 and 2");
  expect_wrong("data = \"old\"\n[default]\ndata = \"new\"\n", "3", "lines 1 and 3");
  expect_wrong("members = [\"a:1\"]\nmembers = [\n\"b:1\",\n]\n", "2", "lines 1 and 2");
  expect_wrong("members = \"a:1,b:1\"\nmembers = \"c:1,d:1\"\n", "2", "lines 1 and 2");
  expect_one(
      "insecure = yes\nheartbeat = 0.05s\nbootstrap = 127.0.0.1:7101,127.0.0.1:7102\ndata = /srv/one\n" +
      listen + "insecure = true\nheartbeat = 50ms\n");
  expect_wrong("v = true\nverbose = false\n", "2", "verbose has different values");
  expect_wrong(kOne + "data = \"/srv/two\"\n", "9", "lines 1 and 9");
  expect_one("data = /srv/one\nbootstrap = 127.0.0.1:7101\nbootstrap = 127.0.0.1:7102\ninsecure\n" + listen +
             "data = \"/srv/one\"\n");
}

}  // namespace
