// Tests which entry of a hold `lockctl release` ends, and what becomes of the lease renewers.
#include "cli/lockctl/script/own_release.hpp"

#include <gmock/gmock.h>
#include <poll.h>
#include <sstream>
#include <sys/socket.h>
#include <unistd.h>

#include "cli/lockctl/process/abstract_sockets.hpp"
#include "cli/lockctl/process/process_probe.hpp"
#include "core/holder/calls.hpp"
#include "net/client/client_driver.hpp"
#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

// Adds a detached entry to the hold, as a program does that records no origin.
void acquire_without_origin(const std::string& name, std::uint64_t token) {
  client::Config config;
  std::istringstream endpoints(world::endpoints());
  for (std::string one; std::getline(endpoints, one, ',');) config.endpoints.push_back(one);
  config.under[base::ClusterId()].tokens = {lock::Token(token)};
  boost::asio::io_context io;
  net::ClientDriver driver(io, config);
  const auto send = [&](const client::Question& request) {
    std::optional<client::Outcome> outcome;
    driver.begin(request, std::chrono::seconds(20),
                 [&](const client::Finished& finished) { outcome = finished.outcome; });
    while (!outcome) io.run_one();
    return *outcome;
  };
  const auto outcome = send(lock::Operation(lock::Acquire{{{name}}, false, std::chrono::minutes(1), ""}));
  EXPECT_NE(holder::reply_as<lock::Granted>(outcome), nullptr);
  send(client::CloseSession{});
}

// The releasing process ends without reporting an outcome.
TEST(OwnRelease, TellsARenewerBeforeTheRequestWhetherItIsAffected) {
  using lockctl::ReleaseReport;
  // No cluster of another test reaches this token.
  const lock::Token token(1'000'000'000'000);
  const lock::DetachedEntry own{lock::SessionId(1), lock::Sequence(1)};
  const lock::DetachedEntry other{lock::SessionId(2), lock::Sequence(1)};
  const auto report_for = [&](const lock::DetachedEntry& chosen, bool reports_end) {
    const int listener = lockctl::listen_for_releases(::getpid(), {}, token, own);
    lockctl::OwnRelease(token).choose(base::ClusterId(1), chosen, reports_end);
    const int connection = ::accept(listener, nullptr, nullptr);
    EXPECT_GE(connection, 0);
    const auto report = lockctl::receive_message(connection).report;
    ::close(connection);
    ::close(listener);
    return report;
  };
  EXPECT_EQ(report_for(own, false), ReleaseReport::chosen);
  EXPECT_EQ(report_for(other, false), ReleaseReport::unrelated);
  EXPECT_EQ(report_for(other, true), ReleaseReport::unknown);
}

// A renewer of an unrelated script, perhaps in another cluster, has the same token and entry.
TEST(OwnRelease, RequestsNoOriginFromTheRenewerOfAnotherScript) {
  const lock::Token token(1'000'000'000'001);
  const lock::DetachedEntry id{lock::SessionId(1), lock::Sequence(1)};
  lock::EntryList list;
  list.entries.push_back({.session = id.session, .acquire = id.acquire, .is_detached = true});
  const auto is_asked = [&](const cli::Process& script) {
    const auto pid = static_cast<std::uint64_t>(script.pid);
    const int listener =
        lockctl::listen_on({"lockctl-own", {token.value, pid, script.started, 1, 1, pid, script.started, 0}});
    EXPECT_EQ(lockctl::with_first_origin(list, "a", token).entries.front().origin, "");
    bool is_asked_for_origin = false;
    for (pollfd pending{listener, POLLIN, 0}; ::poll(&pending, 1, 0) == 1;) {
      const int connection = ::accept(listener, nullptr, nullptr);
      is_asked_for_origin |=
          lockctl::receive_message(connection).report == lockctl::ReleaseReport::needs_origin;
      ::close(connection);
    }
    ::close(listener);
    return is_asked_for_origin;
  };
  const world::Running other({"sleep", "1000"}, {}, world::folder());
  const auto running = lockctl::lineage_of(other.pid()).front();
  auto exited = running;
  --exited.started;
  EXPECT_FALSE(is_asked(running));
  EXPECT_FALSE(is_asked(exited));
  EXPECT_TRUE(is_asked(lockctl::lineage_of(::getpid()).front()));
  list.entries.push_back({.session = lock::SessionId(2), .acquire = id.acquire, .is_detached = true});
  EXPECT_FALSE(is_asked(lockctl::lineage_of(::getpid()).front())) << "the entries may have been exchanged";
}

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
        "}\n"
        // Two marks show that the release has inferred another entry than the newest.
        "await_marks() { until $L -o json status $N | grep -Eq 'marked_entries.: ?2'; do sleep 0.02; done; "
        "}\n"
        "keepers() { for p in $(pgrep -x lock-keeper); do "
        "if grep -szxA1 -e --while-pid /proc/$p/cmdline | grep -qzx $$; then echo $p; fi; done; }\n");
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

  // A plain entry that was released out of order has no process with which it could end.
  void expect_marked_entry_after(world::Running& script) const {
    EXPECT_EQ(status()["holder"]["marked_entries"], 2);
    create("end.go");
    EXPECT_EQ(script.wait().err, "");
    ASSERT_TRUE(gets_entries(1));
    EXPECT_EQ(world::ctl({"release", name_, "--token", status()["holder"]["token"].dump()}).code, 0);
    EXPECT_FALSE(is_held());
  }

  const std::string acquire_ = "t=$($L acquire --while-pid $$ --on-lost kill $N); ";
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

// The marks of two further scripts have replaced that of the killed one.
TEST_F(OwnEntry, ACommandThatHasLostTheMarkOfItsKilledScriptReleasesTheEntryOfThatScript) {
  create("inner",
         "u=$($L acquire --while-pid $$ $N.inner); . $F.steps; step deep; "
         "$L release $N --token $(cat $F.token); touch $F.released");
  create("outer", "u=$($L acquire --while-pid $$ $N.outer); bash $F.inner; true");
  create("killed", ". $F.steps; await token; bash $F.outer; true");
  create("other",
         "u=$($L acquire -n --token $1 --while-pid $$ $N); . $F.steps; touch $F.deep.go; await released; "
         "await_entries 1; step end; $L release $N --token $1");
  auto script = start_script(
      "bash $F.killed & job=$!; t=$($L acquire --while-pid $job --on-lost kill $N); echo $t >$F.token; await "
      "deep; "
      "{ kill -KILL $job; wait $job; } 2>$F.log; bash $F.other $t");
  written_pid("end");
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

// Other clusters issue the same token, so the renewer's socket is recognized by the pid of the subshell.
TEST_F(OwnEntry, AScriptReleasesWhatItsExitedSubshellHasAcquiredForAJob) {
  auto script = start_script(
      "t=$( (await released; touch $F.survived) >/dev/null & echo $BASHPID >$F.subshell; "
      "$L acquire --while-pid $! --on-lost kill $N); "
      "has_renewer() { grep -q @lockctl-own/[0-9]*/$t/$(cat $F.subshell)/ /proc/net/unix; }; "
      "has_renewer || echo 'no renewer was found' >&2; $L release $N --token $t; "
      "while has_renewer; do sleep 0.02; done; "
      "touch $F.released; await survived; step end");
  written_pid("end");
  expect_clean_end(script);
}

class KilledScript : public OwnEntry {
 protected:
  // Runs `command` after the script has been killed, and prints its output. A worker keeps the lock
  // meanwhile.
  world::Running start_and_kill(const std::string& acquires, const std::string& command) const {
    create("killed", ". $F.steps; " + acquires + "await end >/dev/null & (" + command + ") & kill -KILL $$");
    return start_script(
        "{ bash $F.killed >$F.out; } 2>$F.log; touch $F.dead; await done; cat $F.out; touch $F.end");
  }
  std::string output_after_kill(const std::string& acquires, const std::string& command) const {
    return start_and_kill(acquires, command).wait().out;
  }

  const std::string release_ = "$L release $N --token $t; echo $?; ";
  const std::string count_renewers_ =
      "grep -c \" 00010000 .*@lockctl-own/[0-9]*/$t/$$/\" /proc/net/unix; touch $F.done";
};

TEST_F(KilledScript, HasBothOfItsEntriesReleasedByOneCommand) {
  EXPECT_EQ(output_after_kill(acquire_ + acquire_, "await dead; " + release_ + release_ + "touch $F.done"),
            "0\n0\n");
}

// Only the outer entry has a lease renewer.
TEST_F(KilledScript, HasItsInnerPlainEntryReleasedFirst) {
  const auto acquires = acquire_ + "$L acquire --token $t $N >/dev/null; ";
  EXPECT_EQ(output_after_kill(acquires, "await dead; " + release_ + count_renewers_), "0\n1\n");
}

// A helper would release the later entry, because it has no origin on this machine.
TEST_F(KilledScript, HasItsOwnEntryReleasedByItsSubshell) {
  auto script = start_and_kill(acquire_, "await dead; echo $$ >$F.job; await foreign; " + release_ +
                                             "await_marks; " + release_ + "touch $F.done");
  written_pid("job");
  acquire_without_origin(name_, status()["holder"]["token"]);
  create("foreign");
  EXPECT_EQ(script.wait().out, "0\n0\n");
}

TEST_F(OwnEntry, EachRenewerEndsWithItsRelease) {
  auto script = start_script(acquire_ + "outer=$(keepers); " + acquire_ + acquire_ +
                             "$L release $N --token $t; $L release $N --token $t; "
                             "until [ \"$(keepers)\" = $outer ]; do sleep 0.02; done; step end");
  written_pid("end");
  EXPECT_EQ(status()["holder"]["entries"], 1);
  expect_clean_end(script);
}

TEST_F(OwnEntry, APlainAcquireIsReleasedBeforeTheEntryOfItsScript) {
  auto script = start_script(acquire_ +
                             "for i in 1 2 3; do sh -c '$L acquire $N; true' >/dev/null; "
                             "$L release $N --token $t || exit; done; step end");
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
    auto script =
        start_script("rm -f $F.end.go; " + acquire_ + "$L run $N -- $L " + verb + " $N 2>$F.log; step end");
    written_pid("end");
    EXPECT_EQ(world::ctl({"run", "-n", "-s", name_, "--", "true"}).code, 124);
    expect_clean_end(script);
  }
}

TEST_F(OwnEntry, AScriptThatDowngradesLeavesItsJobExclusive) {
  write_helper("--while-pid $$");
  const auto end =
      start_script(acquire_ + "bash $F.helper job >$F.log 2>&1 & await job; $L downgrade $N --token $t")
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
  expect_marked_entry_after(helper);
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
    until [ $(keepers | wc -l) = 1 ]; do sleep 0.02; done
    cd $F.b; $program release db --token $t; until [ $(keepers | wc -l) = 0 ]; do sleep 0.02; done)");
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
      "t=$($L acquire --max-hold 1s $N); " + await_end,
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
         "t=$($L acquire --max-hold 1s $N); "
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
         "t=$($L acquire $N); t=$($L acquire --max-hold 1s $N); "
         "until $L --output json status $N | grep -Eq '\"entries\": ?2[,}]'; do sleep 0.02; done; "
         "for i in 1 2; do $L release $N --token $t 2>$F.log; echo $?; done");
  const auto end = start_script(acquire_ + "bash $F.helper; $L release $N --token $t").wait();
  EXPECT_EQ(end.out, "0\n1\n");
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

// The release of an unrelated process names no entry, so it ends the latest one.
TEST_F(OwnEntry, AHelperReleasesTheEntryThatItHasGotInExchange) {
  write_helper("");
  auto script =
      start_script("exec 2>$F.log; t=$($L acquire --while-pid $$ $N); bash $F.helper job && step end");
  written_pid("job");
  ASSERT_EQ(world::ctl({"release", name_, "--token", status()["holder"]["token"].dump()}).code, 0);
  create("job.go");
  written_pid("end");
  EXPECT_FALSE(is_held());
  EXPECT_TRUE(world::eventually([&] { return read("log").find("was lost") != std::string::npos; }));
  expect_clean_end(script);
}

TEST_F(OwnEntry, AScriptKeepsTheLockIfItsHelperReleasesItsEntryInExchange) {
  write_helper("-t 2s");
  create("sh",
         ". $F.steps; t=$($L acquire -t 2s --while-pid $$ --token $($L acquire -t 2s $N) $N); "
         "bash $F.helper job && step end");
  auto script = start("bash $F.sh");
  written_pid("job");
  ASSERT_EQ(world::ctl({"release", name_, "--token", status()["holder"]["token"].dump()}).code, 0);
  create("job.go");
  written_pid("end");
  EXPECT_EQ(world::ctl({"run", "-w", "3s", name_, "--", "true"}).code, 124);
  expect_clean_end(script);
}

TEST_F(OwnEntry, AnInterruptedReleaseOfAHelperLeavesTheRenewerOfAnExchangedEntry) {
  create("helper",
         "t=$($L acquire -t 2s --while-pid $$ $N); "
         "LOCKD_ENDPOINTS=unix:$F.none timeout 1 $L release $N --token $t; [ $? = 124 ]");
  create("sh",
         ". $F.steps; t=$($L acquire -t 2s --while-pid $$ --token $($L acquire -t 2s $N) $N); "
         "step job; bash $F.helper; code=$?; step end; exit $code");
  auto script = start("bash $F.sh");
  written_pid("job");
  const auto token = status()["holder"]["token"].dump();
  ASSERT_EQ(world::ctl({"release", name_, "--token", token}).code, 0);
  create("job.go");
  written_pid("end");
  EXPECT_EQ(world::ctl({"run", "-w", "3s", name_, "--", "true"}).code, 124);
  expect_clean_end(script);
}

TEST_F(OwnEntry, AScriptThatHasBecomeARunOutlastsTheReleaseOfItsEntry) {
  auto script = start_script(
      "t=$($L acquire -t 2s --while-pid $$ --on-lost kill $N); "
      "exec $L run $N -- bash -c '. $F.steps; step end'");
  written_pid("end");
  ASSERT_EQ(world::ctl({"release", name_, "--token", status()["holder"]["token"].dump()}).code, 0);
  EXPECT_EQ(world::ctl({"run", "-w", "2s", name_, "--", "true"}).code, 124);
  expect_clean_end(script);
}

TEST_F(OwnEntry, AReleaseInExchangeEndsTheRenewerOfAnUnrelatedProcess) {
  create("worker", ". $F.steps; step job; $L release $N; step end");
  create("sh",
         ". $F.steps; export LOCKD_TOKEN=$($L acquire $N); "
         "(setsid bash -c 'bash $F.worker; exit' >$F.log 2>&1 &); until [ -s $F.job ]; do sleep 0.02; done; "
         "worker=$(cat $F.job); $L acquire --while-pid $worker $N >/dev/null; step between; "
         "while pgrep -f \"while-pid $worker \" >/dev/null; do sleep 0.02; done; touch $F.end.go");
  auto script = start("bash $F.sh");
  written_pid("between");
  ASSERT_EQ(world::ctl({"release", name_, "--token", status()["holder"]["token"].dump()}).code, 0);
  create("job.go");
  create("between.go");
  EXPECT_EQ(script.wait().err, "");
  EXPECT_EQ(read("log"), "");
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, ReleasesInExchangeCauseNoReportOfALoss) {
  auto script = start_script(
      "export LOCKD_TOKEN=$($L acquire $N); "
      "job() { t=$($L acquire --while-pid $$ $N); step $1; $L release $N --token $t; }; "
      "job a & a=$!; await a; job b & wait $! && touch $F.a.go && wait $a || exit; "
      "while [ -n \"$(keepers)\" ]; do sleep 0.02; done; step end");
  written_pid("b");
  ASSERT_EQ(world::ctl({"release", name_, "--token", status()["holder"]["token"].dump()}).code, 0);
  create("b.go");
  written_pid("end");
  expect_clean_end(script);
}

TEST_F(OwnEntry, AnExpiredEntryIsNotTakenForAnExchangedOne) {
  create("helper",
         ". $F.steps; t=$($L acquire $N); step job; t=$($L acquire --max-hold 1s $N); "
         "until $L --output json status $N | grep -Eq '\"entries\": ?1[,}]'; do sleep 0.02; done; "
         "$L release $N --token $t 2>$F.log; echo $?");
  auto script = start_script(acquire_ + "bash $F.helper; $L release $N --token $t");
  written_pid("job");
  ASSERT_EQ(world::ctl({"release", name_, "--token", status()["holder"]["token"].dump()}).code, 0);
  create("job.go");
  const auto end = script.wait();
  EXPECT_EQ(end.out, "1\n");
  EXPECT_EQ(end.code, 0) << end.err;
}

TEST_F(OwnEntry, AHelperMayReleaseANameThatItHasNotAcquired) {
  create("helper", "t=$($L acquire $N-b); $L release $N-b --token $t && $L release $N --token $t");
  const auto end =
      start_script("t=$($L acquire --while-pid $$ $N,$N-b); bash $F.helper && ! $L -q check $N --token $t")
          .wait();
  EXPECT_EQ(end.code, 0) << end.err;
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
         "await_marks; touch $F.b.go; wait $!");
  const auto end =
      start_script(acquire_ + "bash $F.helper && $L run -n $N -- true && $L release $N --token $t").wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, AScriptReleasesItsEntryAfterThatOfItsHelperHasExpired) {
  create("helper", ". $F.steps; t=$($L acquire --max-hold 1s $N); await_entries 2");
  create("middle",
         ". $F.steps; t=$($L acquire --while-pid $$ $N); bash $F.helper; $L release $N --token $t || exit; "
         "while [ -n \"$(keepers)\" ]; do sleep 0.02; done");
  create("outer", "bash $F.middle && $L check $N >$F.log");
  for (const char* script : {"export LOCKD_TOKEN=$($L acquire -t 1m $N); bash $F.outer && $L release $N",
                             "$L run $N -- bash $F.outer"}) {
    const auto end = start_script(script).wait();
    EXPECT_EQ(end.code, 0) << script << ": " << end.err;
    ASSERT_TRUE(becomes_free());
  }
}

TEST_F(OwnEntry, ALateReleaseLeavesAPlainOuterEntry) {
  create("helper",
         ". $F.steps; t=$($L acquire --max-hold 1s $N); await_entries 1; $L release $N 2>$F.log; echo $?");
  const auto end = start_script("export LOCKD_TOKEN=$($L acquire $N); bash $F.helper; $L release $N").wait();
  EXPECT_EQ(end.out, "1\n");
  EXPECT_EQ(end.code, 0) << end.err;
}

TEST_F(OwnEntry, AJobReleasesItsEntryAfterTheFunctionThatStartedIt) {
  write_helper("");
  const auto end = start_script(acquire_ + acquire_ +
                                "bash $F.helper job & await job; $L release $N --token $t; "
                                "await_marks; touch $F.job.go; "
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
  expect_marked_entry_after(script);
}

TEST_F(OwnEntry, ParallelJobsWithPlainEntriesReleaseTheirOwn) {
  write_helper("$2");
  create("jobs",
         ". $F.steps; rm -f $F.[ab] $F.[ab].go; bash $F.helper a & a=$!; await a; bash $F.helper b -s & "
         "await b; "
         "touch $F.a.go; wait $a; await_marks; touch $F.b.go; wait $!; $L downgrade $N; "
         "env -u LOCKD_TOKEN -u LOCKD_SESSIONS -u LOCKD_SESSION $L run -n -s $N -- true");
  for (const char* script :
       {"export LOCKD_TOKEN=$($L acquire $N); . $F.jobs && $L release $N", "$L run $N -- bash $F.jobs"}) {
    const auto end = start_script(script).wait();
    EXPECT_EQ(end.code, 0) << script << ": " << end.err;
    ASSERT_TRUE(becomes_free());
  }
}

TEST_F(OwnEntry, AScriptMayReleaseATokenThatItWasGivenAfterItsOwnEntry) {
  const auto end = start("export LOCKD_TOKEN=" + world::acquired(name_) +
                         "; t=$($L acquire $N); $L release $N && $L release $N; exit")
                       .wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, TheNextStageOfAPipelineMayReleaseForAHelper) {
  create("helper",
         ". $F.steps; rm -f $F.done; { $L acquire --while-pid $$ $N; await done; } | "
         "{ read t; $L release $N --token $t; touch $F.done; }");
  create("outer",
         ". $F.steps; " + acquire_ + "bash $F.helper; $L run -n $N -- true && $L release $N --token $t");
  for (const char* script : {"bash $F.outer", "$L run $N -- bash -c 'bash $F.helper; $L check $N'"}) {
    const auto end = start_script(script).wait();
    EXPECT_EQ(end.code, 0) << script << ": " << end.err;
    ASSERT_TRUE(becomes_free());
  }
}

TEST_F(OwnEntry, APipelineOfTheHolderReleasesItsOwnEntry) {
  create("stages",
         "produce() { $L acquire $N; await done; }\n"
         "consume() { read -u ${1:-0} u; $L release $N --token $u; touch $F.done; }\n");
  for (const char* pipeline : {"produce | consume", "produce | cat | cat | consume", "consume < <(produce)",
                               "consume < <(produce | cat)", "consume 3 3< <(produce)"}) {
    const auto end = start_script(". $F.stages; rm -f $F.done; " + acquire_ + pipeline +
                                  "; $L run -n $N -- true && $L release $N --token $t")
                         .wait();
    EXPECT_EQ(end.code, 0) << pipeline << ": " << end.err;
    ASSERT_FALSE(is_held());
  }
}

TEST_F(OwnEntry, APipelineReleasesItsEntryWhileItsProducerIsRedirected) {
  create("stages",
         "work() { touch $F.busy; await done; }\n"
         "consume() { read u; await busy; $L release $N --token $u; touch $F.done; }\n");
  for (const char* stages :
       {"{ $L acquire $N; work >$F.log; }", "{ u=$($L acquire $N); echo $u; exec >$F.log; work; }",
        "{ { u=$($L acquire $N); } > >(cat >$F.log); echo $u; work; }"}) {
    const auto end = start_script(". $F.stages; rm -f $F.busy $F.done; " + acquire_ + stages +
                                  " | consume; $L run -n $N -- true && $L release $N --token $t")
                         .wait();
    EXPECT_EQ(end.code, 0) << stages << ": " << end.err;
    ASSERT_FALSE(is_held());
  }
}

// The job can write to a pipe that the script can read, as under `make -j`.
TEST_F(OwnEntry, AScriptThatHasReleasedWaitsForItsJob) {
  write_helper("");
  create("sh", ". $F.steps; exec 3< <(:) 4>/dev/fd/3; " + acquire_ +
                   "bash $F.helper job 3<&- & await job; $L release $N --token $t; "
                   "$L -q run -n $N -- true; echo $?; touch $F.job.go; wait $!");
  const auto end = start("bash $F.sh").wait();
  EXPECT_EQ(end.out, "124\n");
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, AScriptThatReleasesForItsJobKeepsTheLockUntilItsOwnRelease) {
  auto script =
      start_script(acquire_ +
                   "( me=$BASHPID; $L acquire --while-pid $me $N >$F.token; step job ) & await job; "
                   "$L release $N --token $(cat $F.token); touch $F.job.go; wait; step working; "
                   "$L release $N --token $t; step released");
  written_pid("working");
  EXPECT_TRUE(stays_held());
  EXPECT_THAT(world::ctl({"status", name_}).out, testing::HasSubstr("released out of order"));
  create("working.go");
  written_pid("released");
  EXPECT_FALSE(is_held());
  create("released.go");
  EXPECT_EQ(script.wait().err, "");
}

TEST_F(OwnEntry, APipelineLeavesTheEntryOfAnotherPipeline) {
  write_helper("");
  const auto end =
      start_script(acquire_ +
                   "bash $F.helper job | cat & await job; echo $t | xargs $L release $N --token; "
                   "await_marks; touch $F.job.go; wait")
          .wait();
  EXPECT_EQ(end.err, "");
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, AHelperReleasesTheRenewedEntryOfItsJob) {
  create("worker", ". $F.steps; $L acquire --while-pid $$ $N >$F.token; step job");
  create(
      "helper",
      ". $F.steps; bash $F.worker & await job; $L release $N --token $(cat $F.token); touch $F.job.go; wait");
  const auto end =
      start_script(acquire_ + "bash $F.helper; $L run -n $N -- true && $L release $N --token $t").wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, JobsThatReleaseWhileTheScriptAcquiresCauseNoReportOfALoss) {
  const auto end = start_script(acquire_ + "for i in $(seq 24); do " + acquire_ +
                                "$L release $N --token $t & done; wait; $L release $N --token $t; "
                                "while [ -n \"$(keepers)\" ]; do sleep 0.02; done")
                       .wait();
  EXPECT_EQ(end.code, 0);
  EXPECT_EQ(end.err, "");
}

TEST_F(OwnEntry, AReleaseAsAnotherUserCausesNoReportOfALoss) {
  if (::geteuid() != 0) GTEST_SKIP() << "changing the user needs root";
  const auto end =
      start_script("mkdir -p $F.home; cd $F.home; cp $L .; " + acquire_ + acquire_ +
                   "setpriv --reuid 65534 --regid 65534 --clear-groups ./lockctl release $N --token $t; "
                   "$L release $N --token $t; while [ -n \"$(keepers)\" ]; do sleep 0.02; done")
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
      "while [ -n \"$(keepers)\" ]; do sleep 0.02; done");
  const auto end = start_script(acquire_ + "bash $F.helper && $L -q check $N --token $t").wait();
  EXPECT_EQ(end.code, 0);
  EXPECT_EQ(end.err, "");
}

// Only the release makes the renewer of such a long lease look at the hold.
TEST_F(OwnEntry, AReleaseAsAnotherUserIsNoLossButHidesNone) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can change the user";
  const auto errors_after = [&](const std::string& meanwhile) {
    return start_script("mkdir -p $F.home; cd $F.home; cp $L .; t=$($L acquire -t 12h --while-pid $$ $N); " +
                        meanwhile +
                        "setpriv --reuid 65534 --regid 65534 --clear-groups ./lockctl release $N --token $t; "
                        "while [ -n \"$(keepers)\" ]; do sleep 0.02; done")
        .wait()
        .err;
  };
  EXPECT_EQ(errors_after(""), "");
  EXPECT_THAT(errors_after("$L -q break $N --token $t --reason test >/dev/null; "),
              testing::HasSubstr("was lost: broken"));
}

// The lease is so long that only the end of the script's release can prompt the report.
TEST_F(OwnEntry, AJobWhoseEntryWasReleasedElsewhereLearnsOfTheLoss) {
  auto script = start_script(
      "t=$($L acquire --while-pid $$ $N); (u=$($L acquire -t 1h --while-pid $$ $N); step job) & "
      "await go; $L release $N --token $t; "
      "while [ -n \"$(keepers)\" ]; do sleep 0.02; done; touch $F.job.go; wait");
  written_pid("job");
  ASSERT_EQ(world::ctl({"release", name_, "--token", status()["holder"]["token"].dump()}).code, 0);
  create("go");
  EXPECT_THAT(script.wait().err, testing::HasSubstr("was lost"));
}

TEST_F(OwnEntry, AConsumerLeavesTheRenewedEntryOfItsProducer) {
  create("worker", ". $F.steps; t=$($L acquire --while-pid $$ $N); echo ready; step job");
  auto script = start_script(
      acquire_ +
      "bash $F.worker | { read ready; $L release $N --token $t; await_marks; touch $F.job.go; }; "
      "step end");
  written_pid("end");
  EXPECT_TRUE(gets_entries(1));
  expect_clean_end(script);
}

TEST_F(OwnEntry, AHelperReleasesTheEntryThatAnotherProgramHasAcquiredForIt) {
  create("helper", ". $F.steps; step job; $L release $N --token $1; exit");
  auto script = start_script(acquire_ + "bash $F.helper $t && $L run -n $N -- true && step end");
  written_pid("job");
  acquire_without_origin(name_, status()["holder"]["token"]);
  create("job.go");
  written_pid("end");
  expect_clean_end(script);
}

TEST_F(OwnEntry, AScriptMayReleaseATokenThatItWasGivenAfterItsJobHasEnded) {
  const auto end = start_script("export LOCKD_TOKEN=" + world::acquired(name_) +
                                "; step job & t=$($L acquire --while-pid $! $N); touch $F.job.go; wait; "
                                "await_entries 1; $L release $N; exit")
                       .wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, AHelperLeavesTheEntryOfAContainerThatItHasNotStarted) {
  if (start("unshare -pf --mount-proc true").wait().code != 0)
    GTEST_SKIP() << "cannot create a PID namespace";
  write_helper("$2");
  create("for-script", "$L $1 $N; exit");
  create("own", "unshare -pf --mount-proc sh -c '$L acquire -s $N; exit' >$F.log; $L release $N; exit");
  for (const std::string flags : {"", "\"--while-pid 1\""}) {
    SCOPED_TRACE(flags);
    auto script = start_script(
        "rm -f $F.job* $F.end*; export LOCKD_TOKEN=$($L acquire $N); "
        "unshare -pf --mount-proc bash $F.helper job " +
        flags +
        " & await job; bash $F.own && bash $F.for-script downgrade && "
        "bash $F.for-script release && step end; wait $!");
    ASSERT_TRUE(world::eventually([&] { return !read("end").empty(); }));
    EXPECT_EQ(world::ctl({"run", "-n", "-s", name_, "--", "true"}).code, 124);
    create("job.go");
    expect_clean_end(script);
    create("end", "");
  }
}

TEST_F(OwnEntry, ADowngradeUnderARunLeavesAPlainOuterEntry) {
  const auto token = world::acquired(name_);
  EXPECT_EQ(start("$L run --token " + token + " $N -- $L downgrade $N").wait().code, 0);
  EXPECT_EQ(world::ctl({"run", "-n", "-s", name_, "--", "true"}).code, 124);
}

TEST_F(OwnEntry, AnEntryPassesUpThroughManyProcesses) {
  create("deep", "if [ $1 = 0 ]; then $L acquire $N; else bash $F.deep $(($1 - 1)); fi; exit");
  create("sh", "for depth in 0 25; do bash $F.deep $depth >$F.log; $L release $N || exit; done");
  const auto end = start("$L run $N -- bash $F.sh").wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, ALateReleaseDoesNotConfirmABreak) {
  create("helper",
         ". $F.steps; t=$($L acquire --max-hold 1s $N); await_entries 1; "
         "$L -q break $N --token $t --reason test >$F.log; $L release $N 2>$F.log; echo $?");
  const auto end = start_script("export LOCKD_TOKEN=$($L acquire $N); bash $F.helper; exit").wait();
  EXPECT_EQ(end.out, "1\n");
  EXPECT_EQ(world::ctl({"run", "-n", name_, "--", "true"}).code, 124);
}

TEST_F(OwnEntry, TheLatestEntryIsReleasedAfterAMoveBetweenGroups) {
  create("sh", R"(export LOCKCTL_CONFIG=none; unset LOCKD_ENDPOINTS; . $F.steps; set -e
    mkdir $F.c; cd $F.c; trap '$L -q dev down' EXIT; $L -q dev up --dir . --servers 1 >/dev/null
    $L groups set --manual; $L groups add; $L groups move $N 1
    t=$($L acquire --while-pid $$ $N); outer=$(keepers); $L groups move $N 0
    t=$($L acquire --while-pid $$ $N); $L release $N --token $t
    until [ $(keepers | wc -l) = 1 ]; do sleep 0.02; done
    [ $(keepers) = $outer ]; $L release $N --token $t)");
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
         "$L release $N --token $t; await_marks; touch $F.job.go; wait $!");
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

TEST_F(OwnEntry, ARunUnderAReservationMayEndTheReservation) {
  const auto token = " --token " + world::acquired(name_);
  EXPECT_EQ(start("$L run" + token + " $N -- $L release $N" + token).wait().code, 0);
  EXPECT_FALSE(is_held());
}

TEST_F(OwnEntry, AFailedRequestDoesNotHideALostLock) {
  auto script = start_script(
      acquire_ + "$L -q break --now $N --token $t --reason test; $L -q downgrade $N --token $t; step never");
  const auto end = script.wait();
  EXPECT_THAT(end.err, testing::HasSubstr("was lost"));
}

TEST_F(OwnEntry, AnInnerMaximumStopsOnlyTheInnerScript) {
  create("helper", ". $F.steps; t=$($L acquire --while-pid $$ --max-hold 1s --on-lost kill $N); step never");
  auto script = start_script(acquire_ + "{ bash $F.helper; } 2>$F.log; step end");
  written_pid("end");
  EXPECT_THAT(read("log"), testing::HasSubstr("--max-hold reached"));
  EXPECT_TRUE(gets_entries(1));
  expect_clean_end(script);
}

}  // namespace
