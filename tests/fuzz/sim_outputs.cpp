// What raftsim reads besides histories and scenarios: files of results, servers' logs, and seed ranges.
#include "cli/raftsim/seeds.hpp"
#include "sim/campaign/results.hpp"
#include "sim/real/server_log.hpp"
#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

bool results(std::string_view bytes) {
  std::vector<sim::Results> all;
  const auto status = sim::read_results(bytes, "file", all);
  if (!status) return false;
  for (auto& each : all) {
    each.close();
    (void)each.verdict();
  }
  return true;
}

Inputs results_samples() {
  return {R"({"raftsim_results":1,"version":"0"}
{"scenario":"a","file":"a.json","about":"","text":"1f","seeds":[[1,2],[5,5]],"machines":3,"swarm":false,)"
          R"("require":{"crashes":1},"require_per_seed":{"grants":2},"expect_fail":"tokens"}
{"of":"a","seed":1,"digest":7,"events":9,"sim_ns":5,"ops":4,"coverage":{"crashes":1},"states":[1,2],"idle":["x"]}
{"of":"a","seed":2,"digest":8,"events":9,"sim_ns":5,"ops":4,"coverage":{},"states":[2],"check":"tokens",)"
          R"("what":"w","lines":["l"],"unjudged":["u"],"inconclusive":"i"}
{"end":"a","cpu_ns":3,"wall_ns":4,"not_deterministic":"n"}
)"};
}

bool server_log(std::string_view bytes) {
  return real::read_json_line(bytes).has_value();
}

Inputs server_log_samples() {
  return {R"({"event":"leader_elected","term":2,"group":1,"name":"a","voters":[1,2]})"};
}

bool seed_range(std::string_view bytes) {
  const auto seeds = raftsim::parse_seeds(bytes);
  if (seeds) CHECK(seeds->back() - seeds->front() + 1 == seeds->size());
  const auto shard = raftsim::parse_shard(bytes);
  if (shard) CHECK(shard->number >= 1 && shard->number <= shard->of);
  // Accepted ranges are not kept for further mutation: they would grow to 100 million seeds.
  return shard.has_value();
}

const Registration kOutputTargets({
    {.name = "results", .run = results, .samples = results_samples, .bytes_max = 1u << 20, .cost = 5},
    {.name = "server_log", .run = server_log, .samples = server_log_samples, .bytes_max = 1u << 16},
    {.name = "seed_range",
     .run = seed_range,
     .samples =
         [] {
           return Inputs{"7", "1..3", "2/3"};
         },
     .cost = 10},
});

}  // namespace
}  // namespace fuzz
