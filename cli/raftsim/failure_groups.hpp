// Groups failures by cause and examines the first failure of each group.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/campaign/results.hpp"

namespace raftsim {

constexpr std::size_t kExaminedMax = 5;

struct FailureGroup {
  struct Member {
    const sim::Results* results;
    const sim::Cause* cause;
  };
  std::vector<Member> members;  // one per scenario
  std::uint64_t failures = 0;   // failed seeds in all members

  // These describe the first failure, and are empty if it was not examined.
  std::string why;       // one sentence
  std::string html;      // from failure_html()
  std::string scenario;  // the text of its scenario file
};

// The most frequent cause comes first. `all` must outlive the result.
std::vector<FailureGroup> group_failures(const std::vector<sim::Results>& all);

// Examines the first kExaminedMax groups, in about a minute in total. Skips a group whose scenario file has
// changed or is gone.
void examine(std::vector<FailureGroup>& groups, unsigned jobs);

// Returns one <article> per group. `folder` holds the examined scenarios, named by failure_file().
std::string failures_html(const std::vector<FailureGroup>& groups, const std::string& folder);
std::string failure_file(std::size_t group);

}  // namespace raftsim
