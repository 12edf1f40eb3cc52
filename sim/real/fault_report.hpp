// Tells the story of a failed run of the user's program: its faults, calls and work on one timeline.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/real/copy_work.hpp"
#include "sim/world/faults/faults.hpp"

namespace real {

struct LostLease {
  sim::Place client;
  std::string name;
  sim::Time granted, lost;
};

struct CopyEnd {
  sim::Place place;
  sim::Time at;
  std::string how;  // continues the client's name
};

struct RunStory {
  const sim::Scenario& scenario;
  const std::vector<sim::Deed>& faults;
  const std::vector<LostLease>& leases;
  const std::vector<CopyCall>& calls;
  const std::vector<CopyEnd>& ends;
  std::vector<sim::WorkSpan> work;
  // The story begins with the last call of each of these clients before their moment, and leaves out the
  // other clients. Without any, it has the last events of all.
  std::vector<sim::Moment> focus = {};
  sim::Time until = sim::Time::max();
};

// Returns a limited number of lines, in the order of time.
std::vector<std::string> tell(const RunStory& story);

// Returns text such as "pause client 1 from 2s to 7s".
std::string fault_text(const sim::Scenario& scenario, const sim::Deed& fault);
// Returns the time in whole milliseconds, with a unit.
std::string rounded_time(sim::Duration time);

}  // namespace real
