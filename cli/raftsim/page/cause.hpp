// Explains why a run failed, in one sentence for a reader who does not know the checks.
#pragma once

#include <string>

#include "sim/explain/examine.hpp"

namespace raftsim {

std::string cause_of(const sim::Examined& run);
// This overload uses only the violation.
std::string cause_of(const sim::Violation& violation);

}  // namespace raftsim
