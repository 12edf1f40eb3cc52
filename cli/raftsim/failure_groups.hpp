// Groups the failures of each scenario by cause, and examines the first failure of each group.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/campaign/results.hpp"

namespace raftsim {

constexpr std::size_t kExaminedMax = 5;

struct FailureGroup {
  const sim::Results* results = nullptr;
  const sim::Cause* cause = nullptr;
  bool is_repeated = false;  // An earlier group, of another scenario, has the same cause.

  // examine() fills these in for the first failure.
  std::string why = {};       // one sentence
  std::string html = {};      // its details, with a picture or the reason why there is none
  std::string scenario = {};  // the text of its scenario file; may be empty
};

// One group of each cause comes before the repeated ones, and the most frequent cause first.
// `all` must outlive the result.
std::vector<FailureGroup> group_failures(const std::vector<sim::Results>& all);

// Describes every group, and draws the first kExaminedMax, in about a minute in total.
void examine(std::vector<FailureGroup>& groups, unsigned jobs);

// Returns one <article> per group, and requires examine(). `folder` holds the examined scenarios, named by
// failure_file(). The first article of a scenario has the id "f-NAME".
std::string failures_html(const std::vector<FailureGroup>& groups, const std::string& folder);
std::string failure_file(std::size_t group);

}  // namespace raftsim
