// What administrative commands report and export, with real servers.
#include <fstream>

#include "tests/cli/lockd/listed_servers.hpp"

namespace lockd_test {
namespace {

using testing::HasSubstr;

class Administration : public ListedServers {
 protected:
  void SetUp() override { start_all(); }
  // Returns both outputs.
  std::string done(const Arguments& words) const {
    const auto end = ctl(words);
    EXPECT_EQ(end.code, 0) << end.err;
    return end.out + end.err;
  }
};

TEST_F(Administration, ARepeatedCommandReportsNoChange) {
  done({"transfer", "1"});
  const std::vector<std::string> commands[] = {{"access", "allow", "everybody", "administer"},
                                               {"access", "allow", "dana", "lock", "deploy/"},
                                               {"access", "disallow", "dana", "lock", "deploy/"},
                                               {"access", "join", "ops", "dana"},
                                               {"access", "leave", "ops", "dana"},
                                               {"access", "quota", "a/", "locks=1"},
                                               {"access", "quota", "a/"},
                                               {"transfer", "2"},
                                               {"members", "priority", "2", "7"},
                                               {"members", "remove", "3"}};
  for (auto words : commands) {
    words.insert(words.begin(), {"-o", "json"});
    EXPECT_THAT(done(words), HasSubstr("\"changed\":true")) << words[3];
    EXPECT_THAT(done(words), testing::AllOf(HasSubstr("\"changed\":false"), HasSubstr("nothing changed")))
        << words[3];
  }
}

TEST_F(Administration, DisallowNamesWhatRemainsAndAllRemovesIt) {
  done({"access", "allow", "everybody", "administer"});
  done({"access", "allow", "dana", "lock", "deploy/"});
  done({"access", "allow", "@ops", "break"});
  done({"access", "join", "ops", "dana"});
  done({"access", "key", "dana"});
  EXPECT_THAT(
      done({"access", "disallow", "dana"}),
      testing::AllOf(HasSubstr("nothing changed"), HasSubstr("lock on deploy/*; break on * through @ops")));
  done({"access", "disallow", "dana", "--all"});
  EXPECT_THAT(done({"access"}), testing::Not(HasSubstr("dana")));
}

TEST_F(Administration, AnImportBringsExportedKeysBackExactly) {
  std::string lines = R"({"key_base64":"/wA=","value_base64":"AP8K"})"
                      "\n";
  for (int i = 10'000; i < 22'000; ++i)
    lines.insert(lines.rfind('{'), R"({"key":"k)" + std::to_string(i) + R"(","value":")" +
                                       std::string(i % 5'000 == 0 ? 500'000 : i % 3, 'v') + "\"}\n");
  std::ofstream(directory() + "/keys") << lines;
  done({"groups", "split", "kv:k15001"});
  done({"kv", "import", "keys"});
  EXPECT_TRUE(ctl({"kv", "export"}).out == lines);
  done({"kv", "rm", "--prefix", "k150"});
  done({"kv", "put", "k10001", "newer", "-t", "1h"});
  EXPECT_THAT(done({"kv", "import", "--new", "keys"}), HasSubstr("100 of 12001"));
  EXPECT_THAT(done({"kv", "export", "k10001"}),
              testing::ContainsRegex(R"("left_ms":3[0-9]{6},"value":"newer")"));

  std::ofstream(directory() + "/keys") << R"({"key":"first","value":""})"
                                          "\n"
                                          R"({"key":"second"})";
  const auto refused = ctl({"kv", "import", "keys"});
  EXPECT_EQ(refused.code, 2);
  EXPECT_THAT(refused.err, HasSubstr("keys:2: "));
  EXPECT_EQ(ctl({"kv", "get", "first"}).code, 1);
  EXPECT_EQ(ctl({"kv", "import", "/dev/null"}).code, 1);

  // The second byte of this value is that of a line feed.
  const std::u16string wide = u"\uFEFF{\"key\":\"wide\",\"value\":\"\u0A05\"}\r\n";
  std::ofstream(directory() + "/keys")
      .write(reinterpret_cast<const char*>(wide.data()), 2 * std::ssize(wide));
  done({"kv", "import", "keys"});
  EXPECT_EQ(ctl({"kv", "get", "wide"}).out, "\u0A05");
}

TEST_F(Administration, TheServersTogetherCountEachWaitAndHoldOnce) {
  done({"acquire", "-t", "9s", "deploy"});
  done({"run", "deploy", "--", "true"});
  const auto total = [&](const std::string& name) {
    double sum = 0;
    for (const int server : {1, 2, 3}) {
      const auto text = done({"metrics", "--server", at(server)});
      sum += std::stod(text.substr(text.find("\n" + name + " ") + name.size() + 2));
    }
    return sum;
  };
  EXPECT_EQ(total("lockd_wait_seconds_count"), 2);
  EXPECT_GT(total("lockd_wait_seconds_sum"), 0);
  EXPECT_EQ(total("lockd_hold_seconds_count"), 2);
  EXPECT_GE(total("lockd_hold_seconds_sum"), 9);
}

}  // namespace
}  // namespace lockd_test
