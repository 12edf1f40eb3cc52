// Checks that a simulated cluster makes progress, reports it if it cannot, and converges at its end.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/world/checks/convergence.hpp"
#include "sim/world/checks/health_checks.hpp"
#include "sim/world/checks/progress.hpp"
#include "sim/world/cluster/deployment.hpp"

namespace sim {

// Returns the longest time that a message or a disk write takes without faults.
Duration longest_step(const Scenario& scenario);

// Reports violations to the run's status.
class LivenessChecks {
 public:
  // `on_calm` is called when disk errors must cease.
  LivenessChecks(RunContext& run, Deployment& deployment, Faults& faults, std::function<void()> on_calm);

  // Runs after every event; most calls return at once.
  void check_progress();
  // Handles EventKind::phase. Returns whether the run is over.
  bool on_phase() { return convergence_.on_phase(); }
  // Runs when the run is over.
  void check_convergence();
  std::optional<std::string> lack_of_input() const { return convergence_.lack_of_input(); }

  // Returns true if nothing keeps that server from serving a request.
  bool must_serve(Place server) const;

 private:
  void check_finished();
  bool has_majority() const;
  // Returns the servers that Raft guarantees to make progress (connected_core), if there are any.
  std::vector<Place> core() const;
  // Returns true if a fault slows the cluster down, or confuses its clients.
  bool is_impaired() const;
  StablePeriod stable_period() const;
  // Describes the work that the servers have not finished, one line each.
  std::vector<std::string> unfinished_work();
  void check_safe_stop();

  RunContext& run_;
  const Deployment& deployment_;
  const Faults& faults_;
  Convergence convergence_;
  Progress progress_;
  HealthChecks health_;
  std::optional<raft::Index> final_index_;  // what was committed when the clients had finished
};

}  // namespace sim
