// The port to the user's command. A guard process runs the command and kills it at the times that it was last
// given, also if lockctl is stopped or dead. Messages to and from the guard are asynchronous.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/base/variant.hpp"
#include "core/holder/guard_schedule.hpp"

namespace holder {

// The command could not be executed.
struct NotStarted {
  int error = 0;  // an errno
  bool operator==(const NotStarted&) const = default;
};
// Processes have outlasted SIGKILL, because they may not be signaled or the kernel has not ended them yet.
struct Stuck {
  std::uint64_t processes = 0;
  bool operator==(const Stuck&) const = default;
};
// A kill time has come, and the guard sends the signal.
struct OutOfTime {
  KillStage how = KillStage::term;
  bool operator==(const OutOfTime&) const = default;
};
// The command has exited, and the guard waits for processes that it has left behind.
struct Lingering {
  int code = 0;  // as in Exit
  int signal = 0;
  bool operator==(const Lingering&) const = default;
};
// The processes that outlived the command and were ended.
struct LeftBehind {
  std::uint64_t processes = 0;
  std::string worker = {};  // the name of one that may still have been working, if there was any
  bool operator==(const LeftBehind&) const = default;
};
// The command has ended, and so has every process that it started, unless those are left running.
struct Exit {
  int code = 0;    // 128+N if signal N ended it
  int signal = 0;  // 0 if it exited
  LeftBehind left_behind = {};
  std::uint64_t not_permitted = 0;  // processes that may not be signaled, and may still run
  std::uint64_t stuck = 0;          // processes that were killed but have not ended yet
};
// The guard has died. The command died with it, but its descendants may still run.
struct GuardGone {};
using GuardReport = base::Variant<NotStarted, Stuck, OutOfTime, Lingering, Exit, GuardGone>;

class Command {
 public:
  virtual ~Command() = default;

  // These send a message to the guard, and never block. `on_report` is called whenever receive() may have a
  // new report.
  virtual void start(std::function<void()> on_report) = 0;
  virtual void set_kill_times(const KillTimes& times) = 0;
  virtual void kill_now() = 0;
  // Sends the queued messages. Returns false if some remain because the guard does not read them.
  virtual bool flush() = 0;
  // Returns the guard's next report, or nullopt if there is none yet.
  virtual std::optional<GuardReport> receive() = 0;

  // These send SIGTERM and SIGKILL to all processes of the command without the guard's help.
  virtual void terminate_directly() = 0;
  virtual Exit kill_directly() = 0;
};

}  // namespace holder
