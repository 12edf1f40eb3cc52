// Decides the outcome of a command, once everything about its end is known. The exit code of lockctl, the
// status record and the history of a job all come from it.
#pragma once

#include <cstdint>
#include <string>

#include "core/holder/command.hpp"
#include "core/holder/exit_code.hpp"

namespace holder {

// The facts about the end of a command.
struct CommandEnd {
  Exit exit;
  int exec_error = 0;     // set if the command could not be started
  bool lost = false;      // The lock ended, or may have ended, before the command did.
  bool over_max = false;  // It was lost because the maximum hold time was reached.
  bool session_expired = false;
  bool has_survivors = false;  // The lease has ended the wait for processes that cannot be stopped.
  bool interrupted = false;    // A signal that usually ends a command came before its exit.
  bool was_stopped = false;  // That signal was SIGTERM or SIGINT, or a signal has interrupted the leftovers.
  // These apply if lockctl passes the output on.
  bool is_output_unread = false;  // A signal has ended the wait for it.
  std::string write_error = {};   // why it could not be written
};

struct CommandOutcome {
  enum class Kind : std::uint8_t {
    // These two are results.
    succeeded,
    failed,
    not_started,
    crashed,  // SIGKILL has ended the command, although the lock was safe.
    interrupted,
    output_unread,
    lost,
    overlong,  // The servers record it as a failure of a job.
  };
  Kind kind = Kind::succeeded;
  int code = 0;
  int signal = 0;            // If this is set, `code` is 128 plus it.
  std::string warning = {};  // for every reader of the result
  bool is_session_gone = false;
  bool has_survivors = false;  // The lock was lost, and some of its work could not be stopped.

  bool has_succeeded() const { return kind == Kind::succeeded; }
  bool is_lock_lost() const { return kind == Kind::lost || kind == Kind::overlong; }
  // Work that the command has started elsewhere, as through ssh, may then continue.
  bool was_stopped() const { return is_lock_lost() || kind == Kind::interrupted || kind == Kind::crashed; }
};

CommandOutcome outcome_of(const CommandEnd& end);

// Returns 126 or 127 for the errno of a failed exec, as a shell does.
int code_of_exec_error(int error);

}  // namespace holder
