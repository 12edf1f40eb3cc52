// Builds the result of a check that concerns several names.
#pragma once

#include <string>
#include <utility>

#include "sim/check/history/drawing.hpp"
#include "sim/check/search/verdict.hpp"

namespace check {

// `core` must not be empty. Its last operation gives the key.
inline NotLinearizable counterexample(History core, std::string why) {
  auto drawing = draw(core);
  std::string key = core.back().key;
  return {std::move(key), std::move(why), std::move(core), std::move(drawing)};
}

inline std::string client_of(const Operation& operation) {
  return "client " + std::to_string(operation.client);
}

}  // namespace check
