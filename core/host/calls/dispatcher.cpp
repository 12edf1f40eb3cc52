#include "core/host/calls/dispatcher.hpp"

#include <algorithm>
#include <utility>

#include "core/host/calls/reply_encoding.hpp"

namespace host {
namespace {

bool is_for_leader(const lock::Request& request) {
  if (base::holds_alternative<lock::Command>(request)) return true;
  const auto* admin = base::get_if<lock::Admin>(&request);
  return admin != nullptr && !base::holds_alternative<lock::TakeSnapshot>(*admin) &&
         !base::holds_alternative<lock::GetMetrics>(*admin);
}

}  // namespace

const lock::Identity& this_server() {
  static const lock::Identity root{std::string(lock::kLocalRoot)};
  return root;
}

Dispatcher::Dispatcher(LocalGroups& groups, Ports ports)
    : groups_(groups), ports_(ports), run_(groups.config().raft.seed) {}

bool Dispatcher::knows(GroupId group) const {
  return groups_.find(group) != nullptr || groups_.map().groups.contains(group);
}

// One that is yet to be sent its group's state, or is on its way out, may never hear a leader.
const Replica* Dispatcher::working_replica(GroupId group) const {
  const Replica* replica = groups_.find(group);
  if (replica == nullptr || !group || replica->standing().leads) return replica;
  const bool is_wanted =
      !replica->wanted || std::ranges::count(replica->wanted->members, replica->id(), &raft::Member::id) != 0;
  return replica->standing().is_member && is_wanted ? replica : nullptr;
}

// But for this one.
std::vector<NodeId> Dispatcher::servers_of(GroupId group) const {
  const auto at = groups_.map().groups.find(group);
  if (at == groups_.map().groups.end()) return {};
  auto servers = at->second.servers();
  for (const NodeId id : at->second.leaving) servers.push_back(lock::server_of(group, id));
  std::erase(servers, groups_.self());
  return servers;
}

std::optional<NodeId> Dispatcher::leader_elsewhere(GroupId group) const {
  const Replica* replica = working_replica(group);
  if (replica == nullptr) return routes_.leader(group);
  return replica->standing().leads ? std::nullopt : replica->standing().leader;
}

node::Ticket Dispatcher::ask(GroupId group, Question question, const lock::Identity& by, bool pass_on,
                             Answer answer) {
  const auto ticket = last_ticket_ = last_ticket_.next();
  Asked& asked = asked_.emplace_hint(asked_.end(), ticket, Asked{group, std::move(answer)})->second;
  if (working_replica(group) != nullptr) {
    const auto leader = pass_on && is_for_leader(question->request) ? leader_elsewhere(group) : std::nullopt;
    if (leader && groups_.level_of(*leader) >= wire::kRelaysSince) {
      asked.away = std::make_unique<Away>(Away{{}, 0, std::move(question), by, std::nullopt});
      this->pass_on(ticket, asked, *leader);
    } else {
      groups_.tell(group, node::Submitted{ticket, question->request, question->consistency, by});
    }
  } else if (const auto servers = servers_of(group); !servers.empty()) {
    asked.away = std::make_unique<Away>(Away{{}, 0, std::move(question), by, 0});
    this->pass_on(ticket, asked, routes_.choose(ports_.clock.now(), group, servers));
  } else {
    nowhere_.push_back(ticket);
    ports_.wakeups.soon();
  }
  return ticket;
}

void Dispatcher::ask(GroupId group, lock::Request request, const lock::Identity& by, Then then) {
  auto question = std::make_shared<const wire::ClientRequest>(
      wire::ClientRequest{0, lock::Consistency::linearizable, std::move(request)});
  ask(group, std::move(question), by, true,
      [then = std::move(then)](node::Ticket, NodeId, lock::Reply reply) {
        if (!lock::is_interim(reply)) then(std::move(reply));
      });
}

void Dispatcher::forget(node::Ticket ticket) {
  const auto asked = asked_.extract(ticket);
  if (!asked || std::erase(nowhere_, ticket) != 0) return;
  if (const auto& away = asked.mapped().away) return passed_on_.forget(away->server, away->number);
  groups_.tell(asked.mapped().group, node::Abandoned{ticket});
}

void Dispatcher::answered(GroupId group, node::Ticket ticket, lock::Reply reply) {
  if (asked_.contains(ticket)) return answer(ticket, std::move(reply));
  // The client has gone. Where that was told by the sending of an answer, its abandoning still waits.
  if (!lock::is_interim(reply)) groups_.find(group)->never_mind(ticket);
}

void Dispatcher::erased(GroupId group) {
  std::vector<node::Ticket> tickets;
  for (const auto& [ticket, asked] : asked_) {
    if (asked.group == group && !asked.away) tickets.push_back(ticket);
  }
  give_up(tickets);
}

// Whoever is answered may forget this ticket, and others.
void Dispatcher::answer(node::Ticket ticket, lock::Reply reply) {
  const auto at = asked_.find(ticket);
  if (at == asked_.end()) return;
  const bool is_final = !lock::is_interim(reply);
  const auto before = at->second.told++;
  const NodeId server = at->second.away ? at->second.away->server : groups_.self();
  const auto asker = is_final ? std::move(at->second.asker) : at->second.asker;
  if (is_final) {
    if (const auto& away = at->second.away) passed_on_.forget(away->server, away->number);
    asked_.erase(at);
  }
  const auto* origin = base::get_if<Origin>(&asker);
  if (origin == nullptr) return base::get<Answer>(asker)(ticket, server, std::move(reply));
  if (is_final) taken_over_.answered(origin->server, origin->number);
  const wire::ServerReply whole{origin->number, std::move(reply)};
  send(origin->server,
       {origin->run,
        wire::RelayedReply{origin->number, encode_answer(whole, level_for(origin->server)), before}});
}

void Dispatcher::run(Instant now) {
  for (const auto ticket : std::exchange(nowhere_, {})) answer(ticket, lock::NotLeader{});
  follow_relays(now);
}

}  // namespace host
