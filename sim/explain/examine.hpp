// Prepares the explanation of a failing run: shrinks it if there is time, records it, and compares it with
// runs that pass.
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

// A whole run. Its record has the states and messages of the periods that matter most.
struct Overview {
  std::uint32_t machines = 0;
  std::uint32_t clients = 0;
  RunRecord record;
  std::vector<FaultBand> faults;
  check::History operations;
};

// Returns the client that made the call, or kNobody if the operator did.
Place client_of(const Overview& run, const check::Operation& operation);

struct Examined {
  Overview whole;
  Scenario scenario;  // as it was run
  std::string text;   // a file with which `raftsim replay` shows the same failure
  Violation violation;
  std::optional<Shrunk> shrunk;  // nullopt if this is the original run
  std::string name;              // of the affected lock, if there is one
  // The clients' operations on that lock, or on all names, and those of them that contradict each other.
  check::History operations;
  std::optional<check::NotLinearizable> conflict;
  // If no reply shows the violation, this is the hold that a client relied on after the servers ended it.
  std::optional<RecordedHold> outlived;
  // The time of the failure, as far as it is known.
  Time first{0};
  Time last{0};
  TimeRange around;  // the recorded time that leads up to the failure
  std::vector<PassingRun> passing;
};

// `text` must be a valid scenario; `seed` applies if it has no schedule. Returns an error if the run passes.
// The run happens in this process and may crash it.
base::Result<Examined> examine(const std::string& text, std::uint64_t seed, const ShrinkOptions& options);
// Returns whether the violation is a missed limit. A smaller run would miss it for other reasons.
bool is_missed_limit(const Violation& violation);
// Examines the run without shrinking it. `swarm` means that the seed selected a part of the scenario.
base::Result<Examined> examine_as_it_is(const std::string& text, std::uint64_t seed, bool swarm,
                                        const Switches& with = {});
// Records a run that need not fail. The arguments are those of examine_as_it_is().
base::Result<Overview> overview_of(const std::string& text, std::uint64_t seed, bool swarm,
                                   const Switches& with);

}  // namespace sim
