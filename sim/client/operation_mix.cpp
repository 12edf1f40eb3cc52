#include "sim/client/operation_mix.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace sim {

const std::string& pick(const Mix& mix, RandomStream& random) {
  std::uint64_t sum = 0;
  for (const auto& part : mix) sum += part.weight;
  CHECK(sum > 0);
  // Where there is no choice there is no draw: those behind it keep their numbers.
  for (const auto& part : mix) {
    if (part.weight == sum) return part.what;
  }
  auto at = random.below(sum);
  for (const auto& part : mix) {
    if (at < part.weight) return part.what;
    at -= part.weight;
  }
  return mix.back().what;
}

Mix usual_mix(const std::string& program) {
  if (program == "locks") return {{"try", 25}, {"wait", 45}, {"timeout", 30}};
  if (program == "status") {
    return {{"read", 30},  {"write", 30},  {"cas", 20},   {"wait", 10},
            {"clear", 10}, {"several", 0}, {"hang_up", 0}};
  }
  if (program == "detached")
    return {{"release", 40}, {"lapse", 20}, {"outlast", 30}, {"hang_up", 5}, {"break", 5}};
  if (program == "http") {
    return {{"lock", 45}, {"write", 10}, {"break", 3},      {"add", 12}, {"key", 4},
            {"clear", 4}, {"once", 12},  {"terraform", 13}, {"watch", 5}};
  }
  if (program == "reader") return {{"read", 100}, {"wait", 0}, {"watch", 0}, {"watch_one", 0}};
  if (program == "register") return {{"read", 30}, {"cas", 70}};
  if (program == "modes") return {{"take", 92}, {"break", 8}, {"contradict", 0}, {"write", 0}};
  if (program == "run") {
    return {{"lock", 50},    {"key", 15},     {"while_pid", 20}, {"break", 15},
            {"acquire", 10}, {"library", 10}, {"standby", 0}};
  }
  if (program == "general") {
    return {{"acquire", 30},  {"release", 5}, {"downgrade", 3}, {"break", 3},  {"renew", 4},
            {"write", 8},     {"clear", 3},   {"once", 14},     {"read", 8},   {"wait", 2},
            {"watch", 3},     {"list", 3},    {"audit", 2},     {"backup", 1}, {"other", 3},
            {"malformed", 3}, {"keys", 8},    {"member", 8},    {"pool", 5},   {"job", 2}};
  }
  if (program == "scheduled")
    return {{"call", 40}, {"catch_up", 35}, {"again", 5}, {"released", 20}, {"steady", 0}, {"other_zone", 0}};
  if (program == "once") return {{"ask", 100}, {"contradict", 0}};
  return {};
}

Duration Pace::next(Agent& agent) {
  if (const auto* pause = base::get_if<Distribution>(&tempo_)) return Duration(pause->sample(agent.random()));
  const auto interval = Duration(agent.random().between(0, 2 * base::get<Duration>(tempo_).count()));
  due_ = std::max(due_ + interval, agent.world_now());
  return due_ - agent.world_now();
}

}  // namespace sim
