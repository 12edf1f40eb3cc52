// The subcommands of lockd. Without one, lockd runs a server.
#pragma once

#include <optional>
#include <span>
#include <string>

namespace CLI {
class App;
}

namespace lockd {

struct Subcommand {
  const char* name;
  const char* summary;
  // `argv` starts with the name. Returns the exit code.
  int (*run)(int argc, char** argv);
};

std::span<const Subcommand> subcommands();
// Returns null if there is none.
const Subcommand* find_subcommand(const std::string& name);
// Returns the error message for a name that find_subcommand() does not know.
std::string unknown_subcommand(const std::string& name);

// Parses the arguments of a subcommand. Returns nullopt if it should continue. Otherwise this prints help or
// an error and returns the exit code.
std::optional<int> parse(CLI::App& app, int argc, char** argv);

}  // namespace lockd
