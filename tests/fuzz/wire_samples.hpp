// Encoded messages of every kind, which are found by trial so that a new kind needs no new sample.
#pragma once

#include "tests/fuzz/targets.hpp"

namespace fuzz {

Inputs message_samples();
Inputs request_samples();
Inputs reply_samples();
Inputs command_samples();

}  // namespace fuzz
