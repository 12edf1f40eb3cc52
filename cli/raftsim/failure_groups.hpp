// Failures of one cause together, the first of each examined.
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
  std::vector<Member> members;  // a scenario each
  std::uint64_t failures = 0;   // seeds of all of them

  // Of the first one; empty: not examined.
  std::string why;       // a sentence
  std::string html;      // failure_html()
  std::string scenario;  // the text of its file
};

// The most frequent first. `all` lives as long as they do.
std::vector<FailureGroup> group_failures(const std::vector<sim::Results>& all);

// The first kExaminedMax, for about a minute in all. Leaves out whose scenario isn't there any more as it was
// run.
void examine(std::vector<FailureGroup>& groups, unsigned jobs);

// An article each. `folder`: where the scenarios of examined ones lie, as failure_file() names them.
std::string failures_html(const std::vector<FailureGroup>& groups, const std::string& folder);
std::string failure_file(std::size_t group);

}  // namespace raftsim
