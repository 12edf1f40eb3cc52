// What servers owe each other and their clients, and have no reason to owe for long once no fault holds it
// up. A line each.
#pragma once

#include <string>
#include <vector>

#include "sim/world/record/world_view.hpp"

namespace sim {

// What that client is owed, by this state.
std::vector<std::string> owed_to(const Agent& agent, const lock::Machine& machine);

// Between servers that reach the core: who has not applied `to_reach`, owes answers, or was removed and has
// not learnt it. Without a core nothing can be asked.
std::vector<std::string> owed_between_servers(const WorldView& world, const std::vector<Place>& core,
                                              raft::Index to_reach);

// What is over and stands still in the newest state: sessions that nobody keeps alive, their holds, names
// that are kept blocked, records past their time. Whoever has not come to his end may have what he has.
std::vector<std::string> leftovers(const WorldView& world);

}  // namespace sim
