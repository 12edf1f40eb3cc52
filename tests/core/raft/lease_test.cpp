// A lease depends on what the voters promise, not on the leader's own setting.
#include <gtest/gtest.h>

#include "tests/core/raft/cluster.hpp"

namespace raft_test {
namespace {

// This happens in a rolling change of --election-min that has reached the leader.
Cluster with_a_patient_leader() {
  return Cluster({{1}, {1}, {1}}, 1, [](raft::Config config) {
    if (config.self == raft::NodeId(1)) {
      config.tuning.election_min = 5s;
      config.tuning.election_max = 10s;
    }
    return config;
  });
}

TEST(Lease, EndsWhenTheVotersMayElectAnother) {
  auto cluster = with_a_patient_leader();
  cluster.elect(1);
  cluster.read(1, raft::ReadBy::lease);  // From now on the leader requests promises.
  cluster.run(100ms);
  const auto by_lease = [&] { return cluster.raft(1).counters().reads_by_lease; };
  cluster.tick(1);
  cluster.communicate();
  cluster.read(1, raft::ReadBy::lease);
  EXPECT_EQ(by_lease(), 1u);
  cluster.pass(400ms);
  cluster.read(1, raft::ReadBy::lease);
  EXPECT_EQ(by_lease(), 1u) << "the others promised 300 ms";
}

}  // namespace
}  // namespace raft_test
