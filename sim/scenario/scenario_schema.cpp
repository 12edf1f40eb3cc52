#include "sim/scenario/scenario.hpp"

namespace sim {

// The schema exceeds the 64 KiB that the standard guarantees for a literal. GCC and Clang have no such limit.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Woverlength-strings"
const char* scenario_schema() {
  return
#include "sim/scenario/scenario_schema.inc"
      ;
}
#pragma GCC diagnostic pop

}  // namespace sim
