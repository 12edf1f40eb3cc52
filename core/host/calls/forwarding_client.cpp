// Requests for groups that are led elsewhere: the server that a client has reached asks for it.
//
// A request is taken over at most once, since its number must be above all before it. Where its answer can't
// be expected any more the client is told that leadership was lost, which leaves open whether it was done: it
// asks again under the same session and sequence.
#include <algorithm>
#include <limits>
#include <utility>

#include "core/host/calls/dispatcher.hpp"

namespace host {
namespace {

constexpr base::Duration kPollEvery = std::chrono::milliseconds(200);
// A leader that says nothing for so long may be cut off.
constexpr base::Duration kSilenceMax = std::chrono::seconds(1);
// One that leads no more has said already what it had to say.
constexpr base::Duration kLastWordsWithin = std::chrono::milliseconds(300);
// A server that says nothing for so long waits for no answer.
constexpr base::Duration kTakenOverMax = std::chrono::seconds(5);
constexpr std::uint32_t kRedirectionsMax = 3;

// A watch must not miss an answer. Of those to a command only the last one counts.
bool needs_all_answers(const wire::ClientRequest& question) {
  return base::holds_alternative<lock::Query>(question.request);
}

}  // namespace

// Whoever has a part in a relay knows them.
base::Level Dispatcher::level_for(NodeId server) const {
  return std::max(groups_.level_of(server), wire::kRelaysSince);
}

// What is too large for an older server is lost like any other message, and the next poll finds that out.
void Dispatcher::send(NodeId to, const wire::RelayMessage& message) {
  const auto payload = wire::encode(message);
  const auto level = level_for(to);
  if (payload.size() <= wire::message_bytes_max(level))
    ports_.peers.send(to, wire::encode_frame(wire::FrameType::relay, payload, level));
}

void Dispatcher::pass_on(node::Ticket ticket, Asked& asked, NodeId to) {
  const auto now = ports_.clock.now();
  Away& away = *asked.away;
  // The run sets the timer of its poll.
  if (passed_on_.ways().empty()) ports_.wakeups.soon();
  away.server = to;
  away.number = passed_on_.add(now, to, ticket);
  routes_.asked(now, to);
  send(to, {run_, wire::RelayedRequest{away.number, away.by, wire::encode(*away.question, level_for(to)),
                                       asked.group}});
}

// What is said of a client counts only from a member.
base::Status Dispatcher::relay_frame(NodeId from, const wire::Frame& frame) {
  if (frame.level < wire::kRelaysSince) return base::Error{"a relay at a level that has none"};
  const auto message = wire::decode_relay(frame.payload);
  if (!message.ok()) return message.failure();
  if (groups_.first().raft().configuration().find(from) == nullptr) return base::Done{};
  return base::visit([&](const auto& what) { return on(from, message->run, what, frame.level); },
                     message->what);
}

base::Status Dispatcher::on(NodeId from, std::uint64_t run, const wire::RelayedRequest& m,
                            base::Level level) {
  std::vector<node::Ticket> abandoned;
  auto& server = taken_over_.from(ports_.clock.now(), from, run, abandoned);
  for (const auto ticket : abandoned) forget(ticket);
  // It came twice, or late: its server is told that it is lost.
  if (m.number <= server.last) return base::Done{};
  auto asked = wire::decode_relayed_request(m.request, level);
  if (!asked.ok()) return asked.failure();
  server.last = m.number;
  const auto ticket = last_ticket_ = last_ticket_.next();
  server.open[m.number] = ticket;
  asked_.emplace_hint(asked_.end(), ticket, Asked{m.group, Origin{from, run, m.number}});
  if (groups_.find(m.group) == nullptr) {
    answer(ticket, lock::NotLeader{});
  } else {
    groups_.tell(m.group, node::Submitted{ticket, std::move(asked->request), asked->consistency, m.by});
  }
  return base::Done{};
}

base::Status Dispatcher::on(NodeId from, std::uint64_t run, const wire::RelayedReply& m, base::Level level) {
  const auto ticket = passed_on_.ticket_of(from, m.number);
  if (run != run_ || !ticket) return base::Done{};
  auto decoded = wire::decode_reply(m.reply, level);
  if (!decoded.ok()) return decoded.failure();
  passed_on_.heard(ports_.clock.now(), from);
  auto& reply = decoded->reply;
  Asked& asked = asked_.at(ticket);
  if (lock::is_interim(reply) && needs_all_answers(*asked.away->question) && m.before != asked.told) {
    if (m.before > asked.told) give_up({ticket});
  } else if (!follows_redirection(ticket, asked, reply)) {
    answer(ticket, std::move(reply));
  }
  return base::Done{};
}

// Who says that it doesn't lead has done nothing.
bool Dispatcher::follows_redirection(node::Ticket ticket, Asked& asked, const lock::Reply& reply) {
  Away& away = *asked.away;
  if (!away.redirections) return false;
  const auto* redirection = base::get_if<lock::NotLeader>(&reply);
  if (redirection == nullptr) {
    if (base::holds_alternative<lock::Command>(away.question->request))
      routes_.led_by(asked.group, away.server);
    return false;
  }
  const auto& members = groups_.first().raft().configuration().members;
  const auto leader = std::ranges::find(members, redirection->leader, &raft::Member::address);
  if (leader != members.end() && leader->id != groups_.self()) {
    routes_.led_by(asked.group, leader->id);
  } else {
    routes_.pass_over(asked.group, away.server);
  }
  const auto servers = servers_of(asked.group);
  if (asked.told != 0 || servers.empty() || ++*away.redirections > kRedirectionsMax) return false;
  passed_on_.forget(away.server, away.number);
  pass_on(ticket, asked, routes_.choose(ports_.clock.now(), asked.group, servers));
  return true;
}

base::Status Dispatcher::on(NodeId from, std::uint64_t run, const wire::RelayPoll& m, base::Level) {
  std::vector<node::Ticket> abandoned;
  auto& server = taken_over_.from(ports_.clock.now(), from, run, abandoned);
  std::erase_if(server.open, [&](const auto& taken) {
    const auto& [number, ticket] = taken;
    if (number > m.last) return false;
    Asked& asked = asked_.at(ticket);
    // What was sent before the last poll has had its time to arrive.
    const auto due = std::exchange(base::get<Origin>(asked.asker).told_when_polled, asked.told);
    if (const auto open = m.open.find(number); open != m.open.end() && open->second >= due) return false;
    abandoned.push_back(ticket);
    return true;
  });
  for (const auto ticket : abandoned) forget(ticket);
  // Nothing that was asked before this comes into force behind it.
  server.last = std::max(server.last, m.last);
  wire::RelayLost lost;
  for (const auto& [number, heard] : m.open) {
    if (!server.open.contains(number)) lost.numbers.push_back(number);
  }
  send(from, {run, std::move(lost)});
  return base::Done{};
}

base::Status Dispatcher::on(NodeId from, std::uint64_t run, const wire::RelayLost& m, base::Level) {
  if (run != run_) return base::Done{};
  passed_on_.heard(ports_.clock.now(), from);
  for (const auto number : m.numbers) give_up({passed_on_.ticket_of(from, number)});
  return base::Done{};
}

void Dispatcher::give_up(const std::vector<node::Ticket>& tickets) {
  for (const auto ticket : tickets) answer(ticket, lock::LeadershipLost{});
}

void Dispatcher::lose_touch(NodeId peer) {
  const auto now = ports_.clock.now();
  routes_.lost(now, peer);
  // They are given up in the next run.
  if (const auto way = passed_on_.ways().find(peer); way != passed_on_.ways().end())
    way->second.heard = now - kSilenceMax;
}

void Dispatcher::follow_relays(Instant now) {
  std::vector<node::Ticket> lost;
  for (auto& [to, way] : passed_on_.ways()) {
    const auto silence = now - way.heard;
    for (auto at = way.open.begin(); silence >= kLastWordsWithin && at != way.open.end(); ++at) {
      const Asked& asked = asked_.at(at->second);
      const bool may_lead = asked.away->redirections || leader_elsewhere(asked.group) == to;
      if (may_lead && silence < kSilenceMax) continue;
      routes_.pass_over(asked.group, to);
      lost.push_back(at->second);
    }
    if (now - way.polled < kPollEvery) continue;
    way.polled = now;
    poll(to, way);
  }
  give_up(lost);
  for (const auto ticket : taken_over_.give_up(now - kTakenOverMax)) forget(ticket);
}

void Dispatcher::poll(NodeId to, const PassedOn::Way& way) {
  wire::RelayPoll poll{way.last, {}};
  for (const auto& [number, ticket] : way.open) {
    const Asked& asked = asked_.at(ticket);
    poll.open[number] =
        needs_all_answers(*asked.away->question) ? asked.told : std::numeric_limits<std::uint32_t>::max();
  }
  send(to, {run_, std::move(poll)});
}

Instant Dispatcher::wake_at() const {
  const auto heard = taken_over_.heard_first();
  Instant at = heard ? *heard + kTakenOverMax : base::kNever;
  for (const auto& [to, way] : passed_on_.ways()) at = std::min(at, way.polled + kPollEvery);
  return at;
}

}  // namespace host
