#include "core/host/routing/range_move.hpp"

#include <utility>

namespace host {
namespace {

struct RangeMove {
  CallTable& calls;
  lock::MoveNames move;
  MoveSources sources;
  Then then;
  std::set<GroupId> known;
  std::vector<GroupId> remaining;  // The last group is exporting.
};

void continue_move(const std::shared_ptr<RangeMove>& state) {
  if (state->remaining.empty()) return state->then(lock::NamesMoved{});
  const auto on_step = [state](lock::Reply reply) {
    const auto* moved = base::get_if<lock::NamesMoved>(&reply);
    if (moved == nullptr)
      return state->then(base::holds_alternative<lock::Refused>(reply) ? std::move(reply)
                                                                       : lock::LeadershipLost{});
    if (moved->all) {
      state->remaining.pop_back();
      for (const GroupId group : moved->elsewhere) {
        if (state->sources == MoveSources::follow_exports && state->known.insert(group).second)
          state->remaining.push_back(group);
      }
    }
    continue_move(state);
  };
  state->calls.request(state->remaining.back(), lock::Command(state->move), state->move.by, on_step);
}

}  // namespace

void move_names(CallTable& calls, lock::MoveNames move, GroupId from, MoveSources sources, Then then) {
  continue_move(std::make_shared<RangeMove>(
      RangeMove{calls, std::move(move), sources, std::move(then), {from}, {from}}));
}

lock::Announce announcement_of(const lock::MoveNames& move, GroupId from) {
  return {move.to, lock::describe_move(move.names, from, move.to)};
}

lock::Announce announcement_of(const lock::TransferLeadership& transfer) {
  return {transfer.group, (transfer.to ? "server " + std::to_string(transfer.to.value) : "another server") +
                              " is to lead group " + std::to_string(transfer.group.value)};
}

}  // namespace host
