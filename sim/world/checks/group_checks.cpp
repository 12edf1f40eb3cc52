#include "sim/world/checks/group_checks.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/wire/peer/codec.hpp"
#include "sim/invariants/persist_before_send.hpp"

namespace sim {
namespace {

std::string group_named(host::GroupId group) {
  return "group " + std::to_string(group.value);
}

std::optional<Violation> in_group(host::GroupId group, const std::optional<check::Violation>& found) {
  if (!found) return std::nullopt;
  return Violation{"raft_invariants", group_named(group) + ": " + found->check + ": " + found->what, {}};
}

}  // namespace

GroupChecks::Rules& GroupChecks::rules_of(host::GroupId group) {
  const auto at = groups_.find(group);
  if (at != groups_.end()) return at->second;
  return groups_.emplace(group, Rules{check::RaftInvariants(), check::RaftRules(leases_hold_)}).first->second;
}

std::optional<Violation> GroupChecks::sent(const Server& from, std::string_view payload, base::Level level) {
  const auto inner = wire::out_of_group(payload);
  CHECK(inner.ok());
  const auto& [group, sender, receiver, bytes] = inner.value();
  const auto message = wire::decode_message(bytes, level);
  CHECK(message.ok());
  Rules& checks = rules_of(group);
  if (checks.is_removed) return std::nullopt;
  if (const auto found = checks.invariants.sent(sender, receiver, message.value()))
    return in_group(group, found);
  if (sees_inputs_) checks.rules.sent(sender, receiver, message.value());
  // The disk may still hold an earlier replica of this group.
  static const raft::Recovered nothing;
  const auto& kept = from.disk().kept(group);
  const auto missing = check::missing_promise(message.value(), receiver, from.replica(group)->node().raft(),
                                              kept.replica == sender ? kept : nothing);
  if (!missing) return std::nullopt;
  return in_group(group, {{"persist_before_send", "server " + std::to_string(from.place() + 1) + " sends " +
                                                      raft::name_of(message.value()) +
                                                      ", but its disk lacks " + *missing}});
}

// Frames that the server drops are ignored here too.
void GroupChecks::received(const Server& at, const wire::Frame& frame) {
  const auto inner = wire::out_of_group(frame.payload);
  if (!sees_inputs_ || !inner.ok() || rules_of(inner->group).is_removed) return;
  const auto* replica = at.replica(inner->group);
  const auto message = wire::decode_message(inner->message, frame.level);
  if (replica == nullptr || replica->id() != inner->to || !message.ok()) return;
  // The rules must see a replica's initial state before its first step.
  if (!rules_of(inner->group).started.contains({replica->id(), at.epoch()})) (void)stepped(at, inner->group);
  Rules& checks = rules_of(inner->group);
  checks.rules.received(replica->node().raft(), inner->from, message.value(), at.clock().now(),
                        checks.invariants.committed());
}

std::optional<Violation> GroupChecks::stepped(const Server& server, host::GroupId group) {
  const auto* replica = server.replica(group);
  if (replica == nullptr || rules_of(group).is_removed) return std::nullopt;
  const auto& node = replica->node();
  const auto& raft = node.raft();
  Rules& checks = rules_of(group);
  // All founding replicas start from the same snapshot.
  if (!checks.invariants.committed() && raft.log().snapshot().at.index)
    checks.invariants.begin_behind(raft.log().snapshot());
  // A replica also counts as new if the server had it before a crash but had not yet written it to disk.
  const bool is_new = checks.started.insert({replica->id(), server.epoch()}).second;
  if (is_new && sees_inputs_) checks.rules.started(raft);
  auto found = is_new ? checks.invariants.restarted(replica->id(), node)
                      : checks.invariants.observe(replica->id(), node);
  if (!found && sees_inputs_) found = checks.rules.observe(raft);
  if (raft.commit() > checks.committed && raft.log().configuration_index() <= raft.commit()) {
    checks.committed = raft.commit();
    if (checks.members != raft.configuration()) checks.members = raft.configuration();
  }
  return in_group(group, found);
}

std::optional<Violation> GroupChecks::erased(const Server& server, host::GroupId group,
                                             host::NodeId replica) {
  const auto* placement = server.node().machine().placement();
  if (placement != nullptr && placement->is_gone(group)) rules_of(group).is_removed = true;
  if (rules_of(group).is_removed || rules_of(group).members.find(replica) == nullptr) return std::nullopt;
  return in_group(group, {{"member_erased", "server " + std::to_string(server.place() + 1) +
                                                " erases its replica while it is still a member"}});
}

std::map<host::GroupId, const node::Node*> newest_nodes(const Servers& servers) {
  std::map<host::GroupId, const node::Node*> newest;
  for (const auto& server : servers) {
    if (!server->is_up()) continue;
    for (const auto& [group, replica] : server->replicas()) {
      auto& known = newest[group];
      if (known == nullptr || replica->node().applied() > known->applied()) known = &replica->node();
    }
  }
  return newest;
}

std::vector<std::string> owed_by_groups(const Servers& servers, const raft::Configuration& members) {
  const auto nodes = newest_nodes(servers);
  if (nodes.empty()) return {};
  const auto& map = nodes.begin()->second->machine().map();
  std::vector<std::string> lines;
  const auto is_up = [&](host::NodeId id) {
    const auto place = servers.place_of(id);
    return place && servers.at(*place).is_up();
  };
  for (const auto& [group, replicas] : map.groups) {
    if (!nodes.contains(group)) lines.push_back(group_named(group) + " has no replica on any server");
    if (!replicas.is_placed && std::ranges::all_of(replicas.servers(), is_up))
      lines.push_back(group_named(group) + " has not been placed on servers " +
                      lock::list_of(replicas.servers()));
    for (const auto server : replicas.servers()) {
      if (members.find(server) == nullptr)
        lines.push_back(group_named(group) + " is on server " + std::to_string(server.value) +
                        ", which is not a member");
    }
  }
  for (const auto& server : servers) {
    if (!server->is_up() || members.find(server->id()) == nullptr) continue;
    for (const auto& [group, replica] : server->replicas()) {
      const auto where = group_named(group) + " on server " + std::to_string(server->place() + 1);
      if (group && (!map.groups.contains(group) || map.groups.at(group).on(server->id()) != replica->id()))
        lines.push_back(where + " has not been erased");
      if (const auto owed = replica->node().answers_owed(); owed != 0 && group)
        lines.push_back(where + " has " + std::to_string(owed) + " unanswered requests");
    }
  }
  if (!map.moves.empty()) lines.push_back("move " + std::to_string(map.moves.front().id) + " has not ended");
  if (map.is_removing_groups) lines.emplace_back("the removal of the groups has not ended");
  if (map.groups.empty() || !lines.empty()) return lines;
  std::map<host::GroupId, std::vector<lock::KeyRange>> listed;
  for (auto& range : map.directory.ranges()) listed[range.group].push_back(std::move(range.names));
  for (const auto& [group, node] : nodes) {
    const auto* placement = node->machine().placement();
    if (placement == nullptr) return {group_named(group) + " has no state on any server"};
    if (group && !map.groups.contains(group)) continue;
    const auto& machine = node->machine();
    const auto is_record_copy = [&](const auto& row) {
      return machine.shards().other_owner(row.first).has_value();
    };
    const auto is_key_copy = [&](const auto& row) {
      return machine.shards().other_owner(lock::scoped(row.first)).has_value();
    };
    if (!placement->transfers.empty() ||
        std::any_of(machine.records().begin(), machine.records().end(), is_record_copy) ||
        std::any_of(machine.keys().begin(), machine.keys().end(), is_key_copy))
      lines.push_back(group_named(group) + " still has copies of a move");
    for (const auto& [id, ended] : placement->ended_sessions)
      lines.push_back(group_named(group) + " still remembers the ended session " + std::to_string(id.value));
    for (const auto& [to, outbox] : placement->outboxes) {
      if (!outbox.waiting.empty())
        lines.push_back(group_named(group) + " has undelivered messages for " + group_named(to));
    }
    if (node->machine().shards().owned({}) != listed[group])
      lines.push_back(group_named(group) + " owns different names than the group map lists");
  }
  return lines;
}

}  // namespace sim
