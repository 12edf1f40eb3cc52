// Judges the work of the copies of the user's program, and explains a failure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/real/fault_report.hpp"
#include "sim/world/cluster/run_context.hpp"

namespace real {

class CopyChecks {
 public:
  // `has_own_check` means that the user's --check decides whether an overlap has done harm.
  CopyChecks(sim::RunContext& run, const sim::ScriptTally& scripts, const std::string& folder,
             bool has_own_check);

  // Returns the value of RAFTSIM_CALLS.
  const std::string& log_path() const { return log_.path(); }
  // The run's time begins at that instant.
  void start(base::Instant origin) { origin_ = origin; }
  // Reads what lockctl has reported.
  void update();
  void on_copy_end(sim::Place place, const std::string& how);
  // Fails the run for an overlap, or for a lock that nothing will release. Call it regularly, and with
  // `is_final` at the end.
  void check(bool has_faults, bool is_final = false);

  // Includes the work of command lines.
  std::vector<sim::WorkOverlap> overlaps() const;
  bool has_calls() const { return !work_.calls().empty(); }
  std::vector<sim::WorkSpan> work() const { return work_.spans(); }
  // Adds the story of the run to its violation.
  void explain(sim::Violation& violation, const std::vector<sim::Deed>& faults,
               const std::vector<LostLease>& leases) const;

 private:
  sim::Time now() const;
  void check_left_holds();

  sim::RunContext& run_;
  const sim::ScriptTally& scripts_;
  bool has_own_check_;
  base::Instant origin_;
  CallLog log_;
  CopyWork work_;
  std::vector<CopyEnd> ends_;
  std::optional<LeftHold> left_;
  sim::Time last_fault_{0}, next_check_{0};
};

}  // namespace real
