// Decides when a member that connects from a new address has moved there (docs/operations.md). The member
// must prove its identity, and its listed address must stay vacant. A copy of its data folder passes the
// first test but not the second.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "core/base/time.hpp"
#include "core/raft/types.hpp"

namespace peers {

// A machine that only restarts listens again within this time.
inline constexpr base::Duration kVacantFor = std::chrono::seconds(10);

// Returns whether a caller that presents `incarnation` is `member`, which is null for an unknown id. A member
// whose incarnation is 0 cannot prove its identity.
bool proves_identity(const raft::Member* member, std::uint64_t incarnation);

// Observes the listed address of one member.
class MoveDetector {
 public:
  explicit MoveDetector(base::Duration vacant_for = kVacantFor) : vacant_for_(vacant_for) {}

  // Records that a server listens at the address.
  void on_occupied() { vacant_since_.reset(); }
  // Records that no server listens there. Returns true if the move must now be reported to the cluster. A
  // report can be lost, so the next call starts another period.
  [[nodiscard]] bool on_vacant(base::Instant now);

 private:
  base::Duration vacant_for_;
  std::optional<base::Instant> vacant_since_;
};

}  // namespace peers
