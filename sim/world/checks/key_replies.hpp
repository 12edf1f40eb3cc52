// Checks what clients received for their key requests against the past of the reference model.
#pragma once

#include <optional>
#include <string>

#include "sim/client/key_history.hpp"
#include "sim/invariants/key_model.hpp"

namespace sim {

// The lifetime of one cluster. A forced recovery or a restore begins the next.
struct KeyPeriod {
  Time from{0};
  Time until = Time::max();
};

// Returns a description of the first wrong reply to a request that began and was answered in the period.
std::optional<std::string> check_key_replies(const KeyHistory& history, const check::KeyPast& past,
                                             const KeyPeriod& period);

}  // namespace sim
