// Coverage as tables, for people.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "sim/campaign/results.hpp"

namespace raftsim {

struct Table {
  std::string title;
  std::vector<std::string> columns;  // the first names the rows
  struct Row {
    std::string name;
    std::vector<std::uint64_t> cells;  // one a column but the first
  };
  std::vector<Row> rows;
};

// How often each fault struck, and while what else was going on; of all scenarios together.
Table fault_by_meeting(const std::vector<sim::Results>& all);
// Which scenario fires which fault how often. Faults that none fires are left out.
Table fault_by_scenario(const std::vector<sim::Results>& all);
// In columns, right-aligned; 0 as ".".
std::string text_of(const Table& table);

// Returns whether to show what concerns only a search for bugs: states, counters, speed and the fault tables.
bool shows_coverage(const std::vector<sim::Results>& all, bool verbose);

// 1234 thousandths as "1.2".
std::string tenths(std::uint64_t thousandths);
// "412 states, 31 of them seen in only one seed; about 0.7 new states expected from the next seed".
std::string growth_line(const sim::Growth& growth);
// The command that shows the failure of a seed.
std::string replay_command(const sim::Scenario& scenario, std::uint64_t seed);
// Names the other seeds of a cause, or returns an empty text if there are none.
std::string alike_line(const sim::Cause& cause);
// Counts the failures that are not among Summary::first_causes(), or returns an empty text.
std::string other_failures_line(const sim::Summary& summary);
// Returns the lines that describe the first failure of a cause, after the violation's own sentence.
std::string cause_details(const sim::Scenario& scenario, const sim::Cause& cause);
// "40 of 40 seeds passed", or what is expected of a story that must fail.
std::string seeds_line(const sim::Results& results);
// "12 of 40 scenarios finished" where files end before their runs did; else nothing.
std::string ended_line(const std::vector<sim::Results>& all);
// The worst of them: not deterministic, violation, inconclusive, pass.
sim::Verdict worst_of(const std::set<sim::Verdict>& verdicts);
sim::Verdict worst(const std::vector<sim::Results>& all);

}  // namespace raftsim
