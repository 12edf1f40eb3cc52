#include "sim/client/group_operator.hpp"

#include <algorithm>
#include <utility>

#include "core/api/split_points.hpp"
#include "sim/client/operator_requests.hpp"

namespace sim {
namespace {

constexpr std::size_t kMovesAtOnce = 64;

template <class T>
const T& one_of(Agent& agent, const std::vector<T>& all) {
  return all[agent.random().below(all.size())];
}

}  // namespace

Task GroupOperator::carry_out(Agent& agent, const Order& order, Time until) {
  if (order.kind == Order::Kind::place) return move_replica(agent);
  if (order.kind == Order::Kind::arrange) return arrange(agent, order);
  if (order.kind == Order::Kind::list) return list(agent);
  return move_names(agent, order, until);
}

// Moves a random range of names. The target is a new group while there are too few groups.
Task GroupOperator::move_names(Agent& agent, const Order& order, Time until) {
  lock::Reply reply;
  lock::MoveNames move;
  move.to = base::GroupId(agent.random().below(last_ + 1));
  if (last_ + 1 < order.groups) {
    const client::Question add = lock::Admin(lock::AddGroup{});
    co_await retry_request(agent, site_, add, until, reply);
    const auto* added = base::get_if<lock::GroupAdded>(&reply);
    if (added == nullptr) co_return;
    move.to = added->group;
    last_ = std::max(last_, added->group.value);
  }
  if (const auto names = site_.names(); !names.empty()) {
    move.names.first = one_of(agent, names);
    if (const auto& end = one_of(agent, names); end > move.names.first) move.names.end = end;
  }
  site_.log("the operator moves the range ['" + move.names.first + "', '" + move.names.end + "') to group " +
            std::to_string(move.to.value));
  const client::Question request = lock::Admin(std::move(move));
  co_await send_request(agent, site_, request, reply);
  if (base::holds_alternative<lock::NamesMoved>(reply)) count(coverage_, "names_moved");
  // A new cluster, with a single group, may have begun.
  if (base::holds_alternative<lock::Refused>(reply)) last_ = 0;
}

// The group may still be moving, and the target server may be down.
Task GroupOperator::move_replica(Agent& agent) {
  lock::Reply reply;
  const client::Question get_groups = lock::Query(lock::GetGroups{});
  co_await send_request(agent, site_, get_groups, reply);
  const auto* now = base::get_if<lock::Groups>(&reply);
  if (now == nullptr || now->groups.size() < 2) co_return;
  const auto& view = now->groups[1 + agent.random().below(now->groups.size() - 1)];
  lock::PlaceReplicas place{view.id, now->moving.contains(view.id) ? now->moving.at(view.id) : view.servers};
  const auto to = one_of(agent, site_.membership().members).id;
  if (place.servers.empty() || std::ranges::count(place.servers, to) != 0) co_return;
  place.servers[agent.random().below(place.servers.size())] = to;
  std::ranges::sort(place.servers);
  site_.log("the operator places group " + std::to_string(view.id.value) + " on " +
            lock::list_of(place.servers));
  const client::Question request = lock::Admin(lock::ChangeMap{std::move(place)});
  co_await send_request(agent, site_, request, reply);
  if (base::holds_alternative<lock::MapChanged>(reply)) count(coverage_, "replicas_moved");
}

Task GroupOperator::retry_until_done(Agent& agent, const client::Question& request, lock::Reply& reply) {
  do {
    co_await retry_request(agent, site_, request, agent.world_now() + std::chrono::seconds(1), reply);
  } while (has_failed(reply) && !agent.winding_down());
}

// Acts like `lockctl groups set` and `spread`. Automatic placement starts only afterwards.
Task GroupOperator::arrange(Agent& agent, const Order& order) {
  lock::Reply reply;
  const client::Question manual = lock::Admin(
      lock::ChangeMap{lock::SetPlacementPolicy{.is_manual = true, .replicas = order.steer.replicas}});
  auto steer = order.steer;
  steer.is_manual = steer.is_manual.value_or(false);
  const client::Question final_policy = lock::Admin(lock::ChangeMap{steer});
  co_await retry_until_done(agent, manual, reply);
  auto names = site_.names_of_programs();
  auto begins = lock::split_points(names, order.groups, 0);
  begins.insert(begins.begin(), "");
  const std::uint64_t first = order.steer.replicas && order.groups > 1 ? 1 : 0;
  const client::Question get_groups = lock::Query(lock::GetGroups{});
  // A request whose reply was lost may have added the groups.
  while (last_ + 1 < first + order.groups && !agent.winding_down()) {
    const client::Question add =
        lock::Admin(lock::AddGroup{.count = static_cast<std::uint32_t>(first + order.groups - 1 - last_)});
    co_await send_request(agent, site_, add, reply);
    if (const auto* added = base::get_if<lock::GroupAdded>(&reply)) {
      last_ = added->group.value;
      continue;
    }
    co_await retry_until_done(agent, get_groups, reply);
    if (const auto* now = base::get_if<lock::Groups>(&reply)) last_ = now->groups.back().id.value;
  }
  std::vector<lock::MoveNames> moves;
  for (std::size_t part = 0; part < begins.size() && order.groups > 1; ++part)
    moves.push_back(
        {{begins[part], part + 1 < begins.size() ? begins[part + 1] : ""}, base::GroupId(first + part)});
  co_await move_all(agent, moves);
  co_await retry_until_done(agent, final_policy, reply);
  site_.log("the operator has finished setting up the groups");
}

Task GroupOperator::move_all(Agent& agent, std::vector<lock::MoveNames>& moves) {
  while (!moves.empty() && !agent.winding_down()) {
    std::vector<std::pair<client::CallId, lock::MoveNames>> calls;
    for (; !moves.empty() && calls.size() < kMovesAtOnce; moves.pop_back())
      calls.emplace_back(agent.begin(lock::Admin(moves.back()), std::chrono::seconds(3)), moves.back());
    for (const auto& call : calls) {
      co_await agent.answer(call.first);
      if (agent.reply<lock::NamesMoved>(call.first)) {
        count(coverage_, "names_moved");
      } else {
        moves.push_back(call.second);
      }
    }
  }
}

Task GroupOperator::list(Agent& agent) {
  lock::Reply reply;
  const client::Question request = lock::Query(lock::List{});
  site_.begin_listing();
  co_await send_request(agent, site_, request, reply);
  const auto* listing = base::get_if<lock::Listing>(&reply);
  if (listing == nullptr) co_return;
  count(coverage_, "listings");
  site_.end_listing(*listing);
}

}  // namespace sim
