// The seeds of one scenario together: its verdict, in words.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/campaign/causes.hpp"
#include "sim/campaign/figure_totals.hpp"
#include "sim/world/world.hpp"

namespace sim {

// The seeds that are inconclusive for reasons that differ only in numbers.
struct SharedReason {
  std::uint64_t first_seed = 0, seeds = 0;
  std::string text;  // of the first seed

  std::string line() const;
};

struct Summary {
  std::uint64_t seeds = 0;
  std::uint64_t events = 0;
  std::uint64_t operations = 0;
  Time simulated{0};
  Coverage coverage;
  FigureTotals figures;
  std::uint64_t failures = 0;
  Causes causes;                  // of all that failed
  std::uint64_t as_expected = 0;  // failed by the check that was expected to fail
  std::optional<RunResult> first_expected;
  std::uint64_t undecided = 0;            // seeds of which nothing can be said
  std::uint64_t errors = 0;               // runs that were killed from outside
  std::vector<std::string> inconclusive;  // what is missing for a pass
  std::map<std::string, SharedReason> shared_reasons;  // Each has one line in `inconclusive`.
  std::set<std::string> missed_steps;  // the steps that `inconclusive` names for having no effect
  // Of the timeline and the schedule: what struck in none of the seeds that passed. Nothing: none passed, or
  // each seed plays a part only.
  std::optional<std::vector<std::string>> idle;
  // The steps without an effect in any seed that passed, each with the number of seeds that had the step.
  std::optional<std::map<std::string, std::uint64_t>> never_applied;
  // For each of these steps, the number of seeds in which each reason prevented its effect.
  std::map<std::string, std::map<std::string, std::uint64_t>> obstacles;
  bool samples_steps = false;  // Some seed left out a step.
  // The required counters that stayed at 0, which so few seeds excuse.
  std::vector<std::string> too_rare;
  // Checks that had nothing to judge in any of the seeds that passed; nothing: none passed.
  std::optional<std::vector<std::string>> unjudged;

  void add(const Scenario& scenario, const RunResult& outcome);
  // After the last one: was everything met that must have been?
  void close(const Scenario& scenario);
  // Returns the causes of the first few failures, in the order of their first seeds.
  std::vector<const Cause*> first_causes() const;
  // Returns each step of `idle` with its reason, unless `inconclusive` names it.
  std::vector<std::string> idle_lines() const;
  // Returns what these seeds must reach of a total that `require` states for the scenario's own seeds.
  std::uint64_t scaled(const Scenario& scenario, std::uint64_t total) const;
};

enum class Verdict { pass, violation, inconclusive, not_deterministic, error };
Verdict verdict_of(const Summary& summary);
const char* name_of(Verdict verdict);

// 12 345 678 as "12.3M".
std::string short_number(std::uint64_t number);

}  // namespace sim
