// Reads the steps of a transaction from a JSON history: [["r", "a"], ["w", "b", "2"], ["add", "n", 1]].
#pragma once

#include <optional>
#include <rapidjson/fwd.h>

#include "sim/check/history/history.hpp"

namespace check {

// Returns nullopt if `json` is not such a list.
std::optional<MicroOps> read_micro_ops(const rapidjson::Value& json);
// Reads a pair such as ["a", "7"].
std::optional<ValueDiffers> read_key_and_value(const rapidjson::Value& json);

}  // namespace check
