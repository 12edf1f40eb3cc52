#include <algorithm>
#include <cstdio>
#include <optional>
#include <set>
#include <span>

#include "cli/common/shell_word.hpp"
#include "cli/raftsim/comparison.hpp"
#include "cli/raftsim/gather.hpp"
#include "cli/raftsim/hunt.hpp"
#include "cli/raftsim/interruption.hpp"
#include "cli/raftsim/no_result.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/progress.hpp"
#include "cli/raftsim/publish.hpp"
#include "cli/raftsim/scenario_files.hpp"
#include "cli/raftsim/tables.hpp"
#include "cli/raftsim/trace_file.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/base/duration.hpp"
#include "sim/real/copy_clients.hpp"
#include "sim/scenario/switches.hpp"

namespace raftsim {

namespace {

struct Plan {
  std::vector<sim::Results> all;
  std::vector<CommandError> invalid;  // These files do not keep the others from running.
  std::optional<base::Duration> budget;
  Shard shard;
  bool sharded = false;
  Variation variation;
  std::set<std::string> warned;
};

int refuse_run(const RunAsked& asked, const std::string& message) {
  return refuse(asked.outlets, {"", message});
}

// Adds these variants to the plan. Returns the exit code if the request is invalid.
std::optional<int> read_scenarios(const RunAsked& asked, const std::vector<sim::VariedSettings>& variants,
                                  Plan& plan) {
  auto files = read_scenario_files(asked.files, variants, plan.warned);
  if (!asked.vary.empty() && (asked.files.size() > 1 || files.front().path != files.back().path))
    return refuse_run(asked, "--vary takes one scenario file");
  for (const auto& [file, scenario] : files) {
    if (!scenario.ok()) plan.invalid.push_back({file, scenario.error()});
  }
  std::erase_if(files, [](const ScenarioFile& file) { return !file.scenario.ok(); });
  if (files.empty() || (!plan.invalid.empty() && !asked.vary.empty()))
    return publish_errors(asked.outlets, plan.invalid), kUsage;
  for (auto& [file, scenario] : files) {
    if (asked.program.empty() && real::has_only_copies(scenario.value()))
      return refuse_run(
          asked, file + " has no workload; add one, or run your own program with `--real -- PROGRAM`");
    if (!asked.seeds.empty() && scenario->schedule)
      return refuse_run(asked, file + " has a fixed schedule and takes no seeds; remove --seeds");
    if (!asked.seeds.empty()) {
      auto seeds = parse_seeds(asked.seeds);
      if (!seeds)
        return refuse_run(asked,
                          "--seeds " + asked.seeds +
                              ": expected a seed or a range A..B with A <= B <= 2^53, such as 1..1000");
      if (plan.budget && seeds->size() > 1)
        return refuse_run(asked, "--seeds " + asked.seeds + ": --budget takes only the first seed, such as " +
                                     std::to_string(seeds->front()));
      scenario->seeds = std::move(*seeds);
    }
    const bool swarm = plan.budget || asked.swarm;
    if ((swarm || !asked.with.empty()) && (scenario->expect_fail || scenario->schedule)) {
      complain(file + (swarm ? ": skipped in swarm mode: " : ": skipped because of --with: ") +
               (scenario->schedule ? "it has a fixed schedule"
                                   : "it is expected to fail, which may need all of its faults"));
      continue;
    }
    scenario->swarm = swarm;
    scenario->with_option = asked.with;
    scenario->ignores_bounds = asked.ignores_expect;
    if (swarm || sim::loses_own_faults(scenario.value())) {
      scenario->require.clear();
      scenario->require_per_seed.clear();
    }
    plan.all.emplace_back().scenario = std::move(scenario).value();
  }
  std::vector<const sim::Scenario*> scenarios;
  for (const auto& results : plan.all) scenarios.push_back(&results.scenario);
  const auto clashes = name_clashes(scenarios);
  for (const auto& clash : clashes) {
    complain(clash);
    plan.invalid.push_back({"", clash});
  }
  if (!clashes.empty()) return publish_errors(asked.outlets, plan.invalid), kUsage;
  if (plan.all.empty()) return refuse_run(asked, "no scenario to run: all were skipped");
  return std::nullopt;
}

// Returns an option that a search cannot serve, or null.
const char* option_without_search(const RunAsked& asked) {
  const auto& outlets = asked.outlets;
  if (asked.real) return "--real";
  if (!outlets.report.empty()) return "--report";
  if (!outlets.junit.empty()) return "--junit";
  if (!outlets.markdown.empty()) return "--markdown";
  return outlets.github ? "--github" : nullptr;
}

base::Result<Variation> variation_of(const RunAsked& asked) {
  auto variation = parse_variation(asked.vary);
  const auto* option = option_without_search(asked);
  if (!variation.ok() || variation->searched() == nullptr || option == nullptr) return variation;
  return base::Error{std::string(option) +
                     " cannot be combined with a range in --vary; search without it, "
                     "and then list the values to check, as in --vary " +
                     cli::shell_word(variation->searched()->path + "=A,B")};
}

std::optional<int> make_plan(const RunAsked& asked, Plan& plan) {
  if (!asked.budget.empty()) {
    const auto budget = base::parse_duration(asked.budget);
    if (!budget.ok()) return refuse_run(asked, "--budget: " + budget.error());
    plan.budget = budget.value();
  }
  if (!asked.shard.empty()) {
    const auto shard = parse_shard(asked.shard);
    if (!shard)
      return refuse_run(asked, "--shard " + asked.shard + ": expected i/n with 1 <= i <= n, such as 2/8");
    plan.shard = *shard;
    plan.sharded = shard->of > 1;
  }
  auto variation = variation_of(asked);
  if (!variation.ok()) return refuse_run(asked, variation.error());
  plan.variation = std::move(variation).value();
  return read_scenarios(asked, plan.variation.first_variants(), plan);
}

// A scenario of which seeds are left that should have run.
void note_interruption(sim::Results& results, std::size_t seeds) {
  results.cut_short = true;
  results.summary.inconclusive.push_back("interrupted: " + std::to_string(results.summary.seeds) + " of " +
                                         count_of(seeds, "seed") + " finished");
}

// Runs the scenarios of the plan from the index `first` on.
void run_from(std::size_t first, Gathering how, const RunAsked& asked, Plan& plan) {
  const auto waiting = std::span(plan.all).subspan(first);
  for (const auto& results : waiting) {
    if (how.file) how.file->scenario(results.scenario);
  }
  for (auto& results : waiting) {
    const auto& name = results.scenario.name;
    const auto seeds = of_shard(results.scenario.seeds, plan.shard);
    if (!seeds.empty() && !interrupted()) {
      Progress progress;
      std::size_t done = 0;
      how.ended = [&](const sim::RunResult&) {
        ++done;
        const auto failed = results.summary.failures;
        if (progress.due())
          progress.show(name + "  " + std::to_string(done) + " of " + count_of(seeds.size(), "seed") +
                        (failed ? ", " + std::to_string(failed) + " failed" : std::string()));
      };
      gather(how, results, seeds);
      if (!asked.skips_repeat) run_again(how, results, seeds.front());
    }
    const bool is_whole = !interrupted() || results.summary.seeds == seeds.size();
    if (how.file && is_whole) how.file->end(results);
    results.close(plan.sharded || !is_whole);
    if (!is_whole) note_interruption(results, seeds.size());
    // Sixty lines about scenarios of which nothing is known help nobody.
    if (!asked.json && !is_whole && results.summary.seeds == 0) continue;
    if (asked.json) {
      print_json(results);
    } else if (asked.vary.empty()) {
      print_text(results, shows_coverage(plan.all, asked.outlets.verbose));
    }
  }
}

// A search adds variants as it proceeds. Returns the exit code if one of them is invalid.
std::optional<int> run_all(const Gathering& how, const RunAsked& asked, Plan& plan) {
  for (std::size_t done = 0; done < plan.all.size();) {
    run_from(done, how, asked, plan);
    done = plan.all.size();
    const auto next = plan.variation.next_variants(plan.all);
    if (next.empty() || interrupted()) break;
    if (const auto wrong = read_scenarios(asked, next, plan)) return wrong;
  }
  if (asked.json) {
    print_comparison_json(plan.variation, plan.all);
  } else if (!asked.vary.empty()) {
    print_comparison(plan.variation, plan.all, shows_coverage(plan.all, asked.outlets.verbose));
  }
  return std::nullopt;
}

// The scenarios that had the most.
void tell_where_time_went(const std::vector<sim::Results>& all) {
  std::vector<const sim::Results*> order;
  std::uint64_t cpu_ns = 1;
  for (const auto& results : all) {
    order.push_back(&results);
    cpu_ns += results.load.cpu_ns;
  }
  std::stable_sort(order.begin(), order.end(), [](const sim::Results* a, const sim::Results* b) {
    return a->load.cpu_ns > b->load.cpu_ns;
  });
  constexpr std::size_t kTold = 5;
  print_out("where the time went:");
  for (std::size_t i = 0; i < std::min(order.size(), kTold); ++i)
    print_out("%s %s %d %%", i == 0 ? "" : ",", order[i]->scenario.name.c_str(),
              static_cast<int>(order[i]->load.cpu_ns * 100 / cpu_ns));
  print_out("%s\n", order.size() > kTold ? ", …" : "");
}

void run_for(const Gathering& how, const RunAsked& asked, Plan& plan) {
  hunt(how, plan.all, *plan.budget, plan.shard);
  for (auto& results : plan.all) {
    results.close(true);
    if (asked.json) {
      print_json(results);
    } else {
      print_text(results, shows_coverage(plan.all, asked.outlets.verbose));
    }
  }
}

// Each stands for a scenario without a verdict, so that no report and no merge of shards says "pass".
void add_invalid_files(const Gathering& how, const RunAsked& asked, Plan& plan) {
  for (const auto& [file, message] : plan.invalid) {
    auto& results = plan.all.emplace_back();
    results.scenario.name = results.scenario.file = file;
    results.scenario.seeds.clear();
    results.summary.inconclusive.push_back("invalid file: " + message);
    if (how.file) how.file->invalid(results.scenario, results.summary.inconclusive.back());
    asked.json ? print_json(results) : print_text(results, /*coverage=*/false);
  }
}

}  // namespace

// Why fewer seeds than were asked for have run; nothing: as many have.
std::string cut_short(const Plan& plan, const Totals& totals) {
  if (interrupted() && plan.budget) return "interrupted before --budget was used up";
  if (const auto ended = ended_line(plan.all); !ended.empty()) return ended;
  if (totals.seeds > 0) return "";
  return plan.budget ? "no seed finished in time; increase --budget"
                     : "this shard has no seeds; use more --seeds or fewer shards";
}

int run(const RunAsked& asked) {
  if (const auto ready = prepare(asked.outlets, asked.files); !ready.ok())
    return complain(ready.error()), kUsage;
  if (const auto free = cli::check_replaceable(asked.trace, kTraceOutput); !free)
    return refuse_run(asked, free.error());
  if (!asked.program.empty() && !asked.real)
    return refuse_run(asked, "'" + asked.program.front() +
                                 "' is no scenario, and a program needs a real cluster; add --real");
  Plan plan;
  if (const auto wrong = make_plan(asked, plan)) return *wrong;
  std::optional<OutputFile> trace;
  if (!asked.trace.empty()) {
    trace.emplace(asked.trace);
    if (const auto open = trace->flush(); !open.ok()) return refuse_run(asked, open.error());
  }
  std::optional<OutputFile> out;
  std::optional<sim::ResultsFile> file;
  if (!asked.outlets.report.empty()) {
    out.emplace(asked.outlets.report + "/results.jsonl");
    if (const auto open = out->flush(); !open.ok()) return refuse_run(asked, open.error());
    file.emplace(out->stream());
  }
  const Interruption interruption;
  const Gathering how{file ? &*file : nullptr, asked.json, asked.jobs, {}, &interrupted};
  if (asked.real) {
    const auto ran = run_real(asked, plan.all, how.file, trace ? &trace->stream() : nullptr);
    if (!ran) return refuse_run(asked, ran.error());
  } else if (plan.budget) {
    run_for(how, asked, plan);
  } else if (const auto wrong = run_all(how, asked, plan)) {
    return *wrong;
  }
  add_invalid_files(how, asked, plan);
  if (out) {
    if (const auto written = out->flush(); !written.ok())
      return refuse_run(asked, written.error()), kInternal;
  }
  Totals totals;
  for (const auto& results : plan.all) totals.add(results);
  if (!asked.json && (!asked.real || totals.seeds > 1))
    print_text(totals, shows_coverage(plan.all, asked.outlets.verbose));
  if (!asked.json && plan.budget) tell_where_time_went(plan.all);
  if (!asked.json && plan.all.front().scenario.swarm)
    print_out(
        "swarm mode: each seed injected a subset of the faults, so `require` was "
        "not checked; to check it, run without --budget and --swarm\n");
  if (!asked.json && plan.sharded && !plan.all.front().scenario.swarm)
    print_out("this is one shard; run `raftsim report` on all shards to check `require`\n");
  std::fflush(stdout);
  const auto code = plan.invalid.empty() ? code_of(overall_verdict(plan.variation, plan.all)) : kUsage;
  if (const auto published = publish(asked.outlets, plan.all); !published.ok())
    return complain(published.error()), code == kPass ? kInternal : code;
  if (trace && asked.real) {
    if (const auto written = trace->flush(); !written)
      return complain(written.error()), code == kPass ? kInternal : code;
  } else if (trace) {
    const auto drawn = draw_one(*trace, plan.all);
    if (!drawn.ok()) return complain(drawn.error()), code == kPass ? kInternal : code;
    if (!asked.json) print_out("%s\n", drawn.value().c_str());
  }
  if (const auto why = cut_short(plan, totals); !why.empty()) complain(why);
  return totals.seeds == 0 && plan.budget ? kInconclusive : code;
}

}  // namespace raftsim
