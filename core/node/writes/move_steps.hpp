// A leader's part in the work that takes several entries: recorded moves, the removal of groups and the count
// for a new quota. It proposes their steps one at a time, and replies to the requests that wait for their
// end.
#pragma once

#include <map>
#include <optional>

#include "core/node/step/context.hpp"

namespace node {

class MoveSteps {
 public:
  explicit MoveSteps(Context& context) : context_(context) {}

  // Returns the command of a step that is due, unless the previous one has not been applied yet.
  std::optional<lock::Command> take_due();
  // Takes each command that this leader has proposed.
  void on_applied(const lock::Command& command);

  void await(Ticket ticket, std::uint64_t move);
  void on_finished(const std::map<std::uint64_t, lock::Reply>& replies);
  // Returns false if the ticket does not wait for a move.
  bool remove(Ticket ticket) { return awaited_.erase(ticket) != 0; }
  void on_stepped_down();

 private:
  Context& context_;
  bool is_step_pending_ = false;
  std::map<Ticket, std::uint64_t> awaited_;
};

}  // namespace node
