// Tests lockctl pool, and run, acquire and elect with --pool.
#include <csignal>
#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "tests/cli/lockctl_world.hpp"

namespace pool_members_test {
namespace {

using nlohmann::json;
using testing::ContainsRegex;
using testing::HasSubstr;

// Each test has its own namespace, with the pool `rigs` of the members a and b.
class PoolVerb : public testing::Test {
 protected:
  PoolVerb() {
    std::filesystem::create_directories(place_);
    out("lockctl pool add rigs a b");
  }

  world::Running start(const std::string& script) const {
    const world::Environment environment{{"PATH", LOCKD_BINARY_DIR ":" + std::string(std::getenv("PATH"))},
                                         {"LOCKD_ENDPOINTS", world::endpoints()},
                                         {"LOCKD_NS", ns_}};
    return {{"bash", "-c", script}, environment, place_};
  }
  world::Outcome shell(const std::string& script) const { return start(script).wait(); }
  std::string out(const std::string& script) const {
    const auto end = shell(script);
    EXPECT_EQ(end.code, 0) << script << ": " << end.err;
    return end.out;
  }
  std::string granted(const std::string& flags) const {
    return out("lockctl run " + flags + " -- sh -c 'printf %s $LOCKD_LOCK'");
  }
  json status(const std::string& name) const {
    return json::parse(shell("lockctl -o json status " + name).out);
  }
  static bool says(const world::Running& running, const std::string& text) {
    return world::eventually([&] { return running.err().find(text) != std::string::npos; });
  }

  std::string ns_ = world::fresh_name();
  std::string place_ = world::folder() + "/" + ns_;
};

TEST_F(PoolVerb, GrantsMembersByNameByLabelOrEvenly) {
  out("lockctl pool add --label gpu=a100 --label linux rigs c");
  EXPECT_EQ(granted("--pool rigs") + granted("--pool rigs"), "aa");
  EXPECT_EQ(granted("--even --pool rigs"), "b");
  EXPECT_EQ(granted("--even --pool rigs"), "c");
  EXPECT_EQ(granted("--pool 3/rigs"), "a,b,c");
  EXPECT_EQ(granted("--pool rigs --label linux,gpu"), "c");
  EXPECT_EQ(out("lockctl run --pool rigs --label gpu=a100 printenv LOCKD_LOCK"), "c\n");
  EXPECT_EQ(out("lockctl elect --pool rigs --label gpu -- printenv LOCKD_LOCK"), "c\n");
  EXPECT_THAT(out("lockctl pool ls rigs --label gpu"),
              ContainsRegex("NOTE\nrigs +c +free +gpu=a100,linux +5 +0 "));
  EXPECT_EQ(out("lockctl pool"), out("lockctl pool ls rigs"));

  out("lockctl pool add rigs c");
  EXPECT_EQ(status("c")["member"]["labels"], json({{"gpu", "a100"}, {"linux", ""}}));
  out("lockctl pool add rigs c --no-labels");
  EXPECT_THAT(shell("lockctl run --pool rigs --label gpu -- true").err, HasSubstr("too few members"));
}

TEST_F(PoolVerb, AMemberIsAnOrdinaryLock) {
  out("read -r token rig < <(lockctl acquire --pool rigs) && [ $rig = a ] && ! lockctl run -n a -- true && "
      "lockctl renew $rig --token $token && lockctl release $rig --token $token");
  EXPECT_EQ(granted("b -- lockctl run --pool rigs"), "b");
  EXPECT_EQ(granted("--pool rigs -- lockctl run -n a"), "a");
  out("lockctl run --pool rigs -- lockctl status a --set failed && lockctl status a --clear");
  EXPECT_EQ(status("a")["member"]["pool"], "rigs");
  EXPECT_EQ(json::parse(out("lockctl -o json acquire --pool 2/rigs"))["names"], json({"a", "b"}));
  const auto busy = shell("lockctl run -w 50ms -E 9 --pool rigs -- true");
  EXPECT_EQ(busy.code, 9);
  EXPECT_THAT(
      busy.err,
      ContainsRegex("no member of pool rigs was acquired within 50ms: a is held .* release a --token"));
}

TEST_F(PoolVerb, TheHolderOfADrainedMemberFinishes) {
  auto holder = start("exec lockctl run --pool rigs -- sh -c 'until [ -e gate ]; do sleep 0.02; done'");
  ASSERT_TRUE(world::eventually([&] { return status("a")["holder_count"] == 1; }));
  EXPECT_EQ(shell("lockctl pool drain rigs a --reason 'bad fan' -w 0").code, 124);
  EXPECT_THAT(out("lockctl pool ls"), ContainsRegex("rigs +a +draining .* bad fan\n"));
  auto drain = start("exec lockctl -v pool drain rigs a --note 'bad fan' --wait");
  ASSERT_TRUE(says(drain, "waiting for a: held by")) << drain.err();
  out("touch gate");
  EXPECT_EQ(drain.wait().code, 0);
  EXPECT_EQ(status("a")["holder_count"], 0);
  EXPECT_EQ(holder.wait().code, 0);

  EXPECT_EQ(granted("--pool rigs") + granted("a") + granted("--any a,b"), "baa");
  EXPECT_THAT(shell("lockctl status a").out, HasSubstr("drained   bad fan\n"));
  EXPECT_THAT(out("lockctl audit a"), ContainsRegex("pool .*drained.*bad fan"));
  out("eval \"$(lockctl status a | sed -n 's/^command *//p')\"");
  EXPECT_EQ(granted("--pool rigs"), "a");
}

TEST_F(PoolVerb, DrainingDoesNotWaitForALaterHoldOfAnotherMember) {
  out("lockctl acquire -t 1h a >token");
  auto drain = start("exec lockctl -v pool drain rigs a b --reason update -w 10s");
  ASSERT_TRUE(says(drain, "waiting for a: held by")) << drain.err();
  out("lockctl acquire -t 1h b && lockctl release a --token $(cat token)");
  EXPECT_EQ(drain.wait().code, 0);
}

TEST_F(PoolVerb, DrainingDoesNotWaitForTheCallersOwnHold) {
  out("lockctl run --pool rigs -- lockctl pool drain rigs a --reason self-test -w 5s");
}

// The names alone take 40,000 bytes. Each reply with the metrics is counted too.
TEST_F(PoolVerb, AWaiterListsNoMembersUnlessOneIsDrained) {
  out("lockctl pool add rigs $(seq -f %0200g 200) && lockctl pool add rigs a --label x && lockctl acquire a");
  const auto sent = [&] {
    return std::stoll(out("lockctl metrics | sed -n 's/^lockd_client_sent_bytes_total //p'"));
  };
  const auto first = sent(), second = sent();
  auto waiter = start("exec lockctl -v run --pool rigs --label x -- true");
  ASSERT_TRUE(says(waiter, "pool rigs with x: a is held")) << waiter.err();
  EXPECT_LT(sent() - second, second - first + 20'000);
}

TEST_F(PoolVerb, AWaiterIsToldWhyMembersAreDrainedAndGetsANewOne) {
  out("lockctl pool add rigs c d && lockctl pool drain rigs b,c,d --reason moving && lockctl acquire a");
  EXPECT_THAT(shell("lockctl run -n --pool rigs -- true").err,
              ContainsRegex("a is held .*; b is drained .moving., c is drained .moving., and 1 more; the "
                            "hold of a has no expiry"));
  out("lockctl pool drain rigs a --reason broken");
  auto waiter = start("exec lockctl -v run --pool rigs -- printenv LOCKD_LOCK");
  ASSERT_TRUE(says(waiter, "waiting for a member of pool rigs: a is drained (broken), b is")) << waiter.err();
  EXPECT_EQ(status("a")["pool_waiters"], 1);
  out("lockctl pool add rigs e");
  EXPECT_EQ(waiter.wait().out, "e\n");
}

TEST_F(PoolVerb, StatusNamesTheWaitersAndCountsADrainingMemberAsHeld) {
  out("lockctl acquire a && lockctl pool drain rigs a,b --reason moving");
  auto waiter = start("exec lockctl -v run --pool rigs --note nightly -- true");
  ASSERT_TRUE(says(waiter, "waiting for")) << waiter.err();
  const std::string waiting = "waiting for the pool: 1\n +[^ ]+ run true: nightly\n";
  EXPECT_THAT(shell("lockctl status rigs").out, ContainsRegex("members: 2, held: 1, drained: 1, " + waiting));
  EXPECT_THAT(shell("lockctl status b").out, ContainsRegex(waiting));
  out("lockctl pool enable rigs b");
  EXPECT_EQ(waiter.wait().code, 0);
}

TEST_F(PoolVerb, LockingThePoolsOwnNameGetsAHint) {
  EXPECT_THAT(shell("lockctl run rigs -- true").err, HasSubstr("to get a member, use --pool rigs"));
  EXPECT_EQ(shell("lockctl run --pool rigs -- true; lockctl run a -- true").err, "");
}

TEST_F(PoolVerb, AnElectedCommandMovesToAnotherMemberWhenItsHoldIsBroken) {
  auto worker = start(
      "exec lockctl elect -t 9s --pool rigs -- sh -c 'echo $LOCKD_LOCK; [ $LOCKD_LOCK = b ] || sleep 60'");
  ASSERT_TRUE(world::eventually([&] { return worker.out() == "a\n"; }));
  out("lockctl pool drain rigs a --reason test && lockctl break a --reason test --token " +
      status("a")["holder"]["token"].dump());
  EXPECT_EQ(worker.wait().out, "a\nb\n");
}

TEST_F(PoolVerb, TheRenewerFindsAMemberOutsideTheNamespace) {
  const auto outside = world::fresh_name();
  out("lockctl --ns '' pool add " + ns_ + "/far " + outside);
  // The renewer releases the hold when the shell exits.
  EXPECT_THAT(out("lockctl acquire --pool far -t 1h --while-pid $$; :"), HasSubstr(" " + outside + "\n"));
  out("lockctl --ns '' run -w 5s " + outside + " -- true");
}

TEST_F(PoolVerb, RemovingReportsNamesThatWereNoMembers) {
  const auto end = shell("lockctl -o json pool rm rigs a typo");
  EXPECT_EQ(end.code, 1);
  EXPECT_EQ(json::parse(end.out), json({{"pool", "rigs"}, {"changed", 1}}));
  EXPECT_THAT(end.err, HasSubstr("removed 1 member; 1 was not in the pool"));
  out("lockctl pool rm rigs b b");
  EXPECT_EQ(out("lockctl pool ls"), "");
}

TEST_F(PoolVerb, ExplainsWrongInputInOneLine) {
  for (const auto& [arguments, code, message] : std::vector<std::tuple<std::string, int, std::string>>{
           {"run --pool rigs -s -- true", 125, "--pool cannot be used with -s or -S"},
           {"acquire --pool rigs -S 2", 2, "--pool cannot be used with -s or -S"},
           {"acquire --pool rigs a", 2, "cannot be used with a lock name or --any"},
           {"acquire --pool rigs --any a,b", 2, "cannot be used with a lock name or --any"},
           {"acquire --pool rigs --token 3", 2, "--token cannot be used with --pool"},
           {"run --pool rigs --red -- true", 125, "--red cannot be used with"},
           {"run --pool rigs --redis-key k -- true", 125, "--redis-key cannot be used with"},
           {"acquire --pool a,b", 2, "use the name of one pool"},
           {"acquire --pool 0/rigs", 2, "--pool: 0 is out of range"},
           {"acquire --pool 3/rigs", 2, "(found 2)"},
           {"acquire --pool typo", 2, "has no members"},
           {"acquire --even a", 2, "require --pool"},
           {"acquire --pool rigs --label gpu=", 2, "missing value"},
           {"acquire --pool rigs --label ''", 2, "invalid label"},
           {"elect -- true", 125, "missing NAME"},
           {"pool add rigs c --label 'a b'", 2, "--label 'a b': invalid label"},
           {"pool add rigs c --label k=1 --label k=2", 2, "appears twice"},
           {"pool add rigs c --label k --no-labels", 2, "--no-labels cannot"},
           {"pool add rigs 'c*'", 2, "cannot be a pattern"},
           {"pool add rigs", 2, "missing MEMBER"},
           {"pool add rigs m{1..255}", 125, "more than 256 members"},
           {"pool add other a", 2, "is a member of another pool"},
           {"pool drain rigs a", 2, "--reason is required"},
           {"pool drain rigs z --reason x", 2, "is not a member of pool"},
           {"pool ls typo", 1, "pool typo has no members"},
           {"pool cordon rigs a", 2, "use `lockctl pool drain"},
           {"pool enabel rigs a", 2, "did you mean enable?"}}) {
    const auto end = shell("lockctl " + arguments);
    EXPECT_EQ(end.code, code) << arguments;
    EXPECT_THAT(end.err, HasSubstr(message)) << arguments;
    EXPECT_EQ(std::ranges::count(end.err, '\n'), 1) << end.err;
  }
}

TEST_F(PoolVerb, SharesItsMembersWithAny) {
  out("lockctl pool drain rigs b --reason test && lockctl acquire --pool rigs");
  EXPECT_EQ(out("lockctl run --any a,b -- printenv LOCKD_LOCK"), "b\n");
  out("lockctl pool enable rigs b && lockctl acquire --any a,b");
  EXPECT_EQ(shell("lockctl run -n --pool rigs -- true").code, 124);
}

}  // namespace
}  // namespace pool_members_test
