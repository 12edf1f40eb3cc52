#include "cli/raftsim/real_runner.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <stdexcept>

#include "cli/common/shell_word.hpp"
#include "cli/raftsim/interruption.hpp"
#include "cli/raftsim/output_file.hpp"
#include "core/base/duration.hpp"
#include "sim/real/copy_clients.hpp"
#include "sim/real/invented_faults.hpp"
#include "sim/real/lockd_program.hpp"
#include "sim/scenario/switch_edits.hpp"

namespace raftsim {
namespace {

// The directory of one run. It is removed with this object, unless it is kept.
class Folder {
 public:
  Folder() {
    auto name = (std::filesystem::temp_directory_path() / "raftsim-XXXXXX").string();
    if (::mkdtemp(name.data()) == nullptr)
      throw std::runtime_error("cannot create directory " + name + ": " + std::strerror(errno));
    path_ = name;
  }
  ~Folder() {
    std::error_code ignored;
    if (!kept_) std::filesystem::remove_all(path_, ignored);
  }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  const std::string& path() const { return path_; }
  void keep() { kept_ = true; }

 private:
  std::string path_;
  bool kept_ = false;
};

base::Status check_flags(const RunAsked& asked) {
  if (asked.program.empty() && (asked.copies != 0 || !asked.check.empty()))
    return base::Error{std::string(asked.copies != 0 ? "--copies" : "--check") +
                       " needs a program; add it after `--`"};
  if (!asked.with.empty() && asked.with != sim::Switches{sim::kChaos} && asked.with != sim::Switches{"none"})
    return base::Error{"--with: only chaos applies to real processes; remove the other switches, or --real"};
  return base::Done{};
}

std::string option_text(const char* name, const std::string& value) {
  return value.empty() ? "" : std::string(" ") + name + " " + cli::shell_word(value);
}

}  // namespace

base::Result<RealRunner> RealRunner::create(const RunAsked& asked, bool has_scripts) {
  if (const auto valid = check_flags(asked); !valid) return valid.failure();
  RealRunner runner(asked);
  if (const auto found = runner.find_programs(has_scripts); !found) return found.failure();
  if (asked.until.empty()) return runner;
  const auto until = base::parse_duration(asked.until);
  if (!until) return base::Error{"--until: " + until.error()};
  if (until.value() <= base::Duration(0)) return base::Error{"--until: must be longer than 0s"};
  runner.until_ = until.value();
  return runner;
}

base::Status RealRunner::find_programs(bool has_scripts) {
  const Folder folder;
  const auto lockd = real::find_lockd(asked_.lockd);
  if (!lockd) return lockd.failure();
  const auto build = real::probe_lockd(programs_.lockd = lockd.value(), folder.path());
  if (!build) return build.failure();
  is_lockd_skewed_ = build->skewed;
  if (is_lockd_skewed_ && has_scripts)
    skewed_lockctl_ = real::find_skewed_lockctl(programs_.lockd, folder.path());
  if (!asked_.released.empty()) {
    const auto released = real::find_lockd(asked_.released);
    const auto probed = released ? real::probe_lockd(released.value(), folder.path()) : released.failure();
    if (!probed) return base::Error{"--released: " + probed.error()};
    programs_.released = released.value();
  }
  programs_.lockctl = skewed_lockctl_.value_or(real::find_executable("lockctl").value_or(""));
  if (programs_.lockctl.empty() && has_scripts)
    return base::Error{"cannot find lockctl next to raftsim or in PATH"};
  program_ = asked_.program;
  if (program_.empty()) return base::Done{};
  const auto path = real::find_executable(program_.front());
  if (!path) return base::Error{program_.front() + ": no such executable"};
  program_.front() = *path;
  return base::Done{};
}

base::Result<sim::Scenario> RealRunner::with_program(const sim::Scenario& written, bool invents_faults,
                                                     std::uint64_t seed) const {
  const auto copies = std::max(asked_.copies, 1U);
  auto scenario = program_.empty() ? written : real::sized_for_copies(written, copies);
  // No lock can keep the work of a paused machine from overlapping.
  const bool checks_overlaps =
      written.checks.overlap && (written.has_scripts() || (!program_.empty() && asked_.check.empty()));
  if (scenario && invents_faults)
    scenario = real::with_invented_faults(scenario.value(), seed, !checks_overlaps);
  if (!scenario) return scenario;
  if (asked_.ignores_expect) scenario->bounds.clear();
  return program_.empty() ? scenario : real::with_copies(std::move(scenario).value(), copies);
}

base::Result<sim::Scenario> RealRunner::variant_of(const sim::Scenario& written, std::uint64_t seed) const {
  const auto& switches = asked_.with.empty() ? written.with : asked_.with;
  auto scenario = with_program(written, switches == sim::Switches{sim::kChaos}, seed);
  if (scenario && switches == sim::Switches{"none"}) scenario->with.clear();
  if (!scenario || !until_) return scenario;
  auto cut = real::cut_short(scenario.value(), *until_);
  for (const auto& step : scenario->timeline) {
    const bool is_lost = step.added_by.empty() && !base::holds_alternative<sim::Heal>(step.action) &&
                         std::ranges::count(cut.timeline, step.path, &sim::Step::path) == 0;
    if (is_lost && !asked_.allow_unplayed)
      return base::Error{"--until " + asked_.until + " would leave out " + step.path + " of " + written.file +
                         "; name a later time, or add --allow-unplayed"};
  }
  return cut;
}

base::Result<sim::Scenario> RealRunner::read_saved(const std::string& text) const {
  const auto saved = sim::parse_scenario(text, "the saved scenario");
  const auto scenario = saved ? with_program(saved.value(), /*invents_faults=*/false, 0) : saved;
  return scenario && until_ ? real::cut_short(scenario.value(), *until_) : scenario;
}

std::vector<real::Unplayed> RealRunner::unplayed(const sim::Scenario& variant) const {
  return real::unplayed(variant, is_lockd_skewed_ && (skewed_lockctl_ || !variant.has_scripts()),
                        !programs_.released.empty());
}

void RealRunner::list_omissions(const sim::Scenario& variant, sim::RunResult& outcome) const {
  auto not_run = unplayed(variant);
  std::erase_if(not_run, [](const real::Unplayed& one) { return !one.weighs; });
  for (const auto& one : not_run) {
    if (!asked_.allow_unplayed) outcome.unjudged.push_back("not supported with --real: " + one.path);
  }
  for (const auto& [step, obstacle] : outcome.obstacles) {
    const auto is_its = [&, name = step](const real::Unplayed& one) {
      return name.starts_with(one.path + " (");
    };
    if (std::ranges::none_of(not_run, is_its)) outcome.idle.push_back(step);
  }
}

void RealRunner::keep(real::RealResult& result, const std::string& folder, const Outputs& outputs) const {
  auto& outcome = result.outcome;
  std::ofstream(folder + "/history.jsonl") << outcome.history << outcome.keys.text();
  complain("the data directories, logs and histories were kept in " + folder);
  if (!outcome.violation) return;
  const bool may_write = !outputs.saved.empty() && cli::check_replaceable(outputs.saved, kRealFailureOutput);
  OutputFile saved(may_write ? outputs.saved : folder + "/faults.json");
  saved.stream() << result.failure;
  const auto written = saved.flush();
  outcome.violation->lines.push_back(written ? "to run its faults again: raftsim run --real " +
                                                   cli::shell_word(saved.path()) + saved_arguments()
                                             : written.error());
}

real::RealResult RealRunner::run(const sim::Scenario& variant, std::uint64_t seed,
                                 const Outputs& outputs) const {
  Folder folder;
  real::Options options{.programs = programs_,
                        .skewed = is_lockd_skewed_ && (skewed_lockctl_ || !variant.has_scripts()),
                        .folder = folder.path(),
                        .trace = outputs.trace,
                        .interrupted = &interrupting_signal(),
                        .program = {program_, asked_.check}};
  if (outputs.prints) {
    // Standard output is reserved for the results if they are JSON.
    options.program.print = [out = asked_.json ? stderr : stdout](const std::string& line) {
      write_console(out, line + "\n");
      std::fflush(out);
    };
  }
  auto result = real::run_seed(variant, seed, options);
  const auto& outcome = result.outcome;
  list_omissions(variant, result.outcome);
  const bool has_failed = outcome.violation && variant.expect_fail != outcome.violation->check;
  if (outputs.keeps_files && (has_failed || (outcome.inconclusive && !interrupted()))) {
    folder.keep();
    keep(result, folder.path(), outputs);
  }
  return result;
}

std::string RealRunner::own_arguments() const {
  return option_text("--with", asked_.with.empty() ? "" : asked_.with.front()) + saved_arguments();
}

std::string RealRunner::saved_arguments() const {
  auto text = option_text("--copies", asked_.copies == 0 ? "" : std::to_string(asked_.copies)) +
              option_text("--check", asked_.check) + option_text("--lockd", asked_.lockd) +
              option_text("--released", asked_.released) + option_text("--until", asked_.until) +
              (asked_.ignores_expect ? " --no-expect" : "") +
              (asked_.allow_unplayed ? " --allow-unplayed" : "") + (asked_.program.empty() ? "" : " --");
  for (const auto& word : asked_.program) text += " " + cli::shell_word(word);
  return text;
}

}  // namespace raftsim
