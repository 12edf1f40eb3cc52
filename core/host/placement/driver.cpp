#include "core/host/placement/driver.hpp"

#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"
#include "core/base/overload.hpp"
#include "core/host/replicas/deadlocks.hpp"
#include "core/host/routing/range_move.hpp"

namespace host {
namespace {

constexpr base::Duration kReportInterval = std::chrono::seconds(1);
// A client may be waiting for the next step. The delay batches events that occur together.
constexpr base::Duration kRunSoonDelay = std::chrono::milliseconds(20);
constexpr base::Duration kWaitsLifetime = std::chrono::seconds(2);

// Requires a leader.
std::vector<NodeId> slow_followers(const raft::Raft& raft) {
  constexpr lock::Millis kLagMax{1'000};
  const auto& log = raft.log();
  std::vector<NodeId> slow;
  for (const auto& [server, progress] : base::get<raft::Leader>(raft.role()).peers) {
    const auto missing = progress.match().next();
    if (missing > log.last_index()) continue;
    if (missing < log.first_index() || log.at(missing).stamp + kLagMax <= raft.log_time())
      slow.push_back(server);
  }
  return slow;
}

}  // namespace

PlacementDriver::PlacementDriver(LocalGroups& groups, CallTable& calls, Ports ports)
    : groups_(groups), calls_(calls), ports_(ports) {}

bool PlacementDriver::is_needed() const {
  const auto& map = groups_.map();
  return !map.groups.empty() || map.placement_policy.groups_max > 1 || map.placement_policy.replicas != 0;
}

Instant PlacementDriver::wake_at() const {
  return is_needed() ? next_run_ : base::kNever;
}

void PlacementDriver::run_soon(Instant now) {
  next_run_ = std::min(next_run_, now + kRunSoonDelay);
}

void PlacementDriver::run(Instant now) {
  if (!is_needed()) return;
  track_leadership(now);
  if (groups_.take_placed()) run_soon(now);
  if (now < next_run_) return;
  next_run_ = now + kReportInterval;
  report(now);
  const auto& first = groups_.first();
  // The map is current only once the leader has applied all committed entries.
  if (!leader_state_ || !first.raft().commit_is_current() || first.applied() < first.raft().commit()) return;
  const Planner::Cluster cluster{groups_.map(), first.raft().configuration(), first.candidates(now),
                                 slow_followers(first.raft())};
  for (const auto& decision : leader_state_->planner.decide(now, cluster)) execute(decision);
  for (auto& [group, update] : leader_state_->planner.usage_updates(now, groups_.map())) {
    if (!groups_.map().groups.empty())
      calls_.request(group, lock::Command(std::move(update)), server_identity(), [](const lock::Reply&) {});
  }
  resolve_deadlocks(now);
}

void PlacementDriver::track_leadership(Instant now) {
  const auto& first = groups_.first();
  if (!first.raft().is_leader()) return leader_state_.reset();
  if (!leader_state_ || leader_state_->term != first.raft().term())
    leader_state_ =
        std::make_shared<LeaderState>(LeaderState{first.raft().term(), Planner(groups_.tuning())});
  const auto members = first.raft().log().configuration_index();
  const bool has_other_members = std::exchange(leader_state_->members, members) != members;
  if (std::exchange(leader_state_->drains, first.drains()) != first.drains() || has_other_members)
    run_soon(now);
}

void PlacementDriver::report(Instant now) {
  wire::Report report;
  std::vector<const wire::Waits*> waits;
  for (const auto& [group, replica] : groups_.replicas()) {
    if (!replica->status().is_leader) continue;
    replica->add_to(report, now);
    waits.push_back(&replica->waits());
  }
  report.waits = merge_waits(waits, groups_.tuning().reported_waits);
  const auto leader = groups_.first().raft().leader();
  if (!leader || report.groups.empty()) return;
  if (leader == groups_.self()) return on_report(now, *leader, std::move(report));
  const auto level = groups_.relay_level_of(*leader);
  auto payload = wire::encode(report, level);
  // The rows of the groups always fit.
  if (payload.size() > wire::kMessageBytesMax) payload = wire::encode(wire::Report{report.groups}, level);
  ports_.peers.send(
      *leader, wire::encode_frame(wire::FrameType::report, payload, level, groups_.tuning().fragment_bytes));
}

base::Status PlacementDriver::report_frame(NodeId from, const wire::Frame& frame) {
  auto report = wire::decode_report(frame.payload, frame.level);
  if (!report.ok()) return report.failure();
  if (!leader_state_ || groups_.first().raft().configuration().find(from) == nullptr) return base::Done{};
  const auto now = ports_.clock.now();
  const bool has_placed = std::ranges::any_of(report->groups, [&](const wire::GroupReport& entry) {
    const auto at = groups_.map().groups.find(entry.group);
    return at != groups_.map().groups.end() && !at->second.is_placed && at->second.version == entry.placed;
  });
  on_report(now, from, std::move(report).value());
  if (has_placed) {
    run_soon(now);
    ports_.wakeups.soon();
  }
  return base::Done{};
}

void PlacementDriver::on_report(Instant now, NodeId from, wire::Report report) {
  leader_state_->planner.on_report(now, from, report, groups_.map().placement_policy);
  leader_state_->waiting[from] = {now, std::move(report.waits)};
}

void PlacementDriver::execute(const Decision& decision) {
  // Like the moves that it undoes, this is routine and gets no audit entry.
  if (const auto* move = base::get_if<lock::MoveNames>(&decision.action); move != nullptr && move->idle_only)
    return move_names(calls_, {move->names, move->to, server_identity(), move->also, true}, decision.group,
                      MoveSources::listed_only, [](const lock::Reply&) {});
  const Then done = [this, decision, weak_state = std::weak_ptr(leader_state_)](const lock::Reply& reply) {
    const auto now = ports_.clock.now();
    const auto* refused = base::get_if<lock::Refused>(&reply);
    const auto state = weak_state.lock();
    if (const auto pause =
            state ? state->planner.on_finished(now, decision, refused != nullptr) : std::nullopt)
      audit_failed_move(decision.group, *refused, *pause);
    const bool has_failed = refused != nullptr || base::holds_alternative<lock::NotLeader>(reply) ||
                            base::holds_alternative<lock::LeadershipLost>(reply);
    if (!has_failed) ports_.observer.decided(decision);
    // A slot for the next decision is free.
    if (base::holds_alternative<lock::MapChanged>(reply)) run_soon(now);
  };
  const auto change_map = [&](lock::MapChange change, Then then) {
    calls_.request(GroupId(0), lock::Admin(lock::ChangeMap{std::move(change), decision.why}),
                   server_identity(), std::move(then));
  };
  // An action runs only after the audit trail has recorded it.
  const auto announce_then = [&](lock::Announce announcement, const std::function<void()>& action) {
    change_map(std::move(announcement), [done, action](lock::Reply reply) {
      base::holds_alternative<lock::MapChanged>(reply) ? action() : done(std::move(reply));
    });
  };
  const auto requester = [this, done, group = decision.group](const lock::Admin& request) {
    return [this, done, group, request] { calls_.request(group, request, server_identity(), done); };
  };
  base::visit(base::Overload{
                  [&](const lock::PlaceReplicas& place) { change_map(place, done); },
                  [&](const lock::ReplicasPlaced& placed) { change_map(placed, done); },
                  [&](const lock::StartMove& move) { change_map(move, done); },
                  [&](const lock::AddGroup&) {
                    calls_.request(GroupId(0), lock::Admin(lock::AddGroup{.why = decision.why}),
                                   server_identity(), done);
                  },
                  [&](const lock::TransferLeadership& transfer) {
                    announce_then(announcement_of(transfer), requester(transfer));
                  },
                  [&](const lock::ChangeMembers& change) {
                    announce_then({GroupId(0), "server " + lock::list_of(change.promote) +
                                                   " replaces the voter " + lock::list_of(change.demote)},
                                  requester(change));
                  },
                  [&](const lock::MoveNames& move) {
                    announce_then(announcement_of(move, decision.group),
                                  [this, done, move, from = decision.group] {
                                    move_names(calls_, {move.names, move.to, server_identity()}, from,
                                               MoveSources::listed_only, done);
                                  });
                  },
              },
              decision.action);
}

void PlacementDriver::audit_failed_move(GroupId group, const lock::Refused& why, base::Duration pause) {
  const lock::Announce announcement{GroupId(0),
                                    "an automatic move out of group " + std::to_string(group.value) +
                                        " failed, and the next one waits for " +
                                        base::format_duration(std::chrono::floor<lock::Millis>(pause))};
  calls_.request(GroupId(0), lock::Admin(lock::ChangeMap{announcement, why.text()}), server_identity(),
                 [](const lock::Reply&) {});
}

// This runs under a manual placement policy too, because the waiters would otherwise wait forever.
void PlacementDriver::resolve_deadlocks(Instant now) {
  std::erase_if(leader_state_->waiting,
                [&](const auto& entry) { return now - entry.second.reported >= kWaitsLifetime; });
  std::vector<const wire::Waits*> reported;
  for (const auto& [server, entry] : leader_state_->waiting) reported.push_back(&entry.waits);
  const auto all = merge_waits(reported, groups_.tuning().reported_waits);
  const auto& directory = groups_.map().directory;
  const auto earlier = std::exchange(leader_state_->deadlocks, {});
  for (const auto& names : find_deadlocks(all)) {
    // Reports of different moments can show a cycle that never existed. The next reports do not repeat it.
    Instant found = now;
    for (const auto& [known, since] : earlier) {
      if (std::ranges::find_first_of(names, known) != names.end()) found = std::min(found, since);
    }
    leader_state_->deadlocks.emplace(names, found);
    const GroupId target = directory.at(names.front());
    for (const auto& name : names) {
      if (now - found < kReportInterval || directory.at(name) == target) continue;
      move_names(calls_, {lock::only(name), target, server_identity()}, directory.at(name),
                 MoveSources::follow_exports, [](const lock::Reply&) {});
    }
  }
}

}  // namespace host
