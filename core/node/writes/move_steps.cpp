#include "core/node/writes/move_steps.hpp"

#include <utility>

namespace node {

std::optional<lock::Command> MoveSteps::take_due() {
  if (is_step_pending_ || !context_.is_current()) return std::nullopt;
  const auto& state = context_.machine().state();
  std::optional<lock::Command> step;
  if (!state.head.uncounted_quotas.empty() && !state.shards.is_retired()) {
    step = lock::CountQuotas{};
  } else if (const auto move = state.shards.due_move()) {
    step = lock::ContinueMove{*move};
  }
  is_step_pending_ = step.has_value();
  return step;
}

void MoveSteps::on_applied(const lock::Command& command) {
  const auto* step = base::get_if<lock::ContinueMove>(&command);
  if (step != nullptr || base::holds_alternative<lock::CountQuotas>(command)) is_step_pending_ = false;
  if (step == nullptr) return;
  const auto& transfers = context_.machine().placement()->transfers;
  const auto at = transfers.find(step->move);
  if (at != transfers.end() && at->second.phase != lock::Transfer::Phase::cleaning &&
      !at->second.cursor.empty())
    ++context_.counters().moves_continued;
}

void MoveSteps::await(Ticket ticket, std::uint64_t move) {
  if (!context_.take_abandoned(ticket)) awaited_.emplace(ticket, move);
}

void MoveSteps::on_finished(const std::map<std::uint64_t, lock::Reply>& replies) {
  if (replies.empty()) return;
  std::erase_if(awaited_, [&](const auto& entry) {
    const auto reply = replies.find(entry.second);
    if (reply != replies.end()) context_.respond(entry.first, reply->second);
    return reply != replies.end();
  });
}

void MoveSteps::on_stepped_down() {
  is_step_pending_ = false;
  for (const auto& [ticket, move] : std::exchange(awaited_, {}))
    context_.respond(ticket, lock::LeadershipLost{});
}

}  // namespace node
