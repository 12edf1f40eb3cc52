#include "core/host/placement/driver.hpp"

#include <algorithm>
#include <utility>

#include "core/base/overload.hpp"
#include "core/host/replicas/deadlocks.hpp"
#include "core/host/routing/range_move.hpp"

namespace host {
namespace {

constexpr base::Duration kReportEvery = std::chrono::seconds(1);
// Somebody may be waiting for the next step; those that come about together are taken together.
constexpr base::Duration kHurriedWithin = std::chrono::milliseconds(20);
constexpr base::Duration kWaitsCountFor = std::chrono::seconds(2);

}  // namespace

Driver::Driver(LocalGroups& groups, Dispatcher& dispatcher, Ports ports)
    : groups_(groups), dispatcher_(dispatcher), ports_(ports) {}

bool Driver::is_needed() const {
  const auto& map = groups_.map();
  return !map.groups.empty() || map.placement_policy.groups_max > 1 || map.placement_policy.replicas != 0;
}

Instant Driver::wake_at() const {
  return is_needed() ? due_ : base::kNever;
}

void Driver::hurry(Instant now) {
  due_ = std::min(due_, now + kHurriedWithin);
}

void Driver::run(Instant now) {
  if (!is_needed()) return;
  follow_leadership(now);
  if (groups_.take_placed()) hurry(now);
  if (now < due_) return;
  due_ = now + kReportEvery;
  report(now);
  const auto& first = groups_.first();
  // What it has applied is the map then.
  if (!office_ || !first.raft().commit_is_current() || first.applied() < first.raft().commit()) return;
  const Planner::Cluster cluster{groups_.map(), first.raft().configuration(), first.candidates(now)};
  for (const auto& decision : office_->planner.decide(now, cluster)) carry_out(decision);
  break_circles(now);
}

void Driver::follow_leadership(Instant now) {
  const auto& first = groups_.first();
  if (!first.raft().is_leader()) return office_.reset();
  if (!office_ || office_->term != first.raft().term())
    office_ = std::make_shared<Office>(Office{first.raft().term()});
  const auto members = first.raft().log().configuration_index();
  const bool has_other_members = std::exchange(office_->members, members) != members;
  if (std::exchange(office_->drains, first.drains()) != first.drains() || has_other_members) hurry(now);
}

void Driver::report(Instant now) {
  wire::Report report;
  for (const auto& [group, replica] : groups_.replicas()) {
    if (replica->status().is_leader) replica->add_to(report, now);
  }
  const auto leader = groups_.first().raft().leader();
  if (!leader || report.groups.empty()) return;
  if (leader == groups_.self()) return take(now, *leader, std::move(report));
  const auto level = groups_.relay_level_of(*leader);
  auto payload = wire::encode(report);
  // The rows of the groups always fit.
  if (payload.size() > wire::message_bytes_max(level)) payload = wire::encode(wire::Report{report.groups});
  ports_.peers.send(*leader, wire::encode_frame(wire::FrameType::report, payload, level));
}

base::Status Driver::report_frame(NodeId from, const wire::Frame& frame) {
  auto report = wire::decode_report(frame.payload);
  if (!report.ok()) return report.failure();
  if (!office_ || groups_.first().raft().configuration().find(from) == nullptr) return base::Done{};
  const auto now = ports_.clock.now();
  const bool has_placed = std::ranges::any_of(report->groups, [&](const wire::GroupReport& its) {
    const auto at = groups_.map().groups.find(its.group);
    return at != groups_.map().groups.end() && !at->second.is_placed && at->second.version == its.placed;
  });
  take(now, from, std::move(report).value());
  if (has_placed) {
    hurry(now);
    ports_.wakeups.soon();
  }
  return base::Done{};
}

void Driver::take(Instant now, NodeId from, wire::Report report) {
  office_->planner.take(now, from, report, groups_.map().placement_policy);
  office_->waiting[from] = {now, std::move(report.waits)};
}

void Driver::carry_out(const Decision& decision) {
  const Then done = [this, decision, office = std::weak_ptr(office_)](const lock::Reply& reply) {
    const auto now = ports_.clock.now();
    if (const auto still = office.lock()) still->planner.done(now, decision);
    const bool has_failed = base::holds_alternative<lock::Refused>(reply) ||
                            base::holds_alternative<lock::NotLeader>(reply) ||
                            base::holds_alternative<lock::LeadershipLost>(reply);
    if (!has_failed) ports_.observer.decided(decision);
    // There is room for the next.
    if (base::holds_alternative<lock::MapChanged>(reply)) hurry(now);
  };
  const auto change_map = [&](lock::MapChange change, Then then) {
    dispatcher_.request(GroupId(0), lock::Admin(lock::ChangeMap{std::move(change), decision.why}),
                        server_identity(), std::move(then));
  };
  // Nothing is done that the audit trail doesn't have.
  const auto announced = [&](lock::Announce announcement, const std::function<void()>& action) {
    change_map(std::move(announcement), [done, action](lock::Reply reply) {
      base::holds_alternative<lock::MapChanged>(reply) ? action() : done(std::move(reply));
    });
  };
  const auto ask = [this, done, group = decision.group](const lock::Admin& request) {
    return [this, done, group, request] { dispatcher_.request(group, request, server_identity(), done); };
  };
  base::visit(
      base::Overload{
          [&](const lock::PlaceReplicas& place) { change_map(place, done); },
          [&](const lock::ReplicasPlaced& placed) { change_map(placed, done); },
          [&](const lock::AddGroup&) {
            dispatcher_.request(GroupId(0), lock::Admin(lock::AddGroup{.why = decision.why}),
                                server_identity(), done);
          },
          [&](const lock::TransferLeadership& transfer) {
            announced(announcement_of(transfer), ask(transfer));
          },
          [&](const lock::ChangeMembers& change) {
            announced({GroupId(0), "server " + lock::list_of(change.promote) +
                                       " is to vote in the place of server " + lock::list_of(change.demote)},
                      ask(change));
          },
          [&](const lock::MoveNames& move) {
            announced(announcement_of(move, decision.group), [this, done, move, from = decision.group] {
              move_names(dispatcher_, {move.names, move.to, server_identity()}, {from},
                         MoveSources::listed_only, done);
            });
          },
      },
      decision.action);
}

// Also where the cluster is steered by hand: else they would wait for ever.
void Driver::break_circles(Instant now) {
  std::erase_if(office_->waiting,
                [&](const auto& its) { return now - its.second.reported >= kWaitsCountFor; });
  wire::Waits all;
  for (const auto& [server, its] : office_->waiting) add_waits(all, its.waits);
  const auto names = names_in_cycles(std::move(all));
  if (names.empty()) return;
  const auto& directory = groups_.map().directory;
  const GroupId together = directory.at(names.front());
  for (const auto& name : names) {
    if (directory.at(name) == together) continue;
    move_names(dispatcher_, {lock::only(name), together, server_identity()}, {directory.at(name)},
               MoveSources::follow_exports, [](const lock::Reply&) {});
  }
}

}  // namespace host
