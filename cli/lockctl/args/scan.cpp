#include "cli/lockctl/args/scan.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>

namespace lockctl {
namespace {

const CLI::Option* find_flag(const CLI::App* verb, const std::string& flag) {
  for (; verb != nullptr; verb = verb->get_parent()) {
    if (const auto* option = verb->get_option_no_throw(flag)) return option;
  }
  return nullptr;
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
    }
    const bool asks_for_version = arguments_.size() == 1 && arguments_.front() == "--version";
    if (scan_.verb == &app_ && !asks_for_version) scan_.declared = declare_verbs(app_, verbs_);
    const auto own_end = arguments_.begin() + static_cast<std::ptrdiff_t>(next_);
    scan_.own.assign(arguments_.begin(), runs_command() ? own_end : arguments_.end());
    if (runs_command() && own_end != arguments_.end())
      scan_.command.assign(next_ == dashes_ ? own_end + 1 : own_end, arguments_.end());
    scan_.may_have_command =
        runs_command() && (scan_.may_have_command || has_shell_line_ || !scan_.command.empty());
    return std::move(scan_);
  }

 private:
  bool runs_command() const { return scan_.verb != &app_ && scan_.declared.at(scan_.verb).command; }

  // Without `--`, the first word after the lock name starts the command. If the line has `--` or -c, that
  // word is more likely a second name or part of an unquoted value, and stays an error.
  bool starts_command(const std::string& argument) const {
    return runs_command() && has_operand_ && dashes_ == arguments_.size() && !has_shell_line_ &&
           !looks_like_flag(argument);
  }

  void read_word(const std::string& word) {
    if (const auto* sub = find_subcommand(word)) {
      scan_.verb = sub;
      return;
    }
    const auto is_operand = [](const CLI::Option* option) { return option->get_positional(); };
    if (!scan_.verb->get_options(is_operand).empty()) {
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

}  // namespace

Scan scan_arguments(CLI::App& app, const std::vector<Verb>& verbs,
                    const std::vector<std::string>& arguments) {
  return Scanner(app, verbs, arguments).run();
}

}  // namespace lockctl
