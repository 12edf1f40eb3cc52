// A failing run examined for people: made small where there is time, played again and recorded, and held
// against runs that pass.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/check/linearizability.hpp"
#include "sim/explain/fault_bands.hpp"
#include "sim/explain/passing_runs.hpp"
#include "sim/shrink/shrink.hpp"
#include "sim/world/record/run_record.hpp"

namespace sim {

struct Examined {
  Scenario scenario;  // as it was played
  std::string text;   // of its file: `raftsim replay` of it fails so
  Violation violation;
  std::optional<Shrunk> shrunk;  // nothing: the run is the one that failed first
  RunRecord record;
  std::vector<FaultBand> faults;
  std::string name;  // of the lock in question, where it is one
  // What clients did on it, or on all names; and which of it can't all be true.
  check::History operations;
  std::optional<check::NotLinearizable> conflict;
  // Where no answer shows it: what a client counts on, though the servers have ended it.
  std::optional<RecordedHold> outlived;
  // When it went wrong, as far as that is known: what is recorded lies around it.
  Time first{0};
  Time last{0};
  std::vector<PassingRun> passing;
};

// `text`: of a sound scenario; `seed` counts where it has no schedule. An error where the run doesn't fail.
// Runs in this process: whoever calls it is ready for its death.
base::Result<Examined> examine(const std::string& text, std::uint64_t seed, const ShrinkOptions& options);
// The run as it is; `swarm`: the seed played a part of its scenario.
base::Result<Examined> examine_as_it_is(const std::string& text, std::uint64_t seed, bool swarm);

}  // namespace sim
