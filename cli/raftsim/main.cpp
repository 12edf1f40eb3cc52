#include <CLI/CLI.hpp>
#include <algorithm>
#include <exception>
#include <filesystem>
#include <iostream>
#include <new>

#include "cli/common/help_formatter.hpp"
#include "cli/common/inherited.hpp"
#include "cli/common/nearest.hpp"
#include "cli/common/version.hpp"
#include "cli/raftsim/interruption.hpp"
#include "cli/raftsim/refused_command.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/base/parse_integer.hpp"
#include "net/os/memory.hpp"
#include "sim/scenario/command_fields.hpp"
#include "sim/scenario/switches.hpp"

namespace raftsim {

namespace {

CLI::Validator within(std::int64_t least, std::int64_t greatest) {
  const auto range = std::to_string(least) + " to " + std::to_string(greatest);
  const auto check = [=](const std::string& text) {
    const auto value = base::parse_integer<std::int64_t>(text);
    const bool fits = value && *value >= least && *value <= greatest;
    return fits ? std::string() : "expected an integer from " + range + ", not '" + text + "'";
  };
  return CLI::Validator(check, "");
}

CLI::Validator one_of(const std::vector<std::string>& words) {
  std::string list;
  for (const auto& word : words) list += (list.empty() ? "" : &word == &words.back() ? " or " : ", ") + word;
  const auto check = [=](const std::string& text) {
    const bool is_known = std::ranges::find(words, text) != words.end();
    return is_known ? std::string() : "expected " + list + ", not '" + text + "'";
  };
  return CLI::Validator(check, "");
}

constexpr const char* kSimulationCommands = "Simulation commands";
constexpr const char* kOtherCommands = "Other commands";
constexpr const char* kContributorCommands = "Contributor commands";

CLI::Option* add_jobs(CLI::App& verb, unsigned& jobs) {
  return verb.add_option("--jobs", jobs, "Number of parallel processes, 1 to 1024 (default: one per CPU)")
      ->check(within(1, 1024));
}

void add_time_limit(CLI::App& verb, std::string& budget) {
  verb.add_option("--budget", budget, "Wall-clock time limit")->type_name("DURATION")->capture_default_str();
}

constexpr const char* kExploreFooter = R"(
Runs a breadth-first search over the real Raft core with in-memory disks, and prints the shortest
path to a violation. Messages arrive in any order or are lost, writes become durable in order but
at any time, and election timers fire at any time. Paths that exceed the limits above are not
searched. Time is not modeled, so leader leases are off.

Examples:
  # Search all elections of three servers in one term
  raftsim explore --terms 1

  # Add a command and a crash
  raftsim explore --terms 1 --entries 1 --crashes 1

Exit codes:
  0    The whole state space was searched without a violation
  1    A violation was found
  2    The time, memory or depth limit was reached first
  64   Usage error
  70   Internal error
  130  Interrupted by Ctrl-C (143 for SIGTERM)
)";

void add_explore(CLI::App& app, ExploreAsked& asked, int& code) {
  auto* verb = app.add_subcommand("explore", "Model-check the Raft core within given limits")
                   ->group(kContributorCommands);
  auto& bounds = asked.bounds;
  const auto bound = [&](const char* name, unsigned& value, unsigned low, unsigned high,
                         const std::string& what, const std::string& remark = "") {
    const auto range = ", " + std::to_string(low) + " to " + std::to_string(high);
    return verb->add_option(name, value, what + range + (remark.empty() ? "" : "; " + remark))
        ->check(within(low, high))
        ->capture_default_str();
  };
  verb->option_defaults()->group("Model options");
  bound("--servers", bounds.servers, 1, explore::kServersMax, "Number of servers");
  bound("--voters", bounds.voters, 0, explore::kServersMax, "Servers in the initial configuration",
        "the others join later, and 0 means all");
  verb->add_option("--disk", asked.disk, "Disk model: slow (writes can be delayed) or instant")
      ->type_name("MODEL")
      ->check(one_of({"slow", "instant"}))
      ->capture_default_str();
  verb->add_option("--from", asked.from,
                   "Initial state: figure-8 starts from the logs in figure 8 (b) of the Raft paper, with 3 "
                   "or 5 servers")
      ->type_name("STATE")
      ->check(one_of({"figure-8"}));
  verb->add_flag("--pre-vote", bounds.pre_vote,
                 "Model pre-vote messages instead of assuming that every pre-vote is granted");
  bound("--batch", bounds.batch, 1, 1024, "Maximum entries per Append message");

  verb->option_defaults()->group("Limits per path");
  bound("--terms", bounds.terms, 1, explore::kTermsMax, "Highest term");
  bound("--elections", bounds.elections, 0, 100, "Election timeouts", "0 means as many as --terms allows");
  bound("--entries", bounds.entries, 0, 100, "Proposed commands", "a leader's first entry does not count");
  bound("--crashes", bounds.crashes, 0, 100, "Crashes", "the disk keeps any prefix of its pending writes");
  bound("--rounds", bounds.rounds, 0, 100, "Heartbeat rounds per leader", "later heartbeats are lost");
  bound("--reads", bounds.reads, 0, 100, "Linearizable reads");
  bound("--cut-offs", bounds.cut_offs, 0, 100, "Leaders that lose the majority and step down");
  bound("--changes", bounds.changes, 0, 100, "Servers removed, or added and promoted");
  bound("--snapshots", bounds.snapshots, 0, 100, "Log compactions up to the commit index");
  bound("--transfers", bounds.transfers, 0, 100, "Leadership transfers");
  verb->add_option("--duplicates", asked.duplicates,
                   "Duplicated messages, 0 to 255; `any` delivers each message any number of times")
      ->type_name("N|any")
      ->capture_default_str();
  bound("--depth", bounds.depth, 0, 1000000, "Steps", "0 means no limit");

  verb->option_defaults()->group("Search options");
  verb->add_flag("!--no-symmetry", bounds.symmetry,
                 "Treat states that differ only in server names as distinct");
  add_time_limit(*verb, asked.budget);
  verb->add_option("--memory", asked.memory_mib, "Memory limit in MiB, 16 to 1048576")
      ->check(within(16, std::int64_t{1} << 20))
      ->capture_default_str();
  verb->footer(kExploreFooter);
  verb->callback([&] { code = explore(asked); });
}

void add_seed(CLI::App& verb, std::optional<std::uint64_t>& seed, const char* what) {
  const auto check = [](const std::string& text) {
    const bool number =
        !text.empty() && text.size() <= 19 && text.find_first_not_of("0123456789") == text.npos;
    return number ? std::string() : "expected a non-negative integer such as 7, not '" + text + "'";
  };
  verb.add_option("--seed", seed, what)->type_name("N")->check(CLI::Validator(check, ""));
}

CLI::Option* add_switches(CLI::App& verb, sim::Switches& with) {
  const auto check = [](const std::string& list) {
    const auto switches = sim::parse_switches(list);
    return switches.ok() ? std::string() : switches.error();
  };
  std::string names;
  for (const auto& name : sim::switch_names()) names += name + ", ";
  return verb
      .add_option_function<std::string>(
          "--with", [&with](const std::string& list) { with = sim::parse_switches(list).value(); },
          "Add these comma-separated features instead of the scenario's `with`: " + names +
              "swarm (draw them for each seed) or none")
      ->type_name("SWITCHES")
      ->check(CLI::Validator(check, ""));
}

void add_settings(CLI::App& verb, std::vector<std::string>& vary) {
  verb.add_option("--vary", vary, "Change a setting, for a seed from `run --vary`; can be repeated")
      ->type_name("PATH=VALUE")
      ->allow_extra_args(false);
}

constexpr const char* kSwarmSeed = "Use swarm mode, for a seed from `run --budget` or `run --swarm`";

constexpr const char* kShrinkFooter = R"(
Removes faults, clients, servers and time for as long as the run violates the same check. The
result is a scenario with a fixed schedule instead of seeds. It fails until the bug is fixed, so
you can keep it as a test in scenarios/regressions. Ctrl-C writes the smallest run found so far.

With --real, a program may follow `--`. raftsim runs until a seed fails, removes and shortens its
faults, and explains the failure. Real runs vary, so it reports how many of five further runs fail.

Examples:
  # Minimize a failing seed
  raftsim shrink my-scenario.json --seed 4711 -o small.json

  # Find the one fault that breaks your script
  raftsim shrink --real scenario.json --with chaos --copies 3 -o small.json -- ./worker.sh

Exit codes:
  0    The result was written, and it fails the same way twice
  2    With --real, the result was written, but it has not failed again
  3    The result is not deterministic
  64   Usage error, a file cannot be read or written, or the run does not fail
  70   Internal error
  130  Interrupted by Ctrl-C (143 for SIGTERM)
)";

void add_real_options(CLI::App& verb, RunAsked& asked, CLI::Option* real) {
  verb.add_option("--copies", asked.copies, "Run the program on this many client machines (default: 1)")
      ->type_name("N")
      ->check(CLI::Range(1U, sim::kProgramCopiesMax).description(""))
      ->needs(real);
  verb.add_option("--check", asked.check,
                   "Run this shell command after the last copy has exited; the run fails if it does")
      ->type_name("COMMAND")
      ->needs(real);
  verb.add_option("--lockd", asked.lockd, "The lockd executable (default: next to raftsim, or in PATH)")
      ->type_name("FILE")
      ->needs(real);
  verb.add_option("--released", asked.released, "The lockd 0.7.0 executable, for upgrade scenarios")
      ->type_name("FILE")
      ->needs(real);
  verb.add_option("--until", asked.until, "Heal all faults at this time, such as 20s")
      ->type_name("DURATION")
      ->needs(real);
  verb.add_flag("--allow-unplayed", asked.allow_unplayed,
                 "Allow a pass even if parts of the scenario cannot run with real processes (NOT RUN)")
      ->needs(real);
}

void add_shrink(CLI::App& app, ShrinkAsked& asked, int& code) {
  auto* verb =
      app.add_subcommand("shrink", "Reduce a failing run to a minimal scenario")->group(kSimulationCommands);
  verb->add_option("FILE", asked.file, "Scenario file")->required();
  add_seed(*verb, asked.seed, "Failing seed; omit it if the scenario has a schedule");
  verb->add_flag("--swarm", asked.swarm, kSwarmSeed);
  add_switches(*verb, asked.with);
  add_settings(*verb, asked.vary);
  verb->add_option("-o,--out", asked.out, "Write the reduced scenario to this file")
      ->type_name("FILE")
      ->required();
  verb->add_option("--budget", asked.budget, "Stop after this time (default: 60s, or 2m with --real)")
      ->type_name("DURATION");
  add_jobs(*verb, asked.jobs);
  verb->option_defaults()->group("Options for real processes");
  auto* real = verb->add_flag("--real", asked.real.real,
                              "Find and shrink a failure with real processes, as those of `run --real`");
  add_real_options(*verb, asked.real, real->excludes("--swarm"));
  verb->footer(kShrinkFooter);
  verb->callback([&] { code = shrink(asked); });
}

constexpr const char* kSweepFooter = R"(
Finds every point in one run at which a fault can be injected, then repeats the run once for each
point with only that fault added.

Faults:
  messages  Drop, duplicate or delay a message, or flip a bit in it
  crashes   Crash a server just before or just after it learns that its writes are durable
  disk      Inject those crashes, and fail each disk operation
  timers    Delay a timer by 0.5s to 5s

Examples:
  # Try every tenth crash point, and save the failing runs
  raftsim sweep scenarios/short-day.json --what crashes --every 10 -o failures

Exit codes:
  0    All selected points were tried, and no run failed
  1    A violation was found
  2    Inconclusive, for example because the time limit was reached first
  64   Usage error or invalid file
  130  Interrupted by Ctrl-C (143 for SIGTERM)
)";

void add_sweep(CLI::App& app, SweepAsked& asked, int& code) {
  auto* verb = app.add_subcommand("sweep", "Inject a fault at each disk operation, message or timer of a run")
                   ->group(kContributorCommands);
  verb->add_option("FILE", asked.file, "Scenario file")->required();
  verb->add_option("--what", asked.what, "Faults to inject: all, disk, messages, timers or crashes")
      ->type_name("FAULTS")
      ->check(one_of({"all", "disk", "messages", "timers", "crashes"}))
      ->capture_default_str();
  add_seed(*verb, asked.seed, "Seed of the run (default: the scenario's first seed, or its schedule)");
  verb->add_option("--every", asked.every, "Try only every Nth injection point")
      ->check(within(1, std::int64_t{1} << 40))
      ->capture_default_str();
  add_time_limit(*verb, asked.budget);
  add_jobs(*verb, asked.jobs);
  verb->add_option("-o,--out", asked.out, "Save failing runs as scenarios in this directory")
      ->type_name("DIR");
  verb->footer(kSweepFooter);
  verb->callback([&] { code = sweep(asked); });
}

constexpr const char* kRunFooter = R"(
A seed determines a run completely, so `raftsim replay` can reproduce any failure. In swarm mode
(--swarm or --budget), `require` is not checked, and scenarios that must fail or have a schedule
are skipped. --with skips them too, and lists the switches that cannot apply.

With fewer seeds than it is meant for, `require` is lowered in proportion.

A range in --vary has integers or durations. Its search exits with 0 if it finds one boundary or all
values pass, with 1 if all fail, and with 2 if a value is inconclusive or the verdicts change in
both directions. It cannot be combined with --report, --junit, --markdown, --github or --real.

With --real, a program may follow `--`. It finds the cluster in LOCKD_ENDPOINTS, LOCKD_HTTP_URL and
LOCKD_REDIS_URL. Each copy has its client number in RAFTSIM_CLIENT, and all have one new directory
in RAFTSIM_SHARED. The run fails if a copy does, or if the work of two copies overlaps under one
lock; with --check, that command decides about overlaps. One seed is also compared with its
simulation, and several seeds run side by side.

Ctrl-C or SIGTERM stops the run, prints the results so far and writes all requested files. A second
signal exits immediately.

Examples:
  # Run each scenario with its own seeds
  raftsim run scenarios/*.json

  # Run one scenario with a thousand seeds, and write an HTML report
  raftsim run scenarios/split.json --seeds 1..1000 --report out

  # Compare three leases
  raftsim run scenario.json --vary 'workload[0].ttl=15s,30s,60s'

  # Find the shortest lease that passes
  raftsim run scenario.json --vary 'workload[0].ttl=5s..2m'

  # Play the faults against a real cluster while your own test uses it
  raftsim run --real scenario.json -- ./my-test.sh

  # Run three workers under invented faults, and then check what they have written
  raftsim run --real scenario.json --with chaos --copies 3 --check ./check.sh -- ./worker.sh

  # Search for ten minutes
  raftsim run scenarios/*.json --budget 10m

  # Run the second of eight shards; merge them with `raftsim report`
  raftsim run scenarios/*.json --shard 2/8 --report part-2

  # Run in GitHub Actions
  raftsim run scenarios/*.json --junit junit.xml --github

Exit codes:
  0    Pass
  1    Violation
  2    Inconclusive, for example because a required fault never occurred
  3    Not deterministic: two runs of one seed differ
  64   Usage error or invalid file
  70   Internal error, a run was killed at a resource limit, or a file could not be written
  130  Interrupted by Ctrl-C (143 for SIGTERM)

Environment:
  GITHUB_STEP_SUMMARY  With --github, the file to which the Markdown summary is appended

JSON output:
  One object per line for each seed, and one at the end of each scenario, grid and search.
)";

constexpr const char* kScenarioFiles = "Scenario files, or directories with them";
constexpr const char* kReportDirectory = "Write results.jsonl, index.html and summary.md to this directory";

void add_output_format(CLI::App& verb, bool& json) {
  verb.add_option_function<std::string>(
          "-o,--output", [&json](const std::string& output) { json = output == "json"; },
          "Output format: text or json (default: text)")
      ->type_name("FORMAT")
      ->check(one_of({"text", "json"}));
}

void add_outlets(CLI::App& verb, Outlets& outlets) {
  verb.add_flag("-v,--verbose", outlets.verbose,
                "Also show each variant of --vary in full, and the coverage and speed of the simulator");
  verb.add_option("--junit", outlets.junit, "Write JUnit XML to this file")->type_name("FILE");
  verb.add_option("--markdown", outlets.markdown, "Write a Markdown summary to this file")->type_name("FILE");
  verb.add_flag("--github", outlets.github,
                "Print GitHub Actions annotations, and append the summary to $GITHUB_STEP_SUMMARY");
}

// Moves the words after the `--` of `run` or `shrink` to `program`, and returns the number of the other
// arguments. Further scenario files may follow that `--` instead.
int take_program(int argc, char** argv, std::vector<std::string>& program) {
  const std::vector<std::string> words(argv, argv + argc);
  const auto dashes = std::ranges::find(words, "--");
  if (argc < 2 || (words[1] != "run" && words[1] != "shrink") || dashes == words.end() ||
      dashes + 1 == words.end())
    return argc;
  const auto is_scenario = [](const std::string& word) {
    return std::filesystem::path(word).extension() == ".json" || sim::read_scenario(word).ok();
  };
  if (is_scenario(dashes[1])) return argc;
  program.assign(dashes + 1, words.end());
  return static_cast<int>(dashes - words.begin());
}

void add_run(CLI::App& app, RunAsked& asked, int& code) {
  auto* verb = app.add_subcommand("run", "Run scenarios with many seeds")->group(kSimulationCommands);
  verb->add_option("FILE", asked.files, kScenarioFiles)->required();
  verb->add_option("--seeds", asked.seeds, "Range of seeds, or one seed (default: the scenario's seeds)")
      ->type_name("A..B");
  add_jobs(*verb, asked.jobs);
  auto* budget = verb->add_option("--budget", asked.budget,
                                  "Run consecutive seeds in swarm mode for this long, such as 60s, favoring "
                                  "the scenarios that still show new behavior")
                     ->type_name("DURATION");
  auto* swarm = verb->add_flag("--swarm", asked.swarm,
                               "Use swarm mode: give each seed a random subset of the faults, and random "
                               "tuning and switches");
  add_switches(*verb, asked.with);
  verb->add_flag("--no-expect", asked.ignores_expect,
                 "Do not check the limits in `expect`, as in a search for bugs of lockd");
  verb->add_flag("--no-repeat", asked.skips_repeat,
                 "Do not run the first seed a second time to check that it is deterministic");
  auto* shard =
      verb->add_option("--shard", asked.shard, "Run only shard I of N of the seeds")->type_name("I/N");
  verb->add_option(
          "--vary", asked.vary,
          "Run the scenario with each value of a setting, or search PATH=LOW..HIGH for the boundary "
          "between pass and violation. Give it twice for a grid. Cannot be combined with --budget or "
          "--shard")
      ->type_name("PATH=A,B,C")
      ->allow_extra_args(false)
      ->excludes(budget)
      ->excludes(shard);

  verb->option_defaults()->group("Output options");
  verb->add_option("--report", asked.outlets.report, kReportDirectory)->type_name("DIR");
  add_outlets(*verb, asked.outlets);
  verb->add_option("--trace", asked.trace,
                   "Write a trace for ui.perfetto.dev of the first failing seed, or else of the first seed")
      ->type_name("FILE");
  add_output_format(*verb, asked.json);

  verb->option_defaults()->group("Options for real processes");
  auto* real = verb->add_flag("--real", asked.real,
                              "Run the first seed (or --seeds) in real time with real processes on this "
                              "machine. Cannot be combined with --budget, --swarm, --shard or a --with other "
                              "than chaos");
  for (auto* other : {budget, swarm, shard}) real->excludes(other);
  add_real_options(*verb, asked, real);
  verb->footer(kRunFooter);
  verb->callback([&] {
    asked.outlets.aside = asked.json;
    asked.outlets.jobs = asked.jobs;
    code = run(asked);
  });
}

constexpr const char* kValidateFooter = R"(
Reports the first error of each file. A directory stands for the .json files in and below it, except
for hidden ones and those of reports.

Examples:
  # Validate all scenarios before a commit
  raftsim validate scenarios

Exit codes:
  0   All files are valid
  64  Usage error or invalid file
)";

void add_validate(CLI::App& app, std::vector<std::string>& files, int& code) {
  auto* verb =
      app.add_subcommand("validate", "Check scenario files without running them")->group(kSimulationCommands);
  verb->add_option("FILE", files, kScenarioFiles)->required();
  verb->footer(kValidateFooter);
  verb->callback([&] { code = validate(files); });
}

constexpr const char* kReplayFooter = R"(
Prints each event with its simulated time. The seed is run twice to verify that it is deterministic.

Examples:
  # Replay a seed
  raftsim replay scenarios/split.json --seed 7

  # Follow one lock
  raftsim replay scenario.json --seed 1 --lock deploy

  # Show the state of the cluster after 12.5 simulated seconds
  raftsim replay scenarios/split.json --seed 7 --until 12.5s

Exit codes:
  0   Pass
  1   Violation
  2   Inconclusive, for example because --until stopped the run early
  3   Not deterministic: the two runs differ
  64  Usage error, or a file cannot be read or written
)";

void add_replay(CLI::App& app, ReplayAsked& asked, int& code) {
  auto* verb =
      app.add_subcommand("replay", "Rerun one seed and print its events")->group(kSimulationCommands);
  verb->add_option("FILE", asked.file, "Scenario file")->required();
  add_seed(*verb, asked.seed, "Seed to replay; omit it if the scenario has a schedule");
  verb->add_flag("--swarm", asked.swarm, kSwarmSeed);
  add_switches(*verb, asked.with);
  add_settings(*verb, asked.vary);
  verb->add_option("--until", asked.until, "Stop at this simulated time, such as 12.5s; implies --state")
      ->type_name("DURATION");
  verb->add_flag("--state", asked.state,
                 "Print the final state of the servers, disks, clients and in-flight messages");
  auto* messages = verb->add_flag("--messages", asked.messages, "Also print every message between servers");
  verb->add_option("--client", asked.client, "Print only the faults and the events of this client")
      ->type_name("N")
      ->check(within(1, 1'000'000))
      ->excludes(messages);
  verb->add_option("--lock", asked.lock, "Print only the faults and the events of this lock or job")
      ->type_name("NAME")
      ->excludes(messages);
  verb->add_option("--trace", asked.trace, "Write a trace for ui.perfetto.dev to this file")
      ->type_name("FILE");
  verb->add_option("--history", asked.history, "Write the client history to this file, for `raftsim check`")
      ->type_name("FILE");
  verb->footer(kReplayFooter);
  verb->callback([&] { code = replay(asked); });
}

constexpr const char* kReportFooter = R"(
Checks all seeds as if they had been one run. `require` is counted over all of them. A scenario is
not deterministic if a seed has two different digests, and inconclusive if a seed is missing.

Examples:
  # Merge shards into one report
  raftsim report part-* -o whole

Exit codes:
  0   Pass
  1   Violation
  2   Inconclusive
  3   Not deterministic
  64  Usage error, or a file cannot be read or written
)";

void add_report(CLI::App& app, ReportAsked& asked, int& code) {
  auto* verb = app.add_subcommand("report", "Merge the results of runs or shards into one report")
                   ->group(kSimulationCommands);
  verb->add_option("RUN", asked.runs, "Directories written by `run --report`, or their results.jsonl")
      ->required();
  verb->add_option("-o,--output", asked.outlets.report, kReportDirectory)->type_name("DIR");
  add_outlets(*verb, asked.outlets);
  verb->footer(kReportFooter);
  verb->callback([&] { code = report(asked); });
}

constexpr const char* kCheckFooter = R"(
Reads histories of `raftsim replay --history`, `lockctl --history`, Jepsen, Maelstrom or Porcupine.
Prints the verdict, and then a counterexample if there is one. Transactions are checked for strict
serializability. With several files, the exit code is the first of 1, 64, 2 and 0 that any has.

Examples:
  # Record a history, then check it
  raftsim replay scenarios/split.json --seed 1 --history history.jsonl
  raftsim check history.jsonl

  # Check the scripts of a test against a new cluster
  raftsim check --merge --assume empty-start build.jsonl deploy.jsonl

  # Check the logs of two machines
  raftsim check --merge --clock-error 50ms web1.csv web2.csv

  # Check the last run of Jepsen or Maelstrom, and draw the counterexample
  raftsim check store/latest --budget 1m --report report

Models:
  lockd         lock, status, once
  Other locks   mutex, owner-mutex, reentrant-mutex, fenced-mutex, reentrant-fenced-mutex, semaphore
  Objects       register, register-zero, kv, set, counter
  Transactions  txn, multi-register, list-append

Assumptions, which raftsim asks for if the verdict depends on one:
  A read of nil                 nil-is-any, nil-is-nil
  Times that contradict lines   time-order, line-order
  A lock call that gives false  spurious-refusals, true-refusals
  A missing owner               any-owner, process-is-owner
  A missing fencing token       valid-tokens
  An unknown result             ok-is-success
  Arguments of lock calls       unused-arguments
  State from before the file    empty-start

Exit codes:
  0   The history is linearizable
  1   The history is not linearizable
  2   The checker could not decide, or there was nothing to check
  64  Usage error, invalid file, or unsupported model

JSON output:
  One object per line for each history: file, verdict, summary and lines, and for a violation also
  what, failing_keys and undecided_keys.
)";

void add_check(CLI::App& app, CheckAsked& asked, int& code) {
  auto* verb =
      app.add_subcommand("check", "Check a recorded history for linearizability")->group(kOtherCommands);
  verb->add_option("HISTORY", asked.files,
                   "History file, which may be gzipped; Jepsen's store directory; or - for standard input")
      ->required();
  verb->add_option("--model", asked.model, "One of the models below (default: detected from the operations)")
      ->type_name("MODEL");
  verb->add_option("--assume", asked.assumptions,
                   "Decide what the history leaves open, as listed below; separate several with commas")
      ->type_name("NAME")
      ->allow_extra_args(false)
      ->delimiter(',');
  verb->add_option("--permits", asked.permits, "Number of permits, for --model semaphore")
      ->type_name("N")
      ->check(CLI::Range(1, 1'000'000).description(""));
  verb->add_option("--isolation", asked.isolation, "Isolation level; only strict-serializable is supported")
      ->type_name("LEVEL");
  verb->add_option(
          "--format", asked.format,
          "File format: json, binary, edn, csv, jepsen-json, or jepsen-etcd for Jepsen's logs (default: "
          "detected from the content)")
      ->type_name("FORMAT");
  verb->add_flag(
      "--groups", asked.groups,
      "Require fencing tokens to increase only per name, as in a cluster with several Raft groups");
  auto* merge =
      verb->add_flag("--merge", asked.merge, "Check the files as one history, in the order of their times");
  verb->add_option("--clock-error", asked.clock_error,
                   "How far the clocks of the merged files may be apart, such as 50ms")
      ->type_name("DURATION")
      ->needs(merge);
  verb->add_option("--time-unit", asked.time_unit,
                   "Unit of the merged times that are numbers: s, ms, us or ns")
      ->type_name("UNIT")
      ->check(one_of({"s", "ms", "us", "ns"}))
      ->needs(merge);
  verb->add_option("--budget", asked.budget, "Give up after this long, such as 30s (default: no time limit)")
      ->type_name("DURATION");
  verb->add_option("--memory", asked.memory,
                   "Give up above this much memory, such as 2G (default: 3/4 of the usable memory)")
      ->type_name("SIZE")
      ->transform(CLI::AsSizeValue(false).description(""));
  verb->add_option("--report", asked.outlets.report, "Write an HTML report to DIR/index.html")
      ->type_name("DIR");
  verb->add_option("--junit", asked.outlets.junit, "Write JUnit XML to this file")->type_name("FILE");
  verb->add_option("--write", asked.write,
                   "Also save the history in the binary format, which is about an eighth of the size and "
                   "loads faster")
      ->type_name("FILE");
  add_output_format(*verb, asked.json);
  verb->footer(kCheckFooter);
  verb->callback([&] { code = check(asked); });
}

constexpr const char* kSelftestFooter = R"(
Runs ten seeds twice and compares their digests. Then injects a known failure, which raftsim must
detect and shrink.

Examples:
  # Verify a new build
  raftsim selftest

Exit codes:
  0   Pass
  1   The known failure was missed, or a correct run was reported as a violation
  3   Not deterministic
  70  Internal error
)";

constexpr const char* kSchemaFooter = R"(
Examples:
  # Save the schema for an editor; refer to it with "$schema" in a scenario
  raftsim schema > scenario.jsonschema
)";

constexpr const char* kInitFooter = R"(
Each example answers one question, and its `about` names the setting to change:

  lease    Does a lease survive a partition? This is the default
  zones    What happens when one of two data centers is cut off?
  restart  How long does a rolling restart delay the clients?
  skew     How much clock drift is safe?
  upload   How soon is a crashed uploader replaced?
  cron     Does a job on three machines run once in each period?

These show how Raft works; run them with --report, or replay them:

  election   The leader crashes, and the others elect a new one
  overwrite  A partitioned leader's entries are overwritten
  amnesia    A disk forgets its votes, which the checks report as a violation

Examples:
  # Write scenario.json
  raftsim init

  # Write another example to another file
  raftsim init zones -o zones.json

Exit codes:
  0   The file was written
  64  Usage error, or the file exists or cannot be written
)";

void add_init(CLI::App& app, std::string& example, std::string& file, int& code) {
  auto* verb = app.add_subcommand("init", "Write an example scenario")->group(kSimulationCommands);
  verb->add_option("EXAMPLE", example, "Name of the example; see below")->check(one_of(example_names()));
  verb->add_option("-o,--out", file, "File to create")->type_name("FILE")->capture_default_str();
  verb->footer(kInitFooter);
  verb->callback([&] { code = init(example, file); });
}

constexpr auto kEvery = [](const CLI::App*) { return true; };

std::string unknown_subcommand(const CLI::App& app, const std::string& word) {
  std::vector<std::string> known;
  for (const auto* verb : app.get_subcommands(kEvery)) known.push_back(verb->get_name());
  return "unknown subcommand '" + word + "'" + cli::did_you_mean(word, known);
}

// `topic` is a subcommand, or empty for the main page.
int help(const CLI::App& app, const std::string& topic) {
  const auto named = app.get_subcommands([&](const CLI::App* verb) { return verb->get_name() == topic; });
  if (!topic.empty() && named.empty()) return complain(unknown_subcommand(app, topic)), kUsage;
  const auto page =
      topic.empty() ? cli::help_page(app, "raftsim") : cli::help_page(*named.front(), "raftsim " + topic);
  write_console(stdout, page.text());
  return kPass;
}

// An unset variable of a script, more likely than a wish.
void refuse_nothing(CLI::App& app) {
  const auto check = [](const std::string& value) {
    return value.empty() ? std::string("must not be empty") : std::string();
  };
  for (auto* verb : app.get_subcommands(kEvery)) {
    for (auto* option : verb->get_options()) {
      if (option->get_items_expected_max() > 0) option->check(CLI::Validator(check, ""));
    }
  }
}

std::string see_help(const CLI::App& app) {
  const auto given = app.get_subcommands();
  return "; see raftsim" + (given.empty() ? "" : " " + given.front()->get_name()) + " --help";
}

// The first word that is none of ours, with the one that was meant; nothing: there is none.
std::string unknown_word(const CLI::App& app) {
  const auto extra = app.remaining(true);
  if (extra.empty()) return "";
  const auto& word = extra.front();
  const auto given = app.get_subcommands();
  if (!word.starts_with('-'))
    return given.empty() ? unknown_subcommand(app, word)
                         : "unexpected argument '" + word + "'" + see_help(app);
  std::vector<std::string> known;
  const auto* verb = given.empty() ? &app : given.front();
  for (const auto* option : verb->get_options()) {
    for (const auto& name : option->get_lnames()) known.push_back("--" + name);
  }
  const auto flag = word.substr(0, word.find('='));
  const auto meant = cli::nearest(flag, known);
  return "unknown option " + flag + (meant ? "; did you mean " + *meant + "?" : see_help(app));
}

// What is missing, with what it is for; nothing: something else is wrong.
std::string missing(const CLI::App& app, const CLI::ParseError& error) {
  const auto given = app.get_subcommands();
  if (given.empty()) return "missing subcommand, such as `raftsim run FILE`" + see_help(app);
  const std::string what = error.what();
  const bool lacks_option = error.get_name() == "RequiredError";
  for (const auto* option : given.front()->get_options()) {
    const auto name = option->get_name();
    if (lacks_option && option->get_required() && option->count() == 0)
      return given.front()->get_name() + " requires " + name + see_help(app);
    if (error.get_name() == "ArgumentMismatch" && what.starts_with(name + ":"))
      return name + " requires a value" + see_help(app);
  }
  return "";
}

constexpr const char* kMainFooter = R"(
raftsim runs lockd's servers and clients in a deterministic simulation, injects network, disk, clock
and process faults, and checks the results. A scenario is a JSON file that describes the cluster,
the workload, the faults and the checks. The contributor commands test lockd and raftsim themselves.

Examples:
  # Write an example, and run it
  raftsim init
  raftsim run scenario.json

  # Print the events of one seed
  raftsim replay scenario.json --seed 1

  # Show the options of a subcommand
  raftsim help run

Exit codes:
  0   Pass
  1   Violation
  2   Inconclusive
  3   Not deterministic
  64  Usage error or invalid file
  70  Internal error
)";

int main(int argc, char** argv) {
  CLI::App app{"raftsim: deterministic fault simulator and history checker for lockd", "raftsim"};
  cli::use_help_formatter(app);
  app.require_subcommand(1);
  app.set_version_flag("-V,--version", cli::version_line("raftsim"));
  int code = kPass;

  std::string example = example_names().front(), example_file = "scenario.json";
  add_init(app, example, example_file, code);
  std::vector<std::string> validated;
  add_validate(app, validated, code);
  RunAsked run_asked;
  add_run(app, run_asked, code);
  ReplayAsked replay_asked;
  add_replay(app, replay_asked, code);
  ReportAsked report_asked;
  add_report(app, report_asked, code);
  ShrinkAsked shrink_asked;
  add_shrink(app, shrink_asked, code);

  CheckAsked check_asked;
  add_check(app, check_asked, code);
  app.add_subcommand("schema", "Print the JSON Schema of scenario files")
      ->group(kOtherCommands)
      ->footer(kSchemaFooter)
      ->callback([&] { code = schema(); });
  std::string topic;
  app.add_subcommand("help", "Show help for a subcommand")
      ->group(kOtherCommands)
      ->callback([&] { code = help(app, topic); })
      ->add_option("SUBCOMMAND", topic, "Subcommand to describe");
  app.add_subcommand("version", "Print the version")->group(kOtherCommands)->callback([] {
    print_out("%s\n", cli::version_line("raftsim").c_str());
  });

  SweepAsked sweep_asked;
  add_sweep(app, sweep_asked, code);
  ExploreAsked explore_asked;
  add_explore(app, explore_asked, code);
  app.add_subcommand("selftest", "Verify that the simulator is deterministic and detects a known failure")
      ->group(kContributorCommands)
      ->footer(kSelftestFooter)
      ->callback([&] { code = selftest(); });
  // Subcommands would inherit an earlier footer.
  app.footer(kMainFooter);

  refuse_nothing(app);
  try {
    app.parse(take_program(argc, argv,
                           argc > 1 && argv[1] == std::string("shrink") ? shrink_asked.real.program
                                                                        : run_asked.program),
              argv);
  } catch (const CLI::Success& asked_for_help) {
    return app.exit(asked_for_help);
  } catch (const CLI::ParseError& error) {
    auto wrong = unknown_word(app);
    if (wrong.empty()) wrong = missing(app, error);
    if (wrong.empty()) wrong = error.what() + see_help(app);
    complain(wrong);
    for (const auto* verb : app.get_subcommands()) publish_usage_error(*verb, wrong);
    return kUsage;
  }
  // What nobody could read is no pass.
  if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0 || !std::cout.flush()) {
    complain("cannot write to standard output");
    if (code == kPass) return kInternal;
  }
  return code;
}

}  // namespace
}  // namespace raftsim

int main(int argc, char** argv) {
  cli::take_over_process();
  try {
    return raftsim::end_process(raftsim::main(argc, argv));
  } catch (const std::bad_alloc&) {
    raftsim::complain(net::out_of_memory_message());
    return raftsim::kInternal;
  } catch (const std::exception& error) {
    raftsim::complain(std::string("internal error: ") + error.what());
    return raftsim::kInternal;
  }
}
