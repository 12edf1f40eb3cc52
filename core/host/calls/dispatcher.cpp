#include "core/host/calls/dispatcher.hpp"

#include <algorithm>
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
  if (is_too_new(submission)) return refuse_for_level(std::move(submission));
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

bool Dispatcher::cannot_forward(const lock::Request& request) const {
  if (groups_.first().machine().level() >= wire::kRelaysSince || !needs_leader(request)) return false;
  const auto leader = groups_.find(GroupId(0))->remote_leader();
  return leader && groups_.level_of(*leader) == base::kLevelFirst;
}

// Returns true if the request may have to go to a server of an older release, which cannot even decode it.
bool Dispatcher::is_too_new(const Submission& submission) const {
  const auto level = groups_.first().machine().level();
  if (level >= groups_.config().newest_level) return false;
  const auto& request = submission.request.request;
  const auto needed = wire::level_needed(request);
  if (needed <= level) return false;
  const auto is_older = [&](NodeId server) {
    const auto newest = groups_.level_of(server);
    return newest && newest < needed;
  };
  const Replica* replica = groups_.find_usable(submission.group);
  if (replica == nullptr) return std::ranges::any_of(groups_.other_servers_of(submission.group), is_older);
  const auto leader = replica->remote_leader();
  return needs_leader(request) && leader && is_older(*leader);
}

// The refusal is final for the client, so a linearizable read of the first group confirms the level. This
// server may not know yet that the level has risen and that an earlier copy of the request was applied.
node::Ticket Dispatcher::refuse_for_level(Submission&& submission) {
  auto on_read = [this, group = submission.group, needed = wire::level_needed(submission.request.request),
                  on_reply = std::move(submission.on_reply)](ReplySource source, lock::Reply&& read) {
    const auto level = groups_.first().machine().level();
    source.group = group;
    if (!base::holds_alternative<lock::Settings>(read) || level >= needed)
      return on_reply(source, lock::NotLeader{});
    on_reply(source, refusal(lock::Code::cluster_level_too_low, needed, level));
  };
  return submit_locally({GroupId(0),
                         {0, lock::Consistency::linearizable, lock::Query(lock::GetSettings{})},
                         server_identity(),
                         std::move(on_read)});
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
