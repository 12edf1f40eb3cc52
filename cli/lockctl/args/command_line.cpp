#include "cli/lockctl/args/command_line.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/declared_verbs.hpp"
#include "cli/lockctl/args/usage_text.hpp"
#include "cli/lockctl/args/values.hpp"

namespace lockctl {
namespace {

const CLI::App* innermost(const CLI::App& app) {
  const auto* at = &app;
  while (!at->get_subcommands().empty()) at = at->get_subcommands().front();
  return at;
}

// Returns where to store the command after `--` if the first verb on the line runs a command, else nullptr.
std::vector<std::string>* command_arguments(const CLI::App& app, const DeclaredVerbs& declared,
                                            const std::vector<std::string>& arguments) {
  const auto verbs = app.get_subcommands([](const CLI::App*) { return true; });
  for (const auto& argument : arguments) {
    if (argument == "--") return nullptr;
    const auto verb = std::ranges::find(verbs, argument, &CLI::App::get_name);
    if (verb != verbs.end()) return declared.at(*verb).command;
  }
  return nullptr;
}

// An environment file with Windows line endings leaves a carriage return in each variable.
void drop_carriage_returns(const CLI::App& app) {
  for (const auto* option : app.get_options()) {
    const char* found = std::getenv(option->get_envname().c_str());
    std::string value = found ? found : "";
    if (!value.ends_with('\r')) continue;
    while (value.ends_with('\r')) value.pop_back();
    ::setenv(option->get_envname().c_str(), value.c_str(), 1);
  }
  for (const auto* verb : app.get_subcommands([](const CLI::App*) { return true; }))
    drop_carriage_returns(*verb);
}

// CLI11 would take the next argument as the value of `--wait=`.
std::vector<std::string> with_empty_values(const std::vector<std::string>& arguments) {
  std::vector<std::string> result;
  for (const auto& argument : arguments) {
    const bool empty = argument.starts_with("--") && argument.find('=') == argument.size() - 1;
    result.push_back(empty ? argument.substr(0, argument.size() - 1) : argument);
    if (empty) result.emplace_back();
  }
  return result;
}

// CLI11 expects the arguments in reverse order.
std::vector<std::string> reversed(std::vector<std::string> result) {
  std::ranges::reverse(result);
  return result;
}

base::Variant<Invocation, HelpText, InvalidUsage> read_flags(const DeclaredVerb& verb,
                                                             const GlobalFlags& flags, int usage_code) {
  try {
    auto forms = std::vector<std::string>{"text", "json"};
    if (verb.has_result_line) forms.emplace_back("result");
    const auto global = flags.read(forms);
    return Invocation{global, verb.read(global)};
  } catch (const UsageError& error) {
    return InvalidUsage{error.what(), usage_code};
  }
}

base::Variant<Invocation, HelpText, InvalidUsage> read_as(const std::vector<Verb>& verbs,
                                                          std::vector<std::string> arguments,
                                                          bool& is_understood) {
  GlobalFlags global;
  CLI::App app(usage::kAbout, "lockctl");
  app.footer(usage::kTop)->require_subcommand(1)->allow_extras();
  global.describe(app);
  const auto declared = declare_verbs(app, verbs);
  drop_carriage_returns(app);
  if (arguments.empty()) return InvalidUsage{"which verb? `lockctl --help` tells them", cli::kUsage};
  // The arguments of the command are never parsed as lockctl's flags.
  auto* command = command_arguments(app, declared, arguments);
  const int code = command ? int{cli::kFailed} : int{cli::kUsage};
  const auto dashes = std::ranges::find(arguments, "--");
  if (command && dashes != arguments.end()) {
    command->assign(dashes + 1, arguments.end());
    arguments.erase(dashes, arguments.end());
  }
  std::string problem;
  try {
    app.parse(reversed(with_empty_values(arguments)));
  } catch (const CLI::CallForHelp&) {
    return HelpText{usage::help(*innermost(app), declared)};
  } catch (const CLI::CallForVersion&) {
    return HelpText{"lockctl " LOCKD_VERSION "\n"};
  } catch (const CLI::ParseError& error) {
    problem = usage::reworded(error.what(), *innermost(app));
  }
  const auto& sub = *innermost(app);
  auto extra = app.remaining(true);
  std::erase(extra, "--");  // it only marks the end of the flags
  if (!extra.empty()) return InvalidUsage{usage::unknown_argument(sub, declared, extra.front()), code};
  if (const auto empty = usage::empty_value(sub); !empty.empty()) return InvalidUsage{empty, code};
  if (!problem.empty())
    return InvalidUsage{problem + "; `lockctl " + usage::help_of(sub) + "` shows how", code};
  is_understood = true;
  return read_flags(declared.at(&sub), global, code);
}

}  // namespace

// For a fast start, only the named verb is declared at first. Errors and help are produced by a second pass
// with all verbs.
base::Variant<Invocation, HelpText, InvalidUsage> read_command_line(const std::vector<Verb>& verbs, int argc,
                                                                    char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  const auto named = std::ranges::find_first_of(arguments, verbs, {}, {}, &Verb::name);
  bool is_understood = false;
  if (named != arguments.end()) {
    auto invocation = read_as({*std::ranges::find(verbs, *named, &Verb::name)}, arguments, is_understood);
    // Input that a flag has consumed, such as standard input, cannot be read again.
    if (is_understood) return invocation;
  }
  return read_as(verbs, arguments, is_understood);
}

bool asks_for_json(int argc, char** argv) {
  constexpr std::string_view kJoined = "--output=";
  std::string output = cli::environment("LOCKD_OUTPUT");
  for (int i = 1; i < argc && std::string_view(argv[i]) != "--"; ++i) {
    const std::string_view argument = argv[i];
    if (argument.starts_with(kJoined)) output = argument.substr(kJoined.size());
    if (argument == "--output" && i + 1 < argc) output = argv[i + 1];
  }
  return output == "json";
}

}  // namespace lockctl
