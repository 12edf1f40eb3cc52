// Suggests what to write instead of an unknown flag or key, including those of etcd and Consul.
#pragma once

#include <string>
#include <vector>

namespace lockd {

// Returns text to append to the error, such as "; did you mean --data?", or an empty string. `known` and
// the result name flags if `name` starts with a dash, and otherwise keys of the configuration file.
std::string setting_hint(const std::string& name, const std::vector<std::string>& known);

}  // namespace lockd
