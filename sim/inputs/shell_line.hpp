// Splits a command line into commands and words, as a shell would. It knows only quotes, variables, `$$`,
// `;`, `&&`, `||` and NAME=$(COMMAND), and refuses all other syntax.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.hpp"
#include "sim/workloads/scripts/script.hpp"

namespace sim {

inline constexpr const char* kPidVariable = "$";

struct ShellWord {
  std::string text;
  std::string variable = {};  // The shell or an earlier command sets it. Its value follows the text.
};

struct ShellCommand {
  ScriptStep::When when = ScriptStep::When::always;
  std::string assigns = {};  // the variable that gets its output
  std::vector<ShellWord> words = {};
};

struct ShellLine {
  std::string expanded;  // the line with the values that `value_of` has returned
  std::vector<ShellCommand> commands;
};

// A value is always part of one word.
using ValueOf = std::function<std::optional<std::string>(const std::string& name)>;
// `assigned` are the variables that commands outside of the line set.
base::Result<ShellLine> split_shell_line(std::string_view line, const ValueOf& value_of,
                                         std::set<std::string> assigned = {});

}  // namespace sim
