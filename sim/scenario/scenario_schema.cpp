#include "sim/scenario/scenario.hpp"

namespace sim {

const char* scenario_schema() {
  return
#include "sim/scenario/scenario_schema.inc"
      ;
}

}  // namespace sim
