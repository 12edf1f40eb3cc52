// A nested lockctl that names another cluster inherits nothing from the enclosing one.
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>

#include "tests/cli/lockctl_world.hpp"
#include "tests/net/loopback.hpp"

namespace {

using testing::HasSubstr;

class NestedClusters : public testing::Test {
 protected:
  NestedClusters() {
    std::ofstream(directory_ + "/outer.toml") << "endpoints = '" << world::endpoints() << "'\nns = 'outer'\n";
    std::ofstream(directory_ + "/other.toml") << "endpoints = '" << other_ << "'\n";
    std::ofstream(directory_ + "/team.toml") << "endpoints = '" << world::endpoints() << "'\nns = 'team'\n";
  }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  // It is not below world::folder(), where the shared local cluster would conflict with a file.
  static std::string make_directory() {
    auto pattern = (std::filesystem::temp_directory_path() / "lockctl-nested-XXXXXX").string();
    return ::mkdtemp(pattern.data());
  }
  // $SHOW prints what a command under lockctl has got.
  world::Outcome shell(const std::string& script) const {
    return world::Running({"sh", "-c", script},
                          {{"L", world::lockctl()},
                           {"N", name_},
                           {"OTHER", other_},
                           {"LOCKD_ENDPOINTS", ""},
                           {"LOCKD_TIMEOUT", "50s"},
                           {"OUTER", world::endpoints()},
                           {"SHOW", "echo $LOCKD_ENDPOINTS ns=$LOCKD_NS ${LOCKD_HELD%%=*} key=$LOCKD_KEY"}},
                          directory_)
        .wait();
  }

  const std::string name_ = world::fresh_name(), directory_ = make_directory();
  const std::string other_ = testing_net::own_loopback_address() + ":7141";
  const world::Running server_{
      {LOCKD_BINARY_DIR "/lockd", "--data", "data", "--members", other_, "--listen", other_}, {}, directory_};
};

TEST_F(NestedClusters, EveryWayToNameAClusterOutranksTheInheritedOne) {
  for (const std::string inner :
       {"$L --config other.toml", "$L --endpoints $OTHER --ns ''", "env LOCKCTL_CONFIG=other.toml $L",
        "env LOCKD_ENDPOINTS=$OTHER $L --ns ''"}) {
    const auto end = shell("$L --config outer.toml run $N -- " + inner + " run inner -c \"$SHOW\"");
    EXPECT_EQ(end.out, other_ + " ns= inner key=\n") << inner << end.err;
  }
}

TEST_F(NestedClusters, OtherEndpointsUnderANamespaceMustStateTheirOwn) {
  for (const std::string inner : {"$L --endpoints $OTHER", "env LOCKD_ENDPOINTS=$OTHER LOCKD_NS=outer $L"}) {
    const auto end = shell("$L --config outer.toml run $N -- " + inner + " run inner -- true");
    EXPECT_EQ(end.code, 125) << inner;
    EXPECT_THAT(end.err, HasSubstr("add --ns outer"));
  }
}

TEST_F(NestedClusters, CredentialsStayWithTheirClusterUnlessTheCallSetsItsOwn) {
  const std::string outer = "LOCKD_CA=none LOCKD_KEY=outer.key $L --endpoints $OUTER run $N -- ";
  const std::string inner = " run inner -c \"$SHOW\"";
  EXPECT_EQ(shell(outer + "$L --endpoints $OTHER" + inner).out, other_ + " ns= inner key=\n");
  EXPECT_EQ(shell(outer + "env LOCKD_KEY=own.key $L --endpoints $OTHER" + inner).out,
            other_ + " ns= inner key=own.key\n");
  EXPECT_EQ(shell(outer + "env LOCKD_ENDPOINTS=$OTHER LOCKD_KEY=outer.key $L" + inner).out,
            other_ + " ns= inner key=outer.key\n");
}

TEST_F(NestedClusters, AReturnToTheOuterClusterFindsItsHolds) {
  const auto end = shell(
      "$L --endpoints $OUTER run $N -- $L --endpoints $OTHER run inner -- $L --endpoints $OUTER check $N");
  EXPECT_EQ(end.code, 0) << end.err;
}

TEST_F(NestedClusters, AFenceKnowsOfTheLocksOfAcquire) {
  for (const std::string acquire :
       {"export LOCKD_TOKEN=$($L acquire -t 1m $N.a)", "$L acquire $N.b >/dev/null"}) {
    const auto end = shell("export LOCKD_ENDPOINTS=$OUTER; " + acquire +
                           "; $L run $N -- $L fence ./token -- true; exit $?");
    EXPECT_EQ(end.code, 125) << acquire;
    EXPECT_THAT(end.err, HasSubstr("under several locks"));
  }
}

TEST_F(NestedClusters, TheUsersOwnNamespaceAppliesToBoth) {
  const auto end =
      shell("LOCKD_NS=mine $L --endpoints $OUTER run $N -- $L --endpoints $OTHER run inner -c \"$SHOW\"");
  EXPECT_EQ(end.out, other_ + " ns=mine inner key=\n") << end.err;
}

TEST_F(NestedClusters, AFileOnTheCommandLineOutranksTheVariablesOfAnotherCluster) {
  const auto end = shell("LOCKD_ENDPOINTS=$OUTER $L --config other.toml run inner -c \"$SHOW\"");
  EXPECT_EQ(end.out, other_ + " ns= inner key=\n") << end.err;
}

TEST_F(NestedClusters, AnotherFileForTheSameClusterKeepsTheHoldsAndBringsItsNamespace) {
  const auto end = shell(
      "$L --config outer.toml run $N -- $L --config team.toml run "
      "inner -c \"$SHOW\"");
  EXPECT_THAT(end.out, HasSubstr(" ns=team " + name_ + " ")) << end.err;
}

TEST_F(NestedClusters, AFenceUnderSeveralLocksNeedsTheNameOfOne) {
  for (const std::string cluster : {"$OUTER", "$OTHER"}) {
    const auto nested =
        "$L --endpoints $OUTER run $N -- sh -c 'echo $LOCKD_TOKEN; exec \"$@\"' - $L --endpoints " + cluster +
        " run $N.inner -- $L fence ./token ";
    const auto ambiguous = shell(nested + "-- true");
    EXPECT_EQ(ambiguous.code, 125);
    EXPECT_THAT(ambiguous.err, HasSubstr("with --lock"));
    const auto named = shell(nested + "--lock $N -- true");
    EXPECT_EQ(named.code, 0) << named.err;
    EXPECT_EQ(world::read_file(directory_ + "/token"), named.out);
  }
  EXPECT_EQ(shell("$L --endpoints $OUTER run $N,$N.b -- $L run $N -- $L fence ./token -- true").code, 0);
}

}  // namespace
