// Registers the verbs with CLI11.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cli/lockctl/args/verb.hpp"

namespace CLI {
class App;
}

namespace lockctl {

struct DeclaredVerb {
  std::string name;  // `run`, `dev up`
  ReadFlags read;
  // Receives the user's command; nullptr if the verb runs no command.
  std::vector<std::string>* command;
  std::vector<const CLI::Option*> replace_operand;  // flags that stand for the operand, such as --any
  bool names_lock;
  bool has_result_line;
  bool ignores_settings;
  bool is_unparsed;                                       // See Flags::unparsed().
  std::optional<std::vector<std::string>>* server_flags;  // nullptr if the verb takes none
  OnFailure on_failure;
  OnInvalidUsage on_invalid_usage;
};
// The entries own the variables that flags are parsed into, so they must live until `app` has parsed.
using DeclaredVerbs = std::map<const CLI::App*, DeclaredVerb>;

DeclaredVerbs declare_verbs(CLI::App& app, const std::vector<Verb>& verbs);

// Returns the subcommand with this name or alias, or nullptr.
const CLI::App* subcommand_named(const CLI::App& parent, const std::string& word);

}  // namespace lockctl
