#include "cli/lockctl/args/usage_text.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <regex>
#include <set>

#include "cli/common/help_formatter.hpp"
#include "cli/common/nearest.hpp"

namespace lockctl::usage {

const char* const kAbout = "lockctl: take a lock, run a command under it, read and wait for a job's outcome.";

const char* const kTop = R"(
  lockctl dev up                            a cluster of five on this machine, to try things on
  lockctl run deploy -- ./deploy.sh         one at a time, on all machines together
  lockctl run -n deploy -- ./deploy.sh      only if nobody else does it now
  lockctl once nightly -- ./job.sh          once for all who ask; the others get its output and its code
  lockctl status deploy                     who holds it, who waits

The cluster is that of --endpoints, else LOCKD_ENDPOINTS, else of `lockctl dev up` in this folder or the
nearest above it; unix:PATH is a socket of this machine. Where there is a --ca, or ca.crt in
~/.config/lockd, it is spoken with by TLS, as client.crt and client.key or access-key there say.
Durations carry a unit (500ms 15s 1m30s 24h); a bare number is seconds.

Exit codes of run, once and elect: the command's own, or 128+N when signal N ended it; 124 not acquired
in time, 122 the lock was lost, 121 it would wait for itself, 120 outcome unknown, 125 not started
because of lockctl, the cluster or the usage, 126/127 not executable/not found. Of the other verbs:
0 yes, 1 no, 2 usage, 124 not in time or not reached, 121 and 120 as above, 125 failed. Of all: 123 the
endpoints belong to several clusters, and nothing was asked for. With -q, what
the exit code tells is not said: only errors are. `lockctl VERB --help` tells more, also what --output
json prints.)";

namespace {

void add_flags_of(const CLI::App* app, std::vector<std::string>& flags) {
  for (const auto* option : app->get_options()) {
    for (const auto& name : option->get_lnames()) flags.push_back("--" + name);
    for (const auto& name : option->get_snames()) flags.push_back("-" + name);
  }
}

std::vector<std::string> verbs_below(const CLI::App& verb) {
  std::vector<std::string> names;
  for (const auto* sub : verb.get_subcommands([](const CLI::App*) { return true; }))
    names.push_back(sub->get_name());
  return names;
}

// Returns text such as `up, status and down`.
std::string listed(const std::vector<std::string>& names) {
  std::string list;
  for (std::size_t i = 0; i < names.size(); ++i)
    list += (i == 0 ? "" : i + 1 == names.size() ? " and " : ", ") + names[i];
  return list;
}

std::string first_operand(const CLI::App& verb) {
  const auto options = verb.get_options([](const CLI::Option* option) { return option->get_positional(); });
  return options.empty() ? "" : options.front()->get_name(true);
}

std::string unknown_flag(const CLI::App& verb, const std::string& argument) {
  const auto flag = argument.substr(0, argument.find('='));
  std::vector<std::string> flags;
  for (const auto* app = &verb; app != nullptr; app = app->get_parent()) add_flags_of(app, flags);
  // A one-letter flag gets no suggestion, since all other letters are equally near.
  const auto suggestion = flag.size() > 2 ? cli::nearest(flag, flags) : std::nullopt;
  if (suggestion == flag) return flag + " goes behind the verb, as `lockctl " + help_of(verb) + "` tells";
  return "there is no flag " + (flag.size() > 1 ? flag : argument) +
         (suggestion ? "; did you mean " + *suggestion + "?"
                     : "; `lockctl " + help_of(verb) + "` tells them");
}

std::string not_a_number(const std::string& flag, const std::string& value) {
  const bool yes_or_no = flag == "--quiet" || flag == "--verbose" || flag == "--show-args";
  return flag + ": '" + value + "' is not " + (yes_or_no ? "true or false" : "a number");
}

}  // namespace

std::string help(const CLI::App& verb, const DeclaredVerbs& declared) {
  if (!verb.get_parent()) return cli::help_page(verb, "lockctl").text();
  auto page = cli::help_page(verb, "lockctl " + declared.at(&verb).name);
  if (declared.at(&verb).command) page.usage += " [--] COMMAND [ARG...]";
  return page.text();
}

std::string help_of(const CLI::App& verb) {
  const auto* parent = verb.get_parent();
  if (!parent) return "--help";
  return (parent->get_parent() ? parent->get_name() + " " : "") + verb.get_name() + " --help";
}

std::string unknown_argument(const CLI::App& verb, const DeclaredVerbs& declared,
                             const std::string& argument) {
  if (argument.starts_with('-')) return unknown_flag(verb, argument);
  if (verb.get_name() == "members" && argument == "add") {
    return "servers join by themselves: start `lockd --join HOST:PORT --data DIR --listen HOST:PORT` where "
           "the "
           "new one is to run";
  }
  const auto its = declared.find(&verb);
  if (its != declared.end() && its->second.command) {
    return "'" + argument + "' is one word too many: write the command behind `--`: lockctl " +
           its->second.name + " " + first_operand(verb) +
           " -- CMD..., or in quotes behind -c; a flag's value of several words needs quotes too";
  }
  const auto verbs = verbs_below(verb);
  if (verbs.empty()) return "'" + argument + "' is one word too many";
  return "there is no verb '" + argument + "'" + cli::did_you_mean(argument, verbs);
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
      return (name.size() == 1 ? "-" : "--") + name + " is empty: give it a value or leave it out";
    }
  }
  return "";
}

std::string reworded(const std::string& problem, const CLI::App& verb) {
  std::smatch found;
  const auto is = [&](const char* form) { return std::regex_search(problem, found, std::regex(form)); };
  if (is("^Could not convert: (.*) = (.*)")) return not_a_number(found[1], found[2]);
  if (is("^(.*): 1 required (.*) missing")) return found[1].str() + " wants a value: " + found[2].str();
  if (is("^(.*): At Most 1 required but received")) return found[1].str() + " is given more than once";
  if (is("^(.*) was given a disallowed flag override"))
    return (found[1].length() == 1 ? "-" : "--") + found[1].str() + " takes no value";
  const bool verb_missing = problem.starts_with("A subcommand is required");
  if (!verb_missing && is("^(.*) is required$")) return found[1].str() + " is missing";
  if (!verb_missing) return problem;
  return verb.get_parent() ? "which of " + listed(verbs_below(verb)) + "?" : "which verb?";
}

}  // namespace lockctl::usage
