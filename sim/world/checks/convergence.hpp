// The end of a run: who must come to an end once the faults are over, from when on, and whether they did. The
// same in a simulated world and among real servers.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/client/agent.hpp"
#include "sim/engine/violation.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/faults/faults.hpp"

namespace sim {

// What it asks of its world.
struct Surviving {
  std::function<std::vector<Place>()> core;           // liveness.hpp; empty: none
  std::function<bool(Place from, Place to)> carries;  // a link
  std::function<bool(Place)> is_stopped;              // for now, or for ever
  // What servers still owe though the clients are done, a line each.
  std::function<std::vector<std::string>()> unsettled;
  std::function<void(const std::string&)> tell;
  std::function<void()> on_calm;     // Disk errors must cease.
  std::function<bool()> can_decide;  // where no majority is left to stop is right
};

class Convergence {
 public:
  using Agents = std::vector<std::unique_ptr<Agent>>;
  // What it is given lives as long as it does.
  Convergence(const Scenario& scenario, const Agents& agents, Surroundings& surroundings, Faults& faults,
              Surviving surviving);

  // Handles EventKind::phase. The timeline ends first, the clients then work for `calm`, and then they must
  // finish. Returns true if the run is over, and otherwise schedules the next phase.
  bool on_phase();

  bool has_begun() const { return since_.has_value(); }
  bool all_done() const;
  // Where convergence is asked for. Nothing: they did, or it can't be demanded.
  std::optional<Violation> judge() const;
  // Returns why `converge_within` has had nothing to check, if a `heal` is missing.
  std::optional<std::string> lack_of_input() const;

 private:
  // Whether all have come to their end, or their time is up. Whoever is demanded has all of converge_within
  // from then on.
  bool is_over(Time now);
  void demand(Time now);
  bool clients_are_done() const;
  bool has_work_ended() const;
  void end_timeline();

  const Scenario& scenario_;
  const Agents& agents_;
  Surroundings& surroundings_;
  Faults& faults_;
  Surviving surviving_;
  bool has_timeline_ended_ = false;
  std::optional<Time> since_;
  std::set<Place> demanded_;  // clients that must come to their end
  std::optional<Time> demanded_since_;
  std::optional<Time> done_since_;  // the clients; servers then have as long to come to rest
};

// Of a whole timeline.
std::optional<Violation> judge_availability(const Scenario& scenario, const Experience& experience);

}  // namespace sim
