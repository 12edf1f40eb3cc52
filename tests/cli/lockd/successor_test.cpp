// Real servers of a cluster that a recovery or a restore has replaced, beside its successor.
#include <csignal>
#include <fstream>

#include "tests/cli/lockd/listed_servers.hpp"

namespace lockd_test {
namespace {

using testing::HasSubstr;

class Successor : public ListedServers {
 protected:
  world::Outcome ctl_with(const std::string& endpoints, std::vector<std::string> words) const {
    words.insert(words.begin(), {world::lockctl(), "--endpoints", endpoints});
    return world::Running(std::move(words), {}, directory()).wait();
  }
  // The first server is recovered and grants a lock, and then the others start on their old data.
  void recover_and_return(const std::vector<std::string>& words) {
    start_all();
    kill_all();
    Program recovery({"recover", "--data", data(1), "--yes", "--grant-after", "now"});
    ASSERT_EQ(recovery.exit_code(), 0) << recovery.output();
    ASSERT_TRUE(start(1, words).says("leader of term"));
    ASSERT_EQ(ctl({"acquire", "-t", "1h", "deploy"}).code, 0);
    for (const int old : {2, 3}) ASSERT_TRUE(start(old, words).says("granting nothing new"));
  }
  void expect_no_grant_by_old_servers() {
    const auto old = at(2) + "," + at(3);
    ASSERT_TRUE(world::eventually([&] { return ctl_with(old, {"--timeout", "1s", "ls"}).code == 0; }));
    const auto refused = ctl_with(old, {"--timeout", "1s", "acquire", "-n", "deploy"});
    EXPECT_NE(refused.code, 0);
    EXPECT_THAT(refused.err, HasSubstr("a restore or recovery has made of this one"));
    EXPECT_NE(ctl_with(old, {"--timeout", "1s", "status", "deploy", "--set", "done"}).code, 0);
  }
};

TEST_F(Successor, LosesNoClientToOldServersAndHealthNamesTheOldServers) {
  ASSERT_NO_FATAL_FAILURE(recover_and_return({"--members", list()}));
  expect_no_grant_by_old_servers();
  // Each client begins at a random endpoint.
  for (int client = 0; client < 10; ++client) EXPECT_EQ(ctl({"acquire", "-n", "deploy"}).code, 123);
  const auto health = ctl({"health"});
  EXPECT_EQ(health.code, 123);
  EXPECT_THAT(health.err, HasSubstr("stop lockd at " + at(2) + ", " + at(3) + ", move"));
  for (const int old : {2, 3}) lose_volume(old);
  for (const int old : {2, 3}) ASSERT_TRUE(start(old).says("joined cluster"));
  EXPECT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
}

TEST_F(Successor, StopsOldServersWithoutAListUntilItsAddressIsEmpty) {
  ASSERT_NO_FATAL_FAILURE(recover_and_return({}));
  lose_volume(1);
  expect_no_grant_by_old_servers();
  start(1);
  for (const int old : {2, 3}) EXPECT_TRUE(logs(old, "granting again"));
  EXPECT_EQ(ctl({"acquire", "-w", "30s", "deploy"}).code, 0);
}

TEST_F(Successor, DoesNotKeepOldServersFromRecordingAJobThatIsRunning) {
  start_all();
  ASSERT_EQ(ctl({"backup", "saved"}).code, 0);
  const auto old = at(2) + "," + at(3);
  world::Running job({world::lockctl(), "--endpoints", old, "once", "job", "--", "sh", "-c",
                      "touch started; until [ -e suspended ]; do sleep 0.05; done"},
                     {}, directory());
  ASSERT_TRUE(world::eventually([&] { return std::filesystem::exists(directory() + "/started"); }));
  lose_volume(1);
  Program restore(
      {"restore", directory() + "/saved", "--data", data(1), "--listen", at(1), "--grant-after", "now"});
  ASSERT_EQ(restore.exit_code(), 0) << restore.output();
  // The restored server sees no leader while the old servers are paused.
  for (const int server : {2, 3}) program(server).signal(SIGSTOP);
  ASSERT_TRUE(start(1, {}).says("serving on"));
  for (const int server : {2, 3}) program(server).signal(SIGCONT);
  for (const int server : {2, 3}) ASSERT_TRUE(program(server).says("granting nothing new"));
  std::ofstream(directory() + "/suspended").put('\n');
  EXPECT_EQ(job.wait().code, 0);
}

TEST_F(Successor, RefusesToStartAtAMembersAddressWhileTheOldClusterHasALeader) {
  start_all();
  ASSERT_EQ(ctl({"backup", "saved"}).code, 0);
  ASSERT_EQ(ctl({"transfer", "1"}).code, 0);
  lose_volume(1);
  Program restore({"restore", directory() + "/saved", "--data", data(1), "--listen", at(1)});
  ASSERT_EQ(restore.exit_code(), 0) << restore.output();
  expect_end(start(1, {}), 78, "still has a leader");
  expect_end(start(1), 78, "still has a leader");
  EXPECT_EQ(ctl({"acquire", "-n", "deploy"}).code, 0);
  kill_all();
  EXPECT_TRUE(start(1).says("leader of term")) << program(1).output();
}

TEST_F(Successor, AtAListedAddressThatIsNoMembersStopsOnlyTheClientsThatAreGivenIt) {
  start_all();
  ASSERT_EQ(ctl({"backup", "saved"}).code, 0);
  Program restore(
      {"restore", directory() + "/saved", "--data", data(4), "--listen", at(4), "--grant-after", "now"});
  ASSERT_EQ(restore.exit_code(), 0) << restore.output();
  ASSERT_TRUE(start(4, {}).says("leader of term"));
  for (const int server : {1, 2, 3})
    ASSERT_TRUE(start(server, {"--members", list() + "," + at(4)}).says("belongs to another cluster"));
  EXPECT_EQ(ctl({"acquire", "-w", "30s", "deploy"}).code, 0);
  const auto refused = ctl_with(list() + "," + at(4), {"acquire", "-n", "deploy"});
  EXPECT_EQ(refused.code, 123);
  EXPECT_THAT(refused.err, HasSubstr("If it is a trial"));
}

}  // namespace
}  // namespace lockd_test
