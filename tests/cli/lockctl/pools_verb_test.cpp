// Tests lockctl run and acquire with --any, and the slot of a command under a semaphore.
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "tests/cli/lockctl_world.hpp"

namespace {

using world::ctl;

struct Pool {
  std::string name = world::fresh_name();
  std::string a = name + "-a", b = name + "-b", c = name + "-c";
  std::string all() const { return a + "," + b + "," + c; }
};

std::string variable_under(std::vector<std::string> flags, const std::string& variable) {
  flags.insert(flags.begin(), "run");
  flags.insert(flags.end(), {"--", "sh", "-c", "echo \"$" + variable + "\""});
  const auto end = ctl(std::move(flags));
  EXPECT_EQ(end.code, 0) << end.err;
  return end.out;
}

TEST(AnyOf, PassesTheGrantedNameToTheCommand) {
  const Pool pool;
  EXPECT_EQ(variable_under({"--any", pool.all()}, "LOCKD_LOCK"), pool.a + "\n");
  world::acquired(pool.a);
  EXPECT_EQ(variable_under({"--any", pool.all()}, "LOCKD_LOCK"), pool.b + "\n");
  EXPECT_EQ(variable_under({"--any", "2/" + pool.all()}, "LOCKD_LOCK"), pool.b + "," + pool.c + "\n");
  EXPECT_EQ(variable_under({"--ns", "team", "--any", pool.all()}, "LOCKD_LOCK"), pool.a + "\n");
}

TEST(AnyOf, FailsIfAllNamesAreHeld) {
  const Pool pool;
  world::acquired(pool.a);
  world::acquired(pool.b);
  const auto end = ctl({"run", "-n", "--any", pool.a + "," + pool.b, "--", "true"});
  EXPECT_EQ(end.code, 124);
  EXPECT_NE(end.err.find("none of " + pool.a + "," + pool.b + " was acquired"), std::string::npos) << end.err;
}

TEST(AnyOf, GrantsAWaiterTheNextFreeName) {
  const Pool pool;
  const auto token = world::acquired(pool.b);
  world::acquired(pool.a);
  world::Running waits(
      world::ctl_words({"run", "--any", pool.a + "," + pool.b, "--", "printenv", "LOCKD_LOCK"}), {},
      world::folder());
  const auto waiters = [&] {
    return nlohmann::json::parse(ctl({"--output", "json", "status", pool.b}).out).at("waiters").get<int>();
  };
  ASSERT_TRUE(world::eventually([&] { return waiters() == 1; })) << waits.err();
  EXPECT_EQ(ctl({"release", pool.b, "--token", token}).code, 0);
  EXPECT_EQ(waits.wait().out, pool.b + "\n");
}

TEST(AnyOf, APatternSelectsTheNamesWithARecord) {
  const Pool pool;
  const auto none = ctl({"run", "--any", pool.name + "-*", "--", "true"});
  EXPECT_EQ(none.code, 125);
  EXPECT_NE(none.err.find("have a status record (found 0)"), std::string::npos) << none.err;
  for (const auto& name : {pool.a, pool.b}) EXPECT_EQ(ctl({"status", name, "--set", "ready"}).code, 0);
  EXPECT_EQ(ctl({"once", pool.c, "--", "true"}).code, 0);
  EXPECT_EQ(variable_under({"--any", pool.name + "-*"}, "LOCKD_LOCK"), pool.a + "\n");
  EXPECT_EQ(variable_under({"--any", "2/" + pool.name + "-*"}, "LOCKD_LOCK"), pool.a + "," + pool.b + "\n");
  const auto three = ctl({"run", "--any", "3/" + pool.name + "-*", "--", "true"});
  EXPECT_NE(three.err.find("(found 2)"), std::string::npos) << three.err;
}

TEST(AnyOf, IsPrintedAfterTheTokenOfAnAcquire) {
  const Pool pool;
  const auto text = ctl({"acquire", "--any", pool.all()});
  EXPECT_EQ(text.out.substr(text.out.find(' ') + 1), pool.a + "\n") << text.err;
  const auto end = ctl({"--output", "json", "acquire", "--any", pool.all()});
  const auto result = nlohmann::json::parse(end.out);
  EXPECT_EQ(result.at("name"), pool.b);
  EXPECT_EQ(result.at("names"), nlohmann::json::array({pool.b}));
  const auto token = std::to_string(result.at("token").get<std::uint64_t>());
  EXPECT_EQ(ctl({"release", pool.b, "--token", token}).code, 0);
}

TEST(AnyOf, ReportsUsageErrorsInOneLine) {
  const auto why = [](std::vector<std::string> flags) {
    flags.insert(flags.begin(), "run");
    flags.insert(flags.end(), {"--", "true"});
    const auto end = ctl(std::move(flags));
    EXPECT_EQ(end.code, 125);
    EXPECT_EQ(std::ranges::count(end.err, '\n'), 1) << end.err;
    return end.err;
  };
  const auto has = [](const std::string& text, const char* part) {
    return text.find(part) != std::string::npos;
  };
  EXPECT_TRUE(has(why({"--any", "a", "b"}), "--any cannot be used with"));
  EXPECT_TRUE(has(why({"--any", "3/a,b"}), "3 locks from a list of 2"));
  EXPECT_TRUE(has(why({"--any", "0/a,b"}), "--any: 0 is out of range; use 1"));
  EXPECT_TRUE(has(why({"--any", "a,a"}), "a appears twice"));
  EXPECT_TRUE(has(why({"--any", "a*,b"}), "a single pattern"));
  EXPECT_TRUE(has(why({"--any", "a,b", "--token", "3"}), "--token cannot be used with"));
  EXPECT_TRUE(has(why({}), "missing NAME"));
}

TEST(Slots, DifferBetweenConcurrentHolders) {
  const auto name = world::fresh_name();
  const auto holds = [&](const char* script) {
    return world::ctl_words({"run", "-S", "2", name, "--", "sh", "-c", script});
  };
  const auto gate = world::folder() + "/slots.gate";
  const std::string waits = "echo $LOCKD_SLOT; until [ -e " + gate + " ]; do sleep 0.05; done";
  world::Running one(holds(waits.c_str()), {}, world::folder());
  ASSERT_TRUE(world::eventually([&] { return !one.out().empty(); })) << one.err();
  EXPECT_EQ(variable_under({"-S", "2", name}, "LOCKD_SLOT"), "1\n");
  // An inner lock without a slot does not pass on the slot of the outer one.
  EXPECT_EQ(
      ctl({"run", world::fresh_name(), "--", "sh", "-c", "echo \"[$LOCKD_SLOT]\""}, {{"LOCKD_SLOT", "1"}})
          .out,
      "[]\n");
  std::fclose(std::fopen(gate.c_str(), "w"));
  EXPECT_EQ(one.wait().out, "0\n");
}

}  // namespace
