// What lockctl and its guard do to the user's command, for each event in each stage. The rule behind the
// table is to intervene only if the lock is at risk, or if processes outlast their time after the command's
// exit.
#pragma once

#include <cstdint>

namespace holder {

enum class Stage : std::uint8_t {
  waiting,      // for the lock
  standby,      // `elect` waits for the lock, without a terminal.
  running,      // The command runs.
  lingering,    // The command has exited, and processes that it started remain.
  terminating,  // SIGTERM has been sent, and SIGKILL follows.
};

enum class Event : std::uint8_t {
  stop_signal,     // SIGTERM or SIGINT
  hangup_signal,   // SIGHUP, which also asks a daemon to reload
  quit_signal,     // SIGQUIT
  user_signal,     // SIGUSR1 or SIGUSR2
  fatal_signal,    // any other signal that ends a process by default
  passive_signal,  // SIGCONT or SIGWINCH
  command_exits,   // and leaves processes behind
  wait_ends,       // for those processes
  term_time,       // See KillPlan.
  kill_time,
};

enum class Action : std::uint8_t {
  nothing,
  give_up,    // Stop waiting, and exit.
  forward,    // Pass the signal on, unless the command has got it too.
  interrupt,  // Forward it. A failure of the command is then no result of its job.
  stop,       // Forward it. No exit code of the command is then a result of its job.
  linger,     // Keep the lock, and send no signal yet.
  terminate,  // Send SIGTERM to the processes that have not got it.
  kill,       // Send SIGKILL to all processes.
};

Action action_for(Stage stage, Event event);

}  // namespace holder
