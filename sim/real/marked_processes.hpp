// Finds the processes of one client machine: those with a variable that names it, and their descendants. So
// it finds a process that has left its parent, such as the renewer of `flock`, and one without variables.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <sys/types.h>

namespace real {

inline constexpr const char* kMachineVariable = "RAFTSIM_MACHINE";

// A zombie counts as ended.
bool is_process_alive(pid_t process);
bool has_marked(const std::string& machine);
// Returns true if one of them has this socket open.
bool has_socket(const std::string& machine, std::uint64_t inode);
// Sends SIGSTOP to all of them, and returns them.
std::set<pid_t> stop_marked(const std::string& machine);
void continue_marked(const std::string& machine);
// Continues all except the processes of lockctl.
void continue_marked_work(const std::string& machine);
// Kills them like a loss of power: none sees the end of another.
void kill_marked(const std::string& machine);

}  // namespace real
