// Error messages for an invalid command line.
#pragma once

#include <string>

#include "cli/lockctl/args/declared_verbs.hpp"

namespace lockctl::usage {

extern const char* const kAbout;
extern const char* const kTop;

std::string help(const CLI::App& verb, const DeclaredVerbs& declared);
// Returns the arguments that show the verb's help, such as `run --help`.
std::string help_of(const CLI::App& verb);
// Returns the message for an argument that `verb`, the innermost verb, does not accept.
std::string unknown_argument(const CLI::App& verb, const DeclaredVerbs& declared,
                             const std::string& argument);
// Returns the message for the first option with an empty value, or "" if there is none. Such a value usually
// comes from an unset shell variable.
std::string empty_value(const CLI::App& verb);
// Rewords an error message of CLI11.
std::string reworded(const std::string& problem, const CLI::App& verb);

}  // namespace lockctl::usage
