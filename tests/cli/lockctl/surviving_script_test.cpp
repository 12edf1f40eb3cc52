// Tests scripts that hold a lock with `acquire --while-pid` while their cluster is restored or recovered.
#include <csignal>
#include <gtest/gtest.h>
#include <optional>

#include "tests/cli/lockctl/script_fixture.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"

namespace {

class SurvivingScript : public ScriptFixture {
 protected:
  using Words = std::vector<std::string>;

  SurvivingScript() {
    create("prelude", "export LOCKD_ENDPOINTS=" + address_ + " COPY=" + copy_address_ + R"sh(
      set -e
      await() { until [ -e $F.$1 ]; do kill -0 $$; sleep 0.02; done; }
      step() { echo $$ >$F.$1; await $1.go; }
      hold() { $L acquire -n -t 1m --while-pid $$ --on-lost kill $N; }
      renewers() { grep -c " 00010000 .*@lockctl-renews/[0-9]*/$t/.*/$$\$" /proc/net/unix || true; }
      await_renewers() { until [ "$(renewers)" = $1 ]; do kill -0 $$; sleep 0.02; done; }
    )sh");
    serve(server_, {"--data", file_ + ".old", "--listen", address_, "--members", address_});
  }

  static void serve(std::optional<lockd_test::Program>& server, Words arguments) {
    server.emplace(std::move(arguments));
    EXPECT_TRUE(server->says("leader of term")) << server->output();
  }
  static void run_lockd(Words arguments) {
    lockd_test::Program program(std::move(arguments));
    EXPECT_EQ(program.exit_code(), 0) << program.output();
  }
  // The script writes the backup.
  void restore(std::optional<lockd_test::Program>& server, const std::string& address) const {
    server.reset();
    run_lockd({"restore", file_ + ".backup", "--data", file_ + ".new", "--listen", address, "--grant-after",
               "now"});
    serve(server, {"--data", file_ + ".new"});
  }
  // Calls `replace` between the two parts of a script, and returns the script's output.
  std::string run_around(const std::string& before, const std::function<void()>& replace,
                         const std::string& after) const {
    auto script = start(". $F.prelude; " + before + "; step ready; " + after);
    written_pid("ready");
    replace();
    create("ready.go");
    const auto end = script.wait();
    EXPECT_EQ(end.code, 0);
    EXPECT_EQ(end.err, "");
    return end.out;
  }
  std::string run_around_restore(const std::string& before, const std::string& after) {
    return run_around(
        before + back_up_, [&] { restore(server_, address_); }, after);
  }

  const std::string address_ = testing_net::own_loopback_address() + ":7431";
  const std::string copy_address_ = testing_net::own_loopback_address() + ":7432";
  const std::string back_up_ = "; $L -q backup $F.backup";
  const std::string release_ = "$L release $N --token $t; ";
  // Without --now, a release that may mean the entry of a job keeps the script's own.
  const std::string release_own_ = "$L release --now $N --token $t; ";
  const std::string release_before_job_ = "($L acquire -n -t 1m --token $t $N >/dev/null; step job; " +
                                          release_ + ") & await job; " + release_own_ +
                                          "touch $F.job.go; wait $!; await_renewers 0; echo alive";
  std::optional<lockd_test::Program> server_;
};

TEST_F(SurvivingScript, ReacquiresItsLockAfterARestore) {
  EXPECT_EQ(run_around_restore("t=$(hold)", "$L run -n $N -- echo nested; " + release_), "nested\n");
}

TEST_F(SurvivingScript, ReacquiresItsLockAfterARecovery) {
  const auto recover = [&] {
    server_.reset();
    run_lockd({"recover", "--data", file_ + ".old", "--yes", "--grant-after", "now"});
    serve(server_, {"--data", file_ + ".old"});
  };
  EXPECT_EQ(run_around("t=$(hold)", recover, "$L run -n $N -- echo nested; " + release_), "nested\n");
}

TEST_F(SurvivingScript, ReleasesNestedEntriesWithoutALoss) {
  EXPECT_EQ(run_around_restore("t=$(hold); t=$(hold)", release_ + release_ + "await_renewers 0; echo alive"),
            "alive\n");
}

TEST_F(SurvivingScript, ReleasesItsOwnEntryAndNotThatOfItsJob) {
  EXPECT_EQ(run_around_restore("t=$(hold)", release_before_job_), "alive\n");
}

TEST_F(SurvivingScript, AJobReleasesTheEntryThatItsExitedHelperAcquired) {
  const auto inner =
      "($L acquire -n -t 1m --token $t $N >/dev/null; step job; " + release_ + ") & await job; ";
  EXPECT_EQ(
      run_around_restore("( (hold >$F.token; true); t=$(cat $F.token)",
                         inner + release_own_ + "touch $F.job.go; wait $!; await_renewers 0 ); echo alive"),
      "alive\n");
}

TEST_F(SurvivingScript, KeepsItsRenewersIfItReleasesInARestoredCopy) {
  std::optional<lockd_test::Program> copy;
  const auto in_copy = "LOCKD_ENDPOINTS=$COPY " + release_;
  EXPECT_EQ(run_around(
                "t=$(hold); t=$(hold)" + back_up_, [&] { restore(copy, copy_address_); },
                in_copy + in_copy + "renewers; " + release_ + release_),
            "2\n");
}

TEST_F(SurvivingScript, DoesNotReacquireItsLockInARestoredCopy) {
  std::optional<lockd_test::Program> copy;
  EXPECT_EQ(run_around(
                "t=$(hold)" + back_up_, [&] { restore(copy, copy_address_); },
                "LOCKD_ENDPOINTS=$COPY $L run -n $N -- echo entered 2>/dev/null || echo $?"),
            "124\n");
}

TEST_F(SurvivingScript, DoesNotReacquireTheOriginalOfALockThatItHoldsInARestoredCopy) {
  std::optional<lockd_test::Program> copy;
  EXPECT_EQ(run_around(
                "t=$($L acquire -n -t 1m $N)" + back_up_, [&] { restore(copy, copy_address_); },
                "LOCKD_ENDPOINTS=$COPY $L acquire -n --token $t --while-pid $$ $N >/dev/null; "
                "$L run -n $N -- echo entered 2>/dev/null || echo $?"),
            "124\n");
}

TEST_F(SurvivingScript, IsToldOfALossAfterItsReleaseInARestoredCopy) {
  std::optional<lockd_test::Program> copy;
  EXPECT_EQ(run_around(
                "exec 2>$F.loss; t=$($L acquire -n -t 9s --on-lost warn --while-pid $$ $N)" + back_up_,
                [&] { restore(copy, copy_address_); },
                "$L -q break $N --token $t --reason test --now >/dev/null; LOCKD_ENDPOINTS=$COPY " +
                    release_ + "await_renewers 0; grep -c 'was lost' $F.loss || true"),
            "1\n");
}

}  // namespace
