#include "core/peers/move_detector.hpp"

namespace peers {

bool proves_identity(const raft::Member* member, std::uint64_t incarnation) {
  return member != nullptr && member->incarnation != 0 && member->incarnation == incarnation;
}

bool MoveDetector::on_vacant(base::Instant now) {
  if (!vacant_since_) vacant_since_ = now;
  if (now - *vacant_since_ < vacant_for_) return false;
  vacant_since_.reset();
  return true;
}

}  // namespace peers
