// Tells the user how a command has ended.
#pragma once

#include <string>

#include "core/holder/outcome.hpp"

namespace lockctl {

using holder::CommandEnd;
using holder::CommandOutcome;

// Returns the outcome's code, through ended_by() if it has a signal.
int exit_code_of(const CommandOutcome& outcome);
// Reports that the command cannot be executed, and returns 126 or 127.
int report_exec_error(const std::string& command, int error);
// Reports a command that did not start, output that was lost, and the processes that the command left running
// or that could not be killed.
void print_end(bool quiet, const CommandEnd& end, const std::string& command, const std::string& lock);

}  // namespace lockctl
