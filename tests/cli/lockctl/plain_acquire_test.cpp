// Tests the lifetime of a hold of `acquire`, and its `release`, as docs/scripts.md describes them.
#include <csignal>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using testing::HasSubstr;

class PlainAcquire : public ScriptFixture {
 protected:
  PlainAcquire() {
    create("prelude", R"sh(
      await() { until [ -e $F.$1 ]; do sleep 0.02; done; }
      is_free() { $L -q run -n $N -- true; }
      holder() { $L -o json status $N | grep -Po 'token.: ?\K[0-9]+' | head -1; }
    )sh");
    create("job", work_);
  }
  world::Running start_in(const std::string& shell, const std::string& script) const {
    create("sh", ". $F.prelude; " + script + "\nexit\n");
    return start("rm -f $F.work $F.finish; exec " + shell + " $F.sh");
  }
  // Other clusters issue the same tokens, so the process for which it renews identifies a renewer.
  static bool is_renewed_for(pid_t pid) {
    return std::ranges::any_of(world::lines_of("/proc/net/unix"), [&](const std::string& line) {
      return line.find("@lockctl-renews/") != std::string::npos && line.ends_with("/" + std::to_string(pid));
    });
  }
  bool has_no_expiry() const { return is_held() && status()["holder"]["left_ms"].is_null(); }
  void release_holder() const {
    ASSERT_EQ(world::ctl({"release", name_, "--token", status()["holder"]["token"].dump()}).code, 0);
  }

  // A shell that starts a script with `&` makes it ignore SIGINT, like its background jobs.
  const std::vector<std::string> bashes_{"env --default-signal=INT bash", "env --ignore-signal=INT bash"};
};

TEST_F(PlainAcquire, AScriptReleasesItsLockInEveryShell) {
  for (const std::string shell : {"bash", "dash", "zsh"}) {
    if (!world::installed_or_skip(shell)) continue;
    for (const std::string acquire :
         {"$L acquire $N >/dev/null", "t=$($L acquire $N 2>&1; true)",
          "timeout 20 $L acquire $N | cat >/dev/null", "($L acquire $N >/dev/null; true)"}) {
      SCOPED_TRACE(shell + ": " + acquire);
      auto script = start_in(shell, acquire + " || exit; trap '$L release $N' EXIT; " +
                                        "$L check $N >/dev/null && sh -c '$L renew $N; exit' && sh $F.job");
      written_pid("work");
      EXPECT_TRUE(has_no_expiry());
      EXPECT_FALSE(is_renewed_for(script.pid()));
      create("finish");
      const auto end = script.wait();
      EXPECT_EQ(end.code, 0);
      EXPECT_EQ(end.err, "");
      ASSERT_FALSE(is_held());
      std::remove((file_ + ".work").c_str());
    }
  }
}

TEST_F(PlainAcquire, AForgottenLockIsExplainedToWaitersAndInTheStatus) {
  auto script = start_in("bash", "$L acquire $N >/dev/null; sh $F.job");
  written_pid("work");
  const auto pid = std::to_string(script.pid());
  const auto remedy = "release " + name_ + " --token=" + status()["holder"]["token"].dump();
  const auto explains = [&](const std::string& process) {
    return testing::AllOf(HasSubstr("has no expiry and is "), HasSubstr(process), HasSubstr(remedy),
                          HasSubstr("--while-pid"));
  };
  EXPECT_THAT(world::ctl({"run", "-n", name_, "--", "true"}).err,
              explains(pid + " (bash), is still running"));
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
  const auto has_exited = explains(pid + ", has exited, but its work may continue");
  EXPECT_THAT(world::ctl({"status", name_}).out, has_exited);
  auto waiter = start("$L run $N -- true");
  EXPECT_TRUE(world::eventually([&] { return testing::Value(waiter.err(), has_exited); })) << waiter.err();
  EXPECT_THAT(world::ctl({"ls", "--older-than", "1s", name_}).out, HasSubstr(name_));
  EXPECT_EQ(world::ctl({"ls", "--older-than", "1h", name_}).out, "");
  release_holder();
  EXPECT_EQ(waiter.wait().code, 0);
}

TEST_F(PlainAcquire, AReleaseThatReachesNoServerPrintsTheCommandThatFreesTheLock) {
  const auto end =
      start_in("bash", "$L acquire $N; LOCKD_ENDPOINTS=unix:$F.none $L -q --timeout 200ms release $N").wait();
  EXPECT_EQ(end.code, 124);
  EXPECT_THAT(end.err, HasSubstr("may stay held"));
  EXPECT_THAT(end.err, HasSubstr("release " + name_ + " --token=" + std::to_string(std::stoull(end.out))));
}

TEST_F(PlainAcquire, ATokenWithoutItsFlagIsAnsweredWithTheRightForm) {
  EXPECT_THAT(world::ctl({"release", name_, "41"}).err, HasSubstr("lockctl release NAME --token 41"));
}

TEST_F(PlainAcquire, AFormerHolderCannotWriteTheStatus) {
  for (const std::string options : {"", "-t 1h", "--while-pid $$ --on-lost warn"}) {
    SCOPED_TRACE(options);
    const auto end = start_in("bash", "$L acquire " + options + R"sh( $N >/dev/null
      $L status $N --set running >/dev/null
      $L -q break $N --token $($L status $N --field token) --reason test --now; $L status $N --field state
      sh -c '$L -q status $N --set done; exit'; echo $?; $L status $N --field state
      $L acquire $N >/dev/null; $L release $N; $L status $N --set done >/dev/null; echo $?)sh")
                         .wait();
    EXPECT_EQ(end.out, "lost\n1\nlost\n0\n");
  }
}

TEST_F(PlainAcquire, AScriptWritesTheStatusAfterTheJobForWhichItHeldTheLock) {
  const auto end = start_in("bash", R"sh(await go & $L acquire --while-pid $! $N >/dev/null; touch $F.go; wait
      until $L -q status $N --set done >/dev/null; do sleep 0.02; done; $L status $N --field state)sh")
                       .wait();
  EXPECT_EQ(end.out, "done\n");
}

TEST_F(PlainAcquire, AnotherStepWritesTheStatusAsTheOwner) {
  const std::vector<std::string> write{"status", name_, "--set", "done", "--owner", "job"};
  EXPECT_EQ(world::ctl(write).code, 1);
  ASSERT_EQ(start_in("bash", "$L acquire --owner job $N").wait().code, 0);
  EXPECT_EQ(world::ctl(write).code, 0);
  EXPECT_EQ(status()["record"]["token"], status()["holder"]["token"]);
}

TEST_F(PlainAcquire, AScriptReadsOneFieldAndLearnsWhetherItRanAJob) {
  const auto end = start_in("bash", R"sh($L status $N --field value; echo $?
      for i in 1 2; do $L -q once --not-run-code 10 $N -- echo url >/dev/null; echo $?; done
      $L status $N --wait --field value; $L status $N --field holder; echo $?
      $L status $N --field colour 2>/dev/null; echo $?)sh")
                       .wait();
  EXPECT_EQ(end.out, "1\n0\n10\nurl\n1\n2\n");
}

TEST_F(PlainAcquire, AReleaseFromOutsideStopsAWatchedScriptFirst) {
  auto script = start_in("bash", "$L acquire --while-pid $$ -t 9s $N >/dev/null; sh $F.job");
  const pid_t work = written_pid("work");
  release_holder();
  auto next =
      start("$L run -w 30s $N -- sh -c '! grep -qs State:.[RS] /proc/$0/status' " + std::to_string(work));
  EXPECT_EQ(next.wait().code, 0);
}

TEST_F(PlainAcquire, AStatedLeaseIsNotRenewedButNeedsNoToken) {
  auto script = start_in("bash", "$L acquire -t 1m $N >/dev/null; sh $F.job; $L release $N");
  written_pid("work");
  EXPECT_FALSE(is_renewed_for(script.pid()));
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
  EXPECT_FALSE(is_held());
}

// The maximum hold time brings the loss forward.
TEST_F(PlainAcquire, AnInteractiveShellIsOnlyWarnedAtALoss) {
  create("typed", "$L acquire --while-pid $$ --max-hold 2s $N >/dev/null; sh $F.job\nexit 7\n");
  for (const std::string caller : {"bash --norc -i <$F.typed", "script -qec 'dash -i' /dev/null <$F.typed"}) {
    SCOPED_TRACE(caller);
    ASSERT_TRUE(becomes_free());
    std::remove((file_ + ".finish").c_str());
    auto shell = start("exec setsid " + caller + " >$F.log 2>&1");
    EXPECT_TRUE(world::eventually([&] { return read("log").find("was lost") != std::string::npos; }));
    create("finish");
    EXPECT_EQ(shell.wait().code, 7);
    create("log", "");
  }
}

TEST_F(PlainAcquire, AProgramReleasesItsOwnLock) {
  create("mk", "all:\n\t@$(L) acquire $(N)\n\t@$(L) release $(N)\n");
  EXPECT_EQ(start("exec make -f $F.mk").wait().code, 0);
  EXPECT_FALSE(is_held());
}

TEST_F(PlainAcquire, OneJobOfAProgramCannotReleaseTheLockOfAnotherOwner) {
  create("mk",
         "first:\n\t@$(L) acquire --owner first $(N)\n"
         "second:\n\t-@$(L) acquire -n --owner second $(N)\n\t@$(L) release $(N)\n");
  const auto end = start("exec make -f $F.mk first second").wait();
  EXPECT_NE(end.code, 0);
  EXPECT_THAT(end.err, testing::AllOf(HasSubstr("--owner"), testing::Not(HasSubstr("has exited"))));
  EXPECT_EQ(world::ctl({"release", "--owner", "first", name_}).code, 0);
  EXPECT_FALSE(is_held());
}

TEST_F(PlainAcquire, AProgramThatStillRunsIsNoProofOfWork) {
  create("mk", "all:\n\t@$(L) acquire $(N)\n\t@$(L) status $(N)\n\t@$(L) release $(N)\n");
  EXPECT_THAT(start("exec make -i -f $F.mk").wait().out,
              HasSubstr("(make), is still running, but may have turned to other jobs"));
}

TEST_F(PlainAcquire, AReleaseWithoutATokenEndsOnlyTheHoldOfItsScript) {
  create("helper", "trap '$L -q release $N; echo $?' EXIT; $L -q acquire -n $N || exit");
  for (const auto& bash : bashes_) {
    const auto end =
        start_in(bash,
                 "$L acquire $N >/dev/null; bash $F.helper; (. $F.helper) & wait; is_free; echo $?; "
                 "$L release $N; echo $?; $L -q release $N; echo $?")
            .wait();
    EXPECT_EQ(end.out, "1\n1\n124\n0\n1\n") << bash;
  }
}

TEST_F(PlainAcquire, ParallelJobsReleaseTheirOwnSlots) {
  for (const auto& bash : bashes_) {
    const auto end = start_in(bash, R"sh(
      job() { t=$($L acquire -S 20 $N); touch $F.$1.$$; await all.$$
              [ "$($L -o json release $N | grep -Po 'token.: ?\K[0-9]+')" = $t ] || echo wrong; }
      for i in $(seq 20); do job $i & done; for i in $(seq 20); do await $i.$$; done; touch $F.all.$$; wait)sh")
                         .wait();
    EXPECT_EQ(end.out + end.err, "") << bash;
    EXPECT_FALSE(is_held());
  }
}

TEST_F(PlainAcquire, AShellThatRunsOnlyTheCallIsNotItsScript) {
  auto script = start_in("bash", R"(dash -c "$L acquire $N >/dev/null 2>&1"; sh $F.job
                                    dash -c "$L release $N >/dev/null")");
  written_pid("work");
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
  EXPECT_FALSE(is_held());
}

TEST_F(PlainAcquire, AnInheritedTokenOfAnotherLockDoesNotHideTheScriptsHold) {
  create("sh", "$L acquire $N >/dev/null && $L check $N >/dev/null && $L release $N; exit");
  EXPECT_EQ(start("$L run $N-outer -- bash $F.sh").wait().code, 0);
  EXPECT_FALSE(is_held());
}

TEST_F(PlainAcquire, AReleaseInATrapWaitsForTheWorkOfACanceledScript) {
  for (const auto& bash : bashes_) {
    for (const std::string work :
         {"sh $F.job", "out=$(sh $F.job)", "echo | sh $F.job | cat", "env --ignore-signal=INT,QUIT sh $F.job",
          "sh $F.job & wait", "bash $F.job </dev/null"}) {
      SCOPED_TRACE(bash + ": " + work);
      auto script = start_in(bash,
                             "$L acquire $N >/dev/null; trap '$L release $N' EXIT; "
                             "nohup sleep 60 >/dev/null 2>&1 & echo $! >$F.background; " +
                                 work + "; true");
      written_pid("work");
      script.signal(SIGTERM);
      EXPECT_THAT(script.wait().err, HasSubstr("will be released when"));
      EXPECT_TRUE(is_held());
      create("finish");
      ASSERT_TRUE(becomes_free());
      ::kill(written_pid("background"), SIGKILL);
      std::remove((file_ + ".work").c_str());
    }
  }
}

// The script continues after such a trap, until SIGKILL ends it.
TEST_F(PlainAcquire, ATrapForTheSignalOfALossDoesNotFreeTheLock) {
  auto script = start_in("bash",
                         "$L acquire --while-pid $$ -t 9s $N >/dev/null; "
                         "trap '$L release $N; released=$?; is_free; echo $released $? >$F.codes' TERM; "
                         "sh $F.job; sleep 60");
  written_pid("work");
  break_hold();
  EXPECT_NE(script.wait().code, 0);
  EXPECT_EQ(read("codes"), "1 124\n");
  EXPECT_EQ(world::ctl({"run", "-w", "20s", name_, "--", "true"}).code, 0);
}

TEST_F(PlainAcquire, TheHolderIsDescribedByItsScript) {
  auto script = start_in("bash", "$L acquire $N >/dev/null; sh $F.job; $L release $N");
  written_pid("work");
  EXPECT_THAT(status()["holder"]["who"].get<std::string>(),
              testing::EndsWith(" for process " + std::to_string(script.pid()) + " (bash)"));
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
}

TEST_F(PlainAcquire, AReleaseWaitsForAJobThatOutlivesTheScript) {
  for (const std::string shell : {"bash", "dash", "zsh"}) {
    if (!world::installed_or_skip(shell)) continue;
    SCOPED_TRACE(shell);
    const auto end = start_in(shell, R"sh($L acquire -S 2 $N; $L acquire -S 2 $N
      sh $F.job >/dev/null 2>&1 & await work; $L release $N && $L release $N && ! $L release $N)sh")
                         .wait();
    EXPECT_EQ(end.code, 0) << end.err;
    EXPECT_TRUE(stays_held());
    EXPECT_EQ(status()["holder_count"], 2);
    create("finish");
    ASSERT_TRUE(becomes_free());
  }
}

TEST_F(PlainAcquire, AnOrphanKeepsAReleasedLockOnlyForAWhile) {
  const auto end =
      start_in("bash", "$L acquire $N; sh -c 'sh $F.job >/dev/null 2>&1 &'; await work; $L release $N")
          .wait();
  EXPECT_THAT(end.err, HasSubstr("will be released when"));
  EXPECT_EQ(world::ctl({"run", "-w", "25s", name_, "--", "true"}).code, 0);
  EXPECT_FALSE(world::dead(written_pid("work")));
  create("finish");
}

TEST_F(PlainAcquire, AnOwnerThatHasReleasedWaitsForTheRemainingWork) {
  const auto end = start_in("bash", R"sh(
    $L acquire --owner $N $N >/dev/null; sh $F.job >/dev/null 2>&1 & await work; $L release --owner $N $N
    $L -q acquire -n --owner $N $N; echo $?; touch $F.finish
    $L -q acquire -w 20s --owner $N $N >/dev/null; echo $?; wait)sh")
                       .wait();
  EXPECT_EQ(end.out, "124\n0\n") << end.err;
  EXPECT_TRUE(stays_held());
  EXPECT_TRUE(has_no_expiry());
  release_holder();
}

// The end of a container kills the process that waits for the work.
TEST_F(PlainAcquire, AReleasedLockHasALeaseAndNamesItsWork) {
  const auto end =
      start_in("bash", "$L acquire $N; sh $F.job >/dev/null 2>&1 & await work; $L release $N").wait();
  ASSERT_EQ(end.code, 0) << end.err;
  EXPECT_LE(status()["holder"]["left_ms"].get<std::int64_t>(), 60'000);
  EXPECT_TRUE(world::eventually([&] { return status()["holder"]["kept_for"].is_string(); }));
  release_holder();
  EXPECT_FALSE(is_held());
  create("finish");
}

TEST_F(PlainAcquire, AReleaseWaitsForAForegroundCommandThatIgnoresAHangup) {
  auto script = start_in(
      "bash",
      "$L acquire $N; trap '$L release $N' EXIT; echo $$ >$F.script; nohup sh $F.job >/dev/null 2>&1");
  written_pid("work");
  ::kill(written_pid("script"), SIGTERM);
  EXPECT_THAT(script.wait().err, HasSubstr("will be released when"));
  EXPECT_TRUE(stays_held());
  create("finish");
  EXPECT_TRUE(becomes_free());
}

TEST_F(PlainAcquire, AReleaseThatHasReplacedItsShellWaitsOnlyForTheJobsOfThatShell) {
  const auto own =
      start_in("bash", "$L acquire $N; sh $F.job >/dev/null 2>&1 & await work; exec $L release $N").wait();
  EXPECT_THAT(own.err, HasSubstr("will be released when"));
  create("finish");
  ASSERT_TRUE(becomes_free());

  const auto sibling = start_in("bash", R"sh(
    ($L acquire $N; touch $F.acquired; await work; exec $L release $N) & first=$!
    await acquired; sh $F.job & wait $first; is_free; code=$?; touch $F.finish; exit $code)sh")
                           .wait();
  EXPECT_EQ(sibling.code, 0);
  EXPECT_EQ(sibling.err, "");
}

TEST_F(PlainAcquire, AFormerHolderWritesAStatusAfterItsReleaseHasFailed) {
  const auto end = start_in("bash", R"sh(
    $L -q break --now $N --token $($L acquire $N) --reason test
    $L status $N --set done; echo $?; $L release $N; echo $?; $L status $N --set done >/dev/null; echo $?)sh")
                       .wait();
  EXPECT_EQ(end.out, "1\n1\n0\n") << end.err;
}

TEST_F(PlainAcquire, AReleaseDoesNotWaitForAJobThatWaitsForTheLock) {
  const auto end =
      start_in("bash", "$L acquire $N; ($L -q run -w 20s $N -- true; exit) & $L release $N; wait $!").wait();
  EXPECT_EQ(end.code, 0) << end.err;
}

TEST_F(PlainAcquire, AJobThatReleasesItsSlotDoesNotWaitForTheOthers) {
  const auto end = start_in(bashes_.front(), R"sh(
      t=$($L acquire -S 2 $N); (await second; $L release $N --token $t; touch $F.finish) &
      $L acquire -S 2 $N >/dev/null; touch $F.second; sh $F.job; wait; $L release $N)sh")
                       .wait();
  EXPECT_EQ(end.err, "");
  EXPECT_FALSE(is_held());
}

TEST_F(PlainAcquire, AJobThatEndsWithItsReleaseDoesNotWaitForTheOthers) {
  const auto end = start_in(bashes_.front(), R"sh(
      t=$($L acquire $N); (await work; exec $L release $N --token $t) & first=$!
      sh $F.job & wait $first; is_free && echo free; touch $F.finish; wait)sh")
                       .wait();
  EXPECT_EQ(end.out, "free\n") << end.err;
}

TEST_F(PlainAcquire, AReleaseWaitsForACommandWhoseOutputTheScriptReads) {
  auto script = start_in(
      "bash", "$L acquire $N; trap '$L release $N' EXIT; while read -r l; do :; done < <(sh $F.job)");
  written_pid("work");
  ::kill(script.pid(), SIGTERM);
  ASSERT_TRUE(world::eventually([&] { return world::dead(script.pid()); }));
  EXPECT_TRUE(is_held());
  create("finish");
  EXPECT_TRUE(becomes_free());
}

TEST_F(PlainAcquire, AReleaseOfAllLocksOfAnOwnerWaitsToo) {
  auto script = start_in("bash", "$L acquire --owner $N $N; trap '$L release --owner $N' EXIT; sh $F.job");
  written_pid("work");
  script.signal(SIGTERM);
  EXPECT_THAT(script.wait().err,
              testing::AllOf(HasSubstr("will be released when"), Not(HasSubstr(": released"))));
  EXPECT_TRUE(is_held());
  create("finish");
  EXPECT_TRUE(becomes_free());
}

TEST_F(PlainAcquire, AReleaseWaitsForNoOtherProcess) {
  for (const auto& bash : bashes_) {
    for (const std::string script :
         {"sleep 60 & $L acquire $N; $L release $N", "$L acquire $N; sleep 60 & $L release --now $N",
          "$L acquire $N; setsid sleep 60 & $L release $N",
          "$L acquire $N; nohup sleep 60 >/dev/null 2>&1 & $L release $N",
          "$L acquire $N; exec > >(cat | cat); $L release $N | cat | cat"}) {
      SCOPED_TRACE(bash + ": " + script);
      const auto end = start_in(bash, "trap 'kill $! 2>/dev/null || :' EXIT; " + script + "; is_free").wait();
      EXPECT_EQ(end.code, 0);
      EXPECT_EQ(end.err, "");
    }
  }
}

TEST_F(PlainAcquire, TheRequestOfACanceledScriptLeavesTheQueue) {
  world::acquired(name_);
  for (const std::string acquire :
       {"$L -q acquire $N", "t=$($L -q acquire $N; true)", "$L -q acquire -t 1h $N"}) {
    SCOPED_TRACE(acquire);
    auto script = start_in("bash", acquire);
    ASSERT_TRUE(gets_a_waiter());
    const auto waiter = status()["line"][0]["who"].get<std::string>();
    script.signal(SIGTERM);
    ASSERT_TRUE(
        world::eventually([&] { return world::dead(std::stoi(waiter.substr(waiter.find(':') + 1))); }));
    EXPECT_EQ(status()["waiters"], 0);
  }
}

TEST_F(PlainAcquire, AWaitForTheScriptsOwnLockSaysSo) {
  auto script = start_in("bash", "$L acquire $N >/dev/null; $L -v run $N -- true");
  EXPECT_TRUE(world::eventually(
      [&] { return script.err().find("this script holds the lock") != std::string::npos; }));
  release_holder();
  EXPECT_EQ(script.wait().code, 0);
}

TEST_F(PlainAcquire, ADeadlockOfTwoScriptsIsRefused) {
  create("both",
         ". $F.prelude; $L acquire $N-$1 >/dev/null; touch $F.$1; await $2; "
         "$L -q acquire $N-$2 >/dev/null 2>&1; echo $?; $L release $N-$1");
  EXPECT_EQ(start("{ bash $F.both a b & bash $F.both b a; wait; } | sort").wait().out, "0\n121\n");
}

TEST_F(PlainAcquire, AnUnreachableClusterIsNotABusyLock) {
  EXPECT_EQ(start("LOCKD_ENDPOINTS=unix:$F.none $L --timeout 200ms acquire -n $N").wait().code, 125);
}

}  // namespace
