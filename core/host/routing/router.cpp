// Where names live in several groups: which of them is asked.
#include <algorithm>
#include <utility>

#include "core/api/split_points.hpp"
#include "core/base/overload.hpp"
#include "core/host/host.hpp"
#include "core/host/routing/range_move.hpp"

namespace host {
namespace {

// A name may be on its way from one group to the next. Who has asked so often asks again a little later.
constexpr std::uint32_t kAskedInVainMax = 12;
constexpr lock::Millis kKeysMovingRetry{20};

// Each move for a client's request can add two ranges to the map. A snapshot's header holds each range about
// twice. Below level 3 the header must fit one frame, because a server of 0.2.0 may have to send it.
std::uint64_t directory_bytes_max(base::Level level) {
  return level >= base::kLevelThird ? 32u << 20 : 3u << 20;
}

const lock::Sequenced* sequenced_in(const lock::Request& request) {
  return base::get_if<lock::Sequenced>(base::get_if<lock::Command>(&request));
}

// 0: none.
lock::SessionId session_in(const lock::Request& request) {
  const auto* command = base::get_if<lock::Command>(&request);
  if (command == nullptr) return {};
  return base::visit(
      [](const auto& c) {
        if constexpr (requires { c.session; })
          return c.session;
        else if constexpr (requires { c.parent; })
          return c.parent;
        else
          return lock::SessionId();
      },
      *command);
}

}  // namespace

// The first group answers for a group that is no more, or never was.
GroupId Host::home_of(lock::SessionId session) const {
  const GroupId home = lock::home_of(session);
  return dispatcher_.knows(home) ? home : GroupId(0);
}

bool Host::is_unheard_of(const lock::Request& request) const {
  const auto has_unknown_home = [&](lock::SessionId session) {
    const GroupId home = lock::home_of(session);
    if (!home || dispatcher_.knows(home)) return false;
    const auto* placement = node().machine().placement();
    return placement == nullptr || home > placement->gone;
  };
  const auto* command = sequenced_in(request);
  return has_unknown_home(session_in(request)) ||
         (command != nullptr && std::ranges::any_of(lock::sessions_in(command->operation), has_unknown_home));
}

void Host::route(const CallId& id, bool has_caught_up) {
  const auto asked = call_of(id).asked;
  if (!has_caught_up && is_unheard_of(asked->request)) {
    // Once any linearizable query is answered, this server has the map as of when it was asked.
    return dispatcher_.ask(GroupId(0), lock::Query(lock::GetSettings{}), this_server(),
                           while_open(id, [this, id](const lock::Reply& reply) {
                             if (base::holds_alternative<lock::Settings>(reply)) return route(id, true);
                             answer(id, lock::NotLeader{});
                           }));
  }
  if (steers(id)) return;
  if (!knows_positions(call_of(id))) return ask_without_position(id);
  if (!has_several()) return ask(id, GroupId(0), asked, asked->pass_on);
  if (is_for_all(asked->request)) return ask_all(id);
  if (lacks_name(id)) return;
  ask(id, group_for(asked->request));
}

GroupId Host::group_for(const lock::Request& request) const {
  if (const auto name = lock::name_in(request); !name.empty()) return group_of(name);
  if (const auto* backup = base::get_if<lock::GetBackup>(base::get_if<lock::Query>(&request)))
    return backup->group;
  // Who runs under another finds him there. Whoever tells all above him may live where he asks.
  const auto* open = base::get_if<lock::OpenSession>(base::get_if<lock::Command>(&request));
  if (open != nullptr && !open->near.empty() && (!open->parent || !open->ancestors.empty()))
    return group_of(open->near);
  return home_of(session_in(request));
}

// A request that was passed on is told which server answered it. The ends of a range are names, so a location
// takes the same right as `lockctl groups`.
std::optional<lock::Location> Host::location_for(const Call& call, const lock::Reply& reply) const {
  const bool says_nothing = base::holds_alternative<lock::NotLeader>(reply) ||
                            base::holds_alternative<lock::LeadershipLost>(reply) ||
                            base::holds_alternative<lock::SessionExpired>(reply) ||
                            base::holds_alternative<lock::Refused>(reply);
  if (!call.detour || call.gathering || says_nothing || !has_several()) return std::nullopt;
  const auto& machine = node().machine();
  const auto name = lock::name_in(call.asked->request);
  if (name.empty() || machine.refuse_any(call.by, machine.stamp())) return std::nullopt;
  const auto& [group, server] = *call.detour;
  auto range = groups_.map().directory.range_at(name);
  auto address = groups_.address_of(server);
  if (range.group != group || address.empty()) return std::nullopt;
  return lock::Location{std::move(range.names), std::move(address), groups_.map().version};
}

// What an operator asks of other groups than the first goes by way of its audit trail: the first group knows
// whether they are there. Whether the request is of that kind.
bool Host::steers(const CallId& id) {
  const Call& call = call_of(id);
  const auto* admin = base::get_if<lock::Admin>(&call.asked->request);
  const auto* move = base::get_if<lock::MoveNames>(admin);
  const auto* transfer = base::get_if<lock::TransferLeadership>(admin);
  if (move == nullptr && (transfer == nullptr || !transfer->group)) return false;
  if (const auto movable = move != nullptr ? lock::check_movable(move->names) : base::Done{}; !movable)
    return answer(id, movable.failure()), true;
  // The call keeps its question.
  const auto announced = [this, id, move, transfer](lock::Reply reply) {
    if (!base::holds_alternative<lock::MapChanged>(reply)) return answer(id, std::move(reply));
    if (move == nullptr) return ask(id, transfer->group);
    move_names(dispatcher_, {move->names, move->to, call_of(id).by},
               groups_.map().directory.groups_of(move->names), Reach::wherever_they_are,
               while_open(id, [this, id](lock::Reply moved) { answer(id, std::move(moved)); }));
  };
  const auto announcement =
      move != nullptr ? announcement_of(*move, std::nullopt) : announcement_of(*transfer);
  dispatcher_.ask(GroupId(0), lock::Admin(lock::ChangeMap{announcement}), call.by, while_open(id, announced));
  return true;
}

// A client of 83c91c0 doesn't say which name it had asked for when it gives up or leaves. Whether the request
// waits for that to be found out.
bool Host::lacks_name(const CallId& id) {
  const auto* command = sequenced_in(call_of(id).asked->request);
  if (command == nullptr) return false;
  lock::Sequence acquire;
  base::visit(
      [&](const auto& operation) {
        if constexpr (requires { operation.acquire; })
          acquire = operation.name.empty() ? operation.acquire : acquire;
      },
      command->operation);
  if (!acquire) return false;
  for (const auto& [number, other] : calls_.at(id.first)) {
    const auto* its = sequenced_in(other.asked->request);
    if (its == nullptr || its->session != command->session || its->sequence != acquire) continue;
    return name_request(id, lock::name_in(other.asked->request)), true;
  }
  find_request(id, {command->session, acquire}, {home_of(command->session)}, 0, false);
  return true;
}

// In one after the other of the groups that know the session.
void Host::find_request(const CallId& id, lock::FindRequest query, std::vector<GroupId> groups,
                        std::size_t next, bool is_in_transit) {
  if (next == groups.size()) return is_in_transit ? answer(id, lock::NotLeader{}) : ask(id, groups.front());
  const GroupId group = groups[next];
  const auto then = [this, id, query, groups = std::move(groups), next,
                     is_in_transit](const lock::Reply& reply) {
    const auto* found = base::get_if<lock::RequestFound>(&reply);
    if (found == nullptr) return answer(id, lock::NotLeader{});
    if (!found->name.empty()) return name_request(id, found->name);
    auto all = groups;
    for (const GroupId visited : found->visited) {
      if (std::ranges::count(all, visited) == 0) all.push_back(visited);
    }
    find_request(id, query, std::move(all), next + 1, is_in_transit || found->is_in_transit);
  };
  dispatcher_.ask(group, lock::Query(query), this_server(), while_open(id, then));
}

void Host::name_request(const CallId& id, const std::string& name) {
  Call& call = call_of(id);
  auto named = *call.asked;
  base::visit(
      [&](auto& operation) {
        if constexpr (requires { operation.acquire; }) operation.name = name;
      },
      base::get<lock::Sequenced>(base::get<lock::Command>(named.request)).operation);
  call.asked = std::make_shared<const wire::ClientRequest>(std::move(named));
  ask(id, group_for(call.asked->request));
}

// Nothing has happened yet.
void Host::go_on(const CallId& id, GroupId asked, const lock::Elsewhere& elsewhere) {
  Call& call = call_of(id);
  // It may wait among names that are on their way.
  if (++call.asked_in_vain > kAskedInVainMax) return answer(id, lock::LeadershipLost{});
  const auto* command = sequenced_in(call.asked->request);
  if (command != nullptr && elsewhere.group == asked) return introduce(id, asked);
  const auto& request = call.asked->request;
  const auto first = lock::name_in(request);
  if (lock::is_scoped(first) && elsewhere.name != first) {
    // The keys are split between two groups until their move is complete. A watch may have sent changes.
    const auto* query = base::get_if<lock::Query>(&request);
    if (query != nullptr && lock::stands(*query)) return answer(id, lock::LeadershipLost{});
    return answer(id, lock::Busy{kKeysMovingRetry, refusal(lock::Code::keys_are_moving)});
  }
  if (command != nullptr && elsewhere.name != first &&
      std::ranges::count(lock::names_in(command->operation), elsewhere.name) != 0)
    return bring_together(id, asked, elsewhere);
  // A group that has never had the name points to the first, and from there on its whole history would be
  // followed. It was sent the name a moment ago.
  const GroupId known = group_of(elsewhere.name);
  const bool is_on_its_way = !elsewhere.group && !elsewhere.name.empty() && known && known != asked;
  ask(id, is_on_its_way ? known : elsewhere.group);
}

// Names that are asked for together come together, to the group of the first.
void Host::bring_together(const CallId& id, GroupId asked, const lock::Elsewhere& elsewhere) {
  // Level 2 doesn't know the flag.
  if (sequenced_in(call_of(id).asked->request)->refuse_if_apart) return answer(id, lock::LeadershipLost{});
  const auto refuse = [this, id, asked] {
    auto flagged = *call_of(id).asked;
    base::get<lock::Sequenced>(base::get<lock::Command>(flagged.request)).refuse_if_apart = true;
    ask(id, asked, call_of(id).asked = std::make_shared<const wire::ClientRequest>(std::move(flagged)));
  };
  if (groups_.map().directory.bytes() >= directory_bytes_max(node().machine().level())) return refuse();
  const GroupId known = group_of(elsewhere.name);
  move_names(dispatcher_, {lock::only(elsewhere.name), asked, this_server()},
             {known == asked ? elsewhere.group : known}, Reach::wherever_they_are,
             while_open(id, [this, id, asked, refuse](const lock::Reply& reply) {
               base::holds_alternative<lock::Refused>(reply) ? refuse() : ask(id, asked);
             }));
}

}  // namespace host
