// Reads the --vary options, and derives the variants of a scenario that they request.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "sim/campaign/boundary.hpp"
#include "sim/campaign/results.hpp"
#include "sim/scenario/varied_settings.hpp"

namespace raftsim {

// One --vary option of `run`.
struct Axis {
  std::string path;
  std::vector<std::string> values;  // of a range, its two ends
  std::optional<sim::SearchRange> range = {};
  bool is_duration = false;  // The range is in milliseconds.

  // Writes a value of the range as a scenario file does.
  std::string text_of(std::int64_t value) const;
};

// The search of a range, for one value of the other setting if there is one.
struct Search {
  const Axis* axis = nullptr;
  sim::VariedSettings others;
  std::map<std::int64_t, const sim::Results*> runs = {};

  sim::VerdictsByValue verdicts() const;
  sim::SearchResult result() const { return sim::result_of_search(*axis->range, verdicts()); }
};

struct Variation {
  std::vector<Axis> axes;  // At most two, of which at most one is a range.

  // Returns null if no axis is a range.
  const Axis* searched() const;
  // Returns each combination of the axes' values. Without an axis there is one, which is empty.
  std::vector<sim::VariedSettings> first_variants() const;
  // Returns the variants that the searches need after `all`, or none if they are over.
  std::vector<sim::VariedSettings> next_variants(const std::vector<sim::Results>& all) const;
  // The result points into this object and into `all`.
  std::vector<Search> searches(const std::vector<sim::Results>& all) const;
};

// Each option is PATH=VALUE.
base::Result<sim::VariedSettings> parse_settings(const std::vector<std::string>& options);
// Each option is PATH=A,B,C or PATH=LOW..HIGH.
base::Result<Variation> parse_variation(const std::vector<std::string>& options);

}  // namespace raftsim
