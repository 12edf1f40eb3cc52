// The check `harm_explained`: every harm needs a cause in the record of disturbances.
//
// A harm has none if the client was undisturbed for long enough to prevent it. What others request, such as a
// break or a maximum hold time, is not reported as a harm.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "sim/engine/harm.hpp"
#include "sim/world/checks/disturbances.hpp"
#include "sim/world/checks/late_expiry.hpp"

namespace sim {

// Reports violations to the run's status.
class HarmChecks {
 public:
  HarmChecks(RunContext& run, Deployment& deployment, const Faults& faults);

  // Runs after every event; most calls return at once.
  void after_event(bool has_world_changed);
  // Adds the cause to each counted harm.
  void name_causes(Measured& measured) const;
  std::vector<std::string> wrong_clocks() const { return disturbances_.wrong_clocks(); }

 private:
  using Debts = std::map<std::pair<Place, std::string>, Time>;  // since when, by machine and harm

  Duration time_to_prevent(const Harm& harm, Time from, bool follows_disturbance) const;
  // Returns a time within the harm's in which the client could have prevented it.
  std::optional<std::pair<Time, Time>> missed_chance(const Harm& harm) const;
  std::string cause_of(const Harm& harm) const;
  void judge(const Harm& harm);
  void judge_debt(Debts& debts, Harm harm, Duration allowed);
  void look_at_clients(Debts& debts);
  void look_at_logs(Debts& debts);
  void look_at_expiries();
  bool has_been_calm(Duration time) const;

  RunContext& run_;
  Deployment& deployment_;
  const Faults& faults_;
  Duration trip_;
  Disturbances disturbances_;
  LateExpiry expiries_;
  Time last_fault_{0};  // when one was last in force
  Time next_survey_{0};
  Debts debts_;
  std::vector<Harm> kills_;
};

}  // namespace sim
