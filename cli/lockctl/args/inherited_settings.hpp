// Tells the variables that an enclosing lockctl has passed on from those that the user has set. The inherited
// ones describe one cluster, so a command line that names another cluster must not use them.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/config_files.hpp"
#include "cli/lockctl/args/global.hpp"

namespace lockctl {

// Marks the entries of a command's environment as inherited, along with the credentials in this environment.
// An entry without `=` removes a variable.
void mark_as_inherited(const Global& global, std::vector<std::string>& entries);
// Returns whether the variable still has the value that the enclosing lockctl passed on.
bool is_inherited(const std::string& variable);

// Reads the configuration files. The variables that a source with higher precedence replaces are removed from
// `given` and from the environment: a flag outranks a variable, and whatever the user has named outranks what
// is inherited. Throws UsageError.
ConfigFiles read_config_over_variables(GivenValues& given);

// This variable lists the enclosing holds that LOCKD_HELD lacks. Each line has the endpoints of a cluster or
// a dash, and then entries as in LOCKD_HELD.
inline constexpr const char* kHeldElsewhere = "LOCKD_HELD_ELSEWHERE";

}  // namespace lockctl
