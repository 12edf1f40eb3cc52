// What operators ask: members, leadership, snapshots, figures. A request that can't begin yet, since another
// change is under way or the leader is new, waits in line; it is judged anew in every step, by what is, so
// that a retry finds done what was done.
#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/node/node.hpp"
#include "core/node/admin/raft_refusal.hpp"

namespace node {
namespace {

constexpr std::size_t kAskingMax = 256;
constexpr std::size_t kAddressBytesMax = 256;

bool is_for_any_server(const lock::Admin& request) {
  return base::holds_alternative<lock::TakeSnapshot>(request) ||
         base::holds_alternative<lock::GetMetrics>(request) ||
         base::holds_alternative<lock::TransferLeadership>(request);
}

const char* role_of(const raft::Member& member, bool leads) {
  if (leads) return "leader";
  switch (member.suffrage) {
    case raft::Suffrage::voter:
      return "voter";
    case raft::Suffrage::learner:
      return "learner";
    case raft::Suffrage::leaving:
      return "leaving";
  }
  return "";
}

// What of a change has not come about yet. In one line: what makes no sense.
lock::Checked<raft::Change> remaining(const raft::Configuration& now, const lock::ChangeMembers& wanted) {
  raft::Change change;
  for (const auto id : wanted.remove) {
    if (!id || id > now.last_id) {
      return refusal(lock::Code::never_a_member, id);
    }
    if (now.find(id)) change.remove.push_back(id);
  }
  for (const auto id : wanted.promote) {
    const auto* member = now.find(id);
    if (!member || member->suffrage != raft::Suffrage::voter) change.promote.push_back(id);
  }
  for (const auto id : wanted.demote) {
    if (!now.find(id) || now.is_voter(id)) change.demote.push_back(id);
  }
  for (const auto& [id, priority] : wanted.priorities) {
    if (std::find(wanted.remove.begin(), wanted.remove.end(), id) != wanted.remove.end()) continue;
    const auto* member = now.find(id);
    if (!member || member->priority != priority) change.priorities.emplace_back(id, priority);
  }
  for (const auto& [id, address] : wanted.addresses) {
    if (address.empty() || address.size() > kAddressBytesMax) return refusal(lock::Code::bad_address);
    for (const auto& member : now.members) {
      if (member.id != id && member.address == address)
        return refusal(lock::Code::address_in_use, member.id, address);
    }
    const auto* member = now.find(id);
    if (!member || member->address != address) change.addresses.emplace_back(id, address);
  }
  return change;
}

// Also those who will once they have caught up.
std::size_t voters_after(const raft::Configuration& now, const raft::Change& change) {
  const auto after = raft::changed(now, change);
  return static_cast<std::size_t>(std::ranges::count_if(after->members, [](const raft::Member& member) {
    return member.suffrage == raft::Suffrage::voter ||
           (member.promote && member.suffrage != raft::Suffrage::leaving);
  }));
}

bool is_nothing(const raft::Change& change) {
  return change.add.empty() && change.promote.empty() && change.remove.empty() && change.demote.empty() &&
         change.priorities.empty() && change.addresses.empty();
}

}  // namespace

void Node::serve_admin(Instant now) {
  // Each stays in the list while it is served: candidates() looks at all of them.
  for (std::size_t waiting = 0; waiting < admin_.size();) {
    auto& asking = admin_[waiting];
    if (waiting >= kAskingMax) {
      respond(asking.ticket, refusal(lock::Code::too_many_admin_requests));
    } else if (!raft_.is_leader() && !is_for_any_server(asking.request)) {
      respond(asking.ticket, asking.begun ? lock::Reply(lock::LeadershipLost{}) : redirection());
    } else if (auto refused = refuse(asking)) {
      respond(asking.ticket, std::move(*refused));
    } else if (!serve(now, asking)) {
      ++waiting;
      continue;
    }
    admin_.erase(admin_.begin() + static_cast<std::ptrdiff_t>(waiting));
  }
}

// What has begun goes on. Commands are judged where they are applied.
std::optional<lock::Refused> Node::refuse(const Asking& asking) const {
  using Refusal = std::optional<lock::Refused>;
  if (asking.begun) return std::nullopt;
  const auto administer = [&] {
    return machine_.refuse(asking.by, lock::Right::administer, "*", read_time());
  };
  return base::visit(
      base::Overload{
          [](const lock::Configure&) { return Refusal(); },
          [](const lock::ChangePolicy&) { return Refusal(); },
          [&](const lock::GetMembers&) { return machine_.refuse_any(asking.by, read_time()); },
          [&](const lock::GetMetrics&) { return machine_.refuse_any(asking.by, read_time()); },
          [&](const lock::AddMember&) { return asking.by.is_server ? Refusal() : administer(); },
          [&](const auto&) { return administer(); },
      },
      asking.request);
}

// Whether it has been answered.
bool Node::serve(Instant now, Asking& asking) {
  return base::visit([&](const auto& request) { return serve(now, asking, request); },
                     lock::Admin(asking.request));
}

bool Node::serve(Instant now, Asking& asking, const lock::AddMember& request) {
  if (request.address.empty() || request.address.size() > kAddressBytesMax) {
    respond(asking.ticket, refusal(lock::Code::bad_address));
    return true;
  }
  if (request.incarnation == 0) {
    respond(asking.ticket, refusal(lock::Code::zero_incarnation));
    return true;
  }
  if (const auto level = raft_.configuration().level; request.newest < level) {
    respond(asking.ticket, refusal(lock::Code::joiner_too_old, level, request.newest));
    return true;
  }
  const auto& members = raft_.configuration().members;
  for (const auto& member : members) {
    if (member.incarnation == request.incarnation) {
      if (raft_.log().configuration_index() > raft_.commit()) return false;
      respond(asking.ticket, lock::MemberAdded{member.id, config_.cluster});
      return true;
    }
    if (member.address != request.address) continue;
    respond(asking.ticket, refusal(lock::Code::address_of_lost_member, member.id, request.address));
    return true;
  }
  raft::Change change;
  raft::Member member;
  member.address = request.address;
  member.incarnation = request.incarnation;
  const auto is_to_vote = [](const raft::Member& m) {
    return m.suffrage == raft::Suffrage::voter || m.promote;
  };
  member.promote = request.promote &&
                   static_cast<std::size_t>(std::ranges::count_if(members, is_to_vote)) < lock::kVotersMax;
  member.priority = request.priority;
  change.add.push_back(std::move(member));
  return !begin(now, asking, change, lock::Millis(0));
}

// Whether it has begun, or waits for what may pass by itself; else it is refused.
bool Node::begin(Instant now, Asking& asking, const raft::Change& change, lock::Millis patience) {
  struct Obstacle {
    lock::Refused refused;
    bool may_pass = false;
  };
  std::optional<Obstacle> obstacle;
  if (const auto found = raft_.obstacle(now, change))
    obstacle = Obstacle{refusal_of(*found, raft_.configuration().level), found->may_pass};
  if (!obstacle && voters_after(raft_.configuration(), change) > lock::kVotersMax)
    obstacle = Obstacle{refusal(lock::Code::too_many_voters, lock::kVotersMax)};
  if (!obstacle && !change.remove.empty() && machine_.placement() != nullptr) {
    asking.drains = true;
    if (auto refused = replicas_in_the_way(change.remove)) obstacle = Obstacle{std::move(*refused), true};
  }
  if (obstacle) {
    const bool waits = patience == lock::Millis(0) || now - asking.since < patience;
    if (obstacle->may_pass && waits) return true;
    respond(asking.ticket, obstacle->refused);
    return false;
  }
  CHECK(raft_.change(now, change).ok());
  asking.begun = true;
  return true;
}

bool Node::serve(Instant now, Asking& asking, const lock::ChangeMembers& request) {
  // What was begun is judged by what has come of it.
  if (asking.begun && (raft_.change_is_under_way() || !raft_.commit_is_current())) return false;
  for (const auto& [id, address] : request.addresses) {
    if (!forgetful_.contains(id)) continue;
    // A copy of a folder has forgotten votes as well.
    respond(asking.ticket, refusal(lock::Code::member_lost_entries, id));
    return true;
  }
  const auto change = remaining(raft_.configuration(), request);
  if (!change.ok()) {
    respond(asking.ticket, change.failure());
    return true;
  }
  if (!is_nothing(change.value())) return !begin(now, asking, change.value(), request.patience);
  if (!raft_.commit_is_current() || raft_.change_is_under_way()) return false;
  respond(asking.ticket, lock::MembersChanged{});
  return true;
}

// It is asked, and answers, in the numbers of servers.
bool Node::serve(Instant now, Asking& asking, const lock::TransferLeadership& request) {
  const auto server = [&](NodeId replica) { return lock::server_of(config_.group, replica); };
  const auto leader = raft_.leader();
  if (!raft_.is_leader()) {
    if (asking.begun && !leader) return false;
    if (!asking.begun) {
      respond(asking.ticket, redirection());
    } else if (request.to && server(*leader) != request.to) {
      respond(asking.ticket, refusal(lock::Code::other_server_leads, server(*leader)));
    } else {
      respond(asking.ticket, lock::Transferred{server(*leader)});
    }
    return true;
  }
  if (raft_.transfer_target()) {
    // One of two that were asked at once waits for the other.
    return false;
  }
  if (asking.begun) {
    respond(asking.ticket, refusal(lock::Code::transfer_timed_out, server(raft_.self())));
    return true;
  }
  if (request.to == server(raft_.self())) {
    respond(asking.ticket, lock::Transferred{request.to});
    return true;
  }
  if (raft_.awaits_first_answers(now)) return false;
  NodeId to = request.to;
  for (const auto& member : raft_.configuration().members) {
    if (server(member.id) == request.to) to = member.id;
  }
  const auto begun = raft_.transfer(now, to);
  if (begun) {
    asking.begun = true;
    return false;
  }
  // Raft's words have the numbers of replicas.
  const bool is_of_a_replica = config_.group && request.to;
  respond(asking.ticket, is_of_a_replica ? refusal(lock::Code::replica_unavailable, request.to)
                                         : refusal_of(begun.failure(), raft_.configuration().level));
  return true;
}

bool Node::serve(Instant, Asking& asking, const lock::TakeSnapshot&) {
  const auto index = raft_.log().snapshot().at.index;
  const bool up_to_date = applied_ == index && !saving_ && !saved_;
  if (!asking.begun && !up_to_date) return false;
  respond(asking.ticket, lock::SnapshotTaken{index.value, counters_.snapshot_bytes});
  return true;
}

bool Node::serve(Instant now, Asking& asking, const lock::GetMembers&) {
  lock::Members reply{raft_.term().value,          raft_.commit().value, raft_.change_is_under_way(), {},
                      raft_.configuration().level, level_held_by()};
  const auto& leader = base::get<raft::Leader>(raft_.role());
  for (const auto& member : raft_.configuration().members) {
    const bool self = member.id == raft_.self();
    lock::MemberView view;
    view.id = member.id;
    view.address = member.address;
    view.role = role_of(member, self);
    view.promote = member.promote;
    view.priority = member.priority;
    const auto peer = leader.peers.find(member.id);
    const auto announced = announced_.find(member.id);
    if (announced != announced_.end()) {
      view.newest = announced->second.newest;
      view.version = announced->second.version;
    }
    if (self) {
      view.newest = config_.newest_level;
      view.version = LOCKD_VERSION;
      view.match = raft_.log().durable_index().value;
    } else if (peer != leader.peers.end()) {
      view.match = peer->second.match.value;
      const auto silent = std::max(now - peer->second.heard, base::Duration::zero());
      view.silent_for = std::chrono::duration_cast<lock::Millis>(silent);
      view.is_unheard = !peer->second.has_answered();
      view.installing = base::holds_alternative<raft::Installing>(peer->second.stage);
    }
    reply.members.push_back(std::move(view));
  }
  respond(asking.ticket, std::move(reply));
  return true;
}

bool Node::serve(Instant, Asking& asking, const lock::GetMetrics&) {
  respond(asking.ticket, lock::Metrics{metrics()});
  return true;
}

}  // namespace node
