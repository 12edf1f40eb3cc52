#include "cli/raftsim/refused_command.hpp"

#include <CLI/CLI.hpp>
#include <filesystem>

#include "cli/raftsim/no_result.hpp"
#include "cli/raftsim/verbs.hpp"

namespace raftsim {

namespace {

// Returns an empty text unless the option names something that exists, because nothing is to be created.
std::string existing_path(const CLI::App& verb, const std::string& name) {
  const auto* option = verb.get_option_no_throw(name);
  if (option == nullptr || option->results().empty()) return "";
  const auto& path = option->results().back();
  std::error_code absent;
  return std::filesystem::exists(path, absent) && !std::filesystem::is_other(path, absent) ? path : "";
}

std::vector<std::string> operands_of(const CLI::App& verb) {
  const auto operands = verb.get_options([](const CLI::Option* option) { return option->get_positional(); });
  return operands.empty() ? std::vector<std::string>() : operands.front()->results();
}

}  // namespace

void publish_usage_error(const CLI::App& verb, const std::string& message) {
  const bool merges = verb.get_name() == "report";
  const Outlets outlets{.report = existing_path(verb, merges ? "--output" : "--report"),
                        .junit = existing_path(verb, "--junit"),
                        .markdown = existing_path(verb, "--markdown"),
                        .is_of_check = verb.get_name() == "check"};
  auto inputs = operands_of(verb);
  if (merges) inputs.push_back(outlets.report);
  if (prepare(outlets, merges ? results_files(inputs) : inputs).ok())
    publish_errors(outlets, {{"", message}});
}

}  // namespace raftsim
