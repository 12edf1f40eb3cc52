#include "core/client/client.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/client/fit.hpp"

namespace client {

using base::Overload;

namespace {

// So that instants don't overflow.
constexpr Duration kWithinMax = std::chrono::hours(24 * 365 * 100);

}  // namespace

Client::Client(Config config)
    : config_(std::move(config)),
      cluster_(config_.cluster),
      link_(config_),
      patience_(std::min(config_.first_reply_timeout, config_.reply_timeout)),
      session_(config_),
      routes_(config_, session_.period()),
      window_(config_.resumed ? config_.resumed->first.previous() : lock::Sequence()),
      acknowledges_(!config_.resumed) {}

std::optional<lock::SessionId> Client::session() const {
  return session_.id();
}
std::optional<Instant> Client::session_deadline() const {
  return session_.deadline();
}
std::optional<Instant> Client::hold_deadline(lock::Token token, std::optional<lock::LogTime> ends_by) const {
  const auto* loss = loss_of(token);
  const auto deadline = loss ? loss->deadline : session_.deadline();
  if (!deadline || !ends_by) return deadline;
  return std::min(*deadline, session_.noted_end(token, *ends_by));
}

Effects Client::step(Instant now, const Input& input) {
  Turn turn{now, {}};
  base::visit(Overload{
                 [&](const Begin& b) { begin(turn, b); },
                 [&](const GiveUp& g) { time_out(turn, g.call); },
                 [&](const Connected& c) { connected(turn, c); },
                 [&](const Disconnected& d) { disconnected(turn, d.link); },
                 [&](const Received& r) { received(turn, r); },
                 [&](const Unsayable& u) { unsayable(turn, u); },
                 [](const TimerFired&) {},
             },
             input);
  run_deadlines(turn);
  run_link(turn);
  run_direct(turn);
  if (link_.up()) ask(turn);
  turn.effects.wake_at = wake_at();
  return std::move(turn.effects);
}

void Client::begin(Turn& turn, const Begin& begin) {
  calls_.add(begin.call, {.question = begin.question, .consistency = begin.consistency});
  auto& call = calls_.at(begin.call);
  // A command that sends one request needs no second link, so its first link goes to the right server.
  const auto server = calls_.size() == 1 ? routes_.server_for(call.question) : std::string_view();
  if (!server.empty()) link_.prefer(std::string(server));
  // Reads of this kind are there to keep work from the leader.
  if (begin.consistency == lock::Consistency::stale) link_.forget_leader();
  if (begin.within)
    calls_.set_deadline(begin.call, turn.now + std::clamp(*begin.within, Duration::zero(), kWithinMax));
  base::visit(Overload{
                 [&](const lock::Operation&) {
                   call.after_close = closing();
                   if (session_.none()) session_.begin_opening();
                 },
                 [](const lock::Query&) {},
                 [](const lock::Admin&) {},
                 [&](const CloseSession&) {
                   if (session_.none()) finish(turn, begin.call, lock::Reply(lock::SessionClosed{}));
                 },
                 [&](const RenewSession&) {
                   if (session_.none()) session_.begin_opening();
                 },
             },
             begin.question);
}

// After a forced recovery, or at an address that has another user now, is another cluster. It knows nothing
// of the session, whatever numbers it gives out, and its log is another.
void Client::connected(Turn& turn, const Connected& connected) {
  if (routes_.direct().has(connected.link)) {
    // A server of another cluster does not know the session, and a full server would close the connection.
    if (connected.cluster != cluster_ || connected.is_full) return lose_direct(turn, connected.link);
    return routes_.direct().connected(turn.now, connected.link);
  }
  if (!link_.is(connected.link)) return;
  link_.connected(turn.now, connected.is_full);
  // On a slow link, each shorter timeout would cost another connection.
  patience_ = std::max(patience_, std::min(connected.round_trip * 3 / 2, config_.reply_timeout));
  last_session_ = connected.last_session;
  const bool is_another = cluster_ && connected.cluster && cluster_ != connected.cluster;
  if (connected.cluster) cluster_ = connected.cluster;
  majority_shown_.reset();
  await_first_read(turn.now);
  if (!is_another) return;
  routes_.ranges().clear();
  if (session_.open() || early_) session_gone(turn, false);
  for (const CallId id : calls_.list(Kind::query)) {
    auto* watch = base::get_if<lock::Watch>(&base::get<lock::Query>(calls_.at(id).question));
    if (watch != nullptr) *watch = lock::from_start(*watch);
  }
}

void Client::disconnected(Turn& turn, LinkId link) {
  if (routes_.direct().has(link)) return lose_direct(turn, link);
  // The link is closed already.
  if (Effects unneeded; link_.is_aside(link)) return link_.close_aside(unneeded);
  if (!link_.is(link)) return;
  link_.lost(turn.now);
  link_lost(turn);
}

void Client::received(Turn& turn, const Received& received) {
  if (link_.is_aside(received.link)) return received_aside(turn, received);
  const auto& reply = received.reply;
  const bool is_direct = routes_.direct().has(received.link);
  // The cluster-id check has not ended, so the read is sent again afterwards.
  if (received.call == first_read_) first_read_ = 0;
  if (!is_direct && !link_.up(received.link)) return;
  const auto heard = [&](bool useful) {
    is_direct ? routes_.direct().answered(turn.now, received.link, received.call, !lock::is_interim(reply))
                : link_.answered(turn.now, useful);
  };
  const auto leave = [&](const std::string& leader) {
    if (is_direct) return lose_direct(turn, received.link);
    link_.leave(turn.now, leader, turn.effects);
    link_lost(turn);
  };
  const auto found = inflight_.find(received.call);
  if (found == inflight_.end()) return heard(false);
  const Sent sent = found->second;
  if (!lock::is_interim(reply)) inflight_.erase(found);

  if (const auto* check = base::get_if<ForProbe>(&sent.purpose); check && check->checks_service) {
    const auto* health = base::get_if<lock::Health>(&reply);
    if (!health || !health->state || health->state->service() == lock::Service::none) return;
    if (overdue_) overdue_->is_probing = false;
    return heard(false);
  }
  if (!is_direct && is_command(sent.purpose)) overdue_.reset();
  if (const auto* busy = base::get_if<lock::Busy>(&reply)) {
    heard(true);
    return postpone(turn.now, sent.purpose, *busy);
  }
  if (const auto* not_leader = base::get_if<lock::NotLeader>(&reply)) {
    not_proposed(sent.purpose);
    return leave(not_leader->leader);
  }
  if (base::holds_alternative<lock::LeadershipLost>(reply)) return leave({});
  // Any server tells these, so they say nothing about having found the leader.
  const bool from_any = base::holds_alternative<lock::Health>(reply) ||
                        base::holds_alternative<lock::Metrics>(reply) ||
                        base::holds_alternative<lock::SnapshotTaken>(reply);
  heard(!from_any);
  if (!from_any) too_old_.clear();
  if (!is_direct && is_command(sent.purpose) && !base::holds_alternative<lock::Settings>(reply)) {
    link_.note_command_reply();
    link_.close_aside(turn.effects);
  }
  if (!answer(turn, sent, reply)) return leave({});
  if (received.location) routes_.note(turn.now, *received.location, link_, turn.effects);
}

bool Client::is_command(const Purpose& purpose) {
  return !base::holds_alternative<ForCall>(purpose) && !base::holds_alternative<ForProbe>(purpose);
}

// One server may have been left behind by an upgrade, so the others are tried. The request is refused if all
// are too old, or if it needs the leader and this server takes commands, which keeps the cluster at its
// level. A request is not refused here if an earlier link has carried a copy, which may still be applied.
void Client::unsayable(Turn& turn, const Unsayable& unsayable) {
  if (routes_.direct().has(unsayable.link)) return lose_direct(turn, unsayable.link);
  if (!link_.up(unsayable.link)) return;
  const auto found = inflight_.extract(unsayable.call);
  if (!found) return;
  not_proposed(found.mapped().purpose);
  const auto* of_call = base::get_if<ForCall>(&found.mapped().purpose);
  const auto* of_sequence = base::get_if<ForSequence>(&found.mapped().purpose);
  const Call* call = of_call ? calls_.find(of_call->call) : nullptr;
  const bool in_doubt =
      (call && call->in_doubt > 0) ||
      (of_sequence && window_.find(of_sequence->sequence) &&
       window_.find(of_sequence->sequence)->in_doubt > 0);
  const bool is_repeated = !too_old_.insert(link_.endpoint()).second;
  const bool are_all = std::ranges::all_of(config_.endpoints,
                                           [&](const auto& endpoint) { return too_old_.contains(endpoint); });
  const bool is_query = call && base::holds_alternative<lock::Query>(call->question);
  const bool is_final = are_all || (!is_query && link_.takes_commands());
  // No reachable server knows the query. Trying the next one at once would leave no link for the other
  // requests and the renewals.
  if (!is_final && is_query && is_repeated) {
    too_old_.erase(link_.endpoint());
    return calls_.set_asked(of_call->call, Asked{turn.now, turn.now + config_.reply_timeout, false});
  }
  if (!is_final || in_doubt) {
    link_.leave(turn.now, {}, turn.effects);
    return link_lost(turn);
  }
  CHECK(
      answer(turn, found.mapped(), refusal(lock::Code::servers_too_old, unsayable.needed, unsayable.known)));
}

void Client::run_deadlines(Turn& turn) {
  for (const auto id : calls_.expired(turn.now)) time_out(turn, id);
  // Nobody is left who wants the session that isn't there yet: should it be minted after all, it expires
  // unused.
  const bool wants_session = !window_.unanswered().empty() || !undos_.empty() || calls_.backlog_front() ||
                             calls_.count(Kind::renewal) != 0;
  if (session_.opening() && !wants_session) session_gone(turn, true);
}

// A new connection takes several round trips, so on a slow link the pending renewal is the fastest one.
void Client::leave_silent_link(Turn& turn) {
  if (session_.open()) {
    inflight_aside_ = inflight_;
    std::erase_if(inflight_aside_, [](const auto& entry) {
      const auto& [purpose, direct] = entry.second;
      return direct || !is_command(purpose) || base::holds_alternative<ForOpening>(purpose);
    });
    link_.set_aside(turn.now, turn.effects);
  } else {
    link_.leave_silent(turn.now, turn.effects);
  }
  link_lost(turn);
}

// Only a reply that a command has been executed is a reason to return.
void Client::received_aside(Turn& turn, const Received& late) {
  if (!inflight_aside_.contains(late.call)) return;
  if (base::holds_alternative<lock::NotLeader>(late.reply) ||
      base::holds_alternative<lock::LeadershipLost>(late.reply) ||
      base::holds_alternative<lock::Busy>(late.reply))
    return link_.close_aside(turn.effects);
  link_lost(turn);
  link_.take_back(turn.now, turn.effects);
  inflight_ = std::exchange(inflight_aside_, {});
  received(turn, late);
}

void Client::run_link(Turn& turn) {
  if (const auto ends = silence_ends(); ends && *ends <= turn.now) {
    patience_ = std::min(2 * patience_, config_.reply_timeout);
    leave_silent_link(turn);
  }
  if (link_.up() && link_.is_full() && !asks_in_passing()) {
    link_.make_room(turn.now, turn.effects);
    link_lost(turn);
  }
  const auto before = turn.effects.connects.size();
  link_.run(turn.now, wanted(), turn.effects);
  if (turn.effects.connects.size() != before) choose_first_read(turn.effects.connects.back());
}

// What is answered at once, so that the connection can go again: a full server has places for it.
bool Client::asks_in_passing() const {
  return session_.none() && calls_.blocking_queries() == 0 &&
         calls_.count(Kind::query) + calls_.count(Kind::admin) == calls_.size();
}

bool Client::wanted() const {
  return calls_.size() != 0 || !session_.none();
}

// When the link will have been silent for too long, should nothing come.
std::optional<Instant> Client::silence_ends() const {
  if (!link_.up()) return std::nullopt;
  std::optional<Instant> least;
  const auto awaiting = [&](Instant sent, Duration timeout) {
    keep_earliest(least, std::max(link_.heard(), sent) + timeout);
  };
  for (const auto sent :
       {oldest_command(), calls_.oldest_awaited(Kind::query), calls_.oldest_awaited(Kind::admin)}) {
    if (sent) awaiting(*sent, patience_);
  }
  // A renewal that hangs must leave time to renew elsewhere.
  if (session_.open() && session_.keep_alive().awaited) {
    awaiting(*session_.keep_alive().awaited, std::min(patience_, session_.period()));
  }
  if (probe_ && probe_->awaited) awaiting(*probe_->awaited, patience_);
  return least;
}

std::optional<Instant> Client::wake_at() const {
  auto least = link_.wake_at(wanted());
  keep_earliest(least, calls_.next_deadline());
  if (!link_.up()) return least;

  const auto again = [&](const std::optional<Asked>& a) {
    if (a) keep_earliest(least, repeat_at(*a));
  };
  for (const auto& [sequence, numbered] : window_.unanswered()) {
    if (session_.open()) again(numbered.asked);
  }
  for (const Kind kind : {Kind::query, Kind::admin, Kind::renewal, Kind::close}) {
    const auto next = calls_.next_repeat(kind, no_repeat_before());
    if (next && (kind != Kind::close || may_close())) keep_earliest(least, next);
  }
  keep_earliest(least, window_.dormant_until());
  again(opening_asked_);
  // ask_session() does not renew a resumed session that is being closed, so that renewal stays overdue.
  if (session_.open() && !(session_.is_unmeasured() && closing()))
    keep_earliest(least, session_.keep_alive().due);
  if (probe_) keep_earliest(least, probe_->due);
  keep_earliest(least, silence_ends());
  keep_earliest(least, service_check_due());
  keep_earliest(least, routes_.direct().wake_at(patience_));
  return least;
}

}  // namespace client
