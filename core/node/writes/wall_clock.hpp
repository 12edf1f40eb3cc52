// Writes the leader's wall clock into the log: in each term, and whenever that clock or the log clock has
// jumped. Past events then keep their time in an outage.
//
// A server that has followed no other leader since its start may have been reverted to a snapshot of its
// machine, so it also raises the counters to the epoch. Other leaders do not, because every server's fast
// clock would otherwise put them ahead of a later restore.
#pragma once

#include <optional>

#include "core/node/step/context.hpp"

namespace node {

class WallClock {
 public:
  explicit WallClock(Context& context) : context_(context) {}

  void set_offset(lock::Millis offset) { offset_ = offset; }
  void on_other_leader() { has_followed_ = true; }
  void on_elected() { proposed_.reset(); }
  // Requires that this server leads. Returns the command that must precede its next ones, if any.
  std::optional<lock::Command> take_due();

 private:
  Context& context_;
  std::optional<lock::Millis> offset_;    // See WallOffset.
  std::optional<lock::Millis> proposed_;  // the last SetWallClock::offset of this term
  bool has_followed_ = false;
};

}  // namespace node
