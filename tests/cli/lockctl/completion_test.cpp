// What the Tab key is told, asked of the shells themselves.
#include <cstdlib>
#include <fstream>
#include <gtest/gtest.h>

#include "tests/cli/lockctl_world.hpp"

namespace {

using world::ctl;

// Written once for each shell.
std::string script(const std::string& shell) {
  const auto path = world::folder() + "/lockctl." + shell;
  const auto printed = ctl({"completion", shell});
  EXPECT_EQ(printed.code, 0) << printed.err;
  EXPECT_NE(printed.out, "") << shell;
  std::ofstream(path) << printed.out;
  return path;
}

// What bash offers for these words, of which the last is being completed.
std::string offered(const std::vector<std::string>& words) {
  std::string line;
  for (const auto& word : words) line += " '" + word + "'";
  const auto text = "source " + script("bash") + "; COMP_WORDS=(lockctl" + line +
                    "); COMP_CWORD=" + std::to_string(words.size()) +
                    "; _lockctl; printf '%s\\n' \"${COMPREPLY[@]}\" | sort -u | tr '\\n' ' '";
  const auto path = std::string(LOCKD_BINARY_DIR) + ":" + std::getenv("PATH");
  const auto end = world::Running({"bash", "-c", text},
                                  {{"PATH", path}, {"LOCKD_ENDPOINTS", world::endpoints()}}, world::folder())
                       .wait();
  EXPECT_EQ(end.err, "");
  return end.out;
}

class Completion : public testing::Test {
 protected:
  void SetUp() override { world::installed_or_skip("bash"); }
};

TEST_F(Completion, OffersVerbs) {
  EXPECT_EQ(offered({"ru"}), "run ");
  EXPECT_EQ(offered({"--output", "json", "down"}), "downgrade ");
  EXPECT_EQ(offered({"dev", "re"}), "remove restart resume ");
  EXPECT_EQ(offered({"dev", "kill", "a"}), "all ");
  EXPECT_EQ(offered({"dev", "restart", "1", "l"}), "leader ");
  EXPECT_EQ(offered({"cert", "c"}), "ca client ");
}

TEST_F(Completion, OffersTheFlagsOfTheVerb) {
  EXPECT_EQ(offered({"run", "--max"}), "--max-hold ");
  EXPECT_EQ(offered({"once", "--ret"}), "--retries --retry-delay ");
  EXPECT_EQ(offered({"release", "--max"}), " ");
  EXPECT_EQ(offered({"release", "x", "--endp"}), "--endpoints ");
}

TEST_F(Completion, OffersTheWordsOfAFlag) {
  EXPECT_EQ(offered({"run", "--on-lost", ""}), "kill warn ");
  EXPECT_EQ(offered({"once", "--on-fail", "n"}), "next ");
  EXPECT_EQ(offered({"--output", ""}), "json text ");
}

TEST_F(Completion, OffersNamesInUse) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl({"acquire", name + "/site"}).code, 0);
  EXPECT_EQ(offered({"release", name + "/"}), name + "/site ");
  EXPECT_EQ(offered({"release", name + "/site", name + "/"}), " ");
}

TEST_F(Completion, OffersPoolsAndTheirMembers) {
  const auto name = world::fresh_name();
  ASSERT_EQ(ctl({"pool", "add", name + "/rigs", name + "/a"}).code, 0);
  EXPECT_EQ(offered({"run", "--pool", name + "/"}), name + "/rigs ");
  EXPECT_EQ(offered({"pool", "drain", name + "/"}), name + "/rigs ");
  EXPECT_EQ(offered({"pool", "drain", name + "/rigs", name + "/"}), name + "/a ");
}

TEST_F(Completion, WritesANameSoThatTheShellObeysNoneOfIt) {
  const auto name = world::fresh_name() + "/a$(id)*";
  ASSERT_EQ(ctl({"acquire", name}).code, 0);
  EXPECT_EQ(offered({"release", name.substr(0, name.find('$'))}),
            name.substr(0, name.find('$')) + "\\$\\(id\\)\\* ");
}

TEST_F(Completion, OffersCommandsBehindTheDashes) {
  EXPECT_NE(offered({"run", "x", "--", "tru"}).find("true "), std::string::npos);
}

TEST_F(Completion, OffersNoFlagsOfLockctlInsideACommandWithoutDashes) {
  EXPECT_EQ(offered({"run", "x", "--max"}), "--max-hold ");
  EXPECT_EQ(offered({"run", "x", "ls", "--max"}), " ");
}

TEST_F(Completion, KnowsAliases) {
  EXPECT_EQ(offered({"kv", "del", "--if-in"}), "--if-index ");
  EXPECT_EQ(offered({"member", "prom"}), "promote ");
  EXPECT_EQ(offered({"help", "downg"}), "downgrade ");
}

TEST(CompletionScripts, AreReadByTheirShells) {
  for (const std::string shell : {"bash", "zsh", "fish"}) {
    if (!world::installed_or_skip(shell)) continue;
    const auto end = world::Running({shell, "-n", script(shell)}, {}, world::folder()).wait();
    EXPECT_EQ(end.code, 0) << shell << end.err;
    EXPECT_EQ(end.err, "") << shell;
  }
}

TEST(CompletionScripts, FishOffersVerbsAndFlags) {
  if (!world::installed_or_skip("fish")) return;
  const auto ask = [](const std::string& line) {
    return world::Running({"fish", "-N", "-c", "source " + script("fish") + "; complete -C '" + line + "'"},
                          {}, world::folder())
        .wait()
        .out;
  };
  EXPECT_TRUE(ask("lockctl downg").starts_with("downgrade")) << ask("lockctl downg");
  EXPECT_TRUE(ask("lockctl run --max").starts_with("--max-hold")) << ask("lockctl run --max");
}

}  // namespace
