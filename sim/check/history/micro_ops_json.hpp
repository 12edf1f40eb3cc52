// The steps of a transaction in a line of a history: [["r", "a"], ["w", "b", "2"], ["add", "n", 1]].
#pragma once

#include <optional>
#include <rapidjson/fwd.h>

#include "sim/check/history/history.hpp"

namespace check {

// Nothing: it is no such list.
std::optional<MicroOps> read_micro_ops(const rapidjson::Value& json);
// ["a", "7"]
std::optional<ValueDiffers> read_key_and_value(const rapidjson::Value& json);

}  // namespace check
