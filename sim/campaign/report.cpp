#include "sim/campaign/report.hpp"

#include <algorithm>
#include <utility>

namespace sim {

namespace {

constexpr std::size_t kKept = 5;

// What all of them have.
void intersect(std::optional<std::vector<std::string>>& all, const std::vector<std::string>& one) {
  if (!all) all = one;
  std::erase_if(*all, [&](const std::string& text) { return std::ranges::find(one, text) == one.end(); });
}

void count_attempts(Summary& summary, const RunResult& outcome) {
  std::map<std::string, std::uint64_t> now;
  for (const auto& step : outcome.left_out) now[step] = 0;
  for (const auto& step : outcome.idle) now[step] = 1;
  summary.samples_steps |= !outcome.left_out.empty();
  for (const auto& [step, why] : outcome.obstacles) {
    if (!summary.never_applied || summary.never_applied->contains(step)) ++summary.obstacles[step][why];
  }
  if (!summary.never_applied) return (void)summary.never_applied.emplace(std::move(now));
  std::erase_if(*summary.never_applied, [&](const auto& step) { return !now.contains(step.first); });
  for (auto& [step, attempts] : *summary.never_applied) attempts += now.at(step);
}

void add_reason(Summary& summary, std::uint64_t seed, const std::string& text) {
  auto& reason = summary.shared_reasons[without_numbers(text)];
  std::erase(summary.inconclusive, reason.line());
  if (reason.seeds == 0 || seed < reason.first_seed) reason = {seed, reason.seeds, text};
  ++reason.seeds;
  summary.inconclusive.push_back(reason.line());
}

// Returns ": " and the most frequent reason why the step had no effect, or an empty text.
std::string explain_idle(const Summary& summary, const std::string& step) {
  const auto reasons = summary.obstacles.find(step);
  if (reasons == summary.obstacles.end()) return {};
  const auto seeds_of = [](const auto& reason) { return reason.second; };
  return ": " + std::ranges::max_element(reasons->second, {}, seeds_of)->first;
}

// A step may depend on a rare event, or on another step that a swarm leaves out. It is therefore required
// only of the scenario's own number of seeds, or of enough seeds to rule out bad luck. Command lines ask a
// question, which no seed without the step has answered.
void require_steps(Summary& summary, const Scenario& scenario) {
  // The steps of a seed with a violation are unknown, and they may be what caused it.
  if (scenario.own_seeds == 0 || !summary.never_applied || summary.failures + summary.as_expected > 0) return;
  constexpr std::uint64_t kEnoughSeeds = 10, kEnoughSwarmSeeds = 50;
  const bool is_whole = !scenario.swarm && (summary.seeds >= scenario.own_seeds || scenario.has_scripts());
  const auto enough = scenario.swarm || summary.samples_steps ? kEnoughSwarmSeeds : kEnoughSeeds;
  for (const auto& [step, attempts] : *summary.never_applied) {
    const bool had_its_chance =
        attempts >= enough || (is_whole && !summary.samples_steps) || (is_whole && attempts >= kEnoughSeeds);
    if (!had_its_chance || step.starts_with("schedule.")) continue;
    summary.inconclusive.push_back(step + " had no effect in any seed" + explain_idle(summary, step));
    summary.missed_steps.insert(step);
  }
}

// Returns the square root, rounded down.
std::uint64_t square_root(std::uint64_t number) {
  std::uint64_t root = 0;
  for (std::uint64_t bit = std::uint64_t{1} << 31; bit != 0; bit >>= 1) {
    if ((root | bit) * (root | bit) <= number) root |= bit;
  }
  return root;
}

}  // namespace

std::string SharedReason::line() const {
  const auto more = seeds > 1 ? " and " + std::to_string(seeds - 1) + " more" : "";
  return "seed " + std::to_string(first_seed) + more + ": " + text;
}

std::vector<const Cause*> Summary::first_causes() const {
  std::vector<const Cause*> first;
  for (const auto& [key, cause] : causes) first.push_back(&cause);
  std::ranges::sort(first, {}, [](const Cause* cause) { return cause->seeds.front(); });
  first.resize(std::min(first.size(), kKept));
  return first;
}

std::vector<std::string> Summary::idle_lines() const {
  std::vector<std::string> lines;
  for (const auto& step : idle.value_or(std::vector<std::string>())) {
    if (!missed_steps.contains(step)) lines.push_back(step + explain_idle(*this, step));
  }
  return lines;
}

// Fewer seeds get their share of the total, minus two standard deviations of a Poisson count with that mean.
std::uint64_t Summary::scaled(const Scenario& scenario, std::uint64_t total) const {
  const auto own = scenario.own_seeds;
  if (seeds >= own) return total;
  const auto share = total / own * seeds + total % own * seeds / own;
  return share - std::min(share, square_root(4 * share));
}

void Summary::add(const Scenario& scenario, const RunResult& outcome) {
  ++seeds;
  figures.add(outcome.seed, outcome.figures);
  events += outcome.events;
  operations += outcome.operations;
  simulated += outcome.simulated;
  for (const auto& [counter, value] : outcome.coverage) count(coverage, counter, value);
  if (!outcome.violation && !outcome.inconclusive) {
    if (!scenario.swarm) intersect(idle, outcome.idle);
    count_attempts(*this, outcome);
    intersect(unjudged, outcome.unjudged);
  }
  if (outcome.inconclusive) add_reason(*this, outcome.seed, *outcome.inconclusive);
  if (outcome.inconclusive && !outcome.violation) ++undecided;
  if (outcome.is_error) return (void)++errors;
  if (!outcome.violation) {
    for (const auto& [counter, least] : scenario.require_per_seed) {
      const auto at = outcome.coverage.find(counter);
      const auto seen = at == outcome.coverage.end() ? 0 : at->second;
      if (seen < least)
        add_reason(*this, outcome.seed,
                   counter + " " + std::to_string(seen) + " of " + std::to_string(least));
    }
    return;
  }
  if (scenario.expect_fail == outcome.violation->check) {
    ++as_expected;
    if (!first_expected || outcome.seed < first_expected->seed) first_expected = outcome;
    return;
  }
  ++failures;
  causes[cause_key(*outcome.violation)].add(outcome.seed, *outcome.violation);
}

void Summary::close(const Scenario& scenario) {
  for (const auto& [counter, total] : scenario.require) {
    const auto at = coverage.find(counter);
    const auto seen = at == coverage.end() ? 0 : at->second;
    const auto least = scaled(scenario, total);
    if (seen == 0 && least == 0 && total > 0) too_rare.push_back(counter);
    if (seen >= least) continue;
    const auto of_all =
        " (" + std::to_string(total) + " over " + std::to_string(scenario.own_seeds) + " seeds)";
    inconclusive.push_back(counter + " occurred " + std::to_string(seen) + " times, required " +
                           std::to_string(least) + (least == total ? "" : of_all));
  }
  require_steps(*this, scenario);
  for (const auto& check : unjudged.value_or(std::vector<std::string>()))
    inconclusive.push_back("nothing to check: " + check);
  if (scenario.expect_fail && as_expected == 0)
    inconclusive.push_back("no seed violated " + *scenario.expect_fail +
                           ", although the scenario expects it");
}

Verdict verdict_of(const Summary& summary) {
  if (summary.failures > 0) return Verdict::violation;
  if (summary.errors > 0) return Verdict::error;
  return summary.inconclusive.empty() ? Verdict::pass : Verdict::inconclusive;
}

const char* name_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::pass:
      return "pass";
    case Verdict::violation:
      return "violation";
    case Verdict::inconclusive:
      return "inconclusive";
    case Verdict::not_deterministic:
      return "not deterministic";
    case Verdict::error:
      return "error";
  }
  return "?";
}

std::string short_number(std::uint64_t number) {
  static constexpr std::pair<std::uint64_t, char> kUnits[] = {
      {1'000'000'000, 'G'}, {1'000'000, 'M'}, {1'000, 'k'}};
  for (const auto& [unit, letter] : kUnits) {
    if (number < unit) continue;
    const auto tenths = number / (unit / 10);
    return std::to_string(tenths / 10) + (tenths < 1000 ? "." + std::to_string(tenths % 10) : "") + letter;
  }
  return std::to_string(number);
}

}  // namespace sim
