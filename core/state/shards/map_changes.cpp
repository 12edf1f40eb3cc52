// What the first group does with the map of its cluster (group_map.hpp).
#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/duration.hpp"
#include "core/state/machine.hpp"
#include "core/state/types/group_message.hpp"

namespace lock {
namespace {

// As far as a message can say them.
constexpr std::uint64_t kReplicaNumberMax = std::uint64_t{1} << 31;
constexpr std::size_t kReasonBytesMax = 2'048;

std::optional<Refused> refuse_servers(const std::vector<NodeId>& servers) {
  if (servers.empty() || std::ranges::adjacent_find(servers, std::greater_equal()) != servers.end())
    return refusal(Code::bad_server_list);
  if (!servers.front() || servers.back().value >= kServerNumbers)
    return refusal(Code::bad_server_number, kServerNumbers - 1);
  return std::nullopt;
}

// Those with the fewest replicas. Ties fall another way for each group, so that the groups of a server that
// fails have their other replicas on many servers.
std::vector<NodeId> choose_servers(std::map<NodeId, std::size_t>& counts, std::size_t wanted, GroupId group) {
  std::vector<std::tuple<std::size_t, std::uint64_t, NodeId>> order;
  order.reserve(counts.size());
  for (const auto& [server, count] : counts) {
    const std::uint64_t lot = (server.value * kServerNumbers + group.value) * 0x9E3779B97F4A7C15u;
    order.emplace_back(count, (lot ^ lot >> 29) * 0xBF58476D1CE4E5B9u, server);
  }
  std::ranges::sort(order);
  order.resize(std::min(wanted, order.size()));
  std::vector<NodeId> chosen;
  for (const auto& [count, lot, server] : order) {
    chosen.push_back(server);
    ++counts[server];
  }
  std::ranges::sort(chosen);
  return chosen;
}

NodeId replica_behind(NodeId last, NodeId server) {
  const std::uint64_t id = last.value / kServerNumbers * kServerNumbers + server.value;
  return NodeId(id > last.value ? id : id + kServerNumbers);
}

std::string with_reason(const std::string& what, const std::string& why) {
  return why.empty() ? what : what + ": " + why;
}

std::string text_of(const PlacementPolicy& placement_policy) {
  return std::string(placement_policy.is_manual ? "manual" : "auto") +
         " replicas=" + (placement_policy.replicas == 0 ? "all" : std::to_string(placement_policy.replicas)) +
         " max=" + std::to_string(placement_policy.groups_max) +
         " split-above=" + std::to_string(placement_policy.split_above) +
         " split-after=" + base::format_duration(placement_policy.split_after) +
         " merge-below=" + std::to_string(placement_policy.merge_below) +
         " merge-after=" + base::format_duration(placement_policy.merge_after) +
         " replace-after=" + base::format_duration(placement_policy.replace_after);
}

}  // namespace

Machine Machine::founded(GroupId group, const Placement& first, const Limits& limits) {
  const Founding& founding = first.map.groups.at(group).founding;
  Machine machine(limits, founding.level);
  machine.stamp_ = founding.stamp;
  machine.last_.session = before_first_session_of(group);
  if (founding.rests_until) machine.rest_until(*founding.rests_until);
  machine.placement_ =
      std::make_shared<Placement>(Placement{group, group, Places(GroupId(0)), {}, {}, first.gone});
  machine.placement_->has_dense_lanes = first.has_dense_lanes;
  return machine;
}

const GroupMap& Machine::map() const {
  static const GroupMap alone;
  return placement_ ? placement_->map : alone;
}

GroupMap& Machine::edit_map() {
  if (!placement_) placement_ = std::make_shared<Placement>();
  GroupMap& map = edit_placement().map;
  ++map.version;
  return map;
}

std::optional<Refused> Machine::refuse_map_change(const Identity& by, const std::string& why) {
  if (auto refused = refuse_operator(by)) return refused;
  if (group()) return refusal(Code::not_the_first_group);
  if (why.size() > kReasonBytesMax) return refusal(Code::reason_too_long, kReasonBytesMax);
  return std::nullopt;
}

Reply Machine::add_groups(const AddGroup& request) {
  if (auto refused = refuse_map_change(request.by, request.why)) return std::move(*refused);
  if (auto refused = refuse_servers(request.servers)) return std::move(*refused);
  const GroupId first = placement_ ? placement_->last.next() : GroupId(1);
  if (request.count == 0 || first.value + request.count > kGroups) {
    return refusal(Code::too_many_groups, kGroups, kGroups - first.value);
  }
  GroupMap& map = edit_map();
  if (map.groups.empty()) placement_->has_dense_lanes = level_ >= base::kLevelThird;
  map.replicas_version = map.version;
  auto counts = count_replicas(map, request.servers);
  const GroupId last(first.value + request.count - 1);
  placement_->last = last;
  const auto rules = rules_letter();
  for (GroupId added = first; added <= last; added = added.next()) {
    const auto servers = choose_servers(
        counts, map.placement_policy.replicas == 0 ? kVotersMax : map.placement_policy.replicas, added);
    const Founding founding{servers, stamp_, level_, rest_ ? std::optional(rest_->until) : std::nullopt};
    map.groups[added] = {servers, {}, servers.back(), map.version, true, founding};
    // That it is there is told once it has taken them.
    post(added, rules);
    note_down({}, AuditWhat::groups, Token(), {},
              with_reason("group " + std::to_string(added.value) + " begins on servers " + list_of(servers),
                          request.why));
  }
  return GroupAdded{last};
}

Reply Machine::change_map(const ChangeMap& request) {
  if (auto refused = refuse_map_change(request.by, request.why)) return std::move(*refused);
  const auto done = base::visit([&](const auto& change) { return carry_out(change); }, request.change);
  if (!done.ok()) return done.failure();
  if (!done->empty()) note_down({}, AuditWhat::groups, Token(), {}, with_reason(done.value(), request.why));
  return MapChanged{};
}

Checked<std::string> Machine::carry_out(const PlaceReplicas& change) {
  const auto at = map().groups.find(change.group);
  if (!change.group) return refusal(Code::first_group_is_fixed);
  if (at == map().groups.end()) return refusal(Code::no_such_group, change.group);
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
    if (std::ranges::count(replicas.leaving, id) != 0) {
      return refusal(Code::replica_is_leaving, change.group, server);
    }
    if (!id) id = replicas.last_id = replica_behind(replicas.last_id, server);
    wanted.push_back(id);
  }
  if (replicas.last_id.value > kReplicaNumberMax) return refusal(Code::group_moved_too_often, change.group);
  std::ranges::sort(wanted);
  std::ranges::set_difference(replicas.wanted, wanted, std::back_inserter(replicas.leaving));
  replicas.wanted = std::move(wanted);
  replicas.is_placed = false;
  GroupMap& map = edit_map();
  map.replicas_version = replicas.version = map.version;
  map.groups[change.group] = std::move(replicas);
  return "group " + std::to_string(change.group.value) + " goes from servers " + list_of(before) + " to " +
         list_of(change.servers);
}

Checked<std::string> Machine::carry_out(const ReplicasPlaced& change) {
  const auto at = map().groups.find(change.group);
  if (at == map().groups.end() || at->second.is_placed || at->second.version != change.version)
    return std::string();
  GroupMap& map = edit_map();
  map.replicas_version = map.version;
  Replicas& replicas = map.groups.at(change.group);
  replicas.leaving.clear();
  replicas.is_placed = true;
  return std::string();
}

Checked<std::string> Machine::carry_out(const SetPlacementPolicy& change) {
  const PlacementPolicy& now = map().placement_policy;
  const PlacementPolicy placement_policy = changed_policy(now, change);
  if (const auto sound = lock::check(placement_policy); !sound) return sound.failure();
  if (placement_policy == now) return std::string();
  edit_map().placement_policy = placement_policy;
  return text_of(placement_policy);
}

Checked<std::string> Machine::carry_out(const Announce& change) {
  if (change.group && !map().groups.contains(change.group)) return refusal(Code::no_such_group, change.group);
  if (change.what.size() > kReasonBytesMax * 2) return refusal(Code::announcement_too_long);
  return change.what;
}

void Machine::take_in(const RangeImported& letter) {
  if (group()) return;
  GroupMap& map = edit_map();
  for (const KeyRange& names : letter.names) map.directory.note(names, {letter.at, letter.moves});
}

}  // namespace lock
