#include "core/host/calls/dispatcher.hpp"

#include <utility>

namespace host {
namespace {

bool needs_leader(const lock::Request& request) {
  if (base::holds_alternative<lock::Command>(request)) return true;
  const auto* admin = base::get_if<lock::Admin>(&request);
  return admin != nullptr && !base::holds_alternative<lock::TakeSnapshot>(*admin) &&
         !base::holds_alternative<lock::GetMetrics>(*admin);
}

}  // namespace

const lock::Identity& server_identity() {
  static const lock::Identity root{std::string(lock::kLocalRoot)};
  return root;
}

node::Ticket Dispatcher::submit(Submission&& submission, bool may_forward) {
  std::optional<NodeId> leader;
  if (const Replica* replica = groups_.find_usable(submission.group)) {
    if (may_forward && needs_leader(submission.request.request)) leader = replica->remote_leader();
    if (!leader || groups_.level_of(*leader) < wire::kRelaysSince)
      return submit_locally(std::move(submission));
  } else if (groups_.other_servers_of(submission.group).empty()) {
    pending_.emplace(next_ticket(), Pending{submission.group, std::move(submission.on_reply)});
    unroutable_.push_back(last_ticket_);
    wakeups_.soon();
    return last_ticket_;
  }
  const auto ticket = next_ticket();
  forwarding_.forward(ticket, std::move(submission), leader);
  return ticket;
}

node::Ticket Dispatcher::submit_locally(Submission&& submission) {
  auto& [group, request, by, on_reply] = submission;
  const auto ticket = next_ticket();
  pending_.emplace_hint(pending_.end(), ticket, Pending{group, std::move(on_reply)});
  groups_.enqueue(group,
                  node::Submitted{ticket, std::move(request.request), request.consistency, std::move(by)});
  return ticket;
}

void Dispatcher::request(GroupId group, lock::Request request, const lock::Identity& by, Then then) {
  auto on_reply = [then = std::move(then)](const ReplySource&, lock::Reply reply) {
    if (!lock::is_interim(reply)) then(std::move(reply));
  };
  submit({group, {0, lock::Consistency::linearizable, std::move(request)}, by, std::move(on_reply)}, true);
}

void Dispatcher::cancel(node::Ticket ticket) {
  const auto pending = pending_.extract(ticket);
  if (!pending) return forwarding_.cancel(ticket);
  if (std::erase(unroutable_, ticket) == 0) groups_.enqueue(pending.mapped().group, node::Abandoned{ticket});
}

void Dispatcher::on_reply(GroupId group, node::Ticket ticket, lock::Reply&& reply) {
  const bool is_final = !lock::is_interim(reply);
  // An earlier reply of the same step may have closed the client's connection. The Abandoned input for this
  // ticket is then still queued at the replica.
  if (!deliver(ticket, std::move(reply)) && is_final) groups_.find(group)->drop_abandonment(ticket);
}

void Dispatcher::on_erased(GroupId group) {
  std::vector<node::Ticket> tickets;
  for (const auto& [ticket, pending] : pending_) {
    if (pending.group == group) tickets.push_back(ticket);
  }
  for (const auto ticket : tickets) deliver(ticket, lock::LeadershipLost{});
}

void Dispatcher::run() {
  for (const auto ticket : std::exchange(unroutable_, {})) deliver(ticket, lock::NotLeader{});
}

// Returns false if the request was cancelled.
bool Dispatcher::deliver(node::Ticket ticket, lock::Reply&& reply) {
  const auto at = pending_.find(ticket);
  if (at == pending_.end()) return false;
  // The callback runs from a copy because it may cancel its own request.
  const Pending pending = lock::is_interim(reply) ? at->second : std::move(pending_.extract(at).mapped());
  pending.on_reply({ticket, pending.group, groups_.self()}, std::move(reply));
  return true;
}

}  // namespace host
