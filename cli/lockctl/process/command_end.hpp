// How a command ended, and the exit code that follows from it.
#pragma once

#include <cstdint>
#include <string>

namespace lockctl {

struct CommandEnd {
  int status = 0;         // as returned by wait(2)
  int exec_error = 0;     // set if the command could not be started
  bool lost = false;      // the lock ended, or may have ended, while the command ran
  bool over_max = false;  // lost because the maximum hold time was reached
  bool session_expired = false;
  std::uint64_t left_behind = 0;
  std::uint64_t not_permitted = 0;
  std::uint64_t stuck = 0;
  bool interrupted = false;  // this process got a terminating signal, from a process or the keyboard
};

// Converts a wait(2) status to the command's exit code, or to that of ended_by().
int exit_code_of_status(int status);
// Reports that the command cannot be executed, and returns 126 or 127.
int code_of_exec_error(const std::string& command, int error);
// Reports the processes that the command left running and those that could not be killed.
void print_leftovers(bool quiet, const CommandEnd& end, const std::string& lock);

}  // namespace lockctl
