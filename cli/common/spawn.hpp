// Starts a command with fork and exec.
#pragma once

#include <functional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace cli {

struct Spawn {
  std::vector<std::string> command;
  std::vector<std::string> environment = {};  // NAME=value overrides a variable; NAME removes it
  // Runs in the parent after the fork, before the child continues.
  std::function<void(pid_t child)> in_parent = {};
  // Runs in the child just before exec.
  std::function<void()> in_child = {};
};
struct Spawned {
  pid_t pid = 0;
  int error = 0;  // the errno of fork or exec; if set, there is no child
};
Spawned spawn(const Spawn& what);
// Replaces this process with the command, after `in_child`. Returns the errno if that fails.
int execute(const Spawn& what);

}  // namespace cli
