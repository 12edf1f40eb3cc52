// raftsim run --real: scenarios against lockd processes, and the same in the simulator.
#include <algorithm>
#include <chrono>
#include <cinttypes>
#include <cstdio>
#include <list>
#include <nlohmann/json.hpp>

#include "cli/raftsim/compare_worlds.hpp"
#include "cli/raftsim/figures.hpp"
#include "cli/raftsim/interruption.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/progress.hpp"
#include "cli/raftsim/real_runner.hpp"
#include "cli/raftsim/side_by_side.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/base/duration.hpp"
#include "sim/real/copy_clients.hpp"

namespace raftsim {

namespace {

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

// Returns the scenario with what can be required of so many seeds: their share of the counters that are
// measured.
sim::Scenario with_share(sim::Scenario scenario, std::uint64_t seeds) {
  const auto uncounted = [&](const auto& entry) {
    return !real::is_measured(scenario, {entry.first, {}, {}});
  };
  std::erase_if(scenario.require, uncounted);
  std::erase_if(scenario.require_per_seed, uncounted);
  const auto own = std::max(scenario.own_seeds, seeds);
  // The share is required in full, and the simulation that is compared must run the same scenario.
  scenario.own_seeds = seeds;
  scenario.with.clear();
  scenario.with_option.clear();
  for (auto& [counter, least] : scenario.require) least = (least + own - 1) / own * seeds;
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

// A program may exit before most faults of its scenario, so a pass must say what it has withstood.
void print_faults_and_figures(const sim::RunResult& outcome) {
  std::string faults;
  for (const auto& name : sim::fault_counters()) {
    if (const auto at = outcome.coverage.find(name); at != outcome.coverage.end() && at->second != 0)
      faults += (faults.empty() ? "" : ", ") + name + " " + std::to_string(at->second);
  }
  print_out("  faults: %s\n", faults.empty() ? "none" : faults.c_str());
  sim::FigureTotals totals;
  totals.add(outcome.seed, outcome.figures);
  for (const auto& line : figure_lines(totals)) print_out("  %s\n", line.c_str());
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
  } else if (!real::copy_places(scenario).empty()) {
    print_faults_and_figures(outcome);
  }
  for (const auto& name : scenario.checks.skipped) print_out("  skipped: the check %s\n", name.c_str());
  for (const auto& why : judged.missing)
    print_out("  %s: %s\n", outcome.is_error ? "error of raftsim" : "inconclusive", why.c_str());
  if (simulated)
    write_console(stdout, compare({name_of(judged.verdict), outcome},
                                  {name_of(simulated->verdict), simulated->outcome}, has_history(scenario)));
}

void print_world_json(const sim::Scenario& scenario, const char* world, const Judged& judged,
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

// Runs the seeds of one scenario, and prints their results.
class RealCampaign {
 public:
  // `saved` begins the names of the files for its failures, and may be empty.
  RealCampaign(const RunAsked& asked, const RealRunner& runner, sim::Results& results, sim::ResultsFile* file,
               std::string saved)
      : asked_(asked),
        runner_(runner),
        results_(results),
        file_(file),
        saved_(std::move(saved)),
        written_(results.scenario) {}

  base::Status prepare() {
    // A run takes as long as its story, so only --seeds asks for more than one.
    if (asked_.seeds.empty()) written_.seeds.resize(1);
    results_.scenario = with_share(written_, written_.seeds.size());
    results_.scenario.real_arguments = runner_.own_arguments();
    const auto first = runner_.variant_of(written_, written_.seeds.front());
    return first ? base::Status(base::Done{}) : first.failure();
  }

  void run(std::ostream* trace) {
    const auto began = std::chrono::steady_clock::now();
    if (!asked_.json) announce(variant(0));
    if (is_single() || trace != nullptr) {
      for (std::size_t i = 0; i < written_.seeds.size() && !interrupted(); ++i) add(i, play(i, trace));
    } else {
      run_side_by_side(
          {written_.seeds.size(), asked_.jobs, [this](std::size_t i) { return play(i, nullptr); },
           [this](std::size_t i, real::RealResult result) { add(i, std::move(result)); }, &interrupted});
    }
    progress_.reset();
    results_.load.wall_ns =
        static_cast<std::uint64_t>(base::Duration(std::chrono::steady_clock::now() - began).count());
    if (file_ != nullptr) file_->end(results_);
    results_.close();
    if (!is_single()) asked_.json ? print_json(results_) : print_text(results_, /*coverage=*/false);
  }

 private:
  bool is_single() const { return written_.seeds.size() == 1; }
  sim::Scenario variant(std::size_t number) const {
    auto scenario = runner_.variant_of(written_, written_.seeds.at(number)).value();
    // It includes the values of --vary.
    scenario.name = written_.name;
    return scenario;
  }

  void announce(const sim::Scenario& scenario) const {
    const auto length =
        scenario.timeline_ends() + scenario.calm + scenario.checks.converge_within.value_or(sim::Duration(0));
    print_out("%s with real processes, %s %s\n", scenario.name.c_str(),
              has_history(scenario) ? "up to" : "with a timeline of", base::format_duration(length).c_str());
    print_unplayed(runner_.unplayed(scenario));
  }

  real::RealResult play(std::size_t number, std::ostream* trace) const {
    const auto seed = written_.seeds.at(number);
    return runner_.run(variant(number), seed,
                       {trace, is_single(), /*keeps_files=*/true,
                        saved_.empty() ? "" : saved_ + std::to_string(seed) + ".json"});
  }

  void add(std::size_t number, real::RealResult result) {
    auto& outcome = result.outcome;
    outcome.seed = written_.seeds.at(number);
    results_.add(outcome);
    if (file_ != nullptr) file_->seed(results_.scenario.name, outcome, {});
    if (is_single() || asked_.json) return print_seed(variant(number), std::move(outcome));
    if (progress_->due())
      progress_->show(written_.name + "  " + std::to_string(results_.summary.seeds) + " of " +
                      count_of(written_.seeds.size(), "seed"));
  }

  void print_seed(const sim::Scenario& scenario, sim::RunResult outcome) const {
    const auto required = with_share(scenario, 1);
    const auto judged = judge(required, std::move(outcome));
    std::optional<Judged> simulated;
    // The simulator cannot run the user's program.
    if (!interrupted() && !real::has_only_copies(scenario))
      simulated = judge(required, sim::run_seed(scenario, judged.outcome.seed));
    if (!asked_.json) return print_real(scenario, judged, simulated ? &*simulated : nullptr);
    print_world_json(scenario, "real", judged, runner_.unplayed(scenario));
    if (simulated) print_world_json(scenario, "simulated", *simulated, {});
  }

  const RunAsked& asked_;
  const RealRunner& runner_;
  sim::Results& results_;
  sim::ResultsFile* file_;
  std::string saved_;
  sim::Scenario written_;
  std::optional<Progress> progress_{std::in_place};
};

}  // namespace

base::Status run_real(const RunAsked& asked, std::vector<sim::Results>& all, sim::ResultsFile* file,
                      std::ostream* trace) {
  const auto has_scripts = [](const sim::Results& results) { return results.scenario.has_scripts(); };
  const auto runner = RealRunner::create(asked, std::ranges::any_of(all, has_scripts));
  if (!runner) return runner.failure();
  std::list<RealCampaign> campaigns;
  for (auto& results : all) {
    const auto& report = asked.outlets.report;
    const auto saved =
        report + "/faults-" + (all.size() > 1 ? std::to_string(campaigns.size() + 1) + "-" : "");
    auto& campaign =
        campaigns.emplace_back(asked, runner.value(), results, file, report.empty() ? "" : saved);
    if (auto ready = campaign.prepare(); !ready) return ready;
    if (file != nullptr) file->scenario(results.scenario);
  }
  for (auto& campaign : campaigns) campaign.run(trace);
  return base::Done{};
}

}  // namespace raftsim
