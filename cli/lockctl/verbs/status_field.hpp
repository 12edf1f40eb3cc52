// lockctl status --field: prints one value, so that a script needs no JSON parser.
#pragma once

#include <string>

#include "core/api/request.hpp"

namespace lockctl {

// Throws UsageError for an unknown field.
void check_field(const std::string& field);
// Returns the exit code, which is 1 if the name has no such value.
int print_field(const lock::NameView& view, const std::string& field);

}  // namespace lockctl
