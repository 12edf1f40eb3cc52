// Parses the command line, the environment and the configuration files into an action.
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
  std::function<int(const std::string& why)> on_failure = {};  // See Verb::on_failure.
};
// The program prints this text and exits with 0.
struct HelpText {
  std::string text;
};
struct InvalidUsage {
  std::string message;
  int code;
  bool as_json;                         // the error is to be printed as JSON
  std::function<void()> clean_up = {};  // See Verb::on_invalid_usage.
};

bool is_called_as_flock(const char* program);

base::Variant<Invocation, HelpText, InvalidUsage> read_command_line(const std::vector<Verb>& verbs, int argc,
                                                                    char** argv);

}  // namespace lockctl
