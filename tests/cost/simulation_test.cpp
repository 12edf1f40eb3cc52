// Checks that a simulated run does not do much more work for each client when it has more clients. Heap
// allocations stand for the work, because each step of the history checker and of the recorder makes some.
#include <gtest/gtest.h>
#include <iostream>

#include "sim/scenario/scenario.hpp"
#include "sim/world/record/run_record.hpp"
#include "sim/world/world.hpp"
#include "tests/cost/heap.hpp"

namespace sim {
namespace {

std::uint64_t allocations_of_run(const std::string& options, std::uint64_t clients, std::uint64_t seed,
                                 const RunOptions& run_options = {}) {
  const auto text = R"({"raftsim": 1, "name": "x", "workload": [{"command": "lockctl run )" + options +
                    R"( job -- sleep 5", "clients": )" + std::to_string(clients) + "}]}";
  const auto scenario = parse_scenario(text, "s.json").value();
  const auto before = heap::allocations();
  const auto result = run_seed(scenario, seed, run_options);
  EXPECT_FALSE(result.violation);
  EXPECT_EQ(result.inconclusive, std::nullopt);
  const auto count = heap::allocations() - before;
  std::cout << count << " allocations for " << clients << " clients with " << options << "\n";
  return count;
}

TEST(SimulatedRun, ChecksTheHoldersOfASemaphoreInLinearWork) {
  const auto few = allocations_of_run("-S 2", 4, 1);
  for (std::uint64_t seed = 1; seed <= 3; ++seed) ASSERT_LT(allocations_of_run("-S 10", 20, seed), 5 * few);
  EXPECT_LT(allocations_of_run("-S 100", 200, 1), 50 * few);
}

TEST(SimulatedRun, RecordsManyHoldersForItsPageInLessWorkThanTheRunTakes) {
  RunRecord record;
  RunOptions options;
  options.record = &record;
  EXPECT_LT(allocations_of_run("-s", 200, 1, options), 2 * allocations_of_run("-s", 200, 1));
  EXPECT_EQ(record.believed.size(), 200u);
}

}  // namespace
}  // namespace sim
