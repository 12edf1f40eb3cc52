#include "sim/client/group_operator.hpp"

#include <algorithm>
#include <utility>

#include "core/api/split_points.hpp"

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
  if (groups_.size() >= order.groups && agent.random().chance(80'000)) return return_to_one_group(agent);
  return move_names(agent, order, until);
}

// Moves a random range of names. The target is a new group while there are too few groups.
Task GroupOperator::move_names(Agent& agent, const Order& order, Time until) {
  lock::Reply reply;
  lock::MoveNames move;
  move.to = one_of(agent, groups_);
  if (groups_.size() < order.groups) {
    const client::Question add = lock::Admin(lock::AddGroup{.request = agent.random().next()});
    co_await retry_request(agent, site_, add, until, reply);
    const auto* added = effect_.expect<lock::GroupAdded>(reply);
    if (added == nullptr) co_return;
    move.to = groups_.emplace_back(added->group);
  }
  auto names = site_.names();
  for (auto& key : order.splits_keys ? site_.keys() : std::vector<std::string>())
    names.push_back(std::move(key));
  if (!names.empty()) {
    move.names.first = one_of(agent, names);
    if (const auto& end = one_of(agent, names); end > move.names.first) move.names.end = end;
  }
  site_.log("the operator moves the range ['" + move.names.first + "', '" + move.names.end + "') to group " +
            std::to_string(move.to.value));
  const client::Question request = lock::Admin(std::move(move));
  if (agent.random().chance(150'000)) {
    const auto call = agent.begin(request, std::chrono::milliseconds(1 + agent.random().below(20)));
    co_await agent.answer(call);
    co_await abort_moves(agent);
    co_return;
  }
  co_await send_request(agent, site_, request, reply);
  if (effect_.achieve_by<lock::NamesMoved>(reply)) count(coverage_, "names_moved");
  // A new cluster, with a single group, may have begun.
  const auto* refused = base::get_if<lock::Refused>(&reply);
  if (refused != nullptr && refused->code == lock::Code::no_such_group) groups_.resize(1);
}

Task GroupOperator::abort_moves(Agent& agent) {
  lock::Reply reply;
  const client::Question get_groups = lock::Query(lock::GetGroups{});
  co_await send_request(agent, site_, get_groups, reply);
  const auto* now = base::get_if<lock::Groups>(&reply);
  if (now == nullptr || now->moves.empty()) co_return;
  const auto move = now->moves.back().id;
  site_.log("the operator aborts move " + std::to_string(move));
  const client::Question request = lock::Admin(lock::ChangeMap{lock::AbortMove{move}});
  co_await send_request(agent, site_, request, reply);
  if (effect_.achieve_by<lock::MapChanged>(reply)) count(coverage_, "moves_aborted");
}

// Acts like `lockctl groups spread 1`.
Task GroupOperator::return_to_one_group(Agent& agent) {
  lock::Reply reply;
  site_.log("the operator moves all names to group 0");
  const client::Question move = lock::Admin(lock::MoveNames{{}, base::GroupId(0)});
  co_await send_request(agent, site_, move, reply);
  if (!effect_.achieve_by<lock::NamesMoved>(reply)) co_return;
  site_.log("the operator removes the empty groups");
  const client::Question removal = lock::Admin(lock::ChangeMap{lock::RemoveGroups{}});
  co_await send_request(agent, site_, removal, reply);
  if (!base::holds_alternative<lock::MapChanged>(reply)) co_return;
  count(coverage_, "groups_removed");
  groups_.resize(1);
}

// The group may still be moving, and the target server may be down.
Task GroupOperator::move_replica(Agent& agent) {
  lock::Reply reply;
  const client::Question get_groups = lock::Query(lock::GetGroups{});
  co_await send_request(agent, site_, get_groups, reply);
  const auto* now = effect_.expect<lock::Groups>(reply);
  if (now == nullptr) co_return;
  if (now->groups.size() < 2) co_return effect_.give_up("the cluster had only one group");
  const auto& view = now->groups[1 + agent.random().below(now->groups.size() - 1)];
  lock::PlaceReplicas place{view.id, now->moving.contains(view.id) ? now->moving.at(view.id) : view.servers};
  const auto to = one_of(agent, site_.membership().members).id;
  if (place.servers.empty() || std::ranges::count(place.servers, to) != 0)
    co_return effect_.give_up("the group was on the chosen server already; set cluster.groups.replicas");
  place.servers[agent.random().below(place.servers.size())] = to;
  std::ranges::sort(place.servers);
  site_.log("the operator places group " + std::to_string(view.id.value) + " on " +
            lock::list_of(place.servers));
  const client::Question request = lock::Admin(lock::ChangeMap{std::move(place)});
  co_await send_request(agent, site_, request, reply);
  if (effect_.achieve_by<lock::MapChanged>(reply)) count(coverage_, "replicas_moved");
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
  while (groups_.size() < first + order.groups && !agent.winding_down()) {
    // The client resends the request, and the servers recognize a copy by its number.
    const client::Question add = lock::Admin(lock::AddGroup{
        .count = static_cast<std::uint32_t>(first + order.groups - groups_.size()),
        .request = 1 + static_cast<std::uint64_t>(Duration(agent.world_now() - Time()).count())});
    co_await send_request(agent, site_, add, reply);
    co_await retry_until_done(agent, get_groups, reply);
    const auto* now = base::get_if<lock::Groups>(&reply);
    if (now == nullptr) continue;
    groups_.clear();
    for (const auto& view : now->groups) groups_.push_back(view.id);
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
  const auto* listing = effect_.expect<lock::Listing>(reply);
  if (listing == nullptr) co_return;
  effect_.achieve();
  count(coverage_, "listings");
  site_.end_listing(*listing);
}

}  // namespace sim
