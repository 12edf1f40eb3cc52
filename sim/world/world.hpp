// Runs a scenario with one seed. This is the interface of sim/world.
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/client/key_history.hpp"
#include "sim/engine/coverage.hpp"
#include "sim/engine/random_streams.hpp"
#include "sim/engine/violation.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/faults/faults.hpp"
#include "sim/world/record/abstract_states.hpp"
#include "sim/world/record/run_record.hpp"

namespace sim {

struct RunResult {
  std::uint64_t seed = 0;
  std::optional<Violation> violation;
  std::optional<std::string> inconclusive;  // why the run proves nothing
  bool is_error = false;  // Its process was killed from outside, and `inconclusive` says how.
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
  Time simulated{0};
  std::uint64_t operations = 0;
  Coverage coverage;
  Figures figures;
  std::vector<State> states;  // the abstract states that servers were in, sorted
  std::string history;        // JSON lines
  KeyHistory keys;
  // The paths of the steps, workload entries and schedule entries that had no effect. Only a complete run
  // sets it.
  std::vector<std::string> idle;
  std::map<std::string, std::string> obstacles;  // the reason for each of these, except schedule entries
  // The steps that this seed of a swarm left out, named as in `idle`.
  std::vector<std::string> left_out;
  // The checks that had no input, and the steps that refer to an unused name.
  // Only a complete run without a violation sets it.
  std::vector<std::string> unjudged;
  std::string state;  // a description of the final state, if RunOptions::state is set
  bool picture_cut_short = false;
};

struct RunContext;
// Fills in the fields that simulated and real runs take from their context.
void summarize(const RunContext& run, RunResult& result);

// An event that must be identical in every run of the same seed.
struct SeenEvent {
  Time at;
  EventKind kind;
  Place actor;
  std::uint32_t detail;
  std::uint64_t id;
  std::uint64_t digest;  // of the run up to this event
  bool operator==(const SeenEvent&) const = default;
};

class Server;

// The pointers are optional outputs.
struct RunOptions {
  std::ostream* trace = nullptr;
  std::ostream* perfetto = nullptr;
  bool trace_messages = false;
  std::optional<Time> until;  // The run stops before any later event.
  std::vector<SeenEvent>* events = nullptr;
  Recording* recording = nullptr;
  std::vector<Deed>* deeds = nullptr;
  RunRecord* record = nullptr;
  bool state = false;
  std::function<void(Server&)> at_end = {};  // It gets each running server after the result is known.
};

// A scenario that is marked as a swarm is first varied by the seed. An exception from the core is a
// violation.
RunResult run_seed(const Scenario& scenario, std::uint64_t seed, const RunOptions& options = {});

}  // namespace sim
