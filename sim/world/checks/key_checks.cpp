#include "sim/world/checks/key_checks.hpp"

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
  const auto [found, is_new] = groups_.try_emplace(id, node);
  if (is_new) model_.adopt(run_.queue.now(), node.applied().value, node.machine());
  auto& group = found->second;
  const auto before = group.applied();
  const auto apply = [&](lock::Machine& machine, const raft::Entry& entry, const lock::Command* command) {
    const bool is_retry = command && has_stored_reply(machine, *command);
    const auto applied =
        machine.apply(entry.stamp, command ? std::vector{*command} : std::vector<lock::Command>());
    if (!is_active()) return;
    report(group,
           model_.follow({run_.queue.now(), entry.at.index.value, command, is_retry, applied, machine}));
  };
  const bool is_complete = group.follow(node, apply);
  if (!is_active()) return;
  // Without any key, the replay began while the servers that had applied these entries were down.
  if (!is_complete && !(model_.past().rows.empty() && node.machine().keys().empty())) {
    period_.until = run_.queue.now();
    return run_.status.set_inconclusive(std::string(kKeyCheck) + ": an entry up to " +
                                        std::to_string(group.applied().value) +
                                        " was compacted before it could be replayed");
  }
  constexpr std::uint64_t kCompareInterval = 64;
  if (before.value / kCompareInterval != group.applied().value / kCompareInterval)
    report(group, model_.compare_all(group.machine()));
}

void KeyChecks::report(const LogReplay& group, const std::optional<std::string>& error) {
  if (!error) return;
  run_.status.fail({kKeyCheck, "entry " + std::to_string(group.applied().value) + " of group " +
                                   std::to_string(group.machine().group().value) + ": " + *error});
}

}  // namespace sim
