// Runs several real runs at once, each in a process of its own. They mostly sleep.
#pragma once

#include <cstddef>
#include <functional>

#include "sim/campaign/child_processes.hpp"
#include "sim/real/world.hpp"

namespace raftsim {

struct SideBySide {
  std::size_t count;
  // With 0, another run starts only while the processors are half idle, so that the timing of all stays true.
  unsigned jobs;
  std::function<real::RealResult(std::size_t number)> run;
  std::function<void(std::size_t number, real::RealResult)> on_result;  // in this process
  sim::Stop stop;  // The runs in progress then clean up, and have no result.
};

// Starts the runs in the order of their numbers.
void run_side_by_side(const SideBySide& runs);

}  // namespace raftsim
