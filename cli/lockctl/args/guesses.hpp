// Hints for subcommands and flags that users know from other programs.
// A hint completes an error message.
#pragma once

#include <optional>
#include <string>

namespace lockctl {

// `words` follow `lockctl`, such as `unlock` or `members add`.
std::optional<std::string> hint_for_words(const std::string& words);
// `verb` is the innermost subcommand, or empty if the line has none.
std::optional<std::string> hint_for_flag(const std::string& verb, const std::string& flag, bool runs_command);

}  // namespace lockctl
