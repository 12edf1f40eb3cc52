// Tests what `lockctl flock` adds to flock(1). tests/flock compares the two programs.
#include <csignal>
#include <filesystem>
#include <gmock/gmock.h>
#include <set>

#include "core/api/types.hpp"
#include "core/holder/verbs/file_lock_request.hpp"
#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

// Another file under the same --name stands for another machine.
class FlockVerb : public ScriptFixture {
 protected:
  std::string output_of(const std::string& script) const {
    const auto end = start(script).wait();
    EXPECT_EQ(end.code, 0) << end.err;
    return end.out;
  }
  const std::string flock_ = "$L flock --name $N ";
};

TEST(FlockNames, AreValidAndDistinctForAnyPath) {
  const std::string deep = "/" + std::string(300, 'a');
  std::set<std::string> names;
  const std::vector<std::string> paths{"/",   "/a b",      "/a%20b",   "/a,b:s=\n\xff",
                                       "/-a", deep + "/1", deep + "/2"};
  for (const auto& path : paths) {
    const auto name = holder::lock_name_of(path, 256);
    EXPECT_TRUE(lock::check_name(name)) << name;
    names.insert(name);
  }
  EXPECT_EQ(names.size(), paths.size());
  EXPECT_EQ(holder::lock_name_of("/run/lock/a b.lock", 256), "flock/run/lock/a%20b.lock");
}

TEST_F(FlockVerb, NamesTheLockAfterTheResolvedPathAndPassesTheToken) {
  const auto name = "flock" + std::filesystem::canonical(world::folder()).string() + "/file";
  EXPECT_EQ(
      output_of(
          "touch file; ln -sf file link; ln -sf $L flock; "
          "./flock link sh -c '$L check $LOCKD_LOCK >/dev/null && $L run -n $LOCKD_LOCK echo $LOCKD_LOCK'"),
      name + "\n");
}

TEST_F(FlockVerb, HasTheCodeOfAConflictOnlyIfTheLockIsHeld) {
  world::acquired(name_);
  EXPECT_EQ(
      output_of("exec 2>&1; for o in -n '-w 0.2' '-nE 75'; do " + flock_ + "$o $F.a true; echo $?; done"),
      "1\n1\n75\n");
  const auto end =
      start(
          "for o in -n '-w 0.2' '-nE 71'; do $L --timeout 200ms flock --endpoints 127.0.0.1:1 $o $F.a true; "
          "echo $?; done")
          .wait();
  EXPECT_EQ(end.out, "71\n71\n125\n");
}

TEST_F(FlockVerb, TakesACommandLineAfterADescriptor) {
  EXPECT_EQ(
      output_of("exec 9>$F.a; " + flock_ + "--fd 9 -c 'echo a'; " + flock_ + "--fd 9 --command 'echo b'"),
      "a\nb\n");
}

TEST_F(FlockVerb, RefusesByteRanges) {
  for (const std::string option : {"--fcntl", "--start 1", "--length=1"}) {
    const auto end = start(flock_ + option + " $F.a true").wait();
    EXPECT_EQ(end.code, 64);
    EXPECT_THAT(end.err, testing::HasSubstr("not supported"));
  }
}

TEST_F(FlockVerb, SucceedsWithoutWaitingRightAfterAScriptHasEnded) {
  EXPECT_EQ(output_of("for i in $(seq 20); do ( " + flock_ +
                      "-n 9 || echo conflict; [ $i -lt 10 ] || rm $F.a ) 9>$F.a; done"),
            "");
}

TEST_F(FlockVerb, SucceedsWithoutWaitingIfTheLastRenewerIsPreempted) {
  const std::string preempted = "LD_PRELOAD=" LOCKD_BINARY_DIR "/tests/libpreempt_preload.so " + flock_;
  EXPECT_EQ(output_of("for i in $(seq 5); do ( " + preempted + "-n 9 || echo conflict ) 9>$F.a; done"), "");
}

TEST_F(FlockVerb, HasReleasedWhenItsCommandOrAnUnlockReturns) {
  EXPECT_EQ(output_of("exec 9>$F.b; for i in $(seq 10); do " + flock_ +
                      "$F.a true; $L run -n $N true || echo held; " + flock_ +
                      "9; $L flock -u 9; $L run -n $N true || echo held; done"),
            "");
}

TEST_F(FlockVerb, LetsLocalAndRemoteWaitersTakeTurns) {
  EXPECT_EQ(output_of("for j in a a a b b; do ( for i in $(seq 5); do ( " + flock_ +
                      "9; mkdir $F.in && rmdir $F.in || echo overlap ) 9>$F.$j; done ) & done; wait"),
            "");
}

TEST_F(FlockVerb, LetsNoLocalReaderOvertakeAWriterOfAnotherMachine) {
  auto reader = start(flock_ + "-s $F.a " + work_);
  written_pid("work");
  auto writer = start(flock_ + "$F.b sh -c 'echo writer >>$F.order'");
  ASSERT_TRUE(gets_a_waiter());
  auto late = start(flock_ + "-s $F.a sh -c 'echo reader >>$F.order'");
  ASSERT_TRUE(world::eventually([&] { return status()["waiters"] == 2; }));
  create("finish");
  EXPECT_EQ(late.wait().code, 0);
  EXPECT_EQ(read("order"), "writer\nreader\n");
}

TEST_F(FlockVerb, ConvertsTheClusterLockWithTheKernels) {
  EXPECT_EQ(output_of("exec 9>$F.a; for o in -x -x -s -s -x; do " + flock_ +
                      "$o 9; $L -q run -n -s $N true; echo -n \"$? \"; $L -q run -n $N true; echo $?; done"),
            "124 124\n124 124\n0 124\n0 124\n124 124\n");
}

TEST_F(FlockVerb, KeepsItsEntryWhenTheScriptReleasesAnOuterOne) {
  output_of("t=$($L acquire --while-pid $$ $N); exec 9>$F.a; " + flock_ + "9; (" + work_ +
            ") >/dev/null 2>&1 & $L release $N --token $t");
  EXPECT_TRUE(stays_held());
  create("finish");
  EXPECT_TRUE(becomes_free());
}

TEST_F(FlockVerb, IsReacquiredBelowAnotherLock) {
  for (const std::string between : {"$L flock $F.b ", "$L run other "})
    output_of(flock_ + "$F.a " + between + "sh -c '$L check $N && $L run -n $N true'");
}

TEST_F(FlockVerb, EndsTheHoldOfAReaderThatHasLeftNoProcess) {
  auto reader = start(flock_ + "-s $F.a " + work_);
  written_pid("work");
  output_of(flock_ + "-s $F.a true");
  EXPECT_EQ(status()["holder_count"], 1);
  output_of(flock_ + "-s $F.a sh -c '(until [ -e $F.end ]; do sleep 0.02; done) >/dev/null 2>&1 &'");
  create("finish");
  EXPECT_EQ(reader.wait().code, 0);
  EXPECT_TRUE(stays_held());
  create("end");
  EXPECT_TRUE(becomes_free());
}

TEST_F(FlockVerb, DoesNotRelyOnTheHoldOfAnotherReadersCommand) {
  auto reader = start(flock_ + "-s $F.a " + work_);
  written_pid("work");
  auto script = start("exec 9>$F.a; flock -s 9; " + flock_ +
                      "-s 9; echo $$ >$F.locked; until [ -e $F.end ]; do sleep 0.02; done");
  written_pid("locked");
  create("finish");
  EXPECT_EQ(reader.wait().code, 0);
  EXPECT_TRUE(stays_held());
  create("end");
  EXPECT_TRUE(becomes_free());
}

TEST_F(FlockVerb, ReleasesALockOnItsOwnStandardError) {
  output_of("exec 2>>$F.a; " + flock_ + "2");
  EXPECT_TRUE(becomes_free());
}

TEST_F(FlockVerb, StopsACommandThatHasLostTheLockAlsoWithoutTheDescriptor) {
  auto script = start(flock_ + "--ttl 9s -o $F.a sh -c 'trap \"\" TERM; echo $$ >$F.work; sleep 300'");
  const auto work = written_pid("work");
  break_hold();
  const auto end = script.wait();
  EXPECT_EQ(end.code, 122);
  EXPECT_THAT(end.err, testing::HasSubstr("was lost: broken by"));
  EXPECT_TRUE(world::dead(work));
}

TEST_F(FlockVerb, StopsADaemonThatKeepsTheDescriptorButNoOtherProcess) {
  output_of("setsid sleep 90 >/dev/null 2>&1 & echo $! >$F.other; exec 9>$F.a; " + flock_ +
            "--ttl 9s 9; setsid sleep 90 >/dev/null 2>&1 & echo $! >$F.daemon");
  EXPECT_TRUE(stays_renewed());
  break_hold();
  EXPECT_TRUE(world::eventually([&] { return world::dead(written_pid("daemon")); }));
  EXPECT_FALSE(world::dead(written_pid("other")));
  ::kill(written_pid("other"), SIGKILL);
}

TEST_F(FlockVerb, OnlyWarnsIfItIsToldTo) {
  auto script = start("exec 9>$F.a; " + flock_ + "--ttl 9s --on-lost warn 9; " + work_);
  written_pid("work");
  break_hold();
  ASSERT_TRUE(world::eventually([&] { return script.err().find("continues without") != std::string::npos; }));
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
}

TEST_F(FlockVerb, StopsTheScriptIfItsRenewerIsKilled) {
  auto script = start(keepers_ + "exec 9>$F.a; " + flock_ +
                      "--note $F 9; kill -9 $(keepers --note $F); sleep 300; true");
  const auto end = script.wait();
  EXPECT_EQ(end.code, 1000 + SIGTERM);
  EXPECT_THAT(end.err, testing::HasSubstr("has died"));
}

TEST_F(FlockVerb, WaitsThroughAnOutageAndSaysSo) {
  auto script = start(
      "mkdir $F.d; cd $F.d; unset LOCKD_ENDPOINTS; trap '$L -q dev down --dir .' EXIT; "
      "$L -q dev up --servers 1 --dir . >/dev/null; $L -q dev pause 1; "
      "$L --timeout 300ms flock f echo ran 2>$F.err & "
      "until grep -q 'still waiting' $F.err; do sleep 0.02; done; $L -q dev resume all; wait $!");
  const auto end = script.wait();
  EXPECT_EQ(end.out, "ran\n") << end.err << read("err");
}

TEST_F(FlockVerb, OfADescriptorKeepsTryingUntilItsConfigurationIsCorrected) {
  const std::string correct = "endpoints = \"" + world::endpoints() + "\"\n";
  const std::string mistakes[] = {"endpoint = 1\n", "", "endpoints = \"127.0.0.1:1\"\ntimeout = \"200ms\"\n",
                                  correct + "flock-paths = \"relative\"\n"};
  for (const auto& mistake : mistakes) {
    create("toml", mistake);
    auto script = start("unset LOCKD_ENDPOINTS; cd /; exec 9>$F.a; LOCKCTL_CONFIG=$F.toml " + flock_ +
                        "9; echo $?; $L --endpoints " + world::endpoints() + " run -n $N true; echo $?");
    ASSERT_TRUE(world::eventually([&] { return script.err().find("still waiting") != std::string::npos; }))
        << mistake << script.err();
    create("next", correct);
    std::filesystem::rename(file_ + ".next", file_ + ".toml");
    EXPECT_EQ(script.wait().out, "0\n124\n") << mistake;
  }
}

// Each attempt opens the named pipe, and the two mistakes have different messages.
TEST_F(FlockVerb, OfADescriptorPrintsEachReasonOnceAndEndsOnASignal) {
  EXPECT_EQ(output_of("mkfifo $F.toml; exec 9>$F.a; LOCKCTL_CONFIG=$F.toml $L flock 9 2>$F.err & "
                      "for key in first first second; do echo \"$key = 1\" >$F.toml; "
                      "while ls -l /proc/$!/fd | grep -q $F.toml; do sleep 0.02; done; done; "
                      "until grep -q second $F.err; do sleep 0.02; done; kill $!; wait $!; echo $?; "
                      "grep -c first $F.err; grep -c 'still waiting' $F.err"),
            "143\n1\n1\n");
}

// The servers refuse a lease above their ttl_max.
TEST_F(FlockVerb, OfADescriptorKeepsTryingAfterARefusal) {
  auto script = start("exec 9>$F.a; exec " + flock_ + "--ttl 30d 9");
  EXPECT_TRUE(world::eventually([&] { return script.err().find("still waiting") != std::string::npos; }))
      << script.err();
  script.signal(SIGKILL);
}

TEST_F(FlockVerb, FailsForAnInvalidSettingIfTheCallCannotWait) {
  EXPECT_EQ(output_of("exec 9>$F.a 8>&- 2>/dev/null; export LOCKD_TIMEOUT=x; "
                      "for call in '-n 9' '-w 1 9' \"$F.a true\" 8 '-u 9'; do $L flock $call; echo $?; done"),
            "71\n71\n71\n65\n0\n");
}

TEST_F(FlockVerb, NeedsNoClusterForAPathThatIsNotListed) {
  EXPECT_EQ(output_of("export LOCKD_ENDPOINTS=127.0.0.1:1 LOCKD_TIMEOUT=200ms LOCKD_FLOCK_PATHS=$F.wide*; "
                      "for file in $F.local $F.wide1; do $L flock -n $file flock -n $file true 2>/dev/null; "
                      "echo $?; done"),
            "1\n71\n");
}

TEST_F(FlockVerb, MatchesAPatternThroughALink) {
  EXPECT_EQ(
      output_of("mkdir -p $F.d/app $F.release; ln -s $F.release $F.d/app/current; "
                "export LOCKD_ENDPOINTS=127.0.0.1:1 LOCKD_TIMEOUT=200ms LOCKD_FLOCK_PATHS=$F.d/*/current/x; "
                "$L flock -n $F.d/app/current/x true 2>/dev/null; echo $?"),
      "71\n");
}

TEST_F(FlockVerb, MatchesADirectoryThatEndsWithADot) {
  EXPECT_EQ(output_of("mkdir $F.d; export LOCKD_ENDPOINTS=127.0.0.1:1 LOCKD_TIMEOUT=200ms; "
                      "LOCKD_FLOCK_PATHS=$F.d/. $L flock -n $F.d/x true 2>/dev/null; echo $?"),
            "71\n");
}

TEST_F(FlockVerb, ShowsTheHolderOfAFileByItsPath) {
  auto script = start("exec 9>$F.a; LOCKD_FLOCK_TTL=1h $L flock 9; " + work_);
  const auto worker = written_pid("work");
  const auto holder = nlohmann::json::parse(world::ctl({"-o", "json", "status", file_ + ".a"}).out)["holder"];
  EXPECT_THAT(holder.value("who", ""), testing::HasSubstr(":" + std::to_string(script.pid()) + " "));
  EXPECT_GT(holder.value("left_ms", 0), 600'000);
  EXPECT_THAT(world::ctl({"status", file_ + ".a"}).out, testing::HasSubstr(std::to_string(worker)));
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
}

}  // namespace
