// What a run looks like on a screen, and as JSON lines.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>

#include "core/base/plural.hpp"
#include "sim/campaign/results.hpp"

namespace raftsim {

using base::count_of;
using base::noun_for;
// Returns "1 seed" or "1.2k seeds".
std::string short_count_of(std::uint64_t count, const std::string& noun);

struct Totals {
  std::uint64_t seeds = 0;
  std::uint64_t events = 0;
  std::uint64_t node_ns = 0;  // simulated time times servers
  sim::Load load;
  void add(const sim::Results& results);
};

int code_of(sim::Verdict verdict);

// `coverage` is from shows_coverage().
void print_text(const sim::Results& results, bool coverage);
void print_text(const Totals& totals, bool coverage);
// Like print_text(), but without the measurements.
void print_findings(const sim::Results& results);
void print_violation(std::uint64_t seed, const sim::Violation& violation);
// Returns the lines that follow the violations, such as why the verdict is inconclusive.
std::vector<std::string> remark_lines(const sim::Results& results);
void print_json_line(const nlohmann::ordered_json& line);
// `new_states`: those that no seed before it had shown.
void print_json(const sim::Scenario& scenario, const sim::RunResult& outcome, std::size_t new_states);
void print_json(const sim::Results& results);

}  // namespace raftsim
