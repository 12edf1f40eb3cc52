#include "cli/lockctl/args/command_line.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/version.hpp"
#include "cli/lockctl/args/declared_verbs.hpp"
#include "cli/lockctl/args/global_flags.hpp"
#include "cli/lockctl/args/guesses.hpp"
#include "cli/lockctl/args/help.hpp"
#include "cli/lockctl/args/usage_text.hpp"
#include "cli/lockctl/args/values.hpp"

namespace lockctl {
namespace {

// A first pass over the arguments, which finds what CLI11 cannot: the subcommand before it is declared, and
// the start of the user's command.

struct Scan {
  DeclaredVerbs declared;
  const CLI::App* verb = nullptr;    // the innermost subcommand, or the program itself
  std::vector<std::string> own;      // lockctl's arguments
  std::vector<std::string> command;  // the user's command, if `verb` runs one
  std::optional<std::vector<std::string>> server_flags;

  struct UnknownVerb {
    const CLI::App* parent;
    std::string word;
  };
  std::optional<UnknownVerb> unknown_verb;

  // These are known even if CLI11 rejects the line.
  std::optional<std::string> output, config;
  bool has_flock_close = false;  // -o is used as in flock(1), without an output format
  // The line may have been meant to run something: it has a command, a second word after the subcommand, or a
  // short flag for help or the version after the first, as `run df -h` has.
  bool may_have_command = false;
};

const CLI::Option* find_flag(const CLI::App* verb, const std::string& flag) {
  for (; verb != nullptr; verb = verb->get_parent()) {
    if (const auto* option = verb->get_option_no_throw(flag)) return option;
  }
  return nullptr;
}

bool takes_operand(const CLI::App& verb) {
  return !verb.get_options([](const CLI::Option* option) { return option->get_positional(); }).empty();
}

// As in CLI11, `-` and `-5` are not flags.
bool looks_like_flag(const std::string& argument) {
  std::string name, rest;
  if (CLI::detail::split_long(argument, name, rest)) return true;
  return CLI::detail::split_short(argument, name, rest) &&
         std::isdigit(static_cast<unsigned char>(name.front())) == 0;
}

class Scanner {
 public:
  Scanner(CLI::App& app, const std::vector<Verb>& verbs, const std::vector<std::string>& arguments)
      : app_(app),
        verbs_(verbs),
        arguments_(arguments),
        dashes_(static_cast<std::size_t>(std::ranges::find(arguments, "--") - arguments.begin())) {
    scan_.verb = &app;
  }

  Scan run() && {
    while (next_ < dashes_ && !starts_command(arguments_[next_])) {
      const auto& argument = arguments_[next_++];
      looks_like_flag(argument) ? read_flags(argument) : read_word(argument);
      if (runs_command() && scan_.declared.at(scan_.verb).is_unparsed) return divide_unparsed();
    }
    const bool asks_for_version = arguments_.size() == 1 && arguments_.front() == "--version";
    if (scan_.verb == &app_ && !asks_for_version) scan_.declared = declare_verbs(app_, verbs_);
    const auto own_end = arguments_.begin() + static_cast<std::ptrdiff_t>(next_);
    // `dev restart -- 2` names a server.
    const bool has_server_flags = scan_.verb != &app_ && scan_.declared.at(scan_.verb).server_flags &&
                                  own_end != arguments_.end() &&
                                  (own_end + 1 == arguments_.end() || looks_like_flag(own_end[1]));
    if (has_server_flags) scan_.server_flags.emplace(own_end + 1, arguments_.end());
    scan_.own.assign(arguments_.begin(), runs_command() || has_server_flags ? own_end : arguments_.end());
    if (runs_command() && own_end != arguments_.end())
      scan_.command.assign(next_ == dashes_ ? own_end + 1 : own_end, arguments_.end());
    scan_.may_have_command =
        runs_command() && (scan_.may_have_command || has_shell_line_ || !scan_.command.empty());
    return std::move(scan_);
  }

 private:
  bool runs_command() const { return scan_.verb != &app_ && scan_.declared.at(scan_.verb).command; }

  // Moves the global flags before the first operand to `own`, and all other arguments to `command`.
  Scan divide_unparsed() {
    scan_.own.assign(arguments_.begin(), arguments_.begin() + static_cast<std::ptrdiff_t>(next_));
    while (next_ < dashes_ && looks_like_flag(arguments_[next_])) {
      const auto& flag = arguments_[next_++];
      const auto name = flag.substr(0, flag.starts_with("--") ? flag.find('=') : flag.size());
      const auto* option = find_flag(scan_.verb, name);
      const bool is_global = option != nullptr && (option == scan_.verb->get_help_ptr() ||
                                                   scan_.verb->get_option_no_throw(name) == nullptr);
      auto& to = is_global ? scan_.own : scan_.command;
      to.push_back(flag);
      if (option != nullptr && option->get_items_expected_max() > 0 && name == flag && next_ < dashes_)
        to.push_back(arguments_[next_++]);
    }
    scan_.command.insert(scan_.command.end(), arguments_.begin() + static_cast<std::ptrdiff_t>(next_),
                         arguments_.end());
    return std::move(scan_);
  }

  // Without `--`, the first word after the lock name starts the command. If the line has `--` or -c, that
  // word is more likely a second name or part of an unquoted value, and stays an error.
  bool starts_command(const std::string& argument) const {
    return runs_command() && (has_operand_ || !takes_operand(*scan_.verb)) && dashes_ == arguments_.size() &&
           !has_shell_line_ && !looks_like_flag(argument);
  }

  void read_word(const std::string& word) {
    if (const auto* sub = find_subcommand(word)) {
      scan_.verb = sub;
      return;
    }
    if (takes_operand(*scan_.verb)) {
      scan_.may_have_command = scan_.may_have_command || has_operand_;
      has_operand_ = true;
      return;
    }
    const bool has_subcommands = scan_.verb == &app_ || !scan_.verb->get_subcommands({}).empty();
    // After an unknown flag, the word may be that flag's value.
    if (has_subcommands && !has_unknown_flag_ && !scan_.unknown_verb) scan_.unknown_verb = {scan_.verb, word};
  }

  const CLI::App* find_subcommand(const std::string& word) {
    if (scan_.verb == &app_) {
      const auto named = std::ranges::find_if(verbs_, [&](const Verb& verb) {
        return verb.name == word || std::ranges::count(verb.aliases, word);
      });
      if (named != verbs_.end()) scan_.declared = declare_verbs(app_, {*named});
    }
    return subcommand_named(*scan_.verb, word);
  }

  // Reads `--wait`, `--wait=5s`, or short flags such as `-nq` and `-qw5s`.
  void read_flags(const std::string& argument) {
    if (argument.starts_with("--")) {
      const auto equals = argument.find('=');
      read_flag(argument.substr(0, equals),
                equals == std::string::npos ? std::nullopt : std::optional(argument.substr(equals + 1)));
      return;
    }
    for (std::size_t at = 1; at < argument.size(); ++at) {
      const auto rest = argument.substr(at + 1);
      if (read_flag({'-', argument[at]}, rest.empty() ? std::nullopt : std::optional(rest))) return;
    }
  }

  // Returns whether the flag takes a value, which is `attached` or else the next argument.
  bool read_flag(const std::string& flag, std::optional<std::string> attached) {
    const auto* option = find_flag(scan_.verb, flag);
    has_unknown_flag_ = has_unknown_flag_ || !option;
    if (has_operand_ && (flag == "-h" || flag == "-V" || flag == "--version")) scan_.may_have_command = true;
    if (!option || option->get_items_expected_max() == 0) return false;
    const auto value = attached ? *std::move(attached) : next_ < dashes_ ? arguments_[next_++] : "";
    if (option == app_.get_option("--output")) scan_.output = value;
    if (option == app_.get_option("--config")) scan_.config = value;
    if (!runs_command()) return true;
    if (flag == "-o" && value != "text" && value != "json" && value != "result") scan_.has_flock_close = true;
    if (option->check_lname("command")) has_shell_line_ = true;
    if (std::ranges::count(scan_.declared.at(scan_.verb).replace_operand, option) > 0) has_operand_ = true;
    return true;
  }

  CLI::App& app_;
  const std::vector<Verb>& verbs_;
  const std::vector<std::string>& arguments_;
  const std::size_t dashes_;  // the index of the first `--`, or the number of arguments
  std::size_t next_ = 0;
  bool has_operand_ = false;
  bool has_shell_line_ = false;
  bool has_unknown_flag_ = false;
  Scan scan_;
};

// `app` has the global flags. For a fast start, only the subcommand that `arguments` name is declared in it,
// or all `verbs` if they name none.
Scan scan_arguments(CLI::App& app, const std::vector<Verb>& verbs,
                    const std::vector<std::string>& arguments) {
  return Scanner(app, verbs, arguments).run();
}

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
  const auto verb = "lockctl " + scan.declared.at(scan.verb).name;
  throw UsageError("nothing was run, because " + flag +
                   " is an option of lockctl here; put the whole command " + "after the first `--`, as in `" +
                   verb + (takes_operand(*scan.verb) ? " NAME" : "") + " -- COMMAND [ARG...]`, or see `" +
                   verb + " --help`");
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
  if (verb.server_flags) *verb.server_flags = scan.server_flags;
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

bool is_called_as_flock(const char* program) {
  return std::filesystem::path(program).filename() == "flock";
}

CommandLine read_command_line(const std::vector<Verb>& verbs, int argc, char** argv) {
  CLI::App app("", "lockctl");
  app.require_subcommand(1)->allow_extras()->set_help_flag("-h,--help", "Print this help and exit");
  GlobalFlags global(app);
  std::vector<std::string> arguments(argv + 1, argv + argc);
  if (is_called_as_flock(argv[0])) arguments.insert(arguments.begin(), "flock");
  const auto scan = scan_arguments(app, verbs, arguments);
  drop_carriage_returns(app);
  std::function<int(const std::string&)> on_failure;
  if (scan.verb != &app && scan.declared.at(scan.verb).on_failure)
    on_failure = std::bind_front(scan.declared.at(scan.verb).on_failure, scan.command);
  try {
    auto line = parse_scanned(app, global, verbs, scan);
    if (auto* invocation = base::get_if<Invocation>(&line)) invocation->on_failure = on_failure;
    return line;
  } catch (const UsageError& error) {
    if (on_failure) {
      Invocation failure{{}, std::bind_front(on_failure, std::string(error.what()))};
      if (asks_for_json(scan)) failure.global.output = Output::json;
      return failure;
    }
    // The exit code 2 could be the command's own.
    const bool runs_command = scan.verb != &app && scan.declared.at(scan.verb).command;
    InvalidUsage invalid{error.what(), runs_command ? cli::kFailed : cli::kUsage, asks_for_json(scan)};
    if (scan.verb != &app && scan.declared.at(scan.verb).on_invalid_usage)
      invalid.clean_up =
          std::bind_front(scan.declared.at(scan.verb).on_invalid_usage, scan.own, invalid.message);
    return invalid;
  }
}

}  // namespace lockctl
