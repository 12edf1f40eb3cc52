// Repeats a call of lockctl from its start, so that it reads its settings and certificates again.
#pragma once

namespace lockctl {

// An action returns this instead of an exit code.
inline constexpr int kRestart = -1;

// Pauses, and replaces this process with a new call that has the arguments of main().
[[noreturn]] void restart(char** arguments);
// Keeps a new call from repeating the messages of the previous one. main() calls this before it prints any.
void resume_after_restart();

}  // namespace lockctl
