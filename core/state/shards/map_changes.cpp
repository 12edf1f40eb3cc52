#include "core/state/shards/map_changes.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/duration.hpp"
#include "core/state/auth/authorization.hpp"
#include "core/state/shards/recorded_moves.hpp"
#include "core/state/shards/retirement.hpp"
#include "core/state/shards/rules_broadcast.hpp"

namespace lock {
namespace {

// The wire format cannot carry a higher replica id.
constexpr std::uint64_t kReplicaIdMax = std::uint64_t{1} << 31;
constexpr std::size_t kReasonBytesMax = 2'048;

std::optional<Refused> refuse_servers(const std::vector<NodeId>& servers) {
  if (servers.empty() || std::ranges::adjacent_find(servers, std::greater_equal()) != servers.end())
    return refusal(Code::bad_server_list);
  if (!servers.front() || servers.back().value >= kServerNumbers)
    return refusal(Code::bad_server_number, kServerNumbers - 1);
  return std::nullopt;
}

std::optional<Refused> refuse_map_change(Context& ctx, const Identity& by, const std::string& why) {
  if (auto refused = authorize_operator(ctx, by)) return refused;
  if (ctx.shards.group()) return refusal(Code::not_the_first_group);
  if (why.size() > kReasonBytesMax) return refusal(Code::reason_too_long, kReasonBytesMax);
  return std::nullopt;
}

void audit_map_change(Context& ctx, const std::string& what, const std::string& why) {
  ctx.audit({}, AuditWhat::groups, Token(), {}, why.empty() ? what : what + ": " + why);
}

// Chooses the servers with the fewest replicas. Each group breaks ties differently, so that the groups of a
// failed server have their other replicas on many servers.
std::vector<NodeId> choose_servers(std::map<NodeId, std::size_t>& counts, std::size_t wanted, GroupId group) {
  std::vector<std::tuple<std::size_t, std::uint64_t, NodeId>> order;
  order.reserve(counts.size());
  for (const auto& [server, count] : counts) {
    const std::uint64_t hash = (server.value * kServerNumbers + group.value) * 0x9E3779B97F4A7C15u;
    order.emplace_back(count, (hash ^ hash >> 29) * 0xBF58476D1CE4E5B9u, server);
  }
  std::ranges::sort(order);
  order.resize(std::min(wanted, order.size()));
  std::vector<NodeId> chosen;
  for (const auto& [count, hash, server] : order) {
    chosen.push_back(server);
    ++counts[server];
  }
  std::ranges::sort(chosen);
  return chosen;
}

NodeId next_replica_id(NodeId last, NodeId server) {
  const std::uint64_t id = last.value / kServerNumbers * kServerNumbers + server.value;
  return NodeId(id > last.value ? id : id + kServerNumbers);
}

std::string describe_policy(const PlacementPolicy& policy) {
  return std::string(policy.is_manual ? "manual" : "auto") +
         " replicas=" + (policy.replicas == 0 ? "all" : std::to_string(policy.replicas)) +
         " max=" + std::to_string(policy.groups_max) + " split-above=" + std::to_string(policy.split_above) +
         " split-after=" + base::format_duration(policy.split_after) +
         " merge-below=" + std::to_string(policy.merge_below) +
         " merge-after=" + base::format_duration(policy.merge_after) +
         " replace-after=" + base::format_duration(policy.replace_after) +
         (policy.splits_keys ? " split-keys" : "") +
         (policy.split_size == 0 ? "" : " split-size=" + std::to_string(policy.split_size));
}

// Each of these returns the text of the audit entry, or an empty text if there is none.
Checked<std::string> change_map(Context& ctx, const PlaceReplicas& change) {
  const auto at = ctx.shards.map().groups.find(change.group);
  if (!change.group) return refusal(Code::first_group_is_fixed);
  if (at == ctx.shards.map().groups.end()) return refusal(Code::no_such_group, change.group);
  if (const auto refused = refuse_servers(change.servers)) return *refused;
  if (change.servers.size() > kVotersMax) return refusal(Code::too_many_replicas, kVotersMax);
  Replicas replicas = at->second;
  const auto before = replicas.servers();
  if (before == change.servers) return std::string();
  if (change.version != 0 && change.version != replicas.version)
    return refusal(Code::placement_changed, change.group);
  std::vector<NodeId> wanted;
  for (const NodeId server : change.servers) {
    NodeId id = replicas.on(server);
    if (std::ranges::count(replicas.leaving, id) != 0)
      return refusal(Code::replica_is_leaving, change.group, server);
    if (!id) id = replicas.last_id = next_replica_id(replicas.last_id, server);
    wanted.push_back(id);
  }
  if (replicas.last_id.value > kReplicaIdMax) return refusal(Code::group_moved_too_often, change.group);
  std::ranges::sort(wanted);
  std::ranges::set_difference(replicas.wanted, wanted, std::back_inserter(replicas.leaving));
  replicas.wanted = std::move(wanted);
  replicas.is_placed = false;
  GroupMap& map = ctx.shards.edit_map();
  map.replicas_version = replicas.version = map.version;
  map.groups[change.group] = std::move(replicas);
  return "group " + std::to_string(change.group.value) + " goes from servers " + list_of(before) + " to " +
         list_of(change.servers);
}

Checked<std::string> change_map(Context& ctx, const ReplicasPlaced& change) {
  const auto at = ctx.shards.map().groups.find(change.group);
  if (at == ctx.shards.map().groups.end() || at->second.is_placed || at->second.version != change.version)
    return std::string();
  GroupMap& map = ctx.shards.edit_map();
  map.replicas_version = map.version;
  Replicas& replicas = map.groups.at(change.group);
  replicas.leaving.clear();
  replicas.is_placed = true;
  return std::string();
}

Checked<std::string> change_map(Context& ctx, const SetPlacementPolicy& change) {
  const PlacementPolicy policy = changed_policy(ctx.shards.map().placement_policy, change);
  if (const auto valid = check(policy); !valid) return valid.failure();
  if (policy == ctx.shards.map().placement_policy) return std::string();
  ctx.shards.edit_map().placement_policy = policy;
  return describe_policy(policy);
}

Checked<std::string> change_map(Context& ctx, const Announce& change) {
  if (change.group && !ctx.shards.map().groups.contains(change.group))
    return refusal(Code::no_such_group, change.group);
  if (change.what.size() > kReasonBytesMax * 2) return refusal(Code::announcement_too_long);
  return change.what;
}

}  // namespace

Reply apply(Context& ctx, const AddGroup& request) {
  if (auto refused = refuse_map_change(ctx, request.by, request.why)) return std::move(*refused);
  if (auto refused = refuse_servers(request.servers)) return std::move(*refused);
  const auto& additions = ctx.shards.map().additions;
  if (const auto at = std::ranges::find(additions, request.request, &Addition::request);
      at != additions.end())
    return GroupAdded{at->last};
  if (ctx.shards.map().is_removing_groups) return refusal(Code::groups_being_removed);
  const GroupId first = ctx.shards.placement() != nullptr ? ctx.shards.placement()->last.next() : GroupId(1);
  if (request.count == 0 || first.value + request.count > kGroups)
    return refusal(Code::too_many_groups, kGroups, kGroups - first.value);
  const GroupId last(first.value + request.count - 1);
  GroupMap& map = ctx.shards.edit_map();
  map.replicas_version = map.version;
  if (map.groups.empty()) ctx.shards.edit().has_dense_lanes = ctx.head.rules().has_dense_lanes;
  ctx.shards.edit().last = last;
  if (request.request != 0) map.additions.push_back({request.request, last});
  if (map.additions.size() > ctx.head.limits.tuning.additions_kept)
    map.additions.erase(map.additions.begin());
  auto counts = count_replicas(map, request.servers);
  const std::size_t size = map.placement_policy.replicas == 0 ? kVotersMax : map.placement_policy.replicas;
  const auto& grace = ctx.head.grace_period;
  const auto rules = rules_message(ctx.state);
  for (GroupId added = first; added <= last; added = added.next()) {
    const auto servers = choose_servers(counts, size, added);
    const Founding founding{servers,
                            ctx.head.stamp,
                            ctx.head.level,
                            grace ? std::optional(grace->until) : std::nullopt,
                            ctx.head.rules().orders_audit_across_groups ? ctx.head.last.audit : 0,
                            ctx.head.epoch};
    map.groups[added] = {servers, {}, servers.back(), map.version, true, founding};
    // The reply waits for this message, so the group exists when the client learns of it.
    ctx.send(added, rules);
    audit_map_change(ctx, "group " + std::to_string(added.value) + " begins on servers " + list_of(servers),
                     request.why);
  }
  return GroupAdded{last};
}

Reply apply(Context& ctx, const ChangeMap& request) {
  if (auto refused = refuse_map_change(ctx, request.by, request.why)) return std::move(*refused);
  const auto done = base::visit([&](const auto& change) { return change_map(ctx, change); }, request.change);
  if (!done) return done.failure();
  if (!done->empty()) audit_map_change(ctx, done.value(), request.why);
  return MapChanged{};
}

}  // namespace lock
