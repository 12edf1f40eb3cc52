// Checks that the memory of a server does not grow with the work that it has done. This is not a part of
// `harm_explained`, because only a global allocator sees every container, and `sim` has no global.
#include <gtest/gtest.h>
#include <iostream>

#include "sim/machine/server.hpp"
#include "sim/world/world.hpp"
#include "tests/cost/heap.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim {
namespace {

struct SteadyLoad {
  const char* name;
  const char* workload;
  const char* steps;  // They are added to the faults that every load has.
};

void PrintTo(const SteadyLoad& load, std::ostream* out) {
  *out << load.name;
}

// The clients use few names, and the buffers that grow up to a limit are full within 30 s. No server
// crashes, because that would free what it has leaked. `general` needs a mix, or its state would vary too
// much.
std::string scenario_of(const SteadyLoad& load, int seconds) {
  return std::string(R"({"raftsim": 1, "name": "growth", "checks": [{"converge_within": "20s"}],
    "cluster": {"servers": 3, "clients": 6, "limits": {"audit_entries": 20},
                "tuning": {"snapshot_entries": 20, "keep_entries": 5, "event_buffer": 20, "erased_keys": 8,
                           "event_buffer_moves": 4}},
    "workload": [{"ttl": "300ms", "pause": "1ms", )") +
         load.workload + R"(}], "timeline": [)" + load.steps + R"(
    {"every": "2s", "do": "crash", "select": "client:any", "for": "20ms"},
    {"every": "5s", "do": "partition", "shape": "isolate", "select": "leader", "for": "1s"},
    {"at": ")" +
         std::to_string(seconds) + R"(s", "do": "heal"}], "limits": {"sim": "10m"}})";
}

struct Usage {
  std::int64_t operations = 0;
  std::int64_t bytes = 0;  // that the servers free when they end
};

Usage usage_after(const SteadyLoad& load, int seconds) {
  Usage usage;
  RunOptions options;
  options.at_end = [&](Server& server) {
    const auto before = heap::bytes_in_use();
    server.end(Disk::End::killed);
    usage.bytes += static_cast<std::int64_t>(before - heap::bytes_in_use());
  };
  const auto result = run_seed(parse_scenario(scenario_of(load, seconds), "growth.json").value(), 1, options);
  EXPECT_FALSE(result.violation);
  EXPECT_EQ(result.inconclusive, std::nullopt);
  usage.operations = static_cast<std::int64_t>(result.operations);
  std::cout << usage.bytes << " bytes after " << usage.operations << " operations\n";
  return usage;
}

class Growth : public testing::TestWithParam<SteadyLoad> {};

// The smallest leak is 8 bytes for each operation, on one server. Buffers that keep their largest size add
// less.
TEST_P(Growth, ServersKeepNothingOfFinishedOperations) {
  const Usage early = usage_after(GetParam(), 32), late = usage_after(GetParam(), 72);
  EXPECT_GT(early.bytes, 0);
  EXPECT_LT(late.bytes - early.bytes, 8 * (late.operations - early.operations));
}

INSTANTIATE_TEST_SUITE_P(
    Loads, Growth,
    testing::Values(
        SteadyLoad{"Watches",
                   R"("program": "general", "keys": 2, "mix": {"watch": 1, "keys": 2, "write": 2})", ""},
        SteadyLoad{"Waiters", R"("program": "locks", "keys": 1, "hold": "1ms")", ""},
        SteadyLoad{"StatusWaits", R"("program": "status")", ""},
        SteadyLoad{"Groups", R"("program": "status")",
                   R"({"every": "1s", "do": "move_names", "groups": 2},)"}),
    [](const auto& each) { return each.param.name; });

}  // namespace
}  // namespace sim
