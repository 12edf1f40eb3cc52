// Helpers that parse the output of `lockctl status --output json`.
#pragma once

#include <nlohmann/json.hpp>

#include "tests/cli/lockctl_world.hpp"

namespace world {

inline nlohmann::json status(const std::string& name) {
  return nlohmann::json::parse(ctl({"status", name, "--output", "json"}).out);
}
// Waits until `count` requests wait for the name.
inline bool waits(const std::string& name, int count = 1) {
  return eventually([&] { return status(name)["waiters"] == count; });
}

}  // namespace world
