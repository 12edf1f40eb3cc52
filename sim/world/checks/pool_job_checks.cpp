#include "sim/world/checks/pool_job_checks.hpp"

#include "core/wire/codec.hpp"
#include "sim/world/checks/group_checks.hpp"

namespace sim {

namespace {

bool is_for_pool_or_job(const lock::Request& request) {
  const auto* sequenced = base::get_if<lock::Sequenced>(base::get_if<lock::Command>(&request));
  if (!sequenced) return false;
  const auto* acquire = base::get_if<lock::Acquire>(&sequenced->operation);
  const auto* once = base::get_if<lock::Once>(&sequenced->operation);
  return (acquire && acquire->members) || (once && once->period) ||
         base::holds_alternative<lock::ChangePool>(sequenced->operation) ||
         base::holds_alternative<lock::RemoveJob>(sequenced->operation) ||
         base::holds_alternative<lock::ReportRun>(sequenced->operation);
}

bool has_members_or_jobs(const lock::Machine& machine) {
  return !machine.pool_members().empty() || !machine.jobs().empty();
}

}  // namespace

void PoolJobChecks::on_request(const wire::Frame& frame) {
  if (has_begun_ || frame.type != wire::FrameType::request) return;
  const auto request = wire::decode_request(frame.payload, frame.level);
  if (!request.ok() || !is_for_pool_or_job(request->request)) return;
  has_begun_ = true;
  for (const auto& [id, node] : newest_nodes(deployment_.servers)) follow(id, *node);
}

void PoolJobChecks::after_step(const Server& server, const std::vector<host::GroupId>& stepped) {
  for (const auto id : stepped) {
    const auto* replica = server.replica(id);
    if (has_begun_ && !has_gap_ && replica != nullptr) follow(id, replica->node());
  }
}

void PoolJobChecks::follow(host::GroupId id, const node::Node& node) {
  const auto& state = node.machine();
  // A replica that joins a group has no state until it receives a snapshot.
  if (id && state.placement() == nullptr) return;
  const auto [group, is_new] = groups_.try_emplace(id, node);
  if (is_new) {
    pools_.adopt(state);
    jobs_.adopt(state);
  }
  const auto apply = [&](lock::Machine& machine, const raft::Entry& entry, const lock::Command* command) {
    const auto before = machine;
    const auto applied =
        machine.apply(entry.stamp, command ? std::vector{*command} : std::vector<lock::Command>());
    if (!run_.status.failed()) check_step({command, applied, before, machine}, entry.at.index);
  };
  has_had_rows_ = has_had_rows_ || has_members_or_jobs(state);
  if (group->second.follow(node, apply)) return;
  // Without any row, the replay began while the servers that had applied these entries were down.
  has_gap_ = has_had_rows_;
  if (has_gap_)
    run_.status.set_inconclusive("pools_and_jobs: an entry was compacted before it could be replayed");
}

void PoolJobChecks::check_step(const check::Transition& step, raft::Index index) {
  const auto& applied = step.applied;
  if (!step.command && applied.events.empty() && applied.answers.empty() &&
      step.before.next_expiry() == step.after.next_expiry())
    return;
  check::Reached reached;
  auto wrong = pools_.follow(step, reached);
  if (!wrong) wrong = jobs_.follow(step, reached);
  if (wrong) {
    return run_.status.fail({"core_check", "pools_and_jobs: entry " + std::to_string(index.value) +
                                               " of group " + std::to_string(step.after.group().value) +
                                               ": " + *wrong});
  }
  for (const auto& [counter, times] : reached) {
    if (times != 0) run_.count(counter, times);
  }
}

void PoolJobChecks::on_new_cluster() {
  has_gap_ = has_had_rows_ = false;
  groups_.clear();
  pools_ = {};
  jobs_ = {};
}

}  // namespace sim
