// Renders a benchmark as an HTML page: throughput, latency and the leader over time.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/bench/leader_watch.hpp"
#include "cli/lockctl/bench/samples.hpp"

namespace lockctl {

struct Measurement {
  std::string value;
  std::string what;
};

// Returns a self-contained HTML file. `setup` says when and how the run was made.
std::string bench_page(const std::string& title, const std::vector<Measurement>& measurements,
                       const std::vector<Measurement>& setup, Course& course,
                       const std::vector<LeaderWatch::Leader>& leaders);
std::string page_without_result(const std::string& why);

}  // namespace lockctl
