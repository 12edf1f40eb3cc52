#include "cli/raftsim/trace_file.hpp"

#include "sim/campaign/child_processes.hpp"

namespace raftsim {

namespace {

struct Drawn {
  const sim::Scenario* scenario = nullptr;
  std::uint64_t seed = 0;
  const char* how = "";
};

Drawn choose(const std::vector<sim::Results>& all) {
  for (const auto& results : all) {
    if (const auto causes = results.summary.first_causes(); !causes.empty())
      return {&results.scenario, causes.front()->seeds.front(), ", which failed"};
  }
  for (const auto& results : all) {
    if (results.summary.first_expected)
      return {&results.scenario, results.summary.first_expected->seed, ", which failed as expected"};
  }
  for (const auto& results : all) {
    if (!results.digests.empty()) return {&results.scenario, results.digests.begin()->first};
  }
  return {};
}

constexpr const char* kCutShort = "cut short";

// Returns "" on success, and otherwise kCutShort or the write error.
std::string draw(const Drawn& drawn, OutputFile& file) {
  sim::RunOptions options;
  options.perfetto = &file.stream();
  const auto outcome = sim::run_seed(*drawn.scenario, drawn.seed, options);
  if (const auto written = file.flush(); !written.ok()) return written.error();
  return outcome.picture_cut_short ? kCutShort : "";
}

}  // namespace

base::Result<std::string> draw_one(OutputFile& file, const std::vector<sim::Results>& all) {
  const auto drawn = choose(all);
  if (!drawn.scenario) {
    file.stream() << "{\"displayTimeUnit\": \"ms\", \"traceEvents\": []}\n";
    if (const auto written = file.flush(); !written.ok()) return written.failure();
    return file.path() + ": the trace is empty because no seed ran";
  }
  // The run may crash, so it gets a child process.
  const auto answer = sim::each_in_a_process(1, 1, [&](std::size_t) { return draw(drawn, file); }).front();
  if (answer.died)
    return base::Error{file.path() + ": the trace is incomplete because the run died with " +
                       answer.died->how};
  const bool cut_short = answer.text == kCutShort;
  if (!answer.text.empty() && !cut_short) return base::Error{answer.text};
  return "trace written to " + file.path() + ": " + drawn.scenario->name +
         (drawn.scenario->schedule ? "" : ", seed " + std::to_string(drawn.seed)) + drawn.how +
         (cut_short ? "; truncated because the run is too long" : "");
}

}  // namespace raftsim
