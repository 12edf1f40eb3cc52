// Tests `acquire` and `release` without options, as docs/scripts.md describes them.
#include <csignal>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using testing::HasSubstr;

// The renewer is that of a lease of 60 s, so these tests look at its socket instead of waiting for renewals.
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
  void release_holder() const {
    ASSERT_EQ(world::ctl({"release", name_, "--token", status()["holder"]["token"].dump()}).code, 0);
  }

  // A shell that starts a script with `&` makes it ignore SIGINT, like its background jobs.
  const std::vector<std::string> bashes_{"env --default-signal=INT bash", "env --ignore-signal=INT bash"};
};

TEST_F(PlainAcquire, TheFirstScriptWorksInEveryShell) {
  for (const std::string shell : {"bash", "dash", "zsh"}) {
    if (!world::installed_or_skip(shell)) continue;
    for (const std::string acquire :
         {"$L acquire $N >/dev/null", "t=$($L acquire $N 2>&1; true)",
          "timeout 20 $L acquire $N | cat >/dev/null", "($L acquire $N >/dev/null; true)"}) {
      SCOPED_TRACE(shell + ": " + acquire);
      auto script = start_in(shell, acquire + " || exit; trap '$L release $N' EXIT; " +
                                        "$L check $N >/dev/null && sh -c '$L renew $N; exit' && sh $F.job");
      written_pid("work");
      EXPECT_TRUE(is_renewed_for(script.pid()));
      create("finish");
      const auto end = script.wait();
      EXPECT_EQ(end.code, 0);
      EXPECT_EQ(end.err, "");
      ASSERT_FALSE(is_held());
      std::remove((file_ + ".work").c_str());
    }
  }
}

TEST_F(PlainAcquire, TheLeaseRunsOutAfterTheWorkSoThatALaterStepCanRelease) {
  auto script = start_in("bash", "$L acquire $N >/dev/null; sh $F.job &");
  const pid_t pid = script.pid();
  EXPECT_EQ(script.wait().code, 0);
  EXPECT_TRUE(world::eventually([&] {
    return status()["holder"].value("kept_for", nlohmann::json()).dump().find("(sh)") != std::string::npos;
  }));
  EXPECT_TRUE(is_renewed_for(pid));
  create("finish");
  EXPECT_TRUE(world::eventually([&] { return !is_renewed_for(pid); }));
  release_holder();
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
TEST_F(PlainAcquire, OnlyAScriptIsStoppedAtALoss) {
  const std::string acquire = "$L acquire --max-hold 2s $N >/dev/null; ";
  EXPECT_EQ(start_in("bash", acquire + "sh $F.job").wait().code, 1000 + SIGTERM);
  const pid_t work = written_pid("work");
  EXPECT_TRUE(world::eventually([&] { return !is_held() || world::dead(work); }));
  EXPECT_TRUE(world::dead(work));
  create("typed", acquire + "sh $F.job\nexit 7\n");
  create("mk", "all:\n\t@$(L) acquire --max-hold 2s $(N)\n\t@sh $(F).job\n");
  for (const std::string caller :
       {"bash --norc -i <$F.typed", "script -qec 'dash -i' /dev/null <$F.typed", "make -f $F.mk"}) {
    SCOPED_TRACE(caller);
    ASSERT_TRUE(becomes_free());
    std::remove((file_ + ".finish").c_str());
    auto shell = start("exec setsid " + caller + " >$F.log 2>&1");
    EXPECT_TRUE(world::eventually([&] { return read("log").find("was lost") != std::string::npos; }));
    create("finish");
    EXPECT_EQ(shell.wait().code, caller.starts_with("make") ? 0 : 7);
    create("log", "");
  }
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

TEST_F(PlainAcquire, TheLockOfABackgroundJobIsNotRenewedForTheScript) {
  auto script = start_in(bashes_.front(),
                         "($L acquire $N >/dev/null; true) & job() { $L acquire $N-b >/dev/null; true; }; "
                         "job & wait; sh $F.job");
  written_pid("work");
  EXPECT_FALSE(is_renewed_for(script.pid()));
  create("finish");
}

TEST_F(PlainAcquire, AShellThatRunsOnlyTheCallIsNotItsScript) {
  auto script = start_in("bash", R"(dash -c "$L acquire $N >/dev/null 2>&1"; sh $F.job
                                    dash -c "$L release $N >/dev/null")");
  written_pid("work");
  EXPECT_TRUE(is_renewed_for(script.pid()));
  create("finish");
  EXPECT_EQ(script.wait().code, 0);
  EXPECT_FALSE(is_held());
}

TEST_F(PlainAcquire, AnInheritedTokenOfAnotherLockDoesNotHideTheScriptsHold) {
  create("sh", "$L acquire $N >/dev/null && $L check $N >/dev/null && $L release $N; exit");
  EXPECT_EQ(start("$L run $N-outer -- bash $F.sh").wait().code, 0);
  EXPECT_FALSE(is_held());
}

TEST_F(PlainAcquire, AReleaseInATrapWaitsForTheForegroundCommand) {
  for (const auto& bash : bashes_) {
    for (const std::string work : {"sh $F.job", "out=$(sh $F.job)", "echo | sh $F.job | cat",
                                   "env --ignore-signal=INT,QUIT sh $F.job"}) {
      SCOPED_TRACE(bash + ": " + work);
      auto script = start_in(bash,
                             "$L acquire $N >/dev/null; trap '$L release $N' EXIT; "
                             "sleep 60 & echo $! >$F.background; " +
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

TEST_F(PlainAcquire, ACommandWithoutInputIsNoBackgroundJob) {
  auto script = start_in(bashes_.front(),
                         "$L acquire $N >/dev/null; trap '$L release $N' EXIT; bash $F.job </dev/null");
  written_pid("work");
  script.signal(SIGTERM);
  EXPECT_THAT(script.wait().err, HasSubstr("will be released when"));
  create("finish");
  EXPECT_TRUE(becomes_free());
}

TEST_F(PlainAcquire, AShellWithASubstitutionIsAScript) {
  auto script = start_in("bash", R"(dash -c "T=\$($L acquire $N) sh $F.job")");
  written_pid("work");
  EXPECT_FALSE(is_renewed_for(script.pid()));
  create("finish");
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

TEST_F(PlainAcquire, AnyOtherReleaseTakesEffectAtOnce) {
  for (const auto& bash : bashes_) {
    const auto end = start_in(bash,
                              "trap 'kill $one $!' EXIT; $L acquire $N >/dev/null; exec > >(cat); sleep 60 & "
                              "one=$!; await nothing & $L release $N | cat; is_free")
                         .wait();
    EXPECT_EQ(end.code, 0) << bash;
    EXPECT_EQ(end.err, "");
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
