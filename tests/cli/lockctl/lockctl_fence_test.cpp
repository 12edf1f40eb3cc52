#include <algorithm>
#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <memory>

#include "tests/cli/lockctl_world.hpp"

namespace {

using world::ctl;
using world::eventually;
using world::lines_of;

world::Outcome fence(const std::string& file, int token, const std::string& script) {
  return world::Running(
             {world::lockctl(), "fence", file, "--token", std::to_string(token), "--", "sh", "-c", script},
             {}, world::folder())
      .wait();
}

TEST(LockctlFence, RunsTheCommandWithTheHighestTokenSoFarAndRefusesALower) {
  const auto file = world::folder() + "/fence1";
  EXPECT_EQ(fence(file, 7, "exit 3").code, 3);
  EXPECT_EQ(world::read_file(file), "7\n");
  EXPECT_EQ(fence(file, 7, "exit 0").code, 0);
  const auto late = fence(file, 6, "echo ran");
  EXPECT_EQ(late.code, 122);
  EXPECT_EQ(late.out, "");
  EXPECT_NE(late.err.find("already seen token 7"), std::string::npos) << late.err;
  EXPECT_EQ(fence(file, 100, "exit 0").code, 0);
  EXPECT_EQ(world::read_file(file), "100\n");
}

TEST(LockctlFence, HintsOnlyWhenItCreatesAFileWhoseNameHasNoSlash) {
  const auto errors_of = [](const std::string& file, const std::string& flag = "--") {
    const std::vector<std::string> words{world::lockctl(), "fence", file, "--token", "7", flag, "true"};
    return world::Running(words, {}, world::folder()).wait().err;
  };
  EXPECT_NE(errors_of("fence-bare").find("created the token file ./fence-bare"), std::string::npos);
  EXPECT_EQ(errors_of("fence-bare"), "");
  EXPECT_EQ(errors_of("./fence-path"), "");
  EXPECT_EQ(errors_of("fence-quiet", "-q"), "");
}

TEST(LockctlFence, TakesTheTokenOfTheLockItRunsUnder) {
  const auto file = world::folder() + "/fence2";
  const auto end = ctl({"run", world::fresh_name(), "--", "sh", "-c",
                        "echo $LOCKD_TOKEN; exec " + world::lockctl() + " fence " + file + " -- true"});
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_EQ(world::read_file(file), end.out);
}

// A stale holder that takes another lock meanwhile has that one's newer token, too.
TEST(LockctlFence, GoesByTheTokenOfTheLockThatIsNamed) {
  const auto file = world::folder() + "/fence-of-lock", db = world::fresh_name();
  const auto write = "exec " + world::lockctl() + " fence " + file + " --lock " + db + " -- true";
  const auto old = world::acquired(db);
  ASSERT_EQ(ctl({"release", db, "--token", old}).code, 0);
  ASSERT_EQ(ctl({"run", db, "--", "sh", "-c", write}).code, 0);
  const world::Environment stale{{"LOCKD_LOCK", db}, {"LOCKD_TOKEN", old}, {"LOCKD_HELD", db + "=" + old}};
  const auto late = ctl({"run", world::fresh_name(), "--", "sh", "-c", write}, stale);
  EXPECT_EQ(late.code, 122) << late.err;
}

TEST(LockctlFence, WithinAFenceOfTheSameFileDoesNotWaitForItself) {
  const auto file = world::folder() + "/fence-nested";
  const auto inner = "exec timeout 5 " + world::lockctl() + " fence " + file + " --token 7 -- echo inner";
  const auto end = fence(file, 7, inner);
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_EQ(end.out, "inner\n");
}

TEST(LockctlFence, RefusesAFileOfAnotherKindAndLeavesItAlone) {
  for (const std::string content : {"secret\n", "12 apples\n", "-3\n", "7"}) {
    const auto file = world::folder() + "/fence3";
    std::filesystem::remove(file);
    std::ofstream(file) << content;
    const auto end = fence(file, 9, "echo ran");
    EXPECT_EQ(end.code, 125) << content;
    EXPECT_NE(end.err.find("not a token"), std::string::npos) << end.err;
    EXPECT_EQ(end.out, "");
    EXPECT_EQ(world::read_file(file), content);
  }
}

TEST(LockctlFence, ANewerHolderWaitsForTheOldersCommand) {
  const auto file = world::folder() + "/fence4", diary = world::folder() + "/fence4.diary";
  const auto begin = [&](int token, const std::string& script) {
    return std::make_unique<world::Running>(
        std::vector<std::string>{world::lockctl(), "fence", file, "--token", std::to_string(token), "--",
                                 "sh", "-c", script},
        world::Environment{}, world::folder());
  };
  const auto go = world::folder() + "/fence4.go";
  const auto older = begin(1, "echo begun >> " + diary + "; while [ ! -e " + go +
                                  " ]; do sleep 0.01; done; echo ended >> " + diary);
  ASSERT_TRUE(eventually([&] { return lines_of(diary).size() == 1; }));
  const auto newer = begin(2, "echo newer >> " + diary);
  // Until it stands at the file: it says nothing, but the kernel does.
  const auto is_newer_waiting = [&](const std::string& line) {
    return line.find("->") != std::string::npos &&
           line.find(" WRITE " + std::to_string(newer->pid()) + " ") != std::string::npos;
  };
  ASSERT_TRUE(eventually([&] { return std::ranges::any_of(lines_of("/proc/locks"), is_newer_waiting); }));
  EXPECT_EQ(lines_of(diary), (std::vector<std::string>{"begun"}));
  EXPECT_EQ(world::Running({"touch", go}, {}, world::folder()).wait().code, 0);
  EXPECT_EQ(older->wait().code, 0);
  EXPECT_EQ(newer->wait().code, 0);
  EXPECT_EQ(lines_of(diary), (std::vector<std::string>{"begun", "ended", "newer"}));
}

// Many at once: whatever order they come in, the tokens of those that ran never fall.
TEST(LockctlFence, CommandsNeverRunWithFallingTokens) {
  const auto file = world::folder() + "/fence5", diary = world::folder() + "/fence5.diary";
  std::vector<std::unique_ptr<world::Running>> all;
  for (int i = 0; i < 40; ++i) {
    const auto token = std::to_string(1 + (i * 17) % 40);
    all.push_back(std::make_unique<world::Running>(
        std::vector<std::string>{world::lockctl(), "fence", file, "--token", token, "--", "sh", "-c",
                                 "echo " + token + " >> " + diary},
        world::Environment{}, world::folder()));
  }
  std::size_t ran = 0;
  for (const auto& one : all) {
    const auto code = one->wait().code;
    EXPECT_TRUE(code == 0 || code == 122) << code;
    ran += code == 0 ? 1 : 0;
  }
  const auto lines = lines_of(diary);
  EXPECT_EQ(lines.size(), ran);
  int highest = 0;
  for (const auto& line : lines) {
    EXPECT_GE(std::stoi(line), highest);
    highest = std::stoi(line);
  }
  EXPECT_EQ(highest, 40);
}

}  // namespace
