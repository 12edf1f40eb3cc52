// Error messages for an invalid command line. `verb` is the innermost subcommand, or the program itself.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/declared_verbs.hpp"

namespace lockctl::usage {

// Returns the message for a `word` that is no subcommand of `verb`. `verbs` are all of the program's.
std::string unknown_verb(const std::vector<Verb>& verbs, const CLI::App& verb, const std::string& word);
// Returns the message for an argument that `verb` does not accept.
std::string unknown_argument(const CLI::App& verb, const DeclaredVerbs& declared,
                             const std::string& argument);
// Returns the message for the first option with an empty value, or "" if there is none. Such a value usually
// comes from an unset shell variable.
std::string empty_value(const CLI::App& verb);
// Rewords an error message of CLI11.
std::string reworded(const std::string& problem, const CLI::App& verb);

}  // namespace lockctl::usage
