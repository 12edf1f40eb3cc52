#include "sim/campaign/report.hpp"

#include <algorithm>

namespace sim {

namespace {

constexpr std::size_t kKept = 5;

// What all of them have.
void intersect(std::optional<std::vector<std::string>>& all, const std::vector<std::string>& one) {
  if (!all) all = one;
  std::erase_if(*all, [&](const std::string& text) { return std::ranges::find(one, text) == one.end(); });
}

}  // namespace

void Summary::add(const Scenario& scenario, const RunResult& outcome) {
  ++seeds;
  events += outcome.events;
  operations += outcome.operations;
  simulated += outcome.simulated;
  for (const auto& [counter, value] : outcome.coverage) count(coverage, counter, value);
  if (!outcome.violation && !outcome.inconclusive) {
    if (!scenario.swarm) intersect(idle, outcome.idle);
    intersect(unjudged, outcome.unjudged);
  }
  const auto seed = std::to_string(outcome.seed);
  if (outcome.inconclusive) inconclusive.push_back("seed " + seed + ": " + *outcome.inconclusive);
  if (outcome.inconclusive && !outcome.violation) ++undecided;
  if (!outcome.violation) {
    for (const auto& [counter, least] : scenario.require_per_seed) {
      const auto at = outcome.coverage.find(counter);
      const auto seen = at == outcome.coverage.end() ? 0 : at->second;
      if (seen < least)
        inconclusive.push_back("seed " + seed + ": " + counter + " " + std::to_string(seen) + " of " +
                               std::to_string(least));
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
  failed.push_back(outcome);
  std::sort(failed.begin(), failed.end(),
            [](const RunResult& a, const RunResult& b) { return a.seed < b.seed; });
  if (failed.size() > kKept) failed.pop_back();
}

void Summary::close(const Scenario& scenario) {
  for (const auto& [counter, least] : scenario.require) {
    const auto at = coverage.find(counter);
    const auto seen = at == coverage.end() ? 0 : at->second;
    if (seen < least)
      inconclusive.push_back(counter + " occurred " + std::to_string(seen) + " times, required " +
                             std::to_string(least));
  }
  for (const auto& check : unjudged.value_or(std::vector<std::string>()))
    inconclusive.push_back("nothing to check: " + check);
  if (scenario.expect_fail && as_expected == 0)
    inconclusive.push_back("no seed violated " + *scenario.expect_fail +
                           ", although the scenario expects it");
}

Verdict verdict_of(const Summary& summary) {
  if (summary.failures > 0) return Verdict::violation;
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
