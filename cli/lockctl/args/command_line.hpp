// Parses the command line and the environment into an action.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/args/verb.hpp"
#include "core/base/variant.hpp"

namespace lockctl {

struct Invocation {
  Global global;
  Action action;
};
// The program prints this text and exits with 0.
struct HelpText {
  std::string text;
};
struct InvalidUsage {
  std::string message;
  int code;
};

base::Variant<Invocation, HelpText, InvalidUsage> read_command_line(const std::vector<Verb>& verbs, int argc,
                                                                    char** argv);

// Finds the output format in a command line that could not be parsed.
bool asks_for_json(int argc, char** argv);

}  // namespace lockctl
