// The command line and its environment: what is to be done.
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
// Print this and leave with exit code 0.
struct HelpText {
  std::string text;
};
struct InvalidUsage {
  std::string message;
  int code;
};

base::Variant<Invocation, HelpText, InvalidUsage> read_command_line(const std::vector<Verb>& verbs, int argc,
                                                                    char** argv);

}  // namespace lockctl
