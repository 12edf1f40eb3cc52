#include "cli/lockctl/run/public_command.hpp"

#include <gtest/gtest.h>

#include "tests/cli/lockctl_world.hpp"

namespace {

using lockctl::program_name;
using world::ctl;

TEST(PublicCommand, IsOnlyTheProgramsName) {
  EXPECT_EQ(program_name({"make", "--password=tiger"}), "make");
  EXPECT_EQ(program_name({"/srv/tiger/deploy.sh", "tiger"}), "deploy.sh");
  EXPECT_EQ(program_name({"env", "PASSWORD=tiger", "./job"}), "env");
  EXPECT_EQ(program_name({"sudo", "mysql", "-ptiger"}), "sudo");
  EXPECT_EQ(program_name({"/srv/branch=main/job"}), "job");
}

TEST(PublicCommand, HidesALineThatIsOneArgument) {
  EXPECT_EQ(program_name({"mysql --password=a/tiger db"}), "mysql");
  EXPECT_EQ(program_name({"PASSWORD=a/tiger", "./job"}), "PASSWORD");
  EXPECT_EQ(program_name({""}), "");
}

// Returns what other clients see while the lock is held, and what the servers keep afterwards.
std::string visible_text(std::vector<std::string> verb, const world::Environment& environment = {}) {
  const auto name = world::fresh_name();
  verb.insert(verb.begin() + 1, name);
  verb.insert(verb.end(), {"--", "sh", "-c", "exec sleep 60", "--password=tiger"});
  auto arguments = world::ctl_words(verb);
  world::Running holder(arguments, environment, world::folder());
  const auto status = [&] { return ctl({"status", name, "--output", "json"}).out; };
  EXPECT_TRUE(world::eventually([&] { return status().find("\"token\"") != std::string::npos; }));
  auto all = status() + ctl({"run", "-n", name, "--", "true"}).err;
  holder.signal(SIGTERM);
  EXPECT_EQ(holder.wait().code, 128 + SIGTERM);
  return all + status() + ctl({"audit", name, "--output", "json"}).out;
}

TEST(PublicCommand, IsAllThatOtherClientsSeeOfALockedCommand) {
  for (const auto* verb : {"run", "once", "elect"}) {
    SCOPED_TRACE(verb);
    const auto all = visible_text({verb});
    EXPECT_EQ(all.find("tiger"), std::string::npos) << all;
    EXPECT_NE(all.find(std::string(verb) + " sh"), std::string::npos) << all;
  }
}

TEST(PublicCommand, IncludesArgumentsWithShowArgs) {
  EXPECT_NE(visible_text({"run", "--show-args"}).find("sh -c exec sleep 60 --password=tiger"),
            std::string::npos);
  EXPECT_NE(visible_text({"once"}, {{"LOCKD_SHOW_ARGS", "1"}}).find("tiger"), std::string::npos);
}

}  // namespace
