#include "sim/world/checks/late_expiry.hpp"

#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"

namespace sim {
namespace {

// Calls visit(what, number, time left, end) for everything that can keep a lock from its next holder.
template <class Visit>
void for_each_deadline(const lock::Machine& machine, Visit visit) {
  const auto left = [&](lock::LogTime end) {
    return lock::time_between(machine.stamp(), std::max(end, machine.stamp()));
  };
  for (const auto& [id, session] : machine.sessions()) {
    if (!session.is_temporary && !session.is_inactive)
      visit("session ", id.value, std::min(left(session.end), session.ttl), session.end);
  }
  for (const auto& [token, hold] : machine.holds()) {
    if (hold.detached_end &&
        std::ranges::any_of(hold.entries, [](const auto& entry) { return entry.has_lease(); }))
      visit("the lease of token ", token.value, left(*hold.detached_end), *hold.detached_end);
    if (hold.max_end)
      visit("the maximum hold time of token ", token.value, left(*hold.max_end), *hold.max_end);
  }
  for (const auto& [token, block] : machine.blocks())
    visit("the lock delay of token ", token.value, left(block.until), block.until);
}

}  // namespace

std::optional<std::string> LateExpiry::look(const std::vector<const node::Node*>& leaders, Time now) {
  constexpr lock::Millis kCheckedMax = std::chrono::years(1);
  const auto known = std::exchange(due_, {});
  std::optional<std::string> late;
  for (const auto* leader : leaders) {
    const auto& machine = leader->machine();
    for_each_deadline(
        machine, [&](std::string_view what, std::uint64_t number, lock::Millis left, lock::LogTime end) {
          if (left > kCheckedMax) return;
          const Deadline deadline{machine.group().value, leader->raft().term().value, what, number, end};
          const auto seen = known.find(deadline);
          // A clock that is more than 1% slow counts as a disturbance.
          const auto due = due_[deadline] = seen != known.end() ? seen->second : now + left + left / 50;
          if (late || now <= due + slack_) return;
          late = std::string(what) + std::to_string(number) + " should have ended by " +
                 base::format_duration(std::chrono::ceil<lock::Millis>(due));
        });
  }
  return late;
}

}  // namespace sim
