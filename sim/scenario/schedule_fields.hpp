// The schedule of a scenario that is one run, read from its file and written for one.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "sim/engine/random_streams.hpp"
#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// Above it a JSON number is no exact integer everywhere.
constexpr std::int64_t kSeedMax = std::int64_t{1} << 53;

// {"plain": true} or {"seed": N}, and with either `draws` and `flips`.
Schedule read_schedule(const Field& field);
// Refuses what could never count: streams that this scenario doesn't have, sites that a stream doesn't pass.
void check_schedule(const Field& field, const Scenario& scenario);
// Leaves out the same.
Schedule possible(Schedule schedule, const Scenario& scenario);
// What read_schedule() reads as the same.
nlohmann::ordered_json write_schedule(const Schedule& schedule);

namespace syntax {
Type schedule_type();
}  // namespace syntax

}  // namespace sim
