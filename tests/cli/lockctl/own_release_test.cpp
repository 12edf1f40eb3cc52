// Tests which entry of a hold `lockctl release` ends, and what becomes of the lease renewers.
#include <gmock/gmock.h>
#include <unistd.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

class OwnEntry : public ScriptFixture {
 protected:
  // `step NAME` reports that the script has got so far, and waits for $F.NAME.go. A helper gets its name as
  // $1.
  OwnEntry() {
    create(
        "steps",
        "step() { echo $$ >$F.$1; until [ -e $F.$1.go ]; do sleep 0.02; done; }\n"
        "await() { until [ -e $F.$1 ]; do sleep 0.02; done; }\n"
        "await_entries() { until $L -o json status $N | grep -Eq \"entries.: ?$1[,}]\"; do sleep 0.02; done; "
        "}\n" +
            keepers_);
  }
  void write_helper(const std::string& flags) const {
    create("helper", ". $F.steps; t=$($L acquire " + flags + " $N); step $1; $L release $N --token $t");
  }
  world::Running start_script(const std::string& script) const { return start(". $F.steps; " + script); }
  [[nodiscard]] bool gets_entries(int count) const {
    return world::eventually([&] { return status()["holder"]["entries"] == count; });
  }
  void expect_clean_end(world::Running& script) const {
    create("end.go");
    const auto end = script.wait();
    EXPECT_EQ(end.code, 0);
    EXPECT_EQ(end.err, "");
    EXPECT_TRUE(becomes_free());
  }

  const std::string acquire_ = "t=$($L acquire --while-pid $$ $N); ";
};

TEST_F(OwnEntry, HelpersThatEndInTheOrderOfTheirStartLeaveTheOuterEntry) {
  write_helper("--while-pid $$");
  auto script = start_script(acquire_ +
                             "bash $F.helper a & a=$!; await a; bash $F.helper b & await b; touch $F.a.go; "
                             "wait $a || exit; step between; touch $F.b.go; wait $! && step end");
  written_pid("between");
  EXPECT_EQ(status()["holder"]["entries"], 2);
  create("between.go");
  written_pid("end");
  EXPECT_EQ(status()["holder"]["entries"], 1);
  expect_clean_end(script);
}

// The killed script is still farther away than the helper, so its entry is not the helper's.
TEST_F(OwnEntry, AHelperOfAKilledScriptIsRefusedASecondRelease) {
  create("helper",
         ". $F.steps; t=$($L acquire --while-pid $$ $N); $L release $N --token $t; step inner; "
         "$L release $N --token $t 2>$F.log; echo $? >$F.code; step refused");
  create("killed", ". $F.steps; " + acquire_ + "bash $F.helper & await inner; kill -KILL $$");
  auto script = start_script(
      "{ bash $F.killed; } 2>$F.log; touch $F.inner.go; await refused; "
      "touch $F.refused.go; cat $F.code");
  EXPECT_EQ(script.wait().out, "1\n");
  EXPECT_TRUE(becomes_free());
}

// Other clusters issue the same token, so the renewer's socket is recognized by the pid of the job.
TEST_F(OwnEntry, AScriptReleasesWhatItsExitedSubshellHasAcquiredForAJob) {
  auto script = start_script(
      "t=$( (await released; touch $F.survived) >/dev/null & echo $! >$F.job; "
      "$L acquire --while-pid $! $N); "
      "has_renewer() { grep -q @lockctl-renews/[0-9]*/$t/.*/$(cat $F.job)$ /proc/net/unix; }; "
      "has_renewer || echo 'no renewer was found' >&2; $L release $N --token $t; "
      "while has_renewer; do sleep 0.02; done; "
      "touch $F.released; await survived; step end");
  written_pid("end");
  expect_clean_end(script);
}

TEST_F(OwnEntry, EachRenewerEndsWithItsRelease) {
  auto script =
      start_script(acquire_ + "outer=$(keepers --while-pid $$); " + acquire_ + acquire_ +
                   "$L release $N --token $t; $L release $N --token $t; "
                   "until [ \"$(keepers --while-pid $$)\" = $outer ]; do sleep 0.02; done; step end");
  written_pid("end");
  EXPECT_EQ(status()["holder"]["entries"], 1);
  expect_clean_end(script);
}

TEST_F(OwnEntry, AReleaseSkipsAnEntryForAnotherName) {
  auto script = start_script(
      "t=$($L acquire --while-pid $$ $N,$N-b); u=$($L acquire --while-pid $$ $N); "
      "u=$($L acquire --while-pid $$ $N-b); $L release $N --token $t && $L release $N --token $t && step "
      "end");
  written_pid("end");
  EXPECT_FALSE(is_held());
  expect_clean_end(script);
}

TEST_F(OwnEntry, AHelperReleasesItsEntryAfterTheOuterHolder) {
  const auto token = world::acquired(name_);
  write_helper("--while-pid $$ --token " + token);
  auto helper = start("bash $F.helper end");
  written_pid("end");
  ASSERT_EQ(world::ctl({"release", name_, "--token", token}).code, 0);
  EXPECT_TRUE(is_held());
  expect_clean_end(helper);
}

TEST_F(OwnEntry, AnInnerRunIsNearerThanTheScript) {
  for (const std::string verb : {"release", "downgrade"}) {
    SCOPED_TRACE(verb);
    create("end", "");
    auto script = start_script("rm -f $F.end.go; " + acquire_ + "$L run $N -- sh -c '$L " + verb +
                               " $N; exit' 2>$F.log; step end");
    written_pid("end");
    EXPECT_EQ(world::ctl({"run", "-n", "-s", name_, "--", "true"}).code, 124);
    expect_clean_end(script);
  }
}

TEST_F(OwnEntry, AScriptThatDowngradesLeavesItsJobExclusive) {
  write_helper("--while-pid $$");
  const auto end =
      start_script(acquire_ +
                   "bash $F.helper job >$F.log 2>&1 & await job; $L downgrade $N && $L release --now $N")
          .wait();
  ASSERT_EQ(end.code, 0) << end.err;
  ASSERT_TRUE(gets_entries(1));
  EXPECT_EQ(world::ctl({"run", "-n", "-s", name_, "--", "true"}).code, 124);
  create("job.go");
  EXPECT_TRUE(becomes_free());
}

TEST_F(OwnEntry, AScriptThatReleasesLeavesTheEntryThatItHasGivenToAJob) {
  const auto end = start_script(acquire_ +
                                "step job >$F.log 2>&1 & u=$($L acquire --while-pid $! $N); "
                                "$L release $N --token $t")
                       .wait();
  ASSERT_EQ(end.code, 0) << end.err;
  EXPECT_TRUE(stays_held());
  create("job.go");
  EXPECT_TRUE(becomes_free());
}

TEST_F(OwnEntry, AHolderWithoutARenewerLeavesTheEntryOfOneThatHasOne) {
  const auto token = world::acquired(name_);
  create("helper", ". $F.steps; t=$($L acquire --while-pid $$ --token " + token + " $N); step end");
  auto helper = start("bash $F.helper");
  written_pid("end");
  ASSERT_EQ(world::ctl({"release", name_, "--token", token}).code, 0);
  expect_clean_end(helper);
}

TEST_F(OwnEntry, AReleaseInAnotherClusterLeavesTheRenewer) {
  create("sh", R"(export LOCKCTL_CONFIG=none; unset LOCKD_ENDPOINTS; program=${L%% *}
    mkdir $F.a $F.b; trap 'for c in a b; do (cd $F.$c; $program -q dev down); done' EXIT
    on() { (cd $F.$1; shift; exec $program "$@"); }
    for c in a b; do on $c -q dev up --dir . --servers 1 >/dev/null; done
    cd $F.a; t=$($program acquire --while-pid $$ db); cd $F.b; t=$($program acquire --while-pid $$ db)
    for c in b a; do cd $F.$c; $program release db --token $t || exit; done
    for c in a b; do cd $F.$c; t=$($program acquire --while-pid $$ db); done
    cd $F.a; $program release db --token $t; . $F.steps
    until [ $(keepers --while-pid $$ | wc -l) = 1 ]; do sleep 0.02; done
    cd $F.b; $program release db --token $t
    until [ $(keepers --while-pid $$ | wc -l) = 0 ]; do sleep 0.02; done)");
  const auto end = start("bash $F.sh").wait();
  EXPECT_EQ(end.code, 0);
  EXPECT_EQ(end.err, "");
}

TEST_F(OwnEntry, ALateRequestForAnInnerEntryLeavesTheEnclosingRun) {
  create("sh",
         ". $F.steps; t=$($L acquire $N); $L release $N --token $t; "
         "for verb in release downgrade; do $L $verb $N --token $t 2>>$F.log; echo $?; done; step end");
  auto run = start("$L run $N -- bash $F.sh");
  written_pid("end");
  EXPECT_EQ(world::ctl({"run", "-n", "-s", name_, "--", "true"}).code, 124);
  create("end.go");
  EXPECT_EQ(run.wait().out, "1\n1\n");
}

TEST_F(OwnEntry, ALateRequestOfAHelperLeavesTheEntryOfTheOuterScript) {
  const std::string await_end =
      "until $L --output json status $N | grep -Eq '\"entries\": ?1[,}]'; do sleep 0.02; done";
  const std::vector<std::string> ended_entries = {
      "t=$($L acquire $N); $L release $N --token $t",
      "t=$($L acquire --while-pid $$ $N); $L release $N --token $t",
      "t=$($L acquire -t 1m --max-hold 1s $N); " + await_end,
      "step job >$F.log 2>&1 & t=$($L acquire --while-pid $! $N); touch $F.job.go; wait; " + await_end};
  for (const auto& ended : ended_entries) {
    SCOPED_TRACE(ended);
    create("helper",
           ". $F.steps; " + ended +
               "; for verb in release downgrade; do $L $verb $N --token $t 2>>$F.log; echo $?; done");
    const auto end = start_script(acquire_ + "bash $F.helper; $L release $N --token $t").wait();
    EXPECT_EQ(end.out, "1\n1\n");
    EXPECT_EQ(end.code, 0) << end.err;
    ASSERT_TRUE(becomes_free());
  }
}

TEST_F(OwnEntry, ALateReleaseIsRefusedWhateverElseTheHoldHas) {
  write_helper("");
  // Its argument is the number of entries that remain after the expiry.
  create("late",
         "t=$($L acquire -t 1m --max-hold 1s $N); "
         "until $L --output json status $N | grep -Eq '\"entries\": ?'$1'[,}]'; do sleep 0.02; done; "
         "for again in 1 2; do $L release $N --token $t 2>>$F.log; echo $?; done");
  for (const char* job : {"$L run $N -- bash -c '. $F.steps; step job'", "bash $F.helper job",
                          "bash -c '. $F.steps; t=$($L acquire --while-pid $$ $N); step job'",
                          "$L run $N-b -- bash -c '. $F.steps; step job'"}) {
    SCOPED_TRACE(job);
    const auto end =
        start_script(std::string("rm -f $F.job*; t=$($L acquire --while-pid $$ $N,$N-b); ") + job +
                     " & await job; bash $F.late 2; touch $F.job.go; "
                     "wait $! && $L release $N --token $t")
            .wait();
    EXPECT_EQ(end.out, "1\n1\n");
    EXPECT_EQ(end.code, 0) << end.err;
    ASSERT_TRUE(becomes_free());
  }
}

TEST_F(OwnEntry, ASurplusReleaseIsRefusedWhileTheHelperHoldsAnotherName) {
  create("helper",
         "t=$($L acquire --while-pid $$ $N-b); t=$($L acquire $N); "
         "for i in 1 2; do $L release $N --token $t 2>$F.log; echo $?; done");
  const auto end = start_script("t=$($L acquire --while-pid $$ $N,$N-b); bash $F.helper; true").wait();
  EXPECT_EQ(end.out, "0\n1\n");
}

TEST_F(OwnEntry, ALateReleaseIsRefusedIfTheStatusOmitsItsHolder) {
  create("helper",
         "t=$($L acquire -s $N); for i in 1 2; do $L release $N --token $t 2>$F.log; echo $?; done");
  const auto end = start_script(
                       "for i in $(seq 20); do $L acquire -s -t 1m $N >$F.log; done; "
                       "t=$($L acquire -s --while-pid $$ $N); bash $F.helper; $L check $N --token $t >$F.log")
                       .wait();
  EXPECT_EQ(end.out, "0\n1\n");
  EXPECT_EQ(end.code, 0) << end.err;
}

TEST_F(OwnEntry, AHelperReleasesItsFirstEntryAfterItsSecondHasExpired) {
  create("helper",
         "t=$($L acquire $N); t=$($L acquire -t 1m --max-hold 1s $N); "
         "until $L --output json status $N | grep -Eq '\"entries\": ?2[,}]'; do sleep 0.02; done; "
         "for i in 1 2; do $L release $N --token $t 2>$F.log; echo $?; done");
  const auto end = start_script(acquire_ + "bash $F.helper; $L release $N --token $t").wait();
  EXPECT_EQ(end.out, "0\n1\n");
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, AJobThatHasOutlivedItsHelperReleasesOnlyItsEntry) {
  create("orphan",
         ". $F.steps; t=$($L acquire $N); step job; "
         "for i in 1 2; do $L release $N --token $t 2>$F.log; echo $?; done >$F.codes; touch $F.done");
  const auto end = start_script(acquire_ +
                                "(bash $F.orphan & await job); touch $F.job.go; await done; "
                                "$L release $N --token $t")
                       .wait();
  EXPECT_EQ(read("codes"), "0\n1\n");
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, AJobReleasesItsEntryAfterAnotherJobHasReleased) {
  create("helper",
         ". $F.steps; (t=$($L acquire --while-pid $$ $N); step a; $L release $N --token $t) & a=$!; await a; "
         "(t=$($L acquire $N); step b; $L release $N --token $t) & await b; touch $F.a.go; wait $a; "
         "touch $F.b.go; wait $!");
  const auto end =
      start_script(acquire_ + "bash $F.helper && $L run -n $N -- true && $L release $N --token $t").wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, AScriptReleasesItsEntryAfterThatOfItsHelperHasExpired) {
  create("helper", ". $F.steps; t=$($L acquire -t 1m --max-hold 1s $N); await_entries 2");
  create("middle",
         ". $F.steps; t=$($L acquire --while-pid $$ $N); bash $F.helper; $L release $N --token $t || exit; "
         "while [ -n \"$(keepers --while-pid $$)\" ]; do sleep 0.02; done");
  create("outer", "bash $F.middle && $L check $N >$F.log");
  for (const char* script : {"export LOCKD_TOKEN=$($L acquire -t 1m $N); bash $F.outer && $L release $N",
                             "$L run $N -- bash $F.outer"}) {
    const auto end = start_script(script).wait();
    EXPECT_EQ(end.code, 0) << script << ": " << end.err;
    ASSERT_TRUE(becomes_free());
  }
}

TEST_F(OwnEntry, ALateReleaseLeavesAPlainOuterEntry) {
  create(
      "helper",
      ". $F.steps; t=$($L acquire -t 1m --max-hold 1s $N); await_entries 1; $L release $N 2>$F.log; echo $?");
  const auto end = start_script("export LOCKD_TOKEN=$($L acquire $N); bash $F.helper; $L release $N").wait();
  EXPECT_EQ(end.out, "1\n");
  EXPECT_EQ(end.code, 0) << end.err;
}

TEST_F(OwnEntry, AJobReleasesItsEntryAfterTheFunctionThatStartedIt) {
  write_helper("");
  const auto end = start_script(acquire_ + acquire_ +
                                "bash $F.helper job & await job; $L release $N --token $t; "
                                "touch $F.job.go; "
                                "wait $! && bash -c '$L run -n $N -- true; exit'")
                       .wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_TRUE(becomes_free());
}

TEST_F(OwnEntry, AJobThatHasAcquiredFirstLeavesTheEntryOfItsParent) {
  create("job", ". $F.steps; $L acquire $N >$F.token; step first; $L release $N --token $(cat $F.token)");
  auto script = start_script(
      "bash $F.job & await first; t=$($L acquire --while-pid $$ --token $(cat $F.token) $N); "
      "touch $F.first.go; wait $! && step end");
  written_pid("end");
  expect_clean_end(script);
}

TEST_F(OwnEntry, ParallelJobsWithPlainEntriesReleaseTheirOwn) {
  write_helper("$2");
  create("jobs",
         ". $F.steps; rm -f $F.[ab] $F.[ab].go; bash $F.helper a & a=$!; await a; bash $F.helper b -s & "
         "await b; "
         "touch $F.a.go; wait $a; touch $F.b.go; wait $!; $L downgrade $N; "
         "env -u LOCKD_TOKEN -u LOCKD_SESSIONS -u LOCKD_SESSION $L run -n -s $N -- true");
  for (const char* script :
       {"export LOCKD_TOKEN=$($L acquire $N); . $F.jobs && $L release $N", "$L run $N -- bash $F.jobs"}) {
    const auto end = start_script(script).wait();
    EXPECT_EQ(end.code, 0) << script << ": " << end.err;
    ASSERT_TRUE(becomes_free());
  }
}

// The job can write to a pipe that the script can read, as under `make -j`.
TEST_F(OwnEntry, AScriptThatHasReleasedWaitsForItsJob) {
  write_helper("");
  create("sh", ". $F.steps; exec 3< <(:) 4>/dev/fd/3; " + acquire_ +
                   "bash $F.helper job 3<&- & await job; $L release --now $N --token $t; "
                   "$L -q run -n $N -- true; echo $?; touch $F.job.go; wait $!");
  const auto end = start("bash $F.sh").wait();
  EXPECT_EQ(end.out, "124\n");
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, AReleaseAsAnotherUserCausesNoReportOfALoss) {
  if (::geteuid() != 0) GTEST_SKIP() << "changing the user needs root";
  const auto end =
      start_script(
          "mkdir -p $F.home; cd $F.home; cp $L .; " + acquire_ + acquire_ +
          "setpriv --reuid 65534 --regid 65534 --clear-groups ./lockctl release $N --token $t; "
          "$L release $N --token $t; while [ -n \"$(keepers --while-pid $$)\" ]; do sleep 0.02; done")
          .wait();
  EXPECT_EQ(end.code, 0);
  EXPECT_EQ(end.err, "");
}

TEST_F(OwnEntry, AReleaseAsAnotherUserEndsTheRenewerOfAnInnerEntry) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can change the user";
  create(
      "helper",
      ". $F.steps; mkdir -p $F.home; cd $F.home; cp $L .; t=$($L acquire --max-hold 1h --while-pid $$ $N); "
      "setpriv --reuid 65534 --regid 65534 --clear-groups ./lockctl release $N --token $t; "
      "while [ -n \"$(keepers --while-pid $$)\" ]; do sleep 0.02; done");
  const auto end = start_script(acquire_ + "bash $F.helper && $L -q check $N --token $t").wait();
  EXPECT_EQ(end.code, 0);
  EXPECT_EQ(end.err, "");
}

TEST_F(OwnEntry, ADowngradeUnderARunLeavesAPlainOuterEntry) {
  const auto token = world::acquired(name_);
  EXPECT_EQ(start("$L run --token " + token + " $N -- $L downgrade $N").wait().code, 0);
  EXPECT_EQ(world::ctl({"run", "-n", "-s", name_, "--", "true"}).code, 124);
}

TEST_F(OwnEntry, ALateReleaseDoesNotConfirmABreak) {
  create("helper",
         ". $F.steps; t=$($L acquire -t 1m --max-hold 1s $N); await_entries 1; "
         "$L -q break $N --token $t --reason test >$F.log; $L release $N 2>$F.log; echo $?");
  const auto end = start_script("export LOCKD_TOKEN=$($L acquire $N); bash $F.helper; exit").wait();
  EXPECT_EQ(end.out, "1\n");
  EXPECT_EQ(world::ctl({"run", "-n", name_, "--", "true"}).code, 124);
}

TEST_F(OwnEntry, TheLatestEntryIsReleasedAfterAMoveBetweenGroups) {
  create("sh", R"(export LOCKCTL_CONFIG=none; unset LOCKD_ENDPOINTS; . $F.steps; set -e
    mkdir $F.c; cd $F.c; trap '$L -q dev down' EXIT; $L -q dev up --dir . --servers 1 >/dev/null
    $L groups set --manual; $L groups add; $L groups move $N 1
    t=$($L acquire --while-pid $$ $N); outer=$(keepers --while-pid $$); $L groups move $N 0
    t=$($L acquire --while-pid $$ $N); $L release $N --token $t
    until [ $(keepers --while-pid $$ | wc -l) = 1 ]; do sleep 0.02; done
    [ $(keepers --while-pid $$) = $outer ]; $L release $N --token $t)");
  const auto end = start("bash $F.sh").wait();
  EXPECT_EQ(end.code, 0) << end.err;
}

TEST_F(OwnEntry, ParallelJobsOfAHelperLeaveNoEntry) {
  create("helper",
         "pairs() { for i in $(seq 15); do t=$($L acquire $1 $N); $L release $N --token $t; done; }; "
         "pairs & pairs \"--while-pid $$\" & pairs \"--while-pid $$\" & wait");
  const auto end = start_script(acquire_ + "bash $F.helper; $L release $N --token $t").wait();
  EXPECT_EQ(end.err, "");
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, AJobReleasesItsEntryAfterTheHelperThatStartedIt) {
  write_helper("");
  create("middle",
         ". $F.steps; t=$($L acquire --while-pid $$ $N); bash $F.helper job & await job; "
         "$L release $N --token $t; touch $F.job.go; wait $!");
  const auto end = start_script(acquire_ + "bash $F.middle && $L release $N --token $t").wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, AHelperMayReleaseAsAnotherUser) {
  if (::geteuid() != 0) GTEST_SKIP() << "changing the user needs root";
  create("helper",
         "mkdir -p $F.home; cd $F.home; cp $L .; t=$($L acquire $1 ${1:+$$} $N); "
         "setpriv --reuid 65534 --regid 65534 --clear-groups ./lockctl release $N --token $t");
  for (const std::string& outer : {acquire_, std::string("$L run $N -- ")}) {
    for (const char* flag : {"", "--while-pid"}) {
      const auto end = start_script(outer + "bash $F.helper " + flag + " || exit; :").wait();
      EXPECT_EQ(end.code, 0) << outer << flag << ": " << end.err;
      ASSERT_TRUE(becomes_free());
    }
  }
}

TEST_F(OwnEntry, AHelperThatHasNotAcquiredMayReleaseForTheScript) {
  write_helper("");
  create("unlock", "$L release $N --token $1");
  const auto end = start_script("touch $F.a.go; " + acquire_ + "bash $F.helper a; bash $F.unlock $t && " +
                                "! $L -q check $N --token $t")
                       .wait();
  EXPECT_EQ(end.code, 0) << end.err;
}

TEST_F(OwnEntry, ACommandMayDowngradeItsRunAfterAHelper) {
  write_helper("--while-pid $$");
  create("a.go");
  const auto end = start("$L run $N -- sh -c 'bash $F.helper a && $L downgrade $N'").wait();
  EXPECT_EQ(end.code, 0) << end.err;
}

TEST_F(OwnEntry, AFailedRequestDoesNotHideALostLock) {
  auto script = start_script(
      "t=$($L acquire -t 9s --while-pid $$ $N); $L -q break --now $N --token $t --reason test; $L -q "
      "downgrade $N --token $t; step never");
  const auto end = script.wait();
  EXPECT_THAT(end.err, testing::HasSubstr("was lost"));
}

TEST_F(OwnEntry, AnInnerMaximumStopsOnlyTheInnerScript) {
  create("helper", ". $F.steps; t=$($L acquire --while-pid $$ --max-hold 9s $N); step never");
  auto script = start_script(acquire_ + "{ bash $F.helper; } 2>$F.log; step end");
  written_pid("end");
  EXPECT_THAT(read("log"), testing::HasSubstr("--max-hold is nearly reached"));
  EXPECT_TRUE(gets_entries(1));
  expect_clean_end(script);
}

TEST_F(OwnEntry, AnotherCallerIsRefusedWhileTheShellOfAnEntryRuns) {
  write_helper("");
  auto script = start_script(acquire_ + "bash $F.helper job && step end");
  written_pid("job");
  const auto refused = world::ctl({"release", name_, "--token", status()["holder"]["token"].dump()});
  EXPECT_EQ(refused.code, 2);
  EXPECT_THAT(refused.err, testing::HasSubstr("has several entries"));
  EXPECT_EQ(status()["holder"]["entries"], 2);
  create("job.go");
  written_pid("end");
  expect_clean_end(script);
}

TEST_F(OwnEntry, AnotherCallerEndsTheEntriesOfExitedShellsOneByOne) {
  ASSERT_EQ(start("t=$($L acquire $N); sh -c \"$L acquire --token $t $N; exit\"; exit").wait().code, 0);
  const auto token = status()["holder"]["token"].dump();
  EXPECT_EQ(world::ctl({"release", name_, "--token", token}).code, 0);
  EXPECT_EQ(status()["holder"]["entries"], 1);
  EXPECT_EQ(world::ctl({"release", name_, "--token", token}).code, 0);
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, ACommandCannotReleaseItsRunOrItsFlock) {
  create("sh",
         "$L release $N --token ${LOCKD_TOKEN:-$($L -o json status $N | grep -Po 'token.: ?\\K[0-9]+' | head "
         "-1)} "
         "2>$F.log; echo $?; $L -o json status $N | grep -Ec 'holder.: ?null'");
  for (const char* outer : {"$L run $N --", "$L run $N -- $L run $N --", "$L flock --name $N $F.file"})
    EXPECT_EQ(start(std::string(outer) + " bash $F.sh").wait().out, "2\n0\n") << outer;
}

}  // namespace
