// A first pass over the arguments, which finds what CLI11 cannot: the subcommand before it is declared, and
// the start of the user's command.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/declared_verbs.hpp"

namespace lockctl {

struct Scan {
  DeclaredVerbs declared;
  const CLI::App* verb = nullptr;    // the innermost subcommand, or the program itself
  std::vector<std::string> own;      // lockctl's arguments
  std::vector<std::string> command;  // the user's command, if `verb` runs one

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

// `app` has the global flags. For a fast start, only the subcommand that `arguments` name is declared in it,
// or all `verbs` if they name none.
Scan scan_arguments(CLI::App& app, const std::vector<Verb>& verbs, const std::vector<std::string>& arguments);

}  // namespace lockctl
