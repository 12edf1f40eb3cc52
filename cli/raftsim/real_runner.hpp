// Runs scenarios with the real processes that the options of `run --real` or `shrink --real` name.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>
#include <vector>

#include "cli/raftsim/verbs.hpp"
#include "sim/real/unsupported.hpp"
#include "sim/real/world.hpp"

namespace raftsim {

class RealRunner {
 public:
  // Checks the options, and finds the programs. `has_scripts` means that a scenario has command lines.
  static base::Result<RealRunner> create(const RunAsked& asked, bool has_scripts);

  // Returns the scenario as one seed runs it.
  base::Result<sim::Scenario> variant_of(const sim::Scenario& written, std::uint64_t seed) const;
  // Returns a scenario that a failure has saved, with the copies of the program.
  base::Result<sim::Scenario> read_saved(const std::string& text) const;
  std::vector<real::Unplayed> unplayed(const sim::Scenario& variant) const;

  struct Outputs {
    std::ostream* trace = nullptr;
    bool prints = false;       // the output of the program
    bool keeps_files = false;  // of a run that does not pass, with the scenario of a failure
    std::string saved = {};    // The scenario is written there instead, unless this is empty.
  };
  // The outcome also lists what the run has left out, as `idle` and `unjudged`.
  real::RealResult run(const sim::Scenario& variant, std::uint64_t seed, const Outputs& outputs) const;

  // These return the arguments after the file in a command that repeats a run, or runs a saved scenario.
  std::string own_arguments() const;
  std::string saved_arguments() const;

 private:
  explicit RealRunner(const RunAsked& asked) : asked_(asked) {}
  base::Status find_programs(bool has_scripts);
  base::Result<sim::Scenario> with_program(const sim::Scenario& written, bool invents_faults,
                                           std::uint64_t seed) const;
  void list_omissions(const sim::Scenario& variant, sim::RunResult& outcome) const;
  void keep(real::RealResult& result, const std::string& folder, const Outputs& outputs) const;

  RunAsked asked_;
  real::Programs programs_;
  bool is_lockd_skewed_ = false;
  std::optional<std::string> skewed_lockctl_;
  std::vector<std::string> program_;  // with the path of its executable
  std::optional<base::Duration> until_;
};

}  // namespace raftsim
