#include "core/node/reads/queries.hpp"

#include <algorithm>
#include <utility>

#include "core/base/overload.hpp"
#include "core/node/reads/watch.hpp"

namespace node {

std::optional<lock::Elsewhere> find_unowned(const lock::Machine& machine, const lock::Query& query) {
  if (machine.placement() == nullptr) return std::nullopt;
  using Names = std::optional<lock::KeyRange>;
  const auto names = base::visit(
      base::Overload{
          [](const lock::GetStatus& q) { return Names(lock::only(q.name)); },
          [](const lock::WaitStatus& q) { return Names(lock::only(q.name)); },
          [](const lock::CheckHold& q) { return Names(lock::only(q.name)); },
          [](const lock::GetKeys& q) { return Names(lock::scoped(q.range)); },
          [](const lock::Watch& q) { return lock::is_of_prefix(q) ? Names() : lock::watched_names(q.name); },
          [](const auto&) { return Names(); }},
      query);
  return names ? machine.shards().find_unowned(*names) : std::nullopt;
}

std::optional<lock::Refused> check_query(const Context& context, const lock::Identity& by,
                                         const lock::Query& query) {
  if (base::holds_alternative<lock::GetHealth>(query)) return std::nullopt;
  const auto* keys = base::get_if<lock::GetKeys>(&query);
  if (const auto status = keys ? lock::check(keys->range) : base::Done{}; !status) return status.failure();
  const auto& machine = context.machine();
  const auto now = context.read_time();
  if (auto refused = machine.access().refuse_unknown(by, now); refused || machine.policy().is_open())
    return refused;
  const auto see = [&](const std::string& names) {
    return machine.access().refuse(by, lock::Right::see, names, now);
  };
  using Refusal = std::optional<lock::Refused>;
  return base::visit(
      base::Overload{[&](const lock::GetStatus& q) { return see(q.name); },
                     [&](const lock::WaitStatus& q) { return see(q.name); },
                     [&](const lock::CheckHold& q) { return see(q.name); },
                     [&](const lock::GetAudit& q) { return see(q.name.empty() ? "*" : q.name); },
                     [&](const lock::Watch& q) {
                       if (!Watches::check(q)) return Refusal();  // BlockingQueries refuses the invalid name.
                       if (lock::is_scoped(q.name)) return see(lock::pattern_of(lock::watched_keys(q.name)));
                       return see(q.name.empty() || q.name.back() == '/' ? q.name + "*" : q.name);
                     },
                     [](const lock::List&) { return Refusal(); },
                     [&](const lock::GetSettings&) { return machine.access().refuse_any(by, now); },
                     [](const lock::GetPolicy&) { return Refusal(); },
                     [&](const lock::GetGroups&) { return machine.access().refuse_any(by, now); },
                     [&](const lock::GetBackup&) {
                       return machine.access().refuse(by, lock::Right::administer, "*", now);
                     },
                     [&](const lock::FindRequest&) {
                       return machine.access().refuse(by, lock::Right::administer, "*", now);
                     },
                     [&](const lock::GetKeys& q) { return see(lock::pattern_of(q.range)); },
                     [](const lock::GetHealth&) { return Refusal(); }},
      query);
}

lock::NameView status_of(const Context& context, const lock::Identity& by, const lock::GetStatus& query) {
  const auto& machine = context.machine();
  const auto now = context.read_time();
  const auto waiter = machine.is_session_of(query.waiter, by, now) ? query.waiter : lock::SessionId();
  auto view = machine.view(query.name, waiter, now);
  // A waiter is shown another name of its request only if it may see that name.
  if (view.name != query.name && machine.access().refuse(by, lock::Right::see, view.name, now))
    view = machine.view(query.name, now);
  machine.hide_unseen(view, by, now);
  return view;
}

lock::Listing listing_of(const Context& context, const lock::Identity& by, const std::string& prefix,
                         const std::string& after) {
  const auto& machine = context.machine();
  auto listing = machine.list(prefix, after, context.read_time(), by);
  if (machine.placement()) listing.covers = machine.shards().owned(lock::beginning_with(prefix));
  return listing;
}

lock::Groups groups_of(const Context& context) {
  const auto group = context.config().group;
  const auto& raft = context.raft();
  const auto& machine = context.machine();
  lock::GroupView view{.id = group, .leader = {}, .names = machine.shards().owned({})};
  const auto* placement = machine.placement();
  for (const auto& [id, session] : machine.sessions())
    view.sessions += placement == nullptr || placement->owning_group(id) == group ? 1 : 0;
  view.locks = machine.locks().size();
  view.records = machine.records().size() + machine.keys().size();
  for (const auto& member : raft.configuration().members) {
    if (member.id == raft.leader()) view.leader = member.address;
    if (raft.configuration().is_voter(member.id)) view.servers.push_back(lock::server_of(group, member.id));
  }
  std::ranges::sort(view.servers);
  const auto& map = machine.map();
  lock::Groups groups{{std::move(view)}, map.version, map.placement_policy};
  for (const auto& [other, replicas] : map.groups) {
    if (!replicas.is_placed) groups.moving[other] = replicas.servers();
  }
  return groups;
}

lock::Health health_of(const Context& context) {
  const auto& raft = context.raft();
  const char* other_role = base::holds_alternative<raft::Follower>(raft.role()) ? "follower" : "candidate";
  lock::Health health{raft.self().value,
                      context.config().cluster.value,
                      LOCKD_VERSION,
                      raft.is_leader() ? "leader" : other_role,
                      raft.term().value,
                      raft.leader().value_or(NodeId()).value,
                      raft.commit().value,
                      raft.log().last_index().value,
                      {},
                      {}};
  for (const auto& member : raft.configuration().members) health.members.push_back(member.address);
  health.level = context.machine().level();
  health.other_groups = static_cast<std::uint32_t>(context.machine().map().groups.size());
  return health;
}

}  // namespace node
