// Scheduled jobs and their checks on a server of their own, which is down or has access rules.
#include <algorithm>
#include <csignal>
#include <fstream>
#include <gmock/gmock.h>

#include "tests/cli/certified_cluster.hpp"

namespace job_outage_test {
namespace {

using certified::Arguments;
using certified::operator+;
using testing::HasSubstr;

class JobsOnOneServer : public certified::CertifiedCluster {
 protected:
  world::Running begin(const Arguments& arguments) const {
    return {Arguments{world::lockctl()} + flags_of("alice") + arguments,
            {{"LOCKD_ENDPOINTS", at(1)}, {"XDG_CACHE_HOME", directory()}},
            directory()};
  }
};

TEST_F(JobsOnOneServer, ACallOutlastsAnOutageUnlessTheUserHasLimitedIt) {
  const Arguments job{"--every", "year", "job", "--", "echo", "ran"};
  auto patient = begin(Arguments{"once"} + job);
  auto impatient = begin(Arguments{"once", "-n"} + job);
  EXPECT_EQ(as("alice", Arguments{"--timeout", "1s", "once"} + job).code, 125);
  EXPECT_EQ(impatient.wait().code, 125);
  // A notice comes every five seconds, so this is more than twice the default timeout.
  ASSERT_TRUE(world::eventually([&] { return std::ranges::count(patient.err(), '\n') >= 5; }))
      << patient.err();
  ASSERT_TRUE(start_alone());
  const auto end = patient.wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_EQ(end.out, "ran\n");
}

TEST_F(JobsOnOneServer, ASignalEndsTheOfferOfAResult) {
  ASSERT_TRUE(start_alone());
  auto caller = begin({"once", "--every", "year", "job", "-c",
                       "echo $$ >job.pid; until [ -e job.end ]; do sleep 0.02; done"});
  ASSERT_TRUE(world::eventually([&] { return world::pid_in(directory() + "/job.pid") > 0; }));
  kill(1);
  std::ofstream(directory() + "/job.end") << "";
  ASSERT_TRUE(world::eventually([&] { return ::kill(world::pid_in(directory() + "/job.pid"), 0) != 0; }));
  caller.signal(SIGTERM);
  // The signal can also arrive before lockctl has noticed the exit.
  EXPECT_THAT(caller.wait().code, testing::AnyOf(120, 143));
}

TEST_F(JobsOnOneServer, ACheckThatMaySeeNothingFails) {
  issue("bob", {.name = "bob", .alternatives = "", .usage = "clientAuth"});
  ASSERT_TRUE(start_alone());
  ASSERT_TRUE(alice_runs({"access", "allow", "alice", "to", "administer"}));
  const Arguments checks[] = {{"jobs", "--late", "--failed", "cron/"}, {"ls", "--late", "cron/"}};
  for (const char* prefix : {"other/", "cron/db/"}) {
    for (const auto& check : checks) {
      const auto end = as("bob", check);
      EXPECT_EQ(end.code, 125) << prefix;
      EXPECT_THAT(end.err, HasSubstr("bob"));
    }
    ASSERT_TRUE(alice_runs({"access", "allow", "bob", "to", "see", prefix}));
  }
  ASSERT_TRUE(alice_runs({"access", "allow", "alice", "to", "lock", "cron/"}));
  ASSERT_TRUE(alice_runs({"once", "--every", "year", "cron/db/job", "--", "true"}));
  for (const auto& check : checks) EXPECT_EQ(as("bob", check).code, 0);
}

}  // namespace
}  // namespace job_outage_test
