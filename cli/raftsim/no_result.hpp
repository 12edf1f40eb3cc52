// What the output files say while a command has no result, so that none is ever that of an earlier command.
#pragma once

#include <string>
#include <vector>

#include "cli/raftsim/publish.hpp"

namespace raftsim {

struct CommandError {
  std::string file;     // the input that it concerns; may be empty
  std::string message;  // begins with that file
};

// A command calls this before it reads anything. It makes the outlets say that there is no result, and fails
// if one cannot be written or names a file of the user. Pipes, devices and the command's `inputs` are left
// alone.
base::Status prepare(const Outlets& outlets, const std::vector<std::string>& inputs);
// Writes the errors that end a command to its outlets. Requires prepare().
void publish_errors(const Outlets& outlets, const std::vector<CommandError>& errors);
// Prints the error and publishes it. Returns the exit code of a usage error.
int refuse(const Outlets& outlets, const CommandError& error);

}  // namespace raftsim
