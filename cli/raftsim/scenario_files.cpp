#include "cli/raftsim/scenario_files.hpp"

#include <algorithm>
#include <filesystem>
#include <map>

#include "cli/raftsim/print.hpp"
#include "cli/raftsim/variation.hpp"
#include "cli/raftsim/verbs.hpp"

namespace raftsim {

namespace {

base::Result<std::vector<std::string>> scenario_paths(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code error, ignored;
  if (!fs::is_directory(path, ignored)) return std::vector{path};
  std::vector<std::string> files;
  for (fs::recursive_directory_iterator entry(path, error), end; !error && entry != end;
       entry.increment(error)) {
    const auto& file = entry->path();
    if (file.filename().string().starts_with('.') || fs::exists(file / "results.jsonl", ignored)) {
      entry.disable_recursion_pending();
    } else if (file.extension() == ".json" && !entry->is_directory(ignored)) {
      files.push_back(file);
    } else if (file.extension() == ".yaml" || file.extension() == ".yml") {
      complain(file.string() + ": warning: skipped, because a scenario is JSON and not YAML");
    }
  }
  if (error) return base::Error{path + ": cannot list the directory: " + error.message()};
  if (files.empty()) return base::Error{path + ": the directory has no .json file; expected scenario files"};
  std::ranges::sort(files);
  return files;
}

// A warning begins with its key. Variants share it if it is the same up to the first number after that.
void print_new_warnings(const sim::Scenario& scenario, std::set<std::string>& warned) {
  const auto where = sim::variant_name(scenario.file, sim::settings_in(scenario.varied));
  for (const auto& warning : scenario.warnings) {
    const auto kind = warning.substr(0, warning.find_first_of("0123456789", warning.find(' ')));
    if (scenario.varied.empty() || warned.insert(kind).second) complain(where + ": warning: " + warning);
  }
}

}  // namespace

std::vector<ScenarioFile> read_scenario_files(const std::vector<std::string>& paths,
                                              const std::vector<sim::VariedSettings>& variants,
                                              std::set<std::string>& warned) {
  std::vector<ScenarioFile> all;
  const auto add = [&](const std::string& file, base::Result<sim::Scenario> scenario) {
    if (!scenario.ok()) complain(scenario.error());
    return all.emplace_back(ScenarioFile{file, std::move(scenario)}).scenario.ok();
  };
  for (const auto& path : paths) {
    const auto files = scenario_paths(path);
    if (!files.ok()) add(path, files.failure());
    for (const auto& file : files.ok() ? files.value() : std::vector<std::string>()) {
      for (const auto& settings : variants) {
        if (!add(file, sim::read_scenario(file, sim::settings_lines(settings)))) break;
        auto& scenario = all.back().scenario.value();
        for (const auto& setting : settings) scenario.name += " " + setting.value;
        print_new_warnings(scenario, warned);
      }
    }
  }
  return all;
}

base::Result<sim::Scenario> read_variant(const std::string& file, const std::vector<std::string>& options) {
  const auto settings = parse_settings(options);
  if (!settings.ok()) return settings.failure();
  return sim::read_scenario(file, sim::settings_lines(settings.value()));
}

std::vector<std::string> name_clashes(const std::vector<const sim::Scenario*>& scenarios) {
  std::vector<std::string> messages;
  std::map<std::string, std::string> files;
  for (const auto* scenario : scenarios) {
    const auto [first, is_new] = files.try_emplace(scenario->name, scenario->file);
    if (!is_new)
      messages.push_back(scenario->file + ": the scenario name '" + scenario->name + "' is already used by " +
                         first->second + "; give each scenario a unique name");
  }
  return messages;
}

int validate(const std::vector<std::string>& paths) {
  std::set<std::string> warned;
  const auto files = read_scenario_files(paths, {sim::VariedSettings()}, warned);
  std::vector<const sim::Scenario*> valid;
  for (const auto& file : files) {
    if (file.scenario.ok()) valid.push_back(&file.scenario.value());
  }
  for (const auto& clash : name_clashes(valid)) complain("warning: " + clash + " to run them together");
  print_out("%zu of %s valid\n", valid.size(),
            (count_of(files.size(), "file") + (files.size() == 1 ? " is" : " are")).c_str());
  return valid.size() == files.size() ? kPass : kUsage;
}

}  // namespace raftsim
