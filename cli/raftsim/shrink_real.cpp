// raftsim shrink --real: finds a failure with real processes, and removes and shortens its faults.
#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <numeric>
#include <utility>

#include "cli/common/shell_word.hpp"
#include "cli/raftsim/interruption.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/real_runner.hpp"
#include "cli/raftsim/side_by_side.hpp"
#include "core/json/parse.hpp"
#include "sim/real/saved_faults.hpp"
#include "sim/scenario/pretty_json.hpp"

namespace raftsim {
namespace {

class RealShrinker {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::size_t kConfirmations = 5;

  RealShrinker(const RealRunner& runner, unsigned jobs, base::Duration budget)
      : runner_(runner), jobs_(jobs), end_(Clock::now() + budget) {}

  // Runs the seeds until one fails, and returns whether one has.
  bool find(const sim::Scenario& written, const std::vector<std::uint64_t>& seeds) {
    const auto run = [&](std::size_t i) {
      return runner_.run(runner_.variant_of(written, seeds[i]).value(), seeds[i], {});
    };
    const auto on_result = [&](std::size_t, real::RealResult result) {
      ++runs_;
      if (!result.outcome.violation || failure_.violation) return;
      failure_ = std::move(result.outcome);
      text_ = std::move(result.failure);
    };
    run_side_by_side({seeds.size(), jobs_, run, on_result,
                      [&] { return failure_.violation || is_over(base::Duration(0)); }});
    return failure_.violation.has_value();
  }

  void reduce() {
    while (real::count_faults(text_) > 1 && adopt_one_of(real::with_fewer_faults(text_), 1)) continue;
    // A fault near the limit of what fails must not be chosen by luck.
    auto shorter = real::with_shorter_faults(text_);
    if (real::count_faults(text_) == 1) shorter.insert(shorter.begin(), real::with_fewer_faults(text_).at(0));
    adopt_one_of(shorter, 2);
  }

  // Returns how many runs of the result have failed, and how many have ended.
  std::pair<std::size_t, std::size_t> confirm() {
    std::size_t failed = 0, ended = 0;
    const auto on_result = [&](std::size_t, real::RealResult result) {
      ++runs_, ++ended;
      if (!fails_alike(result.outcome)) return;
      ++failed;
      failure_ = std::move(result.outcome);
    };
    run_side_by_side({kConfirmations, jobs_, [&](std::size_t) { return run_saved(text_); }, on_result,
                      [&] { return is_over(base::Duration(0)); }});
    return {failed, ended};
  }

  const std::string& text() const { return text_; }
  const sim::RunResult& failure() const { return failure_; }
  std::size_t runs() const { return runs_; }

 private:
  // A run that has not failed by then is unlikely to fail.
  base::Duration time_of_one_run() const { return failure_.simulated * 3 / 2 + std::chrono::seconds(5); }
  bool is_over(base::Duration reserve) const { return interrupted() || Clock::now() + reserve >= end_; }
  bool fails_alike(const sim::RunResult& outcome) const {
    return outcome.violation && outcome.violation->check == failure_.violation->check;
  }

  real::RealResult run_saved(const std::string& text) const {
    auto scenario = runner_.read_saved(text).value();
    scenario.wall_limit = std::min(scenario.wall_limit.value_or(base::Duration::max()), time_of_one_run());
    return runner_.run(scenario, scenario.seeds.front(), {});
  }

  // Adopts a candidate that fails in each of `repeats` runs. With one, that is the quickest, and otherwise
  // the first.
  bool adopt_one_of(const std::vector<std::string>& candidates, std::size_t repeats) {
    std::vector<std::vector<sim::RunResult>> failures(candidates.size());
    const auto has_failed = [&](const auto& outcomes) { return outcomes.size() == repeats; };
    const auto on_result = [&](std::size_t i, real::RealResult result) {
      ++runs_;
      if (fails_alike(result.outcome)) failures[i / repeats].push_back(std::move(result.outcome));
    };
    // The last runs must leave time for the confirmation.
    const auto stop = [&] {
      return is_over(time_of_one_run()) || (repeats == 1 && std::ranges::any_of(failures, has_failed));
    };
    run_side_by_side({candidates.size() * repeats, jobs_,
                      [&](std::size_t i) { return run_saved(candidates[i / repeats]); }, on_result, stop});
    const auto chosen = std::ranges::find_if(failures, has_failed);
    if (chosen == failures.end()) return false;
    text_ = candidates.at(static_cast<std::size_t>(chosen - failures.begin()));
    failure_ = std::move(chosen->front());
    return true;
  }

  const RealRunner& runner_;
  unsigned jobs_;
  Clock::time_point end_;
  std::string text_;  // the smallest scenario that has failed
  sim::RunResult failure_;
  std::size_t runs_ = 0;
};

// Without --seed, invented faults get as many seeds as the budget allows.
std::vector<std::uint64_t> seeds_to_try(const ShrinkAsked& asked, const sim::Scenario& scenario) {
  constexpr std::uint64_t kInventedSeedsMax = 1000;
  const bool invents_faults = !(asked.with.empty() ? scenario.with : asked.with).empty();
  std::vector<std::uint64_t> seeds(RealShrinker::kConfirmations, asked.seed.value_or(scenario.seeds.front()));
  if (asked.seed || !invents_faults) return seeds;
  seeds.resize(kInventedSeedsMax);
  std::iota(seeds.begin(), seeds.end(), seeds.front());
  return seeds;
}

}  // namespace

int shrink_real(const ShrinkAsked& asked, const sim::Scenario& scenario, base::Duration budget) {
  auto options = asked.real;
  options.with = asked.with;
  const auto runner = RealRunner::create(options, scenario.has_scripts());
  if (!runner) return complain(runner.error()), kUsage;
  const auto seeds = seeds_to_try(asked, scenario);
  if (const auto first = runner->variant_of(scenario, seeds.front()); !first)
    return complain(first.error()), kUsage;
  const Interruption interruption;
  RealShrinker shrinker(runner.value(), asked.jobs, budget);
  if (!shrinker.find(scenario, seeds)) {
    complain(asked.file + ": none of " + count_of(shrinker.runs(), "finished run") +
             " has failed; add --with chaos, choose another --seed, or raise --budget");
    return kUsage;
  }
  const auto seed = shrinker.failure().seed;
  print_out("before: seed %s fails after %s\n", std::to_string(seed).c_str(),
            count_of(real::count_faults(shrinker.text()), "fault").c_str());
  shrinker.reduce();
  const auto [failed, ended] = shrinker.confirm();
  auto doc = bounded_json::parse_ordered(shrinker.text(), bounded_json::kOwnValuesMax).value();
  doc["about"] =
      "Shrunk from seed " + std::to_string(seed) + " of " + scenario.name + ", with real processes.";
  OutputFile out(asked.out);
  out.stream() << sim::pretty(doc);
  if (const auto written = out.flush(); !written) return complain(written.error()), kUsage;
  print_out("after:  %s, which fails in %zu of %s (%s in all)\n",
            count_of(real::count_faults(shrinker.text()), "fault").c_str(), failed,
            count_of(ended, "further run").c_str(), count_of(shrinker.runs(), "run").c_str());
  print_violation(seed, shrinker.failure().violation.value());
  print_out("to run it again: raftsim run --real %s%s\n", cli::shell_word(asked.out).c_str(),
            runner->saved_arguments().c_str());
  return failed > 0 ? kPass : kInconclusive;
}

}  // namespace raftsim
