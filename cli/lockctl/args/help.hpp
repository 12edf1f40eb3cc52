// The text of --help.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/declared_verbs.hpp"

namespace lockctl {

// `verb` is the program itself or one of `declared`.
std::string help_text(const CLI::App& verb, const DeclaredVerbs& declared);
// Returns the help of the subcommand that `words` name, such as {"kv", "get"}. Throws UsageError.
std::string help_text(const std::vector<Verb>& verbs, const std::vector<std::string>& words);

}  // namespace lockctl
