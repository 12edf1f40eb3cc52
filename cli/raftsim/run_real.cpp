// raftsim run --real: scenarios against lockd processes, and the same in the simulator.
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
#include "sim/real/lockd_program.hpp"
#include "sim/real/unsupported.hpp"
#include "sim/real/world.hpp"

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
  const auto seeds = scenario.seeds.size();
  // The share is required in full, and the simulation that is compared must run the same scenario.
  scenario.own_seeds = 0;
  scenario.with.clear();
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
  return !scenario.has_scripts() && !real::external_place(scenario);
}

void print_real(const sim::Scenario& scenario, const Judged& judged, const Judged* simulated) {
  const auto& outcome = judged.outcome;
  print_out(
      "%-13s %-22s real processes, seed %" PRIu64 ": %s in %s\n", name_of(judged.verdict),
      scenario.name.c_str(), outcome.seed,
      (has_history(scenario) ? short_count_of(outcome.operations, "operation")
                             : short_count_of(outcome.figures.at("locks_granted"), "grant"))
          .c_str(),
      base::format_duration(outcome.simulated - outcome.simulated % std::chrono::milliseconds(100)).c_str());
  if (outcome.violation) {
    print_out("  violates %s%s: %s\n", outcome.violation->check.c_str(),
              scenario.expect_fail == outcome.violation->check ? ", as expected" : "",
              outcome.violation->what.c_str());
    for (const auto& line : outcome.violation->lines) print_out("    %s\n", line.c_str());
  }
  for (const auto& why : judged.missing) print_out("  inconclusive: %s\n", why.c_str());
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

int run_one(const sim::Scenario& scenario, std::uint64_t seed, const RunAsked& asked,
            const real::Programs& programs, std::ostream* trace) {
  Folder folder;
  const auto build = real::probe_lockd(programs.lockd, folder.path());
  if (!build.ok()) return complain(build.error()), kUsage;
  if (!programs.released.empty()) {
    const auto released = real::probe_lockd(programs.released, folder.path());
    if (!released.ok()) return complain("--released: " + released.error()), kUsage;
  }
  real::Options options{
      .programs = programs,
      .skewed = build->skewed,
      .folder = folder.path(),
      .trace = trace,
      .interrupted = &interrupting_signal(),
      .program = {asked.program, [&](const std::string& line) { print_program_line(asked, line); }},
      .warn = [](const std::string& text) { complain("warning: " + text); }};
  const auto list = real::unplayed(scenario, options.skewed, !programs.released.empty());
  if (!asked.json) {
    print_out("%s with real processes, %s %s\n", scenario.name.c_str(),
              has_history(scenario) ? "up to" : "with a timeline of",
              base::format_duration(scenario.timeline_ends() + scenario.calm +
                                    scenario.checks.converge_within.value_or(sim::Duration(0)))
                  .c_str());
    print_unplayed(list);
  }
  const auto judged = play(scenario, seed, options, list, asked.allow_unplayed);
  std::optional<Judged> simulated;
  if (!interrupted()) simulated = judge(of_one_seed(scenario), sim::run_seed(scenario, seed));
  if (asked.json) {
    print_json(scenario, "real", judged, list);
    if (simulated) print_json(scenario, "simulated", *simulated, {});
  } else {
    print_real(scenario, judged, simulated ? &*simulated : nullptr);
  }
  const bool failed = judged.outcome.violation && judged.verdict != sim::Verdict::pass;
  if (failed || (judged.outcome.inconclusive && !interrupted())) {
    std::ofstream(folder.path() + "/history.jsonl")
        << judged.outcome.history << judged.outcome.keys.text();
    folder.keep();
    complain("the data directories, server logs and history were kept in " + folder.path());
  }
  return code_of(judged.verdict);
}

}  // namespace

namespace {

// A violation weighs more than what could not be decided.
int worse(int a, int b) {
  const auto weight = [](int code) {
    return code == kPass ? 0 : code == kInconclusive ? 1 : code == kViolation ? 2 : 3;
  };
  return weight(a) >= weight(b) ? a : b;
}

base::Status prepare_clients(RunAsked& asked, std::vector<sim::Scenario>& scenarios,
                             real::Programs& programs) {
  programs.lockctl = real::find_executable("lockctl").value_or("");
  for (auto& scenario : scenarios) {
    if (scenario.has_scripts() && programs.lockctl.empty())
      return base::Error{"cannot find lockctl next to raftsim or in PATH"};
    if (!asked.program.empty()) scenario = real::with_external_client(std::move(scenario));
  }
  if (asked.program.empty()) return base::Done{};
  const auto path = real::find_executable(asked.program.front());
  if (!path) return base::Error{asked.program.front() + ": no such executable"};
  asked.program.front() = *path;
  return base::Done{};
}

}  // namespace

int run_real(RunAsked asked, std::vector<sim::Scenario> scenarios) {
  const auto lockd = real::find_lockd(asked.lockd);
  if (!lockd.ok()) return complain(lockd.error()), kUsage;
  real::Programs programs{lockd.value(), {}};
  if (!asked.released.empty()) {
    const auto released = real::find_lockd(asked.released);
    if (!released.ok()) return complain("--released: " + released.error()), kUsage;
    programs.released = released.value();
  }
  if (const auto ready = prepare_clients(asked, scenarios, programs); !ready)
    return complain(ready.error()), kUsage;
  if (!asked.until.empty()) {
    const auto until = base::parse_duration(asked.until);
    if (!until.ok()) return complain("--until: " + until.error()), kUsage;
    if (until.value() <= base::Duration(0)) return complain("--until: must be longer than 0s"), kUsage;
    for (auto& scenario : scenarios) scenario = real::cut_short(std::move(scenario), until.value());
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
      code = worse(run_one(scenario, seed, asked, programs, trace ? &trace->stream() : nullptr), code);
    }
  }
  if (trace) {
    if (const auto written = trace->flush(); !written.ok())
      return complain(written.error()), code == kPass ? kInternal : code;
  }
  return code;
}

}  // namespace raftsim
