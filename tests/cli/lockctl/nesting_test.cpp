// Tests nested commands: which holds they re-acquire, and which entries they release.
#include <csignal>
#include <fstream>
#include <gtest/gtest.h>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/status_json.hpp"

namespace {

using namespace std::chrono_literals;
using world::ctl;

// Returns a file name that only this test uses. Scripts find lockctl as $L.
std::string log_file() {
  static int last = 0;
  return world::folder() + "/nested" + std::to_string(::getpid()) + "-" + std::to_string(++last);
}

world::Outcome sh(const std::string& script, const world::Environment& more = {}) {
  world::Environment environment{{"L", world::lockctl()}, {"LOCKD_ENDPOINTS", world::endpoints()}};
  environment.insert(more.begin(), more.end());
  return world::Running({"sh", "-c", script}, environment, world::folder()).wait();
}

TEST(Nesting, SiblingsExcludeEachOtherUnlessAnAncestorHoldsTheLock) {
  const auto log = log_file(), name = world::fresh_name();
  // The first sibling ends once the second one waits, or has started too.
  const world::Environment environment{
      {"NAME", name},
      {"LOG", log},
      {"STEP",
       "echo begins >>$LOG; "
       "until [ $(wc -l <$LOG) -gt 1 ] || $L status $NAME | grep -q ^waiting; do sleep 0.01; done; "
       "echo ends >>$LOG"},
      {"SIBLINGS", R"($L run $NAME -- sh -c "$STEP" & $L run $NAME -- sh -c "$STEP" && wait $!)"}};
  const auto end = sh("$L run " + world::fresh_name() + " -- sh -c \"$SIBLINGS\"", environment);
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_EQ(world::read_file(log), "begins\nends\nbegins\nends\n");
}

TEST(Nesting, SurvivesReorderedEndpoints) {
  const auto name = world::fresh_name();
  auto turned = world::endpoints();
  const auto comma = turned.find(',');
  turned = turned.substr(comma + 1) + "," + turned.substr(0, comma);
  const auto end =
      sh("$L run " + name + " -- $L run -w 5s --endpoints " + turned + " " + name + " -- echo in");
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_EQ(end.out, "in\n");
}

TEST(Nesting, AScriptReacquiresItsOwnHold) {
  const auto name = world::fresh_name();
  const std::string script =
      "token=$($L acquire --while-pid $$ " + name + "); $L run -w 5s " + name + " -- echo in";
  EXPECT_EQ(sh(script).out, "in\n");
  EXPECT_EQ(sh("$L acquire -w 10s " + name + " >" + log_file()).code, 0)
      << "the lease renewer releases it at once";
}

// A connection that is not accepted would remain, and the next command would find it.
TEST(Nesting, LookingForALeaseRenewerLeavesNoConnection) {
  const auto name = world::fresh_name();
  const auto end = sh(
      "token=$($L acquire --while-pid $$ " + name + "); for i in 1 2 3 4 5 6 7 8; do $L run -w 5s " + name +
      " -- true || exit; done; grep -c \"lockctl-keeps/[0-9]*/$$/[0-9]*/[0-9]*/$token/\" /proc/net/unix");
  EXPECT_EQ(end.out, "1\n") << end.err;
}

TEST(Nesting, TheTokenReacquiresADetachedHold) {
  const auto name = world::fresh_name(), token = world::acquired(name);
  EXPECT_EQ(ctl({"run", "-n", name, "--", "true"}).code, 124);
  EXPECT_EQ(ctl({"run", "-n", "--token", token, name, "--", "true"}).code, 0);
  EXPECT_EQ(ctl({"run", "-n", name, "--", "true"}, {{"LOCKD_TOKEN", token}}).code, 0);
  EXPECT_EQ(ctl({"check", name, "--token", token}).code, 0)
      << "the inner commands released only their own entries";
}

TEST(Nesting, ALeaseRenewerReleasesOnlyItsEntry) {
  const auto name = world::fresh_name(), entered = log_file(), finish = log_file();
  const auto script = "sh -c '" + world::lockctl() + " acquire --while-pid $$ -t 60s " + name +
                      "' && echo >" + entered + "; until [ -e " + finish + " ]; do sleep 0.01; done";
  world::Running outer(world::ctl_words({"run", name, "--", "sh", "-c", script}), {}, world::folder());
  ASSERT_TRUE(world::eventually([&] { return !world::lines_of(entered).empty(); })) << outer.err();
  ASSERT_TRUE(world::eventually([&] { return world::status(name)["holder"]["entries"] == 1; }));
  EXPECT_EQ(ctl({"run", "-n", name, "--", "true"}).code, 124) << "the outer command is still running";
  std::ofstream(finish) << "";
  EXPECT_EQ(outer.wait().code, 0);
  EXPECT_EQ(ctl({"run", "-w", "5s", name, "--", "true"}).code, 0)
      << "no entry remains until its lease expires";
}

TEST(Nesting, OnlyABreakEndsTheHoldOfAnotherRun) {
  const auto name = world::fresh_name(), token = log_file();
  world::Running run(
      world::ctl_words({"run", name, "--", "sh", "-c", "echo $LOCKD_TOKEN >" + token + "; sleep 60"}), {},
      world::folder());
  ASSERT_TRUE(world::eventually([&] { return !world::lines_of(token).empty(); }));
  const auto its = world::lines_of(token).front();
  const auto refused = ctl({"release", name, "--token", its});
  EXPECT_EQ(refused.code, 2);
  EXPECT_NE(refused.err.find("`lockctl break`"), std::string::npos) << refused.err;
  EXPECT_EQ(ctl({"check", name, "--token", its}).code, 0);
  EXPECT_EQ(ctl({"break", name, "--token", its, "--reason", "test"}).code, 0);
  EXPECT_EQ(run.wait().code, 122);
}

TEST(Nesting, AOnceIsNotReentrant) {
  const auto name = world::fresh_name();
  const auto once = sh("$L once " + name + " -- $L once " + name + " -- true");
  EXPECT_EQ(once.code, 121) << once.err;
  const auto other = world::fresh_name();
  EXPECT_EQ(sh("$L once " + other + " -- $L run " + other + " -- true").code, 121);
}

TEST(Nesting, WhilePidUnderRunMustNameADescendant) {
  const auto end = sh("$L run " + world::fresh_name() + " -- $L acquire --while-pid " +
                      std::to_string(::getpid()) + " " + world::fresh_name());
  EXPECT_EQ(end.code, 2);
  EXPECT_NE(end.err.find("not a descendant of the enclosing lockctl"), std::string::npos) << end.err;
}

TEST(Nesting, AnInnerMaximumEndsOnlyTheInnerCommand) {
  const auto name = world::fresh_name();
  const auto end = sh("$L run " + name + " -- sh -c '$L run --max-hold 9s " + name +
                      " -- sleep 30; echo inner $?; $L check " + name + " >/dev/null; echo outer $?'");
  EXPECT_EQ(end.out, "inner 122\nouter 0\n") << end.err;
}

// If a script exits at once, its lease renewer gets SIGTERM before it has started.
TEST(Nesting, ALeaseRenewerReleasesEvenIfItsScriptExitsAtOnce) {
  const auto name = world::fresh_name();
  const std::string run =
      "$L -q run " + name + "/$i -- sh -c \"$L acquire --while-pid \\$\\$ " + name + "/$i >&2\" 2>&1";
  EXPECT_EQ(sh("for i in 1 2 3 4 5 6 7 8 9 10 11 12; do " + run + " >/dev/null || exit; done").code, 0);
  const auto free = [&] { return ctl({"ls", name + "/"}).out.find("detached") == std::string::npos; };
  EXPECT_TRUE(world::eventually(free, 10s)) << ctl({"ls", name + "/"}).out;
}

TEST(Nesting, AHelperThatReleasesTwiceLeavesTheCallersEntry) {
  const auto name = world::fresh_name(), token = world::acquired(name);
  // The lease renewer holds this socket until it exits.
  const std::string find_keeper =
      "grep -o \"lockctl-keeps/[0-9]*/$$/[0-9]*/[0-9]*/$LOCKD_TOKEN/.*\" /proc/net/unix";
  const auto helper =
      sh("$L acquire --while-pid $$ " + name + " >/dev/null && " + find_keeper + " && $L release " + name,
         {{"LOCKD_TOKEN", token}});
  ASSERT_EQ(helper.code, 0) << helper.err;
  const auto socket = helper.out.substr(0, helper.out.find('\n') + 1);
  ASSERT_TRUE(
      world::eventually([&] { return world::read_file("/proc/net/unix").find(socket) == socket.npos; }));
  EXPECT_EQ(ctl({"run", "-n", name, "--", "true"}).code, 124);
  EXPECT_EQ(ctl({"check", name, "--token", token}).code, 0);
}

TEST(Nesting, TheTokenOfAnEndedHoldIsRefused) {
  const auto name = world::fresh_name(), token = world::acquired(name);
  EXPECT_EQ(ctl({"release", name, "--token", token}).code, 0);
  const auto end = ctl({"run", "--token", token, name, "--", "true"});
  EXPECT_EQ(end.code, 125);
  EXPECT_NE(end.err.find("not held with token " + token), std::string::npos) << end.err;
}

TEST(Nesting, ADeadlockBetweenScriptsIsReported) {
  const auto a = world::fresh_name(), b = world::fresh_name();
  const auto script = [&](const std::string& mine, const std::string& other, const std::string& ready) {
    return "$L acquire --while-pid $$ " + mine + " >/dev/null || exit; until $L status " + b + ready +
           "; do sleep 0.01; done; $L run -w 20s " + other + " -- true";
  };
  const world::Environment environment{{"L", world::lockctl()}, {"LOCKD_ENDPOINTS", world::endpoints()}};
  world::Running first({"sh", "-c", script(a, b, " >/dev/null")}, environment, world::folder());
  // The first script waits once `b` is held, and the second closes the cycle once `b` has a waiter.
  const auto second = sh(script(b, a, " | grep -q ^waiting"));
  EXPECT_EQ(second.code, 121) << second.err;
  EXPECT_EQ(first.wait().code, 0) << first.err();
}

TEST(Nesting, AnInnerCommandHasTimeToEndBeforeTheOuterMaximum) {
  const auto name = world::fresh_name();
  const auto end = sh("$L run --max-hold 9s " + name + " -- $L run " + name + " -- echo in");
  EXPECT_EQ(end.out, "in\n") << end.err;
  EXPECT_EQ(end.code, 0) << end.err;
}

}  // namespace
