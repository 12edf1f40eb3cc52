#include "sim/world/checks/pool_job_checks.hpp"

#include <utility>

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

}  // namespace

// A merge of groups and a restore can end an active run, so only the results of runs are included.
PoolJobChecks::Rows PoolJobChecks::durable_rows(const lock::Machine& machine) {
  Rows rows;
  for (const auto& [name, member] : machine.pool_members()) {
    auto& text = rows["member " + name] = member.pool + " " + std::to_string(member.grants);
    for (const auto& [key, value] : member.labels) text += " " + key + "=" + value;
    if (member.drained) text += " drained: " + *member.drained;
  }
  for (const auto& [name, job] : machine.jobs()) {
    auto& text = rows["job " + name] = std::to_string(job.period.begins);
    for (const auto& run : job.runs)
      text += " " + std::to_string(run.token.value) + (run.code ? ":" + std::to_string(*run.code) : "");
    if (job.pause) text += " paused";
    for (const auto& entry : job.periods ? job.periods->entries : std::vector<lock::PeriodEntry>()) {
      if (entry.state == lock::PeriodState::done) text += " done:" + std::to_string(entry.begins);
    }
  }
  return rows;
}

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
    auto rows = durable_rows(state);
    if (const auto restored = std::exchange(restored_, {}); restored && *restored != rows)
      run_.status.fail({"core_check", "pools_and_jobs: a restored cluster differs from its backup"});
    for (const auto& [row, text] : rows) versions_[row].insert(text);
    current_.merge(rows);
  }
  const auto apply = [&](lock::Machine& machine, const raft::Entry& entry, const lock::Command* command) {
    const auto before = machine;
    const auto applied =
        machine.apply(entry.stamp, command ? std::vector{*command} : std::vector<lock::Command>());
    if (!run_.status.failed()) check_step({command, applied, before, machine}, entry.at.index);
  };
  if (group->second.follow(node, apply)) return;
  // Without any row, the replay began while the servers that had applied these entries were down.
  has_gap_ = !versions_.empty() || !durable_rows(state).empty();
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
  note_versions(step);
}

// The models have just confirmed these rows.
void PoolJobChecks::note_versions(const check::Transition& step) {
  const auto rows = durable_rows(step.after);
  for (const auto& [row, text] : rows) {
    if (!current_.contains(row)) versions_[row].insert("");
    versions_[row].insert(current_[row] = text);
  }
  // Any other row that is gone from this group has been exported.
  if (!step.reply<lock::Updated>()) return;
  for (const auto& [row, text] : durable_rows(step.before)) {
    if (rows.contains(row)) continue;
    current_.erase(row);
    versions_[row].insert("");
  }
}

void PoolJobChecks::begin_backup() {
  for (auto& [row, texts] : versions_) texts = {current_.contains(row) ? current_.at(row) : ""};
}

void PoolJobChecks::check_backup(const lock::Machine& backup) {
  if (has_gap_) return;
  auto rows = durable_rows(backup);
  for (const auto& [row, texts] : versions_) rows.try_emplace(row);
  for (const auto& [row, text] : rows) {
    if (!versions_[row].contains(text)) {
      return run_.status.fail({"core_check", "pools_and_jobs: a backup has the " + row + " as \"" + text +
                                                 "\", which it never was during the backup"});
    }
    if (!text.empty()) run_.count(row.starts_with("job") ? "jobs_in_backups" : "pool_members_in_backups");
  }
}

void PoolJobChecks::on_new_cluster() {
  has_gap_ = false;
  groups_.clear();
  pools_ = {};
  jobs_ = {};
  current_.clear();
  versions_.clear();
  restored_.reset();
}

}  // namespace sim
