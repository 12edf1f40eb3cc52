// A namespace is a prefix that a client puts in front of its names. The servers know only the full names.
#pragma once

#include <string>

#include "core/base/result.hpp"

namespace lock {

// Returns "" for no namespace, and otherwise the namespace with one slash at its end.
std::string namespace_prefix(const std::string& ns);
// Also checks that the namespace can begin a name.
base::Result<std::string> checked_namespace_prefix(const std::string& ns);

}  // namespace lock
