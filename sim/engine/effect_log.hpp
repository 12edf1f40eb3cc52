// Records what the steps of a timeline and the clients of a workload have achieved in one run.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace sim {

// Why an action had no effect, or nullopt if it had one.
using Obstacle = std::optional<std::string>;

// Keeps the latest obstacle of each actor, until one of its attempts has an effect.
class EffectLog {
 public:
  // `unattempted` is the obstacle of an actor without any attempt.
  explicit EffectLog(Obstacle unattempted) : unattempted_(std::move(unattempted)) {}

  void record(std::uint64_t actor, Obstacle obstacle) {
    auto& known = obstacles_.try_emplace(actor, "").first->second;
    if (known) known = std::move(obstacle);
  }
  Obstacle obstacle_of(std::uint64_t actor) const {
    const auto known = obstacles_.find(actor);
    return known == obstacles_.end() ? unattempted_ : known->second;
  }

 private:
  Obstacle unattempted_;
  std::map<std::uint64_t, Obstacle> obstacles_;
};

}  // namespace sim
