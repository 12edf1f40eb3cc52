// How a command ended, and the exit code that follows from it.
#pragma once

#include <string>

#include "core/holder/supervisor.hpp"

namespace lockctl {

using holder::CommandEnd;

// Returns the command's exit code, or that of ended_by().
int exit_code_of(const holder::Exit& exit);
// Returns 126 or 127. The second also reports that the command cannot be executed.
int code_of_exec_error(int error);
int code_of_exec_error(const std::string& command, int error);
// Reports the processes that the command left running and those that could not be killed.
void print_leftovers(bool quiet, const CommandEnd& end, const std::string& lock);

}  // namespace lockctl
