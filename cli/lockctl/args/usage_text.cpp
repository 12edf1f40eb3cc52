#include "cli/lockctl/args/usage_text.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <optional>
#include <set>

#include "cli/common/join.hpp"
#include "cli/common/nearest.hpp"
#include "cli/lockctl/args/guesses.hpp"
#include "core/base/parse_integer.hpp"

namespace lockctl::usage {
namespace {

// Returns `word` with the names of the subcommands before it, such as `kv get`.
std::string with_path(const CLI::App& verb, const std::string& word) {
  return verb.get_parent() ? with_path(*verb.get_parent(), verb.get_name() + " " + word) : word;
}

std::string see_help(const CLI::App& verb) {
  return "; see `lockctl " + with_path(verb, "--help") + "`";
}

std::vector<std::string> verbs_below(const CLI::App& verb) {
  std::vector<std::string> names;
  for (const auto* sub : verb.get_subcommands({})) names.push_back(sub->get_name());
  return names;
}

std::string first_operand(const CLI::App& verb) {
  const auto options = verb.get_options([](const CLI::Option* option) { return option->get_positional(); });
  return options.empty() ? "" : options.front()->get_name(true);
}

std::vector<std::string> flags_up_from(const CLI::App& verb) {
  std::vector<std::string> flags;
  for (const auto* app = &verb; app != nullptr; app = app->get_parent()) {
    for (const auto* option : app->get_options()) {
      for (const auto& name : option->get_lnames()) flags.push_back("--" + name);
      for (const auto& name : option->get_snames()) flags.push_back("-" + name);
    }
  }
  return flags;
}

std::string unknown_flag(const CLI::App& verb, const std::string& argument, bool runs_command) {
  const auto flag = argument.substr(0, argument.find('='));
  const auto flags = flags_up_from(verb);
  if (std::ranges::count(flags, flag) > 0) return flag + " must come after the subcommand" + see_help(verb);
  const auto message = "unknown option " + (flag.size() > 1 ? flag : argument);
  const auto name = flag.starts_with("--") ? flag : flag.substr(0, 2);  // -j of -j3
  if (const auto hint = hint_for_flag(verb.get_parent() ? verb.get_name() : "", name, runs_command))
    return message + "; " + *hint;
  // A one-letter flag gets no suggestion, since all other letters are equally near.
  const auto suggestion = flag.size() > 2 ? cli::nearest(flag, flags) : std::nullopt;
  return message + (suggestion ? "; did you mean " + *suggestion + "?" : see_help(verb));
}

// Returns whether the value of --any looks like the start of a list with spaces: `a` or `a,`.
bool has_unfinished_pool(const CLI::App& verb) {
  const auto* any = verb.get_option_no_throw("--any");
  if (!any || any->results().empty()) return false;
  const auto& names = any->results().front();
  return names.ends_with(',') || names.find_first_of(",*?[") == std::string::npos;
}

std::string not_convertible(const CLI::App& verb, const std::string& flag, const std::string& value) {
  for (const auto* app = &verb; app != nullptr; app = app->get_parent()) {
    const auto* option = app->get_option_no_throw(flag);
    if (!option) continue;
    return (is_on_command_line(*app, *option) ? flag : option->get_envname()) + ": '" + value + "' is not " +
           (option->get_items_expected_max() == 0 ? "true or false" : "a number");
  }
  return flag + ": '" + value + "' is not valid";
}

struct Halves {
  std::string before, after;
};

// Splits at the first occurrence of `separator`. std::regex would add seconds to the build.
std::optional<Halves> split_at(const std::string& text, std::string_view separator) {
  const auto at = text.find(separator);
  if (at == std::string::npos) return std::nullopt;
  return Halves{text.substr(0, at), text.substr(at + separator.size())};
}

std::string without_help(const std::string& problem, const CLI::App& verb) {
  if (const auto tail = split_at(problem, "Could not convert: "); tail && tail->before.empty()) {
    if (const auto found = split_at(tail->after, " = "))
      return not_convertible(verb, found->before, found->after);
  }
  if (const auto found = split_at(problem, ": 1 required ")) {
    if (const auto type = split_at(found->after, " missing"))
      return found->before + " needs a value: " + type->before;
  }
  if (const auto found = split_at(problem, ": At Most 1 required but received"))
    return found->before + " is given more than once";
  if (const auto found = split_at(problem, " was given a disallowed flag override"))
    return (found->before.size() == 1 ? "-" : "--") + found->before + " takes no value";
  if (problem.starts_with("A subcommand is required")) {
    return "missing subcommand" + (verb.get_parent() ? " (" + cli::join(verbs_below(verb), ", ") + ")"
                                                     : ", such as `lockctl run NAME -- COMMAND`");
  }
  const auto found = split_at(problem, " is required");
  return found && found->after.empty() ? "missing " + found->before : problem;
}

}  // namespace

std::string unknown_verb(const std::vector<Verb>& verbs, const CLI::App& verb, const std::string& word) {
  const auto message = "unknown subcommand '" + with_path(verb, word) + "'";
  if (const auto hint = hint_for_words(with_path(verb, word))) return message + "; " + *hint;
  auto names = verbs_below(verb);
  if (!verb.get_parent()) {
    names.clear();
    for (const auto& one : verbs) names.push_back(one.name);
  }
  if (const auto suggestion = cli::nearest(word, names))
    return message + "; did you mean " + *suggestion + "?";
  if (!verb.get_parent() || names.empty()) return message + see_help(verb);
  return message + "; expected one of " + cli::join(names, ", ");
}

std::string unknown_argument(const CLI::App& verb, const DeclaredVerbs& declared,
                             const std::string& argument) {
  const auto its = declared.find(&verb);
  const bool runs_command = its != declared.end() && its->second.command;
  if (argument.starts_with('-')) return unknown_flag(verb, argument, runs_command);
  const auto message = "unexpected argument '" + argument + "'";
  if (has_unfinished_pool(verb)) return message + "; separate the names of --any with commas: --any a,b,c";
  if (runs_command) {
    const auto operand = first_operand(verb);
    return message + "; put `--` directly before the command (lockctl " + its->second.name +
           (operand.empty() ? "" : " " + operand) + " -- COMMAND), and quote a value that contains spaces";
  }
  if (verb.get_option_no_throw("--token") != nullptr && base::parse_integer<std::uint64_t>(argument))
    return message + "; write `lockctl " + verb.get_name() + " NAME --token " + argument + "`";
  const auto hint = hint_for_words(with_path(verb, argument));
  return message + (hint ? "; " + *hint : see_help(verb));
}

std::string empty_value(const CLI::App& verb) {
  static const std::set<std::string> kMayBeEmpty = {"value", "note", "label", "endpoints", "ns", "history"};
  for (const auto* app = &verb; app != nullptr; app = app->get_parent()) {
    for (const auto* option : app->get_options()) {
      if (option->get_lnames().empty() && option->get_snames().empty()) continue;
      const auto& name =
          option->get_lnames().empty() ? option->get_snames().front() : option->get_lnames().front();
      const auto given = option->results();
      if (kMayBeEmpty.contains(name) || std::ranges::find(given, "") == given.end()) continue;
      return (name.size() == 1 ? "-" : "--") + name + " is empty; give it a value or omit it";
    }
  }
  return "";
}

std::string reworded(const std::string& problem, const CLI::App& verb) {
  return without_help(problem, verb) + see_help(verb);
}

}  // namespace lockctl::usage
