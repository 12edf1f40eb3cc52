#include "sim/shrink/shrink.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <string>
#include <unistd.h>

#include "cli/raftsim/interruption.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/scenario_files.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/base/duration.hpp"
#include "sim/campaign/report.hpp"
#include "sim/campaign/workers.hpp"
#include "sim/real/copy_clients.hpp"

namespace raftsim {

namespace {

using Clock = std::chrono::steady_clock;

// "x/y.json" is called "y".
std::string name_of_file(const std::string& path) {
  const auto slash = path.rfind('/');
  const auto name = path.substr(slash == std::string::npos ? 0 : slash + 1);
  return name.substr(0, name.rfind(".json"));
}

void print(const char* when, const sim::Size& size) {
  print_out("%-7s %s, %s, %s, %s, %s, %s, %s simulated\n", when,
            count_of(size.steps, "step").c_str(), count_of(size.servers, "server").c_str(),
            count_of(size.clients, "client").c_str(), short_count_of(size.draws, "random draw").c_str(),
            short_count_of(size.operations, "operation").c_str(),
            short_count_of(size.events, "event").c_str(), base::format_duration(size.simulated).c_str());
}

// The file fails by itself, the same way twice. It is not read back, because it may be a pipe or device.
int verify(const std::string& path, const sim::Shrunk& shrunk) {
  const auto scenario = sim::parse_scenario(shrunk.text, path);
  if (!scenario.ok()) return complain("cannot read the shrunk scenario back: " + scenario.error()), kInternal;
  const auto tried = sim::try_each({scenario.value(), scenario.value()}, 2);
  for (const auto& one : tried) {
    if (!one.violation || sim::signature(*one.violation) != sim::signature(shrunk.violation))
      return complain(path + " does not reproduce the failure"), kInternal;
  }
  if (tried[0].digest != tried[1].digest) return complain(path + " is not deterministic"), kNotDeterministic;
  return kPass;
}

}  // namespace

int shrink(const ShrinkAsked& asked) {
  const auto scenario = read_variant(asked.file, asked.vary);
  if (!scenario.ok()) return complain(scenario.error()), kUsage;
  if (!asked.real.program.empty() && !asked.real.real)
    return complain("'" + asked.real.program.front() + "' needs a real cluster; add --real"), kUsage;
  if (asked.real.program.empty() && real::has_only_copies(scenario.value()))
    return complain(asked.file +
                    " has no workload; add one, or name your own program with `--real -- PROGRAM`"),
           kUsage;
  if (!scenario->schedule && !asked.seed && !asked.real.real)
    return complain(asked.file + " has no schedule; choose a failing seed with --seed"), kUsage;
  if (scenario->schedule && asked.seed)
    return complain(asked.file + " has a fixed schedule and takes no seed; remove --seed"), kUsage;
  if (scenario->schedule && !asked.with.empty())
    return complain(asked.file + " has a fixed schedule and takes no switches; remove --with"), kUsage;
  // Before a minute's work, and without touching the file.
  const auto folder = std::filesystem::path(asked.out).parent_path();
  if (std::error_code unseen; !folder.empty() && !std::filesystem::is_directory(folder, unseen))
    return complain("--out " + asked.out + ": no such directory: " + folder.string()), kUsage;
  if (const auto free = cli::check_replaceable(asked.out, kShrunkOutput); !free)
    return complain(free.error()), kUsage;
  const auto budget = base::parse_duration(!asked.budget.empty() ? asked.budget
                                           : asked.real.real     ? "2m"
                                                                 : "60s");
  if (!budget.ok()) return complain("--budget: " + budget.error()), kUsage;
  if (asked.real.real) return shrink_real(asked, scenario.value(), budget.value());
  sim::ShrinkOptions options;
  options.jobs = asked.jobs ? asked.jobs : sim::processors();
  options.swarm = asked.swarm;
  options.with = asked.with;
  options.stop = &interrupted;
  const Interruption interruption;
  const auto began = Clock::now();
  options.percent_spent = [&] {
    const auto spent = std::chrono::duration_cast<base::Duration>(Clock::now() - began);
    return static_cast<unsigned>(
        std::min<std::int64_t>(1000, spent.count() / std::max<std::int64_t>(1, budget->count() / 100)));
  };
  const bool terminal = isatty(STDERR_FILENO);
  options.progress = [&](const std::string& line) {
    if (terminal) std::fprintf(stderr, "\r\033[K%s", line.c_str());
  };
  const auto shrunk = sim::shrink(scenario->text, asked.seed.value_or(0), name_of_file(asked.out), options);
  if (terminal) std::fprintf(stderr, "\r\033[K");
  if (!shrunk.ok()) {
    const bool hunted = !interrupted() && asked.seed && !asked.swarm;
    return complain(asked.file + ": " + shrunk.error() +
                    (hunted ? "; add --swarm if the seed came from `run --budget` or `run --swarm`" : "")),
           kUsage;
  }
  OutputFile out(asked.out);
  out.stream() << shrunk->text;
  if (const auto written = out.flush(); !written.ok()) {
    complain(written.error() + "; printing the scenario to standard output instead");
    return print_out("%s", shrunk->text.c_str()), kUsage;
  }
  print("before:", shrunk->before);
  const bool is_unchanged = shrunk->finished && shrunk->runs == 0;
  print("after:", is_unchanged ? shrunk->before : shrunk->after);
  print_out("%s; %s\n", short_count_of(shrunk->runs, "run").c_str(),
            is_unchanged       ? "this failure cannot be shrunk; wrote the run unchanged"
            : shrunk->finished ? "no further reduction found"
            : interrupted()    ? "interrupted; wrote the smallest run so far"
                               : "time limit reached (--budget)");
  print_out("fails by %s: %s\n", shrunk->violation.check.c_str(), shrunk->violation.what.c_str());
  print_out("to see it: raftsim replay %s\n", asked.out.c_str());
  return interrupted() ? kPass : verify(asked.out, shrunk.value());
}

}  // namespace raftsim
