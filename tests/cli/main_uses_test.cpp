// The README's uses with real processes. These are the only such tests that `./dev test` runs.
#include "tests/cli/lockctl/local_cluster.hpp"

namespace dev_cluster_test {
namespace {

using testing::HasSubstr;

using MainUse = LocalCluster;

TEST_F(MainUse, AScriptAcquiresALockWritesAStatusAndReleases) {
  EXPECT_EQ(does("project", R"sh(
    lockctl -q dev up --dir . --servers 1 >/dev/null
    token=$(lockctl acquire deploy)
    lockctl -q run -n deploy -- echo overlap || echo "busy $?"
    lockctl -q status deploy --set done --token "$token" >/dev/null
    lockctl -q release deploy --token "$token"
    lockctl -o json status deploy | jq -c '[.holder, .record.state]'
    lockctl -q run -n deploy -- sh -c 'test "$LOCKD_TOKEN" -gt "$0" && echo free' "$token")sh"),
            "busy 124\n[null,\"done\"]\nfree\n");
}

TEST_F(MainUse, ALocalClusterKeepsALockWhenItsLeaderDies) {
  EXPECT_EQ(does("project", R"sh(
    leader() { lockctl -o json health 2>/dev/null | jq 'select(.role == "leader") | .node'; }
    lockctl -q dev up --dir . --servers 3 >/dev/null
    token=$(lockctl acquire -t 1h deploy)
    first=$(leader)
    lockctl -q dev kill leader
    lockctl -q check deploy --token "$token" >/dev/null && echo held
    test "$(leader)" -ne "$first" && echo replaced
    lockctl -q run -n deploy -- echo overlap || echo "busy $?")sh"),
            "held\nreplaced\nbusy 124\n");
}

// The first uploader and its lockctl die while nine other clients wait.
TEST_F(MainUse, OneOfTenClientsUploadsAndADeadUploaderIsReplaced) {
  EXPECT_EQ(does("project", R"sh(
    shows() { lockctl -o json status upload | jq -e "$1" >/dev/null; }
    lockctl -q dev up --dir . --servers 5 >/dev/null
    mkfifo started never
    lockctl -q once --ttl 9s --keep 3s upload -- sh -c 'echo $$ >started; read line <never' &
    first=$!
    read -r uploader <started
    for client in 2 3 4 5 6 7 8 9 10; do
      lockctl -q once --keep 3s upload -- sh -c 'echo upload >>uploads; echo uploaded' >"result$client" &
      clients="${clients:-} $!"
    done
    until shows '.waiters == 9'; do sleep 0.05; done
    kill -KILL "$first" "$uploader"
    for client in $clients; do wait "$client"; done
    cat uploads
    cat result* | uniq -c | xargs
    until shows '.record == null'; do sleep 0.05; done
    lockctl -q once upload -- echo again)sh"),
            "upload\n9 uploaded\nagain\n");
}

TEST_F(MainUse, TheVersionSaysIfAProgramIsNotOptimized) {
  for (const std::string program : {"lockd", "lockctl", "raftsim"})
    EXPECT_EQ(does("project", program + " --version"), program + " " LOCKD_VERSION + world::kVersionSuffix);
}

TEST_F(MainUse, AScenarioPassesOrFailsInCi) {
  const auto output = does("project", R"sh(
    raftsim init >/dev/null
    raftsim run scenario.json --seeds 1 --junit junit.xml
    grep -c '<testcase' junit.xml
    raftsim run scenario.json --seeds 1 --vary 'workload[0].ttl=15s' || echo "exit code $?")sh");
  EXPECT_THAT(output, testing::AllOf(HasSubstr("pass"), HasSubstr("\n1\n"), HasSubstr("exit code 1\n")));
}

}  // namespace
}  // namespace dev_cluster_test
