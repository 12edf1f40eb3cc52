// raftsim run --real: scenarios against lockd processes, and the same in the simulator.
#include <algorithm>
#include <cerrno>
#include <cinttypes>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "cli/raftsim/compare_worlds.hpp"
#include "cli/raftsim/figures.hpp"
#include "cli/raftsim/interruption.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/base/duration.hpp"
#include "sim/real/copy_clients.hpp"
#include "sim/real/invented_faults.hpp"
#include "sim/real/lockd_program.hpp"
#include "sim/real/unsupported.hpp"
#include "sim/real/world.hpp"
#include "sim/scenario/switch_edits.hpp"

namespace raftsim {

namespace {

namespace fs = std::filesystem;

// A folder for one run, removed at its end unless it is kept.
class Folder {
 public:
  Folder() {
    auto name = (fs::temp_directory_path() / "raftsim-XXXXXX").string();
    if (::mkdtemp(name.data()) == nullptr)
      throw std::runtime_error("cannot create directory " + name + ": " + std::strerror(errno));
    path_ = name;
  }
  ~Folder() {
    std::error_code ignored;
    if (!kept_) fs::remove_all(path_, ignored);
  }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  const std::string& path() const { return path_; }
  void keep() { kept_ = true; }

 private:
  std::string path_;
  bool kept_ = false;
};

struct Judged {
  sim::RunResult outcome;
  sim::Verdict verdict = sim::Verdict::inconclusive;
  std::vector<std::string> missing;  // for a pass
};

Judged judge(const sim::Scenario& scenario, sim::RunResult outcome) {
  sim::Summary summary;
  summary.add(scenario, outcome);
  summary.close(scenario);
  return {std::move(outcome), sim::verdict_of(summary), summary.inconclusive};
}

// What is required of one seed: what can't be counted is not, and of what all seeds together must have met,
// its share.
sim::Scenario of_one_seed(sim::Scenario scenario) {
  const auto uncounted = [&](const auto& entry) {
    return !real::is_measured(scenario, {entry.first, {}, {}});
  };
  std::erase_if(scenario.require, uncounted);
  std::erase_if(scenario.require_per_seed, uncounted);
  const auto seeds = std::max<std::uint64_t>(scenario.own_seeds, 1);
  // The share is required in full, and the simulation that is compared must run the same scenario.
  scenario.own_seeds = 0;
  scenario.with.clear();
  scenario.with_option.clear();
  for (auto& [counter, least] : scenario.require) least = (least + seeds - 1) / seeds;
  return scenario;
}

void print_unplayed(const std::vector<real::Unplayed>& list) {
  for (const bool weighs : {true, false}) {
    for (const auto& one : list) {
      if (one.weighs == weighs)
        print_out("  %s with real processes: %s: %s\n", weighs ? "NOT RUN" : "differs", one.path.c_str(),
                  one.why.c_str());
    }
  }
  std::fflush(stdout);
}

bool has_history(const sim::Scenario& scenario) {
  return !scenario.has_scripts() && real::copy_places(scenario).empty();
}

void print_real(const sim::Scenario& scenario, const Judged& judged, const Judged* simulated) {
  const auto& outcome = judged.outcome;
  print_out(
      "%-13s %-22s real processes, seed %" PRIu64 ": %s in %s\n", name_of(judged.verdict),
      scenario.name.c_str(), outcome.seed,
      (has_history(scenario) ? short_count_of(outcome.operations, "operation")
                             : short_count_of(outcome.figures.at("locks_granted"), "grant") + " and " +
                                   short_count_of(outcome.operations, "recorded call"))
          .c_str(),
      base::format_duration(outcome.simulated - outcome.simulated % std::chrono::milliseconds(100)).c_str());
  if (outcome.violation) {
    print_out("  violates %s%s: %s\n", outcome.violation->check.c_str(),
              scenario.expect_fail == outcome.violation->check ? ", as expected" : "",
              outcome.violation->what.c_str());
    for (const auto& line : outcome.violation->lines) print_out("    %s\n", line.c_str());
  }
  for (const auto& name : scenario.checks.skipped) print_out("  skipped: the check %s\n", name.c_str());
  for (const auto& why : judged.missing)
    print_out("  %s: %s\n", outcome.is_error ? "error of raftsim" : "inconclusive", why.c_str());
  if (simulated)
    write_console(stdout, compare({name_of(judged.verdict), outcome},
                                  {name_of(simulated->verdict), simulated->outcome}, has_history(scenario)));
}

void print_json(const sim::Scenario& scenario, const char* world, const Judged& judged,
                const std::vector<real::Unplayed>& list) {
  nlohmann::ordered_json line{{"scenario", scenario.name},        {"world", world},
                              {"seed", judged.outcome.seed},      {"verdict", name_of(judged.verdict)},
                              {"ops", judged.outcome.operations}, {"ns", judged.outcome.simulated.count()}};
  if (judged.outcome.violation) {
    line["check"] = judged.outcome.violation->check;
    line["what"] = judged.outcome.violation->what;
    line["lines"] = judged.outcome.violation->lines;
  }
  line["inconclusive"] = judged.missing;
  if (!scenario.checks.skipped.empty()) line["skipped"] = scenario.checks.skipped;
  auto unplayed = nlohmann::ordered_json::array();
  for (const auto& one : list)
    unplayed.push_back({{"path", one.path}, {"why", one.why}, {"weighs", one.weighs}});
  line["unplayed"] = unplayed;
  line["clients"] = json_of_figures(judged.outcome.figures);
  line["coverage"] = judged.outcome.coverage;
  print_out(
      "%s\n",
      line.dump(-1, ' ', is_terminal(stdout), nlohmann::ordered_json::error_handler_t::replace).c_str());
  std::fflush(stdout);
}

Judged play(const sim::Scenario& scenario, std::uint64_t seed, const real::Options& options,
            const std::vector<real::Unplayed>& list, bool allow_unplayed) {
  auto judged = judge(of_one_seed(scenario), real::run_seed(scenario, seed, options));
  for (const auto& one : list) {
    if (one.weighs && !allow_unplayed) judged.missing.push_back("not supported with --real: " + one.path);
  }
  for (const auto& [step, obstacle] : judged.outcome.obstacles) {
    const auto is_not_run = [&](const real::Unplayed& one) {
      return one.weighs && step.starts_with(one.path + " (");
    };
    if (std::ranges::none_of(list, is_not_run))
      judged.missing.push_back(step + " had no effect: " + obstacle);
  }
  if (judged.verdict == sim::Verdict::pass && !judged.missing.empty())
    judged.verdict = sim::Verdict::inconclusive;
  return judged;
}

// Standard output is reserved for the results if they are JSON.
void print_program_line(const RunAsked& asked, const std::string& line) {
  auto* const out = asked.json ? stderr : stdout;
  write_console(out, line + "\n");
  std::fflush(out);
}

int report_run(const sim::Scenario& scenario, const Judged& judged, const RunAsked& asked,
               const std::vector<real::Unplayed>& list, Folder& folder) {
  std::optional<Judged> simulated;
  // The simulator cannot run the user's program.
  if (!interrupted() && !real::has_only_copies(scenario))
    simulated = judge(of_one_seed(scenario), sim::run_seed(scenario, judged.outcome.seed));
  if (asked.json) {
    print_json(scenario, "real", judged, list);
    if (simulated) print_json(scenario, "simulated", *simulated, {});
  } else {
    print_real(scenario, judged, simulated ? &*simulated : nullptr);
  }
  const bool failed = judged.outcome.violation && judged.verdict != sim::Verdict::pass;
  if (failed || (judged.outcome.inconclusive && !interrupted())) {
    std::ofstream(folder.path() + "/history.jsonl") << judged.outcome.history << judged.outcome.keys.text();
    folder.keep();
    complain("the data directories, logs and histories were kept in " + folder.path());
  }
  return code_of(judged.verdict);
}

int run_one(const sim::Scenario& scenario, std::uint64_t seed, const RunAsked& asked,
            const real::Programs& programs, std::ostream* trace) {
  Folder folder;
  const auto build = real::probe_lockd(programs.lockd, folder.path());
  if (!build.ok()) return complain(build.error()), kUsage;
  if (!programs.released.empty()) {
    const auto released = real::probe_lockd(programs.released, folder.path());
    if (!released.ok()) return complain("--released: " + released.error()), kUsage;
  }
  real::Options options{.programs = programs,
                        .skewed = build->skewed,
                        .folder = folder.path(),
                        .trace = trace,
                        .interrupted = &interrupting_signal(),
                        .program = {asked.program, asked.check,
                                    [&](const std::string& line) { print_program_line(asked, line); }}};
  if (options.skewed && scenario.has_scripts()) {
    const auto lockctl = real::find_skewed_lockctl(programs.lockd, folder.path());
    options.skewed = lockctl.has_value();
    options.programs.lockctl = lockctl.value_or(programs.lockctl);
  }
  const auto list = real::unplayed(scenario, options.skewed, !programs.released.empty());
  if (!asked.json) {
    print_out("%s with real processes, %s %s\n", scenario.name.c_str(),
              has_history(scenario) ? "up to" : "with a timeline of",
              base::format_duration(scenario.timeline_ends() + scenario.calm +
                                    scenario.checks.converge_within.value_or(sim::Duration(0)))
                  .c_str());
    print_unplayed(list);
  }
  return report_run(scenario, play(scenario, seed, options, list, asked.allow_unplayed), asked, list, folder);
}

// A violation weighs more than what could not be decided.
int worse(int a, int b) {
  const auto weight = [](int code) {
    return code == kPass ? 0 : code == kInconclusive ? 1 : code == kViolation ? 2 : 3;
  };
  return weight(a) >= weight(b) ? a : b;
}

// Returns the scenario as one seed runs it.
base::Result<sim::Scenario> variant_of(const sim::Scenario& written, std::uint64_t seed,
                                       const RunAsked& asked, std::optional<base::Duration> until) {
  const auto copies = std::max(asked.copies, 1U);
  const auto& switches = asked.with.empty() ? written.with : asked.with;
  auto scenario = asked.program.empty() ? written : real::sized_for_copies(written, copies);
  if (scenario && switches == sim::Switches{sim::kChaos})
    scenario = real::with_invented_faults(scenario.value(), seed);
  if (!scenario) return scenario;
  if (asked.ignores_expect) scenario->bounds.clear();
  if (switches == sim::Switches{"none"}) scenario->with.clear();
  if (!asked.program.empty()) scenario = real::with_copies(std::move(scenario).value(), copies);
  if (!until) return scenario;
  auto cut = real::cut_short(scenario.value(), *until);
  for (const auto& step : scenario->timeline) {
    const bool is_lost = step.added_by.empty() && !base::holds_alternative<sim::Heal>(step.action) &&
                         std::ranges::count(cut.timeline, step.path, &sim::Step::path) == 0;
    if (is_lost && !asked.allow_unplayed)
      return base::Error{"--until " + asked.until + " would leave out " + step.path + " of " + written.file +
                         "; name a later time, or add --allow-unplayed"};
  }
  return cut;
}

base::Status check_flags(const RunAsked& asked) {
  if (asked.program.empty() && (asked.copies != 0 || !asked.check.empty()))
    return base::Error{std::string(asked.copies != 0 ? "--copies" : "--check") +
                       " needs a program; add it after `--`"};
  if (!asked.with.empty() && asked.with != sim::Switches{sim::kChaos} && asked.with != sim::Switches{"none"})
    return base::Error{"--with: only chaos applies to real processes; remove the other switches, or --real"};
  return base::Done{};
}

base::Status find_clients(RunAsked& asked, const std::vector<sim::Scenario>& scenarios,
                          real::Programs& programs) {
  programs.lockctl = real::find_executable("lockctl").value_or("");
  if (programs.lockctl.empty() && std::ranges::any_of(scenarios, &sim::Scenario::has_scripts))
    return base::Error{"cannot find lockctl next to raftsim or in PATH"};
  if (asked.program.empty()) return base::Done{};
  const auto path = real::find_executable(asked.program.front());
  if (!path) return base::Error{asked.program.front() + ": no such executable"};
  asked.program.front() = *path;
  return base::Done{};
}

}  // namespace

int run_real(RunAsked asked, const std::vector<sim::Scenario>& scenarios) {
  if (const auto valid = check_flags(asked); !valid) return complain(valid.error()), kUsage;
  const auto lockd = real::find_lockd(asked.lockd);
  if (!lockd.ok()) return complain(lockd.error()), kUsage;
  real::Programs programs{lockd.value(), {}};
  if (!asked.released.empty()) {
    const auto released = real::find_lockd(asked.released);
    if (!released.ok()) return complain("--released: " + released.error()), kUsage;
    programs.released = released.value();
  }
  if (const auto ready = find_clients(asked, scenarios, programs); !ready)
    return complain(ready.error()), kUsage;
  std::optional<base::Duration> until;
  if (!asked.until.empty()) {
    const auto parsed = base::parse_duration(asked.until);
    if (!parsed.ok()) return complain("--until: " + parsed.error()), kUsage;
    if (parsed.value() <= base::Duration(0)) return complain("--until: must be longer than 0s"), kUsage;
    until = parsed.value();
  }
  std::optional<OutputFile> trace;
  if (!asked.trace.empty()) {
    trace.emplace(asked.trace);
    if (const auto open = trace->flush(); !open.ok()) return complain(open.error()), kUsage;
  }
  // Whatever ends it, servers and folders go with it.
  const Interruption interruption;
  int code = kPass;
  for (const auto& scenario : scenarios) {
    // Without --seeds one is played: a run takes as long as its story.
    for (const auto seed : asked.seeds.empty() ? std::vector{scenario.seeds.front()} : scenario.seeds) {
      if (interrupted()) return worse(kInconclusive, code);
      const auto variant = variant_of(scenario, seed, asked, until);
      if (!variant) return complain(variant.error()), kUsage;
      code = worse(run_one(variant.value(), seed, asked, programs, trace ? &trace->stream() : nullptr), code);
    }
  }
  if (trace) {
    if (const auto written = trace->flush(); !written.ok())
      return complain(written.error()), code == kPass ? kInternal : code;
  }
  return code;
}

}  // namespace raftsim
