#include "sim/scenario/scenario.hpp"

namespace sim {

// The schema is longer than the 64 KiB that the standard asks compilers to take; gcc and clang have no such
// bound.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Woverlength-strings"
const char* scenario_schema() {
  return
#include "sim/scenario/scenario_schema.inc"
      ;
}
#pragma GCC diagnostic pop

}  // namespace sim
