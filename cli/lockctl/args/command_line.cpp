#include "cli/lockctl/args/command_line.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/version.hpp"
#include "cli/lockctl/args/global_flags.hpp"
#include "cli/lockctl/args/guesses.hpp"
#include "cli/lockctl/args/help.hpp"
#include "cli/lockctl/args/scan.hpp"
#include "cli/lockctl/args/usage_text.hpp"
#include "cli/lockctl/args/values.hpp"

namespace lockctl {
namespace {

const CLI::App* innermost(const CLI::App& app) {
  const auto* at = &app;
  while (!at->get_subcommands().empty()) at = at->get_subcommands().front();
  return at;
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

using CommandLine = base::Variant<Invocation, HelpText, InvalidUsage>;

Invocation invocation_of(const DeclaredVerb& verb, const GlobalFlags& flags) {
  auto formats = std::vector<std::string>{"text", "json"};
  if (verb.has_result_line) formats.emplace_back("result");
  const auto global = verb.ignores_settings ? Global() : flags.read(formats);
  auto action = verb.read(global);
  return {global, std::move(action)};
}

// The flag may be meant for the command, and exit code 0 would then say that the command has succeeded.
void refuse_beside_command(const Scan& scan, const std::string& flag) {
  if (!scan.may_have_command) return;
  const auto verb = "lockctl " + scan.verb->get_name();
  throw UsageError("nothing was run, because " + flag +
                   " is an option of lockctl here; put the whole command " + "after the first `--`, as in `" +
                   verb + " NAME -- COMMAND [ARG...]`, or see `" + verb + " --help`");
}

// Throws UsageError.
CommandLine parse_scanned(CLI::App& app, const GlobalFlags& global, const std::vector<Verb>& verbs,
                          const Scan& scan) {
  std::string problem;
  try {
    app.parse(reversed(with_empty_values(scan.own)));
  } catch (const CLI::CallForHelp&) {
    refuse_beside_command(scan, "-h or --help");
    return HelpText{help_text(*innermost(app), scan.declared)};
  } catch (const CLI::CallForVersion&) {
    refuse_beside_command(scan, "-V or --version");
    return HelpText{cli::version_line("lockctl") + "\n"};
  } catch (const CLI::ParseError& error) {
    problem = usage::reworded(error.what(), *innermost(app));
  }
  if (const auto& unknown = scan.unknown_verb)
    throw UsageError(usage::unknown_verb(verbs, *unknown->parent, unknown->word));
  if (scan.has_flock_close)
    throw UsageError("-o takes text or json; " + *hint_for_flag(scan.verb->get_name(), "-o", true));
  const auto& sub = *innermost(app);
  auto extra = app.remaining(true);
  std::erase(extra, "--");  // it only marks the end of the flags
  if (!extra.empty()) throw UsageError(usage::unknown_argument(sub, scan.declared, extra.front()));
  if (const auto empty = usage::empty_value(sub); !empty.empty()) throw UsageError(empty);
  if (!problem.empty()) throw UsageError(problem);
  const auto& verb = scan.declared.at(&sub);
  if (verb.command) *verb.command = scan.command;
  return invocation_of(verb, global);
}

// Finds the output format for the error about an invalid command line.
bool asks_for_json(const Scan& scan) {
  const auto given = scan.output.value_or(cli::environment("LOCKD_OUTPUT"));
  if (!given.empty()) return given == "json";
  const auto named = scan.config.value_or(cli::environment("LOCKCTL_CONFIG"));
  // A pipe may have been read already, and opening it again would block.
  if (std::error_code error; !named.empty() && !std::filesystem::is_regular_file(named, error)) return false;
  try {
    for (const auto& file : read_config_files(named, "").files) {
      if (const auto found = file.find("output"); found != file.end()) return found->second.text == "json";
    }
  } catch (const UsageError&) {
    return false;
  }
  return false;
}

}  // namespace

CommandLine read_command_line(const std::vector<Verb>& verbs, int argc, char** argv) {
  CLI::App app("", "lockctl");
  app.require_subcommand(1)->allow_extras()->set_help_flag("-h,--help", "Print this help and exit");
  GlobalFlags global(app);
  const auto scan = scan_arguments(app, verbs, {argv + 1, argv + argc});
  drop_carriage_returns(app);
  try {
    return parse_scanned(app, global, verbs, scan);
  } catch (const UsageError& error) {
    // The exit code 2 could be the command's own.
    const bool runs_command = scan.verb != &app && scan.declared.at(scan.verb).command;
    return InvalidUsage{error.what(), runs_command ? cli::kFailed : cli::kUsage, asks_for_json(scan)};
  }
}

}  // namespace lockctl
