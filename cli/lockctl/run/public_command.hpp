// The part of a locked command that is visible to waiting clients, the audit trail and the record of `once`.
#pragma once

#include <string>
#include <vector>

namespace lockctl {

// Returns the name of the program. Arguments may be secret, so it drops everything after the first argument,
// after a blank within it (a whole line in quotes) and after the `=` of an assignment.
std::string program_name(const std::vector<std::string>& command);

// Returns the whole command line if `with_arguments` is set, and otherwise the name of the program.
std::string public_command(const std::vector<std::string>& command, bool with_arguments);

}  // namespace lockctl
