// Runs a scenario against lockd processes on this machine. The clients, their history, the object store and
// the timeline are those of the simulator, driven by the real clock.
#pragma once

#include <csignal>
#include <iosfwd>
#include <string>

#include "sim/real/copies.hpp"
#include "sim/real/servers.hpp"
#include "sim/world/world.hpp"

namespace real {

struct Options {
  Programs programs;
  bool skewed = false;  // whether lockd's clocks can be set
  std::string folder;   // for everything that the servers write
  std::ostream* trace = nullptr;
  const volatile std::sig_atomic_t* interrupted = nullptr;  // The run ends when this is not 0.
  UserProgram program = {};                                 // It runs on each external client.
};

struct RealResult {
  sim::RunResult outcome;
  std::string failure = {};  // After a violation, this is a scenario with the faults that the run has had.
};

// The result is an error if a fault has not held. Throws if the machine refuses a port, a process or a file.
RealResult run_seed(const sim::Scenario& scenario, std::uint64_t seed, const Options& options);

}  // namespace real
