// Finds out whether a signal to lockctl has reached the command too.
//
// The kernel does not tell a process whether a signal was for it alone or for its process group. A witness
// process therefore stays in that group, and reports each signal to the guard. The guard is outside the
// group, so a signal that it gets as well was sent to processes one by one, as by `kill $(pidof lockctl)`,
// and may have missed the command. In doubt the signal is forwarded.
#pragma once

#include <deque>
#include <optional>
#include <sys/types.h>
#include <vector>

#include "cli/lockctl/held_work/command_tree.hpp"
#include "cli/lockctl/process/guard_protocol.hpp"

namespace lockctl::guard {

// Forks the witness, which writes to `reports`. Requires that all signals are blocked. Returns its pid, or
// -1.
pid_t start_witness(int reports);

// Runs in the guard.
class SignalOrigins {
 public:
  struct Decided {
    int signal;
    Reach reach;
    bool was_ignored;
  };

  explicit SignalOrigins(int reports);

  // Call receive() when one of these is readable.
  int reports_fd() const { return reports_; }
  int own_signals_fd() const { return own_signals_; }
  void receive();
  // The command has just been started, so no earlier signal has reached it.
  void on_command_started();

  void add(const Forward& received);
  // Returns the oldest signal to lockctl, once its sender has had the time to reach the other processes.
  std::optional<Decided> take_due();
  std::optional<base::Instant> next_due() const;
  // Returns the last terminating signals to the group. It waits briefly for a witness that is about to
  // report.
  const std::deque<SentToGroup>& sent_to_group();

 private:
  struct Sighting {
    int signal;
    pid_t sender;
    base::Instant at;
    std::optional<base::Instant> matched = {};  // the time of the signal to lockctl that it explains
  };
  bool is_witness_behind(const Forward& received) const;
  Reach reach_of(const Forward& received);

  int reports_;
  int own_signals_;
  pid_t witness_ = 0;
  base::Instant started_at_;
  base::Instant postponed_until_;
  std::deque<Forward> undecided_;
  std::vector<Sighting> in_group_, in_guard_;
  std::deque<SentToGroup> sent_to_group_;
};

}  // namespace lockctl::guard
