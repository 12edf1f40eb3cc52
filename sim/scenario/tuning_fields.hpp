// The keys `cluster.tuning`, `cluster.limits` and `cluster.start`. One table decides how they are read, which
// values a swarm draws, and how a drawn value is written back.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// Reads the three keys from the object `cluster`.
void read_tunings(const Field& cluster, Scenario& scenario);

// Varies Raft's timeouts and batches, gives a few other keys an extreme value, and sometimes adds an idle
// period. Those other keys keep a value that the scenario has set.
void draw_tunings(Scenario& scenario, std::uint64_t seed);

struct ChangedTuning {
  std::string section;  // "tuning", "limits" or "start"
  std::string key;
  std::int64_t value;
  bool is_duration;  // The value is in nanoseconds.
};
// Returns the keys that differ from their defaults.
std::vector<ChangedTuning> changed_tunings(Scenario scenario);

namespace syntax {
// `section` is "tuning", "limits" or "start".
Type tuning_type(std::string_view section);
}  // namespace syntax

}  // namespace sim
