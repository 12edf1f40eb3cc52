// Decides for how long a run waits for its command lines, and finds those that can never finish.
//
// A line that is not stuck takes a step, or lets another line take one, within the longest sleep, wait or
// lease of the scenario. So no fixed time limits the run.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/client/agent.hpp"
#include "sim/engine/violation.hpp"
#include "sim/world/faults/faults.hpp"

namespace sim {

class ScriptEndings {
 public:
  using Agents = std::vector<std::unique_ptr<Agent>>;

  // The arguments must outlive this object.
  ScriptEndings(const Scenario& scenario, const Agents& agents, ScriptTally& scripts, const Faults& faults);

  // These return true while a phase of the run must continue, and are called in this order. The timeline
  // waits for the lines that start once.
  bool prolongs_timeline(Time now) const;
  // The faults have ceased, and recurring lines start until the holders that have died are replaced.
  bool awaits_successors(Time now);
  // Since that time, no line has started again.
  bool may_go_on(Time since, Time now) const;

  // Requires that the run is over. `reaches_cluster` says whether a client's requests can be served.
  std::optional<Violation> find_stuck(const std::function<bool(Place)>& reaches_cluster) const;

 private:
  const Script* script_of(const Agent& agent) const;
  std::string obstacle_of(const ScriptTally::Unfinished& line, bool reaches_cluster) const;
  std::string holder_text(const std::string& name) const;

  const Scenario& scenario_;
  const Agents& agents_;
  ScriptTally& scripts_;
  const Faults& faults_;
  Duration silence_max_;
  std::optional<Time> faults_ceased_;
};

}  // namespace sim
