#include "core/node/admin/admin_queue.hpp"

#include <algorithm>
#include <utility>

#include "core/api/refusal.hpp"
#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/node/admin/member_health.hpp"
#include "core/raft/configuration.hpp"

namespace node {
namespace {

// This limits the work of one step for a caller, except for the changes of an administrator.
constexpr std::int64_t kRequestsPerCaller = 32;

// Translates an obstacle of Raft into a refusal for the client. `level` is the cluster's level.
lock::Refused refusal_of(const raft::Obstacle& obstacle, base::Level level) {
  using lock::Code;
  using enum raft::Obstacle::Reason;
  switch (obstacle.reason) {
    case not_leading:
      return refusal(Code::not_leading);
    case leader_is_new:
      return refusal(Code::leader_is_new);
    case change_in_progress:
      return refusal(Code::change_in_progress);
    case transfer_in_progress:
      return refusal(Code::transfer_in_progress);
    case second_transfer:
      return refusal(Code::second_transfer);
    case no_successor:
      return refusal(Code::no_successor);
    case no_voter_left:
      return refusal(Code::no_voter_left);
    case quorum_unreachable:
      return refusal(Code::quorum_unreachable);
    case not_a_member:
      return refusal(Code::not_a_member, obstacle.server);
    case already_a_member:
      return refusal(Code::already_a_member, obstacle.server);
    case not_a_voter:
      return refusal(Code::not_a_voter, obstacle.server);
    case server_unreachable:
      return refusal(Code::server_unreachable, obstacle.server);
    case server_disk_full:
      return refusal(Code::server_disk_full, obstacle.server);
    case too_many_members:
      return refusal(Code::too_many_members, obstacle.number);
    case server_lags:
      return refusal(Code::server_lags, obstacle.server, obstacle.number);
    case quorum_lags:
      return refusal(Code::quorum_lags, obstacle.server, obstacle.number);
    case server_too_old:
      return refusal(Code::server_too_old, obstacle.server, obstacle.number, level);
  }
  return {};
}

constexpr std::size_t kAddressBytesMax = 256;
constexpr lock::Millis kSuspendedJoinRetry{200};

template <class... Requests>
bool is_one_of(const lock::Admin& request) {
  return (base::holds_alternative<Requests>(request) || ...);
}

bool has(const std::vector<NodeId>& ids, NodeId id) {
  return std::ranges::find(ids, id) != ids.end();
}

const char* role_of(const raft::Member& member) {
  if (member.suffrage == raft::Suffrage::voter) return "voter";
  return member.suffrage == raft::Suffrage::learner ? "learner" : "leaving";
}

const std::string& address_after(const raft::Member& member, const lock::ChangeMembers& wanted) {
  const auto& moves = wanted.addresses;
  const auto last = std::ranges::find(moves.rbegin(), moves.rend(), member.id, &lock::SetAddress::member);
  return last == moves.rend() ? member.address : last->address;
}

// Returns the part of `wanted` that is not in effect yet.
lock::Checked<raft::Change> remaining(const raft::Configuration& current, const lock::ChangeMembers& wanted) {
  raft::Change change;
  for (const auto id : wanted.remove) {
    if (!id || id > current.last_id) return refusal(lock::Code::never_a_member, id);
    if (current.find(id)) change.remove.push_back(id);
  }
  for (const auto id : wanted.promote) {
    const auto* member = current.find(id);
    if (!member || member->suffrage != raft::Suffrage::voter) change.promote.push_back(id);
  }
  for (const auto id : wanted.demote) {
    if (!current.find(id) || current.is_voter(id)) change.demote.push_back(id);
  }
  for (const auto& [id, priority] : wanted.priorities) {
    if (has(wanted.remove, id)) continue;
    const auto* member = current.find(id);
    if (!member || member->priority != priority) change.priorities.emplace_back(id, priority);
  }
  for (const auto& [id, address] : wanted.addresses) {
    if (address.empty() || address.size() > kAddressBytesMax) return refusal(lock::Code::bad_address);
    for (const auto& member : current.members) {
      if (member.id != id && address_after(member, wanted) == address)
        return refusal(lock::Code::address_in_use, member.id, address);
    }
    const auto* member = current.find(id);
    if (!member || member->address != address) change.addresses.emplace_back(id, address);
  }
  return change;
}

// The count includes learners that will vote once they have caught up.
std::size_t voters_after(const raft::Configuration& current, const raft::Change& change) {
  const auto after = raft::changed(current, change);
  return static_cast<std::size_t>(std::ranges::count_if(after->members, [](const raft::Member& member) {
    return member.suffrage == raft::Suffrage::voter ||
           (member.promote && member.suffrage != raft::Suffrage::leaving);
  }));
}

bool is_empty(const raft::Change& change) {
  return change.add.empty() && change.promote.empty() && change.remove.empty() && change.demote.empty() &&
         change.priorities.empty() && change.addresses.empty();
}

}  // namespace

std::optional<lock::Reply> AdminQueue::add(Ticket ticket, const lock::Identity& by,
                                           const lock::Admin& request) {
  Pending pending{ticket, by, request, context_.now()};
  if (auto reply = find_obstacle(pending)) return reply;
  // Every account may read these two. The state machine refuses some others only when they are in the log.
  const bool is_limited =
      is_one_of<lock::GetMembers, lock::GetMetrics>(request) ||
      context_.machine().access().refuse(by, lock::Right::administer, "*", context_.read_time());
  if (is_limited && std::ranges::count(queue_, by, &Pending::by) >= kRequestsPerCaller)
    return context_.reply_budget().postpone(by);
  queue_.push_back(std::move(pending));
  return std::nullopt;
}

bool AdminQueue::remove(Ticket ticket) {
  return std::erase_if(queue_, [&](const Pending& pending) { return pending.ticket == ticket; }) != 0;
}

void AdminQueue::serve(const MetricSource& metrics) {
  // A request stays in the queue while it is handled, because candidates() reads all of them.
  for (std::size_t waiting = 0; waiting < queue_.size();) {
    auto& pending = queue_[waiting];
    // The requests that fill the queue may be waiting for the planner's changes of the map.
    const bool is_exempt = is_one_of<lock::ChangeMap>(pending.request) && pending.by.name == lock::kLocalRoot;
    auto reply = waiting < context_.tuning().admin_requests || is_exempt
                     ? advance(pending, metrics)
                     : refusal(lock::Code::too_many_admin_requests);
    if (reply) context_.respond(pending.ticket, std::move(*reply));
    if (reply || pending.is_proposed) {
      queue_.erase(queue_.begin() + static_cast<std::ptrdiff_t>(waiting));
    } else {
      ++waiting;
    }
  }
}

AdminQueue::Outcome AdminQueue::find_obstacle(const Pending& pending) {
  if (!context_.raft().is_leader() &&
      !is_one_of<lock::TakeSnapshot, lock::GetMetrics, lock::TransferLeadership>(pending.request)) {
    if (pending.is_started) return lock::LeadershipLost{};
    return context_.redirection();
  }
  if (auto refused = check_rights(pending)) return std::move(*refused);
  return std::nullopt;
}

AdminQueue::Outcome AdminQueue::advance(Pending& pending, const MetricSource& metrics) {
  if (auto reply = find_obstacle(pending)) return reply;
  return base::visit(
      base::Overload{[&](const lock::GetMetrics&) { return Outcome(lock::Metrics{metrics()}); },
                     // The host replies to this itself, unless a server has wrongly forwarded it.
                     [](const lock::AskRedisPort&) { return Outcome(lock::NotLeader{}); },
                     [&](const auto& request) { return handle(pending, request); }},
      std::as_const(pending.request));
}

// A request that has started continues. The state machine checks the rights for these commands itself.
std::optional<lock::Refused> AdminQueue::check_rights(const Pending& pending) const {
  const auto& request = pending.request;
  if (pending.is_started || is_one_of<lock::Configure, lock::ChangePolicy, lock::EndGracePeriod>(request))
    return std::nullopt;
  if (is_one_of<lock::AddMember>(request) && pending.by.is_server) return std::nullopt;
  if (is_one_of<lock::GetMembers, lock::GetMetrics>(request))
    return context_.machine().access().refuse_any(pending.by, context_.read_time());
  return context_.machine().access().refuse(pending.by, lock::Right::administer, "*", context_.read_time());
}

AdminQueue::Outcome AdminQueue::propose(Pending& pending, lock::Command command) {
  proposals_.add(make_slot(pending.ticket, std::move(command), lock::Consistency::linearizable, pending.by));
  pending.is_proposed = true;
  return std::nullopt;
}

AdminQueue::Outcome AdminQueue::handle(Pending& pending, const lock::AddMember& request) {
  const auto& raft = context_.raft();
  const auto& current = raft.configuration();
  if (request.address.empty() || request.address.size() > kAddressBytesMax)
    return refusal(lock::Code::bad_address);
  if (request.incarnation == 0) return refusal(lock::Code::zero_incarnation);
  if (request.newest < current.level)
    return refusal(lock::Code::joiner_too_old, current.level, request.newest);
  // A second member would end the suspension for good, perhaps on the copy that has the older data.
  if (const auto& suspension = context_.list_findings().suspension; !suspension.empty())
    return lock::Busy{kSuspendedJoinRetry, refusal(lock::Code::grants_suspended, suspension)};
  const auto name = levels_.cluster_name();
  if (!request.cluster_name.empty() && !name.empty() && request.cluster_name != name)
    return refusal(lock::Code::other_cluster_name, name, request.cluster_name);
  // During a replacement, two members have the same address.
  if (request.replaces && !context_.has_stable_members()) return std::nullopt;
  const auto same = std::ranges::find(current.members, request.incarnation, &raft::Member::incarnation);
  if (same != current.members.end()) {
    // This is no retry: the incarnation is that of a copied directory.
    if (current.is_voter(same->id) && same->address != request.address)
      return refusal(lock::Code::address_of_lost_member, same->id, same->address);
    if (raft.log().configuration_index() > raft.commit()) return std::nullopt;
    return lock::MemberAdded{same->id, context_.config().cluster};
  }
  const auto lost = std::ranges::find(current.members, request.address, &raft::Member::address);
  if (lost == current.members.end()) return add_member(pending, request, nullptr);
  if (!request.replaces) return refusal(lock::Code::address_of_lost_member, lost->id, request.address);
  // A member that still replies after the request has arrived is another running server.
  const auto& peers = base::get<raft::Leader>(raft.role()).peers;
  const auto heard = lost->id == raft.self() ? context_.now() : peers.at(lost->id).heard();
  const auto timeout = raft.config().tuning.election_min;
  if (context_.now() - heard >= timeout) return add_member(pending, request, &*lost);
  if (heard - pending.arrived < timeout) return std::nullopt;
  return refusal(lock::Code::address_in_use, lost->id, request.address);
}

// The new member takes over the priority of a replaced one, and remains a learner if that was one.
AdminQueue::Outcome AdminQueue::add_member(Pending& pending, const lock::AddMember& request,
                                           const raft::Member* replaced) {
  const auto will_vote = [](const raft::Member& one) {
    return one.suffrage == raft::Suffrage::voter || one.promote;
  };
  const auto voters = std::ranges::count_if(context_.raft().configuration().members, will_vote);
  const bool has_vote = replaced ? will_vote(*replaced) : std::cmp_less(voters, lock::kVotersMax);
  raft::Change change;
  if (replaced) change.remove = {replaced->id};
  auto& member = change.add.emplace_back();
  member.address = request.address;
  member.incarnation = request.incarnation;
  member.promote = request.promote && has_vote;
  member.priority = replaced ? replaced->priority : request.priority;
  return start_change(pending, change, lock::Millis(0));
}

AdminQueue::Outcome AdminQueue::handle(Pending& pending, const lock::ChangeMembers& request) {
  // A change that has started is judged by its result.
  if (pending.is_started && !context_.has_stable_members()) return std::nullopt;
  for (const auto& [id, address] : request.addresses) {
    // A server that runs on a copy of a data folder has lost votes as well.
    if (membership_.has_lost_entries(id)) return refusal(lock::Code::member_lost_entries, id);
  }
  const auto change = remaining(context_.raft().configuration(), request);
  if (!change.ok()) return change.failure();
  if (!is_empty(change.value())) return start_change(pending, change.value(), request.patience);
  if (!context_.has_stable_members()) return std::nullopt;
  return lock::MembersChanged{};
}

AdminQueue::Outcome AdminQueue::start_change(Pending& pending, const raft::Change& change,
                                             lock::Millis timeout) {
  auto& raft = context_.raft();
  const bool may_wait = timeout == lock::Millis(0) || context_.now() - pending.arrived < timeout;
  if (const auto obstacle = raft.obstacle(context_.now(), change)) {
    if (obstacle->may_pass && may_wait) return std::nullopt;
    return refusal_of(*obstacle, raft.configuration().level);
  }
  if (voters_after(raft.configuration(), change) > lock::kVotersMax)
    return refusal(lock::Code::too_many_voters, lock::kVotersMax);
  if (!change.remove.empty() && context_.machine().placement() != nullptr) {
    pending.draining = change;
    if (auto refused = check_drained(change.remove)) return may_wait ? Outcome() : std::move(*refused);
  }
  CHECK(raft.change(context_.now(), change).ok());
  pending.is_started = true;
  return std::nullopt;
}

std::optional<lock::Refused> AdminQueue::check_drained(const std::vector<NodeId>& leaving) const {
  if (proposals_.is_before_barrier()) return refusal(lock::Code::placement_in_progress);
  for (const auto& [group, replicas] : context_.machine().map().groups) {
    for (const NodeId server : leaving) {
      if (replicas.on(server)) return refusal(lock::Code::server_has_replicas, group, server);
    }
  }
  return std::nullopt;
}

// The request and its reply use server ids, and Raft uses replica numbers.
AdminQueue::Outcome AdminQueue::handle(Pending& pending, const lock::TransferLeadership& request) {
  auto& raft = context_.raft();
  const auto group = context_.config().group;
  const auto server = [&](NodeId replica) { return lock::server_of(group, replica); };
  if (!raft.is_leader()) {
    if (!pending.is_started) return context_.redirection();
    if (!raft.leader()) return std::nullopt;
    const auto leader = server(*raft.leader());
    if (request.to && leader != request.to) return refusal(lock::Code::other_server_leads, leader);
    return lock::Transferred{leader};
  }
  // The second of two concurrent requests also waits here.
  if (raft.transfer_target()) return std::nullopt;
  if (pending.is_started) return refusal(lock::Code::transfer_timed_out, server(raft.self()));
  if (request.to == server(raft.self())) return lock::Transferred{request.to};
  if (raft.awaits_first_answers(context_.now())) return std::nullopt;
  NodeId target = request.to;
  for (const auto& member : raft.configuration().members) {
    if (server(member.id) == request.to) target = member.id;
  }
  const auto started = raft.transfer(context_.now(), target);
  pending.is_started = started.ok();
  if (started) return std::nullopt;
  if (group && request.to) return refusal(lock::Code::replica_unavailable, request.to);
  return refusal_of(started.failure(), raft.configuration().level);
}

AdminQueue::Outcome AdminQueue::handle(Pending& pending, const lock::TakeSnapshot&) {
  const auto index = context_.raft().log().snapshot().at.index;
  if (!pending.is_started && (context_.applied() != index || snapshotter_.is_saving())) return std::nullopt;
  return lock::SnapshotTaken{index.value, context_.counters().snapshot_bytes};
}

bool AdminQueue::wants_snapshot() const {
  return std::ranges::any_of(queue_, [](const Pending& pending) {
    return is_one_of<lock::TakeSnapshot>(pending.request) && !pending.is_started;
  });
}

void AdminQueue::on_snapshot_saved() {
  for (auto& pending : queue_) pending.is_started |= is_one_of<lock::TakeSnapshot>(pending.request);
}

AdminQueue::Outcome AdminQueue::handle(Pending&, const lock::GetMembers&) {
  const auto& raft = context_.raft();
  lock::Members reply{raft.term().value,          raft.commit().value, raft.change_is_under_way(), {},
                      raft.configuration().level, levels_.held_by()};
  const auto& peers = base::get<raft::Leader>(raft.role()).peers;
  for (const auto& member : raft.configuration().members) {
    auto& view = reply.members.emplace_back();
    view.id = member.id;
    view.address = member.address;
    view.role = role_of(member);
    view.promote = member.promote;
    view.priority = member.priority;
    view.caught_up = is_caught_up(context_, member);
    if (const auto* announcement = levels_.announcement_of(member.id)) {
      view.newest = announcement->newest;
      view.version = announcement->version;
    }
    if (member.id == raft.self()) {
      view.role = "leader";
      view.newest = context_.config().newest_level;
      view.version = LOCKD_VERSION;
      view.match = raft.log().durable_index().value;
    } else if (const auto peer = peers.find(member.id); peer != peers.end()) {
      view.lost_entries = peer->second.has_lost_entries();
      view.match = view.lost_entries ? 0 : peer->second.match().value;
      const auto silent = std::max(context_.now() - peer->second.heard(), base::Duration::zero());
      view.silent_for = std::chrono::duration_cast<lock::Millis>(silent);
      view.is_unheard = !peer->second.has_answered();
      view.installing = base::holds_alternative<raft::Installing>(peer->second.stage());
    }
  }
  return reply;
}

AdminQueue::Outcome AdminQueue::handle(Pending& pending, const lock::RaiseLevel&) {
  auto& raft = context_.raft();
  if (!context_.has_stable_members() || !raft.takes_proposals()) return std::nullopt;
  const auto level = raft.configuration().level;
  if (const auto common = levels_.common_level(); common > level) {
    pending.is_started = raft.raise(context_.now(), common).ok();
    return std::nullopt;
  }
  const auto blockers = levels_.describe_blockers();
  if (pending.is_started || blockers.empty()) return lock::LevelRaised{level};
  return refusal(lock::Code::level_not_raised, level, blockers);
}

// A new group starts on servers that reply, if there are enough of them.
AdminQueue::Outcome AdminQueue::handle(Pending& pending, const lock::AddGroup& request) {
  if (!can_place() || context_.raft().awaits_first_answers(context_.now())) return std::nullopt;
  auto all = candidates(context_.now());
  const auto is_silent = [&](const Candidate& candidate) {
    return candidate.silent_for >= context_.config().raft.tuning.election_min;
  };
  const auto replicas = context_.machine().map().placement_policy.replicas;
  if (replicas != 0 &&
      all.size() - static_cast<std::size_t>(std::ranges::count_if(all, is_silent)) >= replicas)
    std::erase_if(all, is_silent);
  auto command = request;
  command.servers.clear();
  for (const auto& candidate : all) command.servers.push_back(candidate.server);
  proposals_.set_barrier();
  return propose(pending, std::move(command));
}

AdminQueue::Outcome AdminQueue::handle(Pending& pending, const lock::MoveNames& request) {
  return propose(pending, lock::ChangeMap{lock::StartMove{request.names, request.to}});
}

AdminQueue::Outcome AdminQueue::handle(Pending& pending, const lock::ChangeMap& request) {
  const auto* place = base::get_if<lock::PlaceReplicas>(&request.change);
  if (place == nullptr) return propose(pending, request);
  if (!can_place()) return std::nullopt;
  const auto replicas = context_.machine().map().placement_policy.replicas;
  if (place->version == 0 && replicas == 0) return refusal(lock::Code::replicas_not_set);
  const auto all = candidates(context_.now());
  const auto least = std::min<std::size_t>(replicas, all.size());
  if (place->version == 0 && place->servers.size() < least)
    return refusal(lock::Code::too_few_replicas, least);
  for (const NodeId server : place->servers) {
    if (std::ranges::count(all, server, &Candidate::server) == 0)
      return refusal(lock::Code::server_not_eligible, server);
  }
  proposals_.set_barrier();
  return propose(pending, request);
}

bool AdminQueue::is_draining() const {
  return std::ranges::any_of(queue_, [](const Pending& pending) { return pending.draining.has_value(); });
}

std::vector<Candidate> AdminQueue::candidates(Instant now) const {
  std::vector<NodeId> promoted, leaving;
  for (const auto& pending : queue_) {
    if (!pending.draining) continue;
    const auto& change = *pending.draining;
    promoted.insert(promoted.end(), change.promote.begin(), change.promote.end());
    leaving.insert(leaving.end(), change.remove.begin(), change.remove.end());
  }
  const auto& peers = base::get<raft::Leader>(context_.raft().role()).peers;
  const bool takes_learners = context_.machine().map().placement_policy.replicas != 0;
  std::vector<Candidate> found;
  for (const auto& member : context_.raft().configuration().members) {
    if (member.suffrage == raft::Suffrage::leaving || has(leaving, member.id)) continue;
    if (member.id.value >= lock::kServerNumbers) continue;
    if (!takes_learners && member.suffrage != raft::Suffrage::voter && !has(promoted, member.id)) continue;
    const auto peer = peers.find(member.id);
    found.push_back({member.id, peer == peers.end()
                                    ? base::Duration(0)
                                    : std::max(now - peer->second.heard(), base::Duration(0))});
  }
  return found;
}

}  // namespace node
