#include "sim/world/checks/raft_checks.hpp"

#include <algorithm>
#include <utility>

#include "core/wire/peer/codec.hpp"
#include "sim/invariants/configurations.hpp"
#include "sim/invariants/persist_before_send.hpp"
#include "sim/invariants/state_comparison.hpp"

namespace sim {

namespace {

bool may_select_servers(const Selection& selection, std::uint32_t machines) {
  if (selection.selector == Selector::places)
    return std::ranges::any_of(selection.places, [&](Place place) { return place < machines; });
  return selection.selector != Selector::client && selection.selector != Selector::event_client &&
         selection.selector != Selector::holder;
}

}  // namespace

bool clock_drift_is_bounded(const Scenario& scenario) {
  const std::int64_t limit = scenario.tuning.clock_drift_ppm;
  const auto is_bounded = [&](const Distribution& drift_ppm) {
    return drift_ppm.least() >= -limit && drift_ppm.greatest() <= limit;
  };
  for (const auto& step : scenario.timeline) {
    const auto* jump = base::get_if<ClockJump>(&step.action);
    if (jump && jump->monotonic && may_select_servers(step.select, scenario.machines())) return false;
  }
  for (const auto& [place, clock] : scenario.own_clocks) {
    if (place < scenario.machines() && clock.drift_ppm && !is_bounded(*clock.drift_ppm)) return false;
  }
  return is_bounded(scenario.drift_ppm);
}

RaftChecks::RaftChecks(RunContext& run, const Deployment& deployment)
    : run_(run),
      deployment_(deployment),
      rules_(clock_drift_is_bounded(run.scenario)),
      other_groups_(clock_drift_is_bounded(run.scenario), run.scenario.loops == 1),
      checked_snapshots_(run.scenario.machines()),
      newest_levels_(run.scenario.machines()),
      allowed_levels_(run.scenario.machines()) {
  for (Place place = 0; place < run.scenario.machines(); ++place) on_install(place, run.scenario.program);
}

void RaftChecks::report(const std::optional<check::Violation>& found) {
  if (found) run_.status.fail({"raft_invariants", found->check + ": " + found->what});
}

void RaftChecks::report(std::optional<Violation> found) {
  if (found) run_.status.fail(std::move(*found));
}

void RaftChecks::check_other_group(const Server& server, host::GroupId group) {
  if (group) report(other_groups_.stepped(server, group));
}

bool RaftChecks::on_start(const Server& server) {
  if (started_.insert(server.id()).second) return true;
  if (!is_active()) return false;
  rules_.started(server.node().raft());
  report(invariants_.restarted(server.id(), server.node()));
  for (const auto& [group, replica] : server.replicas()) check_other_group(server, group);
  return false;
}

void RaftChecks::check_invariants(const Server& server) {
  if (is_active()) report(invariants_.observe(server.id(), server.node()));
}

void RaftChecks::check_rules(const Server& server, const std::vector<host::GroupId>& stepped) {
  if (!is_active()) return;
  const auto& raft = server.node().raft();
  report(rules_.observe(raft));
  if (raft.is_leader() && raft.configuration().level < server.config().level_min) {
    run_.status.fail({"raft_invariants", "below_baseline: " + server_name(server.place()) +
                                             " leads, and has not raised the feature level"});
  }
  for (const auto group : stepped) check_other_group(server, group);
}

void RaftChecks::check_durability(const Server& server, raft::Position position) {
  if (!is_active()) return;
  const auto has_entry = [&](host::NodeId id) {
    const auto* disk = deployment_.membership.disk_of(id);
    return disk && check::holds(*disk, position);
  };
  const auto configurations = invariants_.may_commit_by(server.id());
  for (const auto& configuration : configurations) {
    if (check::has_quorum(*configuration, has_entry)) return;
  }
  std::string ids;
  for (const auto& member : configurations.front()->members) {
    if (has_entry(member.id)) ids += (ids.empty() ? "" : ", ") + std::to_string(member.id.value);
  }
  run_.status.fail({"raft_invariants", "durability: " + server_name(server.place()) + " considers index " +
                                           std::to_string(position.index.value) +
                                           " committed, but it is on the disks of only " +
                                           (ids.empty() ? "none" : ids) + " of [" +
                                           check::describe(*configurations.front()) + "]"});
}

void RaftChecks::check_snapshot(const Server& server) {
  const auto& disk = server.disk().kept();
  const auto index = disk.snapshot.at.index;
  if (!is_active() || std::exchange(checked_snapshots_[server.place()], index) == index) return;
  report(invariants_.snapshot_kept(server.id(), disk));
}

void RaftChecks::check_level(const Server& server, base::Level level) {
  if (!server.node().raft().is_leader()) return;
  for (const auto& member : server.node().raft().configuration().members) {
    const auto place = address_in(member.address).place;
    if (newest_levels_[place] >= level) continue;
    run_.status.fail({"raft_invariants", "level_unknown: " + server_name(server.place()) +
                                             " activates feature level " + std::to_string(level.value) +
                                             ", but no version on " + server_name(place) +
                                             " has ever supported it"});
  }
}

void RaftChecks::check_raise(const raft::Configuration& raised) {
  if (deployment_.surroundings.is_level_forced || deployment_.membership.recovered_at()) return;
  for (const auto& member : raised.members) {
    const auto place = address_in(member.address).place;
    if (allowed_levels_[place] >= raised.level) continue;
    run_.status.fail({"raft_invariants", "level_not_held: the feature level rises to " +
                                             std::to_string(raised.level.value) + " by itself, although " +
                                             server_name(place) + " has never allowed that"});
  }
}

void RaftChecks::check_final_states() {
  for (const auto& server : deployment_.servers) {
    if (!is_active() || !server->is_up()) continue;
    const auto& node = server->node();
    node.machine().check();
    report(invariants_.applied(server->id(), node.applied(), check::replica_digest(node.machine())));
  }
}

void RaftChecks::on_send(const Server& from, host::NodeId to, const raft::Message& message) {
  if (!is_active()) return;
  if (const auto found = invariants_.sent(from.id(), to, message)) return report(found);
  rules_.sent(from.id(), to, message);
  const auto missing = check::missing_promise(message, to, from.node().raft(), from.disk().kept());
  if (!missing) return;
  run_.status.fail({"raft_invariants", "persist_before_send: " + server_name(from.place()) + " sends " +
                                           raft::name_of(message) + " to server id " +
                                           std::to_string(to.value) + ", but its disk lacks " + *missing});
}

void RaftChecks::on_group_send(const Server& from, const std::string& frame) {
  if (!is_active()) return;
  const auto payload = std::string_view(frame).substr(wire::kHeaderBytes);
  report(other_groups_.sent(from, payload, wire::level_of_frame(frame)));
}

void RaftChecks::on_receive(const Server& at, host::NodeId from, const wire::Frame& frame) {
  if (!is_active()) return;
  if (frame.type == wire::FrameType::group) other_groups_.received(at, frame);
  if (frame.type != wire::FrameType::peer) return;
  const auto message = wire::decode_message(frame.payload, frame.level);
  if (!message.ok()) return;  // The server drops it too.
  rules_.received(at.node().raft(), from, message.value(), at.clock().now(), invariants_.committed());
}

void RaftChecks::on_erase(const Server& server, host::GroupId group, host::NodeId replica) {
  if (is_active()) report(other_groups_.erased(server, group, replica));
}

void RaftChecks::on_install(Place place, const InstalledProgram& program) {
  newest_levels_[place] = std::max(newest_levels_[place], program.newest);
  if (!program.holds_level) allowed_levels_[place] = std::max(allowed_levels_[place], program.newest);
}

void RaftChecks::begin_with(const raft::SnapshotMeta& first) {
  invariants_.refounded(first);
  rules_.refounded();
  other_groups_.clear();
  started_.clear();
}

}  // namespace sim
