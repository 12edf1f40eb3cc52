// Makes the mistakes of an operator that a server must notice, and checks the servers' reactions.
// scenarios/faults.md describes them.
#pragma once

#include <map>
#include <optional>

#include "sim/world/simulated_cluster.hpp"

namespace sim {

class OperatorMistakes : ServerObserver {
 public:
  OperatorMistakes(RunContext& run, Deployment& deployment, SimulatedCluster& cluster)
      : run_(run), deployment_(deployment), cluster_(cluster) {}

  // See Stage.
  bool begin(Mistake::How how, Place place);
  bool end(Mistake::How how, Place place);
  // Call it after each event.
  void check();

 private:
  struct Clone {
    Place original;
    Place place;
    Time reachable_since;
    std::optional<lock::Token> last_token = {};  // The original had issued this when it had to stop granting.
  };
  struct TestCopy {
    Place place;
    startup::Settings settings;
    Time started;
    bool has_noticed = false;
  };
  struct Copy {
    node::Config config;
    Recovered data;
  };
  struct OldCopy {
    Place place;
    base::ClusterId cluster;
    raft::Index last_index;
    Place leader;
    raft::Term term;
    Time started;
    // A heartbeat has shown that the copy lacks acknowledged entries, and the server has noticed that.
    std::optional<Time> contradicted = {};
    bool has_noticed = false;
  };

  bool start_clone(Place original);
  std::optional<Place> choose_vacant();
  bool is_undisturbed() const;
  bool start_test_copy(Place original);
  bool restore_one(Place place);
  bool start_foreign(Place place);
  bool put_copy_back(Place place, Copy copy);
  void check_clone();
  void check_test_copy();
  void end_test_copy();
  void check_old_copy();
  void end_old_copy();
  void fail(const std::string& what) { run_.status.fail({"raft_invariants", what}); }

  // These observe the clone and the copies.
  void noted(Place server, host::GroupId group, const node::Note& note) override;
  void sent(Place from, host::NodeId to, const std::string& frame) override;
  void received(Place at, host::NodeId from, const wire::Frame& frame, Time sent) override;
  void received_request(Place, ConnectionNumber, const wire::Frame&, const lock::Identity&) override {}
  void sent_reply(Place, ConnectionNumber, const std::string&) override {}

  RunContext& run_;
  Deployment& deployment_;
  SimulatedCluster& cluster_;
  std::optional<Clone> clone_;
  std::optional<TestCopy> test_copy_;
  std::map<Place, Copy> copies_;  // These will be put back.
  std::optional<OldCopy> old_copy_;
};

}  // namespace sim
