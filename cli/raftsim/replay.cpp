#include <cinttypes>
#include <cstdio>
#include <optional>
#include <ostream>

#include "cli/raftsim/event_filter.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/scenario_files.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/base/duration.hpp"
#include "sim/campaign/rerun.hpp"
#include "sim/scenario/switches.hpp"

namespace raftsim {

namespace {

// A file that was asked for, begun before a run that may take long. False: it can't be.
bool begin(std::optional<OutputFile>& file, const std::string& path) {
  if (path.empty()) return true;
  file.emplace(path);
  const auto begun = file->flush();
  if (!begun.ok()) complain(begun.error());
  return begun.ok();
}

// Whether it is whole.
bool end(std::optional<OutputFile>& file) {
  const auto written = file ? file->flush() : base::Status(base::Done{});
  if (!written.ok()) complain(written.error());
  return written.ok();
}

int tell(const sim::RunResult& outcome) {
  if (outcome.violation) return print_violation(outcome.seed, *outcome.violation), kViolation;
  if (outcome.inconclusive) return complain(*outcome.inconclusive), kInconclusive;
  for (const auto& check : outcome.unjudged) complain("nothing to check: " + check);
  return outcome.unjudged.empty() ? kPass : kInconclusive;
}

}  // namespace

int replay(const ReplayAsked& asked) {
  auto scenario = read_variant(asked.file, asked.vary);
  if (!scenario.ok()) return complain(scenario.error()), kUsage;
  if (!scenario->schedule && !asked.seed)
    return complain(asked.file + " has no schedule; choose a seed with --seed"), kUsage;
  if (scenario->schedule && asked.seed)
    return complain(asked.file + " has a fixed schedule and takes no seed; remove --seed"), kUsage;
  if (scenario->schedule && !asked.with.empty())
    return complain(asked.file + " has a fixed schedule and takes no switches; remove --with"), kUsage;
  const auto seed = asked.seed.value_or(scenario->seeds.front());
  sim::RunOptions options;
  options.state = asked.state || !asked.until.empty();
  if (!asked.until.empty()) {
    const auto until = base::parse_duration(asked.until);
    if (!until.ok()) return complain("--until: " + until.error()), kUsage;
    options.until = until.value();
  }
  EventFilter filter(out_stream(), asked.client, asked.lock);
  std::ostream filtered(&filter);
  options.trace = asked.client || !asked.lock.empty() ? &filtered : &out_stream();
  options.trace_messages = asked.messages;
  scenario->swarm = asked.swarm;
  scenario->with_option = asked.with;
  for (const auto& line : sim::switches_not_applied(scenario.value()))
    print_out("switch not applied: %s\n", line.c_str());
  for (const auto& name : sim::switches_of(scenario.value(), seed)) print_out("switch: %s\n", name.c_str());
  for (const auto& [path, kind] :
       {std::pair(asked.trace, kTraceOutput), {asked.history, cli::kHistoryOutput}}) {
    if (const auto free = cli::check_replaceable(path, kind); !free) return complain(free.error()), kUsage;
  }
  std::optional<OutputFile> trace, history;
  if (!begin(trace, asked.trace) || !begin(history, asked.history)) return kUsage;
  if (trace) options.perfetto = &trace->stream();
  std::vector<sim::SeenEvent> events;
  options.events = &events;
  const auto outcome = sim::run_seed(scenario.value(), seed, options);
  out_stream() << outcome.state << std::flush;
  std::fflush(stdout);
  if (options.trace == &filtered && !filter.has_matched())
    complain("warning: no event matches --client or --lock; replay without them to see the names");
  if (outcome.picture_cut_short)
    complain(asked.trace + ": the trace was truncated because the run is too long");
  std::vector<sim::SeenEvent> again;
  sim::RunOptions quiet;
  quiet.until = options.until;
  quiet.events = &again;
  (void)sim::run_seed(scenario.value(), seed, quiet);
  if (history) history->stream() << outcome.history << outcome.keys.text();
  const bool unknown = outcome.inconclusive || !outcome.unjudged.empty();
  const char* verdict = outcome.violation ? "violation" : unknown ? "inconclusive" : "pass";
  print_out("seed %" PRIu64 ": %s, digest %016" PRIx64 ", %s, %s, %s simulated\n",
            outcome.seed, verdict, outcome.digest, short_count_of(outcome.events, "event").c_str(),
            short_count_of(outcome.operations, "operation").c_str(),
            base::format_duration(outcome.simulated).c_str());
  for (const auto& path : outcome.idle) {
    const auto why = outcome.obstacles.contains(path) ? ": " + outcome.obstacles.at(path) : "";
    print_out("  never applied: %s\n", (path + why).c_str());
  }
  if (const auto different = sim::difference(scenario.value(), events, again))
    return complain("not deterministic: " + *different), kNotDeterministic;
  const int code = tell(outcome);
  const bool drawn = end(trace);
  return end(history) && drawn ? code : kUsage;
}

}  // namespace raftsim
