// Finds the processes of one client machine. They all inherit a variable that names it, so those that have
// left their parent, such as the renewer of `flock`, are found too.
#pragma once

#include <cstdint>
#include <string>
#include <sys/types.h>
#include <vector>

namespace real {

inline constexpr const char* kMachineVariable = "RAFTSIM_MACHINE";

std::vector<pid_t> marked_processes(const std::string& machine);
// Returns true if one of them has this socket open.
bool has_socket(const std::string& machine, std::uint64_t inode);
// Kills them like a loss of power: none sees the end of another.
void kill_marked(const std::string& machine);

}  // namespace real
