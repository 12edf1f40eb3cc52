// Results in the forms that others read.
#pragma once

#include <string>
#include <vector>

#include "cli/raftsim/failure_groups.hpp"
#include "cli/raftsim/no_result.hpp"
#include "sim/campaign/results.hpp"

namespace raftsim {

// One page of HTML that needs nothing else. `folder`: where it will lie. `sample_runs` is from
// sample_runs_html(), and `coverage` from shows_coverage().
std::string html_page(const std::vector<sim::Results>& all, const std::vector<FailureGroup>& failures,
                      const std::string& folder, const std::string& sample_runs, bool coverage);
std::string markdown(const std::vector<sim::Results>& all, bool coverage);
std::string markdown(const std::vector<CommandError>& errors);
// JUnit's XML: a suite for each scenario, with a case for all of its seeds together and one for each of the
// first causes of failures.
std::string junit(const std::vector<sim::Results>& all);

struct JunitCase {
  enum class Result : std::uint8_t { pass, failure, error };

  std::string file;
  std::uint64_t elapsed_ns = 0;
  Result result = Result::pass;
  std::string type = {};
  std::string message = {};
  std::string details = {};
};
// Returns a document with one suite.
std::string junit(const std::string& suite, const std::vector<JunitCase>& files);

// Workflow commands of GitHub Actions, one a line: an error for each of the first causes and for each
// scenario that came to no verdict.
std::string github_annotations(const std::vector<sim::Results>& all);
std::string github_annotations(const std::vector<CommandError>& errors);

}  // namespace raftsim
