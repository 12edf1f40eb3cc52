// Detects a signal to the process group of a script, such as Ctrl-C. The script's exit status may
// hide that signal, so a witness in the same group blocks all signals, and keeps them pending.
#pragma once

#include <sys/types.h>

#include "cli/common/process.hpp"

namespace lockctl {

// Makes this process a witness if it can join the script's group, and otherwise gives it its own session.
void become_witness(const cli::Process& script);
// Returns true if the witness has received a signal that ends a script by default.
bool has_witnessed_signal(pid_t witness);

}  // namespace lockctl
