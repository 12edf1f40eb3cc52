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

// Half of the slots stay free, so that the search for one is short.
node::Ticket Dispatcher::occupy_slot(SubmissionPtr submission) {
  if (2 * ++occupied_ > slots_.size()) {
    for (auto& moved : std::exchange(slots_, std::vector<SubmissionPtr>(2 * slots_.size()))) {
      if (moved) slot_of(moved->ticket).swap(moved);
    }
  }
  while (slot_of(next_ticket())) continue;
  submission->ticket = last_ticket_;
  slot_of(last_ticket_) = std::move(submission);
  return last_ticket_;
}

SubmissionPtr Dispatcher::free_slot(node::Ticket ticket) {
  SubmissionPtr& slot = slot_of(ticket);
  if (!slot || slot->ticket != ticket) return nullptr;
  --occupied_;
  return std::move(slot);
}

node::Ticket Dispatcher::submit(SubmissionPtr submission, bool may_forward) {
  if (is_too_new(*submission)) return refuse_for_level(std::move(submission));
  std::optional<NodeId> leader;
  if (const Replica* replica = groups_.find_usable(submission->group)) {
    if (may_forward && needs_leader(submission->request)) leader = replica->remote_leader();
    if (!leader || groups_.level_of(*leader) < wire::kRelaysSince)
      return submit_locally(std::move(submission));
  } else if (groups_.other_servers_of(submission->group).empty()) {
    wakeups_.soon();
    return unroutable_.emplace_back(occupy_slot(std::move(submission)));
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
  const auto& request = submission.request;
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
node::Ticket Dispatcher::refuse_for_level(SubmissionPtr submission) {
  auto on_read = [this, refused = std::move(submission)](ReplySource source, lock::Reply&& read) {
    const auto level = groups_.first().machine().level();
    const auto needed = wire::level_needed(refused->request);
    source.group = refused->group;
    if (!base::holds_alternative<lock::Settings>(read) || level >= needed)
      return refused->on_reply(source, lock::NotLeader{});
    refused->on_reply(source, refusal(lock::Code::cluster_level_too_low, needed, level));
  };
  return submit_locally(make_submission(GroupId(0), {.request = lock::Query(lock::GetSettings{})},
                                        server_identity(), std::move(on_read)));
}

node::Ticket Dispatcher::submit_locally(SubmissionPtr submission) {
  const GroupId group = submission->group;
  const auto ticket = occupy_slot(submission);
  groups_.enqueue(group, node::Submitted{ticket, std::move(submission)});
  return ticket;
}

void Dispatcher::request(GroupId group, lock::Request request, const lock::Identity& by, Then then) {
  auto on_reply = [then = std::move(then)](const ReplySource&, lock::Reply reply) {
    if (!lock::is_interim(reply)) then(std::move(reply));
  };
  submit(make_submission(group, {.request = std::move(request)}, by, std::move(on_reply)), true);
}

void Dispatcher::cancel(node::Ticket ticket) {
  const auto pending = free_slot(ticket);
  if (!pending) return forwarding_.cancel(ticket);
  if (std::erase(unroutable_, ticket) == 0) groups_.enqueue(pending->group, node::Abandoned{ticket});
}

void Dispatcher::on_reply(GroupId group, node::Ticket ticket, lock::Reply&& reply) {
  const bool is_final = !lock::is_interim(reply);
  // An earlier reply of the same step may have closed the client's connection. The Abandoned input for this
  // ticket is then still queued at the replica.
  if (!deliver(ticket, std::move(reply)) && is_final) groups_.find(group)->drop_abandonment(ticket);
}

void Dispatcher::on_erased(GroupId group) {
  std::vector<node::Ticket> tickets;
  for (const auto& pending : slots_) {
    if (pending && pending->group == group) tickets.push_back(pending->ticket);
  }
  std::ranges::sort(tickets);
  for (const auto ticket : tickets) deliver(ticket, lock::LeadershipLost{});
}

void Dispatcher::run() {
  for (const auto ticket : std::exchange(unroutable_, {})) deliver(ticket, lock::NotLeader{});
}

// Returns false if the request was cancelled.
bool Dispatcher::deliver(node::Ticket ticket, lock::Reply&& reply) {
  // This reference keeps the callback alive, which may cancel its own request.
  const auto pending = lock::is_interim(reply) ? slot_of(ticket) : free_slot(ticket);
  if (!pending || pending->ticket != ticket) return false;
  pending->on_reply({ticket, pending->group, groups_.self()}, std::move(reply));
  return true;
}

}  // namespace host
