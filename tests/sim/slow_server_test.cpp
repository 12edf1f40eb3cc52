// Tests the placement of leaders in a simulated cluster whose majority needs a slow disk.
#include <gtest/gtest.h>

#include "sim/world/world.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim {
namespace {

// In these seeds, the slow server is the only one that could take a group from the leader.
TEST(SlowServer, DelaysNoRequestByATransferOfLeadership) {
  auto scenario = standing("slow-disks");
  scenario.with_option = Switches{"groups"};
  for (const std::uint64_t seed : {36, 177, 218, 135133473}) {
    const auto run = run_seed(scenario, seed);
    EXPECT_FALSE(run.violation) << seed << ": " << run.violation->what;
  }
}

}  // namespace
}  // namespace sim
