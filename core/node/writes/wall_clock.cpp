#include "core/node/writes/wall_clock.hpp"

#include <chrono>

#include "core/node/writes/epoch.hpp"

namespace node {
namespace {

// Ages are shown in seconds.
constexpr std::chrono::seconds kWallClockStepMin{1};

}  // namespace

std::optional<lock::Command> WallClock::take_due() {
  const auto& raft = context_.raft();
  if (!offset_ || !lock::Rules::at(raft.configuration().level).keeps_wall_times) return std::nullopt;
  const auto wall = std::chrono::floor<lock::Millis>(context_.now().since_origin) + *offset_;
  const auto offset = wall - lock::Millis(raft.log_time().ms);
  if (proposed_ && std::chrono::abs(offset - *proposed_) < kWallClockStepMin) return std::nullopt;
  proposed_ = offset;
  const auto epoch = epoch_at({}, wall - kEpochOrigin.time_since_epoch());
  return lock::SetWallClock{offset.count(), epoch && !has_followed_ ? epoch->value : 0};
}

}  // namespace node
