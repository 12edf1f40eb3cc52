// The definition of a `lockctl VERB`: its name, help, flags and action.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "cli/lockctl/args/flags.hpp"
#include "cli/lockctl/args/global.hpp"

namespace lockctl {

// Runs the verb and returns the exit code.
using Action = std::function<int()>;
// Validates the parsed flags. Throws UsageError.
using ReadFlags = std::function<Action(const Global&)>;

// Reports a failure of the settings, the history or the connection, and returns the exit code. It receives
// the unparsed arguments.
using OnFailure = std::function<int(const std::vector<std::string>& arguments, const std::string& why)>;

// Runs in addition to the report of a usage error. It receives the unparsed arguments of lockctl.
using OnInvalidUsage = std::function<void(const std::vector<std::string>& arguments, const std::string& why)>;

struct Verb {
  std::string name;
  std::string about;                              // one line
  std::string help;                               // mostly examples
  std::function<ReadFlags(Flags&)> declare = {};  // if unset, one of `below` must follow
  std::vector<Verb> below = {};                   // such as `up` for `dev`
  bool names_lock = false;                        // completion offers the names in use
  bool has_result_line = false;                   // supports --output result
  std::vector<std::string> aliases = {};          // other names, such as `del` for `rm`
  bool ignores_settings = false;                  // works even if a variable or configuration file is invalid
  const char* group = "Commands";                 // the heading in the help of the parent
  OnFailure on_failure = {};                      // replaces the usual report, if it is set
  OnInvalidUsage on_invalid_usage = {};
};

// Implements Verb::declare for a struct of flags with these methods:
//   void declare(Flags& flags);
//   Action read(const Global& global) const;
template <class GivenFlags>
ReadFlags declare(Flags& flags) {
  const auto given = std::make_shared<GivenFlags>();
  given->declare(flags);
  return [given](const Global& global) { return given->read(global); };
}

// Returns an action that calls execute(global, options), which returns the exit code.
template <class Options>
Action action_for(const Global& global, Options options) {
  return [global, options = std::move(options)] { return execute(global, options); };
}

}  // namespace lockctl
