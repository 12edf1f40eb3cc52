// Declares the top level of a scenario, and the parts that scenario.cpp reads. The other readers declare
// their own keys.
#pragma once

#include "sim/scenario/syntax.hpp"

namespace sim::syntax {

const Type& scenario_type();

}  // namespace sim::syntax
