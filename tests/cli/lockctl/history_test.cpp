// Tests the histories that `lockctl --history` records and what `raftsim check` says of them.
#include <gmock/gmock.h>

#include "cli/lockctl/cluster/history_recorder.hpp"
#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using testing::HasSubstr;

class RecordedHistory : public ScriptFixture {
 protected:
  // The script finds a lockctl that records to $F.h as $H, and `raftsim check` as $C.
  world::Outcome run(const std::string& script) const {
    return start("H=\"$L -q --history $F.h\" C='" LOCKD_BINARY_DIR "/raftsim check'; " + script).wait();
  }
};

TEST_F(RecordedHistory, ThatANestedCallCannotWriteDoesNotStopIt) {
  const auto end =
      start("$L --history $F.h run $N -- sh -c 'rm $F.h; mkdir $F.h; $L run $N -- echo ran'").wait();
  EXPECT_EQ(end.out, "ran\n");
  EXPECT_THAT(end.err, testing::HasSubstr("the history is incomplete"));
}

// The history of a process cannot be turned off again, so a child records it.
TEST_F(RecordedHistory, DoesNotGiveBackAGrantOfAnExpiredSessionWithTheNextOne) {
  const auto file = run("printf %s $F.h").out;
  const auto record = [&] {
    if (!lockctl::begin_history(file, "the test")) ::_exit(1);
    lockctl::HistoryRecorder recorder;
    const auto call = [&](std::uint64_t session, const client::Question& question, const lock::Reply& reply) {
      const auto begun = recorder.begin(question);
      recorder.set_asker({lock::SessionId(session), {}});
      recorder.finish(question, begun, {{}, reply, {}, {}}, {});
    };
    lock::Acquire acquire;
    acquire.locks = {{"a"}};
    call(1, lock::Operation(acquire), lock::Granted{.token = lock::Token(5), .lease = {}});
    call(2, lock::Operation(acquire), lock::Granted{.token = lock::Token(7), .lease = {}});
    call(2, client::CloseSession{}, lock::SessionClosed{});
    ::_exit(0);
  };
  ASSERT_EXIT(record(), testing::ExitedWithCode(0), "");
  EXPECT_EQ(run("grep leave $F.h | grep -o '\"token\": [0-9]*'").out, "\"token\": 7\n");
}

// The release is not recorded, so the second grant comes during the renewed lease.
TEST_F(RecordedHistory, ShowsASecondHolderWithinARenewedLease) {
  for (const std::string flags : {"", "--max-hold 1h"}) {
    SCOPED_TRACE(flags);
    const std::string recorded = "$L -q --history $F.h ";
    const auto first = start("rm -f $F.h; t=$(" + recorded + "acquire -t 9s " + flags + " $N) && " +
                             recorded + "renew -t 10m $N --token $t")
                           .wait();
    ASSERT_EQ(first.code, 0) << first.err;
    ASSERT_TRUE(world::eventually([&] { return status()["holder"]["held_for_ms"] > 9'000; }));
    const auto release = "$L release $N --token " + status()["holder"]["token"].dump();
    const auto check =
        start(release + " && " + recorded + "run $N -- true && " LOCKD_BINARY_DIR "/raftsim check $F.h")
            .wait();
    EXPECT_EQ(check.code, 1);
    EXPECT_THAT(check.out, testing::HasSubstr("not linearizable"));
  }
}

TEST_F(RecordedHistory, IsUndecidedIfEarlierStateExplainsIt) {
  const std::pair<std::string, std::string> kEarlierAndRecorded[] = {
      {"$L status $N --set done", "$H status $N; $H status $N --set failed; $H status $N"},
      {"$L status $N --set done", "$H status $N --clear; $H status $N"},
      {"t=$($L acquire $N)", "$H run -n $N -- true; $H release $N --token $t; $H run $N -- true"},
      {"t=$($L acquire $N)", "$H status $N --set done --token $t; $H status $N; $L release $N --token $t"},
      {"$L once $N -- true", "$H once $N -- true"},
      {"$L once --retries 2 --on-fail next $N -- false", "$H once --retries 2 --on-fail next $N -- true"},
      {"$L once --every year $N -- true", "$H once --every year $N -- true"},
      {"$L kv put $N 7", "$H kv get $N; $H kv add $N 1; $H kv get $N"}};
  int number = 0;
  for (const auto& [earlier, recorded] : kEarlierAndRecorded) {
    SCOPED_TRACE(earlier + "; " + recorded);
    const auto end =
        run("N=$N." + std::to_string(++number) + "; rm -f $F.h; " + earlier + "; " + recorded + "; $C $F.h");
    EXPECT_EQ(end.code, 2) << end.out << end.err;
    EXPECT_THAT(end.out, HasSubstr("--assume empty-start"));
    EXPECT_EQ(run("$C --assume empty-start $F.h").code, 1);
  }
}

TEST_F(RecordedHistory, IsAViolationIfEarlierStateReturnsAfterItWasReplaced) {
  const auto end =
      run("$L status $N --set failed; $H status $N; $H status $N --set done; $H status $N; "
          "old=$(head -n 1 $F.h | grep -o '\"ret\".*'); sed -i \"3s/\\\"ret\\\".*/$old/\" $F.h; $C $F.h");
  EXPECT_EQ(end.code, 1) << end.out << end.err;
  EXPECT_THAT(end.out,
              testing::ContainsRegex("line 3: client [12]'s status_get, sent at [0-9]{1,2}\\.[0-9]{6}s"));
  EXPECT_THAT(end.out, testing::Not(testing::ContainsRegex("client [0-9]{3}")));
}

TEST_F(RecordedHistory, IsAViolationIfAKeyChangesWithoutAWrite) {
  EXPECT_EQ(run("$L kv put $N blue; $H kv get $N; $L kv put $N red; $H kv get $N; $C $F.h").code, 1);
}

TEST_F(RecordedHistory, DoesNotLetAnOlderClientExcuseAPendingRecord) {
  const auto end = run(R"($H status $N.old >$F.out; $H status $N >$F.out
    sed -i -e '1s/"session": 0, "level": 1, //' -e '2s/"state": null/"state": "pending", "revision": 9/' $F.h
    grep -c level $F.h; $C --assume empty-start $F.h)");
  EXPECT_THAT(end.out, testing::StartsWith("1\nnot linearizable"));
}

// The waiter is granted the lock while it is stopped, and never reads the reply.
TEST_F(RecordedHistory, HasTheCallOfAKilledClient) {
  const auto end =
      run("t=$($H acquire $N); $H acquire $N & until $L status $N -o json | grep -q '\"waiters\": *1'; do "
          "sleep 0.02; "
          "done; kill -STOP $!; $H release $N --token $t; $H status $N; kill -KILL $!; $C --assume "
          "empty-start $F.h");
  EXPECT_EQ(end.code, 0) << end.out << end.err;
  EXPECT_THAT(read("h"), testing::ContainsRegex(R"("op": "acquire"[^}]*\}[^}]*"end": null)"));
}

TEST_F(RecordedHistory, HasOneLineForACallThatWasAnswered) {
  const auto end =
      run("$H once $N -- seq 1000 >$F.out; $H once $N -- true >$F.out; $H status $N.x --set done >$F.out; "
          "grep -v expire $F.h | grep -c '\"end\": null'; grep -c '\"op\": \"once\"' $F.h; $C $F.h");
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_THAT(end.out, testing::StartsWith("0\n2\n"));
}

TEST_F(RecordedHistory, DoesNotEndInSpacesAfterACallWithoutEffect) {
  const auto end = run("t=$($L acquire $N); $H status $N; $H acquire -w 200ms $N; $L release $N --token $t");
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_THAT(read("h"), testing::EndsWith("\n"));
}

TEST_F(RecordedHistory, OfSeveralClientsIsCheckedAsOne) {
  const auto alone =
      run("$H status $N --set failed; $L --history $F.g status $N --set done; $H status $N; $C $F.h $F.g");
  EXPECT_EQ(alone.code, 1);
  EXPECT_THAT(alone.out, HasSubstr("--merge"));
  EXPECT_EQ(run("touch $F.empty; $C --merge $F.h $F.g $F.empty $F.g").code, 0);
  const auto edited = run("sed -i s/done/lost/ $F.g; $C --merge $F.h $F.g");
  EXPECT_EQ(edited.code, 1);
  EXPECT_THAT(edited.out, HasSubstr(".h:2: client"));
}

TEST_F(RecordedHistory, DoesNotLetAPlainLockExcuseTheResultOfAJob) {
  const auto end =
      run(R"($H once --every year $N -- sh -c 'exit 3'; $H run $N -- true; $H once --every year $N -- true
    sed -i -E '/"outcome": "failed"/{s/"failed"/"done"/; s/"code": 3/"code": 0/; s/"revision": [0-9]+/"revision": 0/}' $F.h
    $C $F.h)");
  EXPECT_EQ(end.code, 1) << end.out;
  EXPECT_THAT(end.out, HasSubstr("that no run of it had"));
}

}  // namespace
