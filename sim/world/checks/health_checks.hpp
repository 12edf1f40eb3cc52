// Compares the health that each server reports with what the simulator knows of the machines, disks and
// links.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/world/checks/progress.hpp"
#include "sim/world/cluster/deployment.hpp"

namespace sim {

// A server needs time to notice a change, so a wrong report is a violation only if it lasts.
class HealthChecks {
 public:
  // `trip` is the longest time that a message or a disk write takes without faults.
  HealthChecks(const Scenario& scenario, const Deployment& deployment, Duration trip);

  bool is_due(Time now) const { return now >= next_; }
  std::optional<Violation> check(Time now, const StablePeriod& period);

 private:
  struct Error {
    const char* kind;  // false_alarm or missed_alarm
    std::string what;  // The time counts for as long as this text stays the same.
    Duration allowed;
  };
  struct Sighting {
    Time since;
    unsigned times = 0;
  };

  bool is_running(Place place) const;
  bool are_linked(Place place, raft::NodeId member) const;
  bool may_have_leader(const Server& server) const;
  bool may_be_full(Place place) const;
  bool may_any_be_full() const;
  void find_missed_alarms(const Server& server, lock::Cause cause, std::vector<Error>& errors) const;
  void find_false_alarms(const Server& server, lock::Cause cause, std::vector<Error>& errors) const;
  void judge_spare_servers(const Server& leader, std::vector<Error>& errors) const;

  const Scenario& scenario_;
  const Deployment& deployment_;
  Duration to_notice_;   // that a server or a link has failed
  Duration to_recover_;  // from a failure, or to call a write stalled
  Time next_{0};
  StablePeriod period_;
  std::map<std::string, Sighting> sightings_;
  std::map<Place, std::uint64_t> earlier_full_hits_;  // DiskTrouble::hits when the disk last had space
};

}  // namespace sim
