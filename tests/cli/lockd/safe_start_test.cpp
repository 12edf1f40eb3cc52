// Real servers that start with --members or --bootstrap and lose their data directories.
#include <csignal>
#include <filesystem>
#include <fstream>

#include "tests/cli/lockd/listed_servers.hpp"

namespace lockd_test {
namespace {

using testing::HasSubstr;

class SafeStart : public ListedServers {};

TEST_F(SafeStart, FoundsOnlyWhenEveryListedServerHasAnswered) {
  start(1);
  ASSERT_TRUE(start(2).says("waiting: no reply from"));
  const auto waits_for_third = [&] {
    return ctl({"health", "-o", "json"}).out.find("no reply from " + at(3));
  };
  ASSERT_TRUE(world::eventually([&] { return waits_for_third() != std::string::npos; }));
  EXPECT_NE(ctl({"--timeout", "300ms", "acquire", "-n", "x"}).code, 0);
  program(2).signal(SIGTERM);
  EXPECT_EQ(program(2).exit_code(), 0);
  start(2);
  ASSERT_TRUE(start(3).says("as server 3")) << program(3).output();
  EXPECT_EQ(ctl({"acquire", "-n", "x"}).code, 0);
  ASSERT_TRUE(program(3).says("serving on"));
  EXPECT_FALSE(std::filesystem::exists(data(3) + "/startup"));
}

TEST_F(SafeStart, AServerThatLostItsVolumeRejoinsWithItsGroupsAndPriority) {
  start_all();
  for (const char* name : {"b", "n", "y"}) ASSERT_EQ(ctl({"acquire", "-t", "1h", name}).code, 0);
  ASSERT_EQ(ctl({"groups", "spread", "3"}).code, 0);
  ASSERT_EQ(ctl({"members", "priority", "2", "0"}).code, 0);
  ASSERT_EQ(ctl({"acquire", "-t", "1h", "deploy"}).code, 0);
  lose_volume(2);
  ASSERT_TRUE(start(2).says("lockd[4]: members: voters 1, 3 and 4\n")) << program(2).output();
  ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
  EXPECT_THAT(ctl({"members"}).out, testing::ContainsRegex("4 +" + at(2) + " +[a-z]+ +0 "));
  kill(1);
  EXPECT_EQ(ctl({"acquire", "-n", "deploy"}).code, 124);
  for (const char* name : {"a", "m", "z"}) EXPECT_EQ(ctl({"acquire", "-n", name}).code, 0);
}

TEST_F(SafeStart, TwoEmptyServersWaitUntilTheThirdIsRecovered) {
  start_all();
  ASSERT_EQ(ctl({"acquire", "-t", "1h", "deploy"}).code, 0);
  ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
  kill_all();
  lose_volume(1);
  lose_volume(2);
  start(1);
  ASSERT_TRUE(start(2).says("waiting: no reply from"));
  start(3);
  ASSERT_TRUE(logs(1, "joining needs a majority"));
  EXPECT_NE(ctl({"--timeout", "300ms", "acquire", "-n", "other"}).code, 0);
  kill(3);
  Program recover({"recover", "--data", data(3), "--yes", "--grant-after", "now"});
  ASSERT_EQ(recover.exit_code(), 0) << recover.output();
  start(3);
  for (const int server : {1, 2}) ASSERT_TRUE(program(server).says("joined cluster"));
  EXPECT_EQ(ctl({"acquire", "-n", "other"}).code, 0);
}

TEST_F(SafeStart, AJoinedServerRestartsWhileItsSeedIsEmpty) {
  ASSERT_TRUE(start(1, {"--members", at(1)}).says("leader of term"));
  ASSERT_TRUE(start(2, {"--join", at(1)}).says("serving on"));
  kill_all();
  lose_volume(1);
  ASSERT_TRUE(start(1).says("waiting: no reply from"));
  EXPECT_TRUE(start(2, {"--join", at(1)}).says("serving on")) << program(2).output();
}

TEST_F(SafeStart, AFlagOverridesTheMembersOfTheConfigurationFile) {
  std::ofstream(directory() + "/lockd.toml") << "members = [\"" << at(2) << "\"]\n";
  EXPECT_TRUE(
      start(1, {"--config", directory() + "/lockd.toml", "--bootstrap", at(1)}).says("leader of term"));
}

TEST_F(SafeStart, AFlagOverridesTheBootstrapOfTheConfigurationFile) {
  std::ofstream(directory() + "/lockd.toml") << "bootstrap = [\"" << at(2) << "\"]\n";
  EXPECT_TRUE(start(1, {"--config", directory() + "/lockd.toml", "--members", at(1)}).says("leader of term"));
}

TEST_F(SafeStart, ASecondServerCannotTakeTheAddressOfOneThatRuns) {
  start_all();
  for (const char* leader : {"1", "3"}) {
    ASSERT_EQ(ctl({"transfer", leader}).code, 0);
    start(4, {"--members", list(), "--advertise", at(3)});
    ASSERT_TRUE(logs(4, "server 3 already has the address"));
  }
  // The member is silent for longer than a replacement takes.
  kill(3);
  ASSERT_EQ(ctl({"health", "--wait", "2s"}).code, 1);
  start(3);
  EXPECT_EQ(ctl({"health", "--wait", "10s"}).code, 0) << program(3).output();
}

TEST_F(SafeStart, OneServerGrowsByALongerList) {
  ASSERT_TRUE(start(1, {"--members", at(1)}).says("leader of term"));
  start(2);
  start(3);
  EXPECT_TRUE(logs(1, "members: voters 1, 2 and 3\n"));
}

TEST_F(SafeStart, RefusesWrongSettingsAndFiles) {
  expect_end(start(1, {"--members", list(), "--bootstrap", list()}), 64,
             "cannot be combined with --bootstrap");
  expect_end(start(1, {"--members", at(1) + "," + at(1)}), 64, "--members: " + at(1) + " is listed twice");
  expect_end(start(1, {"--members", at(1) + ","}), 64, "ends in a comma");
  expect_end(start(1, {"--members", "0.0.0.0:7101"}), 64, "wildcard address");
  ASSERT_TRUE(start(1).says("waiting"));
  Program second({"--data", data(1), "--listen", at(2), "--members", list()});
  EXPECT_EQ(second.exit_code(), 74) << second.output();
  kill_all();
  std::ofstream(data(1) + "/startup") << "12";
  expect_end(start(1), 65, "startup is corrupt");
}

TEST_F(SafeStart, AnEmptiedServerWithBootstrapWaitsForItsClusterAndJoinsUnderANewId) {
  const std::vector<std::string> words = {"--bootstrap", list()};
  start_all(words);
  // Only servers 1 and 3 store the grant, so a vote of the emptied server 3 for server 2 would lose it.
  kill(2);
  ASSERT_EQ(ctl({"acquire", "-t", "1h", "deploy"}).code, 0);
  kill_all();
  lose_volume(3);
  auto& emptied = start(3, words);
  ASSERT_TRUE(emptied.says("waiting: no reply from")) << emptied.output();
  start(2, words);
  ASSERT_TRUE(emptied.says("joining needs a majority")) << emptied.output();
  EXPECT_NE(ctl({"--timeout", "2s", "acquire", "-n", "deploy"}).code, 0);
  EXPECT_FALSE(std::filesystem::exists(data(3) + "/lockd.db"));
  start(1, words);
  ASSERT_TRUE(emptied.says("lockd[4]: members: voters 1, 2 and 4\n")) << emptied.output();
  EXPECT_THAT(emptied.output(), testing::Not(HasSubstr("lockd[3]")));
  EXPECT_EQ(ctl({"acquire", "-n", "deploy"}).code, 124);
}

TEST_F(SafeStart, TheIdSelectsTheAddressInTheList) {
  const auto reversed = at(3) + "," + at(2) + "," + at(1);
  for (int id = 1; id <= 3; ++id)
    launch(id, {"--data", data(id), "--bootstrap", reversed, "--id", std::to_string(id)});
  for (int id = 1; id <= 3; ++id)
    EXPECT_TRUE(logs(id, "lockd[" + std::to_string(id) + "]: serving on " + at(4 - id)));
  EXPECT_EQ(ctl({"acquire", "-n", "x"}).code, 0);
}

TEST_F(SafeStart, MessagesCallTheListByTheNameThatWasUsed) {
  EXPECT_TRUE(start(4, {"--bootstrap", list()}).says("--bootstrap: does not list this server's address"));
  EXPECT_TRUE(logs(4, "because --bootstrap does not list it"));
  ASSERT_TRUE(start(1, {"--bootstrap", at(1)}).says("leader of term"));
  EXPECT_TRUE(start(1, {"--bootstrap", at(1) + "," + at(2)}).says("--bootstrap lists " + at(2)));
}

}  // namespace
}  // namespace lockd_test
