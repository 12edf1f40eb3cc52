// Replays the committed log of one Raft group on a copy of its state, one command at a time.
#pragma once

#include <functional>
#include <map>

#include "core/node/node.hpp"

namespace sim {

// Returns the command with the id of its session in place of a nonce, if that names one.
lock::Command with_session_id(const lock::Machine& machine, lock::Command command);

class LogReplay {
 public:
  // Applies the command to the machine. A null command is the passage of time before the entry's commands.
  using Apply = std::function<void(lock::Machine&, const raft::Entry&, const lock::Command*)>;

  // Begins with the state of this replica.
  explicit LogReplay(const node::Node& node) : applied_(node.applied()), machine_(node.machine()) {}
  // Replays the entries that the replica is the first to apply. Returns false if it has compacted one of
  // them; the replay then continues from the replica's state.
  bool follow(const node::Node& node, const Apply& apply);

  raft::Index applied() const { return applied_; }
  const lock::Machine& machine() const { return machine_; }

 private:
  void replay(const raft::Entry& entry, const Apply& apply);
  void remember_pending(const raft::Raft& raft);

  raft::Index applied_;
  lock::Machine machine_;
  // The entries that the newest leader has not applied yet. It may compact them in the step that does so.
  raft::Term term_;
  std::map<raft::Index, raft::Entry> pending_;
};

}  // namespace sim
