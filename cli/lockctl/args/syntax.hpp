// The verbs and flags for `lockctl completion`, derived from the declarations that parse the command line.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

struct FlagSyntax {
  std::vector<std::string> names;  // with their dashes
  std::string about;
  bool takes_value = false;
  std::vector<std::string> values;  // the possible values, if they are fixed
};
struct VerbSyntax {
  std::string name;  // `run`, `dev up`
  std::string about;
  std::vector<FlagSyntax> flags;
  bool names_lock = false;  // completion offers the names in use
  bool runs_command = false;
  std::vector<std::string> aliases = {};  // of the last word of the name
};
struct Syntax {
  std::vector<VerbSyntax> verbs;
  std::vector<FlagSyntax> global;
};

Syntax syntax_of(const std::vector<Verb>& verbs);

}  // namespace lockctl
