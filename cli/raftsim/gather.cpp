#include "cli/raftsim/gather.hpp"

#include <map>

#include "cli/raftsim/print.hpp"
#include "sim/campaign/rerun.hpp"

namespace raftsim {

sim::Load gather(const Gathering& how, sim::Results& results, const std::vector<std::uint64_t>& seeds) {
  std::multimap<std::uint64_t, sim::RunResult> early;
  std::size_t next = 0;
  const auto put_down = [&](const sim::RunResult& outcome) {
    const auto known = results.growth.states();
    const auto rare = results.add(outcome);
    if (how.file) how.file->seed(results.scenario.name, outcome, rare);
    if (how.json) print_json(results.scenario, outcome, results.growth.states() - known);
  };
  const auto jobs = how.jobs ? how.jobs : sim::processors();
  const auto load = sim::run_seeds(
      results.scenario, seeds, jobs,
      [&](const sim::RunResult& outcome) {
        if (how.ended) how.ended(outcome);
        early.emplace(outcome.seed, outcome);
        for (; next < seeds.size(); ++next) {
          const auto due = early.find(seeds[next]);
          if (due == early.end()) return;
          put_down(due->second);
          early.erase(due);
        }
      },
      how.stop);
  // Those behind a seed that was given up.
  for (const auto& [seed, outcome] : early) put_down(outcome);
  results.load.cpu_ns += load.cpu_ns;
  results.load.wall_ns += load.wall_ns;
  return load;
}

void run_again(const Gathering& how, sim::Results& results, std::uint64_t seed) {
  const auto first = results.digests.find(seed);
  // One that died or took too long has none.
  if (first == results.digests.end() || first->second == 0) return;
  const auto work = [&](std::size_t) {
    return sim::rerun(results.scenario, seed, first->second).value_or("");
  };
  const auto answer = sim::each_in_a_process(1, 1, work, how.stop).front();
  if (answer.died && answer.died->is_imposed) {
    ++results.summary.errors;
    return results.summary.inconclusive.push_back("the second run of seed " + std::to_string(seed) +
                                                  " died with " + answer.died->how);
  }
  const auto different =
      answer.died ? "the first run finished, but the second died with " + answer.died->how : answer.text;
  if (!different.empty()) results.not_deterministic = "seed " + std::to_string(seed) + ": " + different;
}

}  // namespace raftsim
