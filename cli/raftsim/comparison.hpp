// Prints the results of the variants of one scenario: a table, a grid, or the boundaries of a search.
#pragma once

#include <vector>

#include "cli/raftsim/variation.hpp"

namespace raftsim {

// `all` has the variants in the order in which they ran. With `coverage`, each of them is also printed in
// full.
void print_comparison(const Variation& variation, const std::vector<sim::Results>& all, bool coverage);
// Prints a line for a grid and for each search.
void print_comparison_json(const Variation& variation, const std::vector<sim::Results>& all);

// Returns the worst verdict of the searches, or without a range that of the variants.
sim::Verdict overall_verdict(const Variation& variation, const std::vector<sim::Results>& all);

}  // namespace raftsim
