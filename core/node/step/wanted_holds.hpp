// Finds the holds without expiry that keep other clients from a lock, because such a hold may be forgotten.
#pragma once

#include <set>

#include "core/state/machine.hpp"

namespace node {

// A refused request leaves nothing in the replicated state, so each server remembers the ones that it has
// applied. After a restart, a hold counts again from its next refusal.
class WantedHolds {
 public:
  // `machine` is the state after `applied`.
  void note(const lock::Machine& machine, const lock::Applied& applied);
  // Returns the age of the oldest such hold, or 0.
  lock::Millis oldest_age(const lock::Machine& machine, base::LogTime now) const;

 private:
  std::set<lock::Token> tokens_;  // Some of these holds have ended.
};

}  // namespace node
