#include "core/node/reads/queries.hpp"

#include <algorithm>
#include <utility>

#include "core/api/footprint.hpp"
#include "core/node/reads/watch.hpp"
#include "core/state/views/name_views.hpp"

namespace node {
namespace {

// The first group lists the recorded moves. Each source adds rows with its progress, which a server merges.
std::vector<lock::MoveView> moves_of(const lock::Machine& machine) {
  std::vector<lock::MoveView> moves;
  for (const auto& [id, request, sources, is_aborted] : machine.map().moves) {
    const auto from = sources.empty() ? std::nullopt : std::optional(sources.back());
    moves.push_back({id, request.names, from, request.to, is_aborted ? "aborting" : "waiting"});
  }
  if (!machine.shards().has_transfers()) return moves;
  for (const auto& [id, transfer] : machine.placement()->transfers) {
    using enum lock::Transfer::Phase;
    if (transfer.phase == receiving) continue;
    const char* phase = transfer.can_abort()          ? "copying"
                        : transfer.phase == switching ? "switching"
                                                      : "cleaning";
    // A move that began at level 3 has counted no steps, but its last message shows those that sent one.
    moves.push_back({id, {}, {}, {}, phase, transfer.copied, transfer.steps + transfer.last_message});
  }
  return moves;
}

}  // namespace

std::optional<lock::Elsewhere> find_unowned(const lock::Machine& machine, const lock::Query& query) {
  const auto use = machine.shards().has_other_groups() ? lock::footprint_of(query) : std::nullopt;
  return use && use->needs_owner ? machine.shards().find_unowned(use->names()) : std::nullopt;
}

std::optional<lock::Refused> check_query(const Context& context, const lock::Identity& by,
                                         const lock::Query& query) {
  if (base::holds_alternative<lock::GetHealth>(query)) return std::nullopt;
  if (const auto* groups = base::get_if<lock::GetGroups>(&query); groups && groups->only_leaders)
    return std::nullopt;
  const auto* keys = base::get_if<lock::GetKeys>(&query);
  if (const auto status = keys ? lock::check(keys->range) : base::Done{}; !status) return status.failure();
  const auto& machine = context.machine();
  const auto now = context.read_time();
  if (auto refused = machine.policy().refuse_unknown(by, now); refused || machine.policy().is_open())
    return refused;
  // BlockingQueries refuses an invalid name.
  if (const auto* watch = base::get_if<lock::Watch>(&query); watch && !Watches::check(*watch))
    return std::nullopt;
  if (const auto use = lock::footprint_of(query))
    return use->right ? machine.access().refuse(by, *use->right, use->rule_pattern(), now) : std::nullopt;
  if (base::holds_alternative<lock::GetPolicy>(query)) return std::nullopt;
  if (base::holds_alternative<lock::GetSettings>(query) || base::holds_alternative<lock::GetGroups>(query))
    return machine.access().refuse_any(by, now);
  return machine.access().refuse(by, lock::Right::administer, "*", now);
}

lock::NameView status_of(const Context& context, const lock::Identity& by, const lock::GetStatus& query) {
  const auto& machine = context.machine();
  const auto now = context.read_time();
  const auto waiter = machine.is_session_of(query.waiter, by, now) ? query.waiter : lock::SessionId();
  auto view = machine.view(query.name, waiter, now);
  // A waiter is shown another name of its request only if it may see that name.
  if (view.name != query.name && machine.access().refuse(by, lock::Right::see, view.name, now))
    view = machine.view(query.name, now);
  if (query.lists_many_waiters) lock::list_waiters(machine.state(), view, lock::GetStatus::kManyWaiters);
  machine.hide_unseen(view, by, now);
  return view;
}

lock::Listing listing_of(const Context& context, const lock::Identity& by, const lock::List& query) {
  const auto& machine = context.machine();
  auto listing = machine.list(query, context.read_time(), by);
  if (machine.placement()) listing.covers = machine.shards().owned(lock::beginning_with(query.prefix));
  return listing;
}

lock::Keys keys_of(const Context& context, const lock::Identity& by, const lock::GetKeys& query) {
  const auto& machine = context.machine();
  auto found = machine.keys(query, context.read_time());
  found.revision = machine.counters().revision;
  std::size_t bytes = 0;
  for (const auto& view : found.keys) bytes += view.key.size() + view.value.size();
  for (const auto& key : query.also) {
    const lock::GetKeys one{lock::only(key), 0, query.without_values};
    if (found.more || found.also_read == lock::kTransactionPartsMax || check_query(context, by, one) ||
        find_unowned(machine, one))
      break;
    for (auto& view : machine.keys(one, context.read_time()).keys) {
      bytes += view.key.size() + view.value.size();
      if (bytes > machine.limits().listed_bytes) return found;
      found.keys.push_back(std::move(view));
    }
    ++found.also_read;
  }
  return found;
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
  groups.moves = moves_of(machine);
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
  health.process = context.config().process;
  health.list_differences = context.list_findings().differences;
  health.other_groups = static_cast<std::uint32_t>(context.machine().map().groups.size());
  return health;
}

}  // namespace node
