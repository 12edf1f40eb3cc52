#include "sim/world/checks/key_checks.hpp"

#include "core/base/check.hpp"
#include "core/wire/peer/codec.hpp"
#include "sim/world/checks/group_checks.hpp"

namespace sim {

namespace {

constexpr const char* kKeyCheck = "serializable";

bool is_key_request(const lock::Request& request) {
  if (const auto* query = base::get_if<lock::Query>(&request)) return is_for_keys(*query);
  const auto* command = base::get_if<lock::Command>(&request);
  const auto* sequenced = command ? base::get_if<lock::Sequenced>(command) : nullptr;
  return sequenced && base::holds_alternative<lock::Transaction>(sequenced->operation);
}

bool has_stored_reply(const lock::Machine& machine, const lock::Command& command) {
  const auto* request = base::get_if<lock::Sequenced>(&command);
  if (!request) return false;
  const auto session = machine.sessions().find(request->session);
  return session != machine.sessions().end() && session->second.outcomes.contains(request->sequence);
}

}  // namespace

void KeyChecks::on_request(const wire::Frame& frame) {
  if (cluster_ || frame.type != wire::FrameType::request) return;
  const auto request = wire::decode_request(frame.payload, frame.level);
  if (!request.ok() || !is_key_request(request->request)) return;
  cluster_ = deployment_.servers.at(0).config().cluster;
  for (const auto& [id, node] : newest_nodes(deployment_.servers)) follow(id, *node);
}

void KeyChecks::after_step(const Server& server, const std::vector<host::GroupId>& stepped) {
  has_had_second_release_ |= server.config().newest_level == base::kLevelSecond;
  if (!cluster_ || !is_active()) return;
  if (server.config().cluster != *cluster_) begin_cluster(server.config().cluster);
  for (const auto id : stepped) {
    const auto* replica = server.replica(id);
    if (replica != nullptr && is_active()) follow(id, replica->node());
  }
}

// A forced recovery or a restore may lose acknowledged writes, so the model starts again from the new state.
void KeyChecks::begin_cluster(base::ClusterId cluster) {
  period_.until = run_.queue.now();
  check_replies();
  cluster_ = cluster;
  period_ = {run_.queue.now()};
  groups_.clear();
  model_ = {};
}

void KeyChecks::check_replies() {
  if (const auto error = check_key_replies(deployment_.surroundings.keys, model_.past(), period_))
    run_.status.fail({kKeyCheck, *error});
}

void KeyChecks::follow(host::GroupId id, const node::Node& node) {
  auto found = groups_.find(id);
  if (found == groups_.end()) {
    found = groups_.emplace(id, Group{node.applied(), node.machine()}).first;
    model_.adopt(run_.queue.now(), node.applied().value, node.machine());
  }
  auto& group = found->second;
  const auto& log = node.raft().log();
  const auto before = group.applied;
  while (group.applied < node.applied() && is_active()) {
    const auto index = group.applied.next();
    const auto pending = group.pending.extract(index);
    if (index >= log.first_index()) {
      apply(group, log.at(index));
    } else if (pending) {
      apply(group, pending.mapped());
    } else if (model_.past().rows.empty() && node.machine().keys().empty()) {
      // The replay began while the servers that had applied these entries were down.
      group.applied = index;
      group.machine = node.machine();
    } else {
      period_.until = run_.queue.now();
      return run_.status.set_inconclusive(std::string(kKeyCheck) + ": entry " + std::to_string(index.value) +
                                          " was compacted before it could be replayed");
    }
  }
  if (group.applied != before && is_active()) {
    // A server applies the commands of an entry together, which may differ for the budgets of lock requests.
    group.machine = node.machine();
    constexpr std::uint64_t kCompareInterval = 64;
    if (before.value / kCompareInterval != group.applied.value / kCompareInterval)
      report(group, model_.compare_all(group.machine));
  }
  remember_pending(group, node.raft());
}

void KeyChecks::remember_pending(Group& group, const raft::Raft& raft) {
  if (!raft.is_leader() || raft.term() < group.term) return;
  if (std::exchange(group.term, raft.term()) != raft.term()) group.pending.clear();
  const auto known = group.pending.empty() ? group.applied : group.pending.rbegin()->first;
  for (auto index = std::max(known.next(), raft.log().first_index()); index <= raft.log().last_index();
       index = index.next())
    group.pending.emplace(index, raft.log().at(index));
}

void KeyChecks::apply(Group& group, const raft::Entry& entry) {
  group.applied = entry.at.index;
  apply(group, entry, nullptr);
  if (const auto* bytes = base::get_if<raft::Command>(&entry.payload)) {
    const auto commands = wire::decode_commands(bytes->bytes.view(), group.machine.level());
    CHECK(commands.ok());
    for (const auto& command : commands.value()) {
      if (is_active()) apply(group, entry, &command);
    }
  }
  const auto* configuration = base::get_if<raft::Configuration>(&entry.payload);
  if (configuration && configuration->level > group.machine.level())
    group.machine.raise(configuration->level);
}

void KeyChecks::apply(Group& group, const raft::Entry& entry, const lock::Command* command) {
  const bool is_retry = command && has_stored_reply(group.machine, *command);
  const auto applied =
      group.machine.apply(entry.stamp, command ? std::vector{*command} : std::vector<lock::Command>());
  report(group,
         model_.follow({run_.queue.now(), entry.at.index.value, command, is_retry, applied, group.machine}));
}

void KeyChecks::report(const Group& group, const std::optional<std::string>& error) {
  if (!error) return;
  // Version 0.2.0 loses writes while the keys are in two groups (docs/upgrades.md), so the model ends here.
  if (has_had_second_release_ && group.machine.level() == base::kLevelSecond &&
      group.machine.shards().owns_part_of_the_keys()) {
    period_.until = run_.queue.now();
    return;
  }
  run_.status.fail({kKeyCheck, "entry " + std::to_string(group.applied.value) + " of group " +
                                   std::to_string(group.machine.group().value) + ": " + *error});
}

}  // namespace sim
