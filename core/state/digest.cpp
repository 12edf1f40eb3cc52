#include "core/state/machine.hpp"
#include "core/state/types/hasher.hpp"

namespace lock {
namespace {

// As many as one entry may well add.
constexpr std::uint64_t kAuditDigested = 8;

}  // namespace

// What follows from the rest is left out: check() shows that it does.
std::uint64_t Machine::digest() const {
  Hasher hasher(level_);
  hasher(stamp_, last_, rest_, settings_of(limits_), sessions_, holds_, blocks_, records_);
  const auto& entries = audit_.entries();
  const std::uint64_t first = last_.audit > kAuditDigested ? last_.audit - kAuditDigested : 0;
  for (auto at = entries.upper_bound(first); at != entries.end(); ++at) hasher(*at->second.record);
  // A backup of level 3 is written at level 2, and has the digest of its source.
  if (level_ > base::kLevelFirst) hasher(base::kLevelSecond, policy_->state(), full_disks_);
  if (!keys_.empty()) hasher(keys_);
  if (placement_) hasher(*placement_);
  return hasher.value();
}

}  // namespace lock
