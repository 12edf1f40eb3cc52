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
#include "sim/world/checks/script_endings.hpp"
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
  // Returns false if the faults in force leave no voter that reaches a majority.
  std::function<bool()> has_majority;
};

class Convergence {
 public:
  using Agents = std::vector<std::unique_ptr<Agent>>;
  // What it is given lives as long as it does.
  Convergence(const Scenario& scenario, const Agents& agents, Surroundings& surroundings, Faults& faults,
              Surviving surviving);

  // Handles EventKind::phase. The timeline ends first, and then the faults that have a `for`. The clients
  // work for `calm`, and then they must finish. Returns true if the run is over, and otherwise schedules the
  // next phase.
  bool on_phase();

  bool has_begun() const { return since_.has_value(); }
  bool all_done() const;
  // Where convergence is asked for. Nothing: they did, or it can't be demanded.
  std::optional<Violation> judge() const;
  // Returns a command line that can never finish. Requires that judge() has found nothing.
  std::optional<Violation> find_stuck() const;
  // Returns why `converge_within` has had nothing to check, if a `heal` is missing.
  std::optional<std::string> lack_of_input() const;

 private:
  // Whether all have come to their end, or their time is up. Whoever is demanded has all of converge_within
  // from then on.
  bool is_over(Time now);
  void demand(Time now);
  bool clients_are_done() const;
  bool has_work_ended() const;
  bool reaches(Place client, const std::vector<Place>& core) const;
  void end_timeline(Time now);
  // Returns how long the clients must keep working, or nullopt if they must finish now.
  std::optional<Duration> time_to_work(Time now);

  const Scenario& scenario_;
  const Agents& agents_;
  Surroundings& surroundings_;
  Faults& faults_;
  Surviving surviving_;
  ScriptEndings scripts_;
  std::optional<Time> timeline_ended_;
  bool has_calmed_down_ = false;
  bool has_converged_ = false;
  std::optional<Time> since_;
  std::set<Place> demanded_;  // clients that must come to their end
  std::optional<Time> demanded_since_;
  std::optional<Time> done_since_;  // the clients; servers then have as long to come to rest
};

// Of a whole timeline.
std::optional<Violation> judge_availability(const Scenario& scenario, const Experience& experience);

}  // namespace sim
