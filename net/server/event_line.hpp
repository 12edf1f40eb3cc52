// What a node notes, as an operator reads it.
#pragma once

#include <string>

#include "core/node/step/types.hpp"

namespace net {

std::string to_line(const lock::Event& event);
// Names servers by their ids in `lockctl members`, not by the ids of their replicas in `group`.
std::string to_line(base::GroupId group, const node::Note& note);
// Returns whether the note reports a fault that an operator must fix. Its line says how.
bool needs_action(const node::Note& note);

}  // namespace net
