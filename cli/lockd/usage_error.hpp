// Explains and prints a mistake on the command line of lockd or one of its subcommands.
#pragma once

#include <string>

#include "cli/lockd/origins.hpp"

namespace CLI {
class App;
class Error;
}  // namespace CLI

namespace lockd {

// `error` was thrown while `app` was parsing.
std::string explain(const CLI::App& app, const CLI::Error& error, const Origins& origins);

// Prints one line and returns the exit code. `program` is `lockd` or, for example, `lockd check`.
int print_usage_error(const std::string& program, const std::string& message);

}  // namespace lockd
