// What a client sends: everything that stands unanswered and was not yet asked on this link, or too long ago.
#include <algorithm>
#include <utility>

#include "core/api/footprint.hpp"
#include "core/base/check.hpp"
#include "core/base/cluster_family.hpp"
#include "core/base/overload.hpp"
#include "core/client/client.hpp"
#include "core/client/fit.hpp"

namespace client {

using base::Overload;

// A commit on a slow disk or link may take this many times Config::reply_timeout.
constexpr std::int64_t kSlowServerTimeouts = 4;

static_assert(Tuning{}.window == lock::Limits{}.replies_per_session);

// Returns true for requests that are small, and that leave at most a lease if their client never learns the
// session's id, which it needs to cancel them. A Once would use up an attempt.
static bool may_go_early(const lock::Operation& operation) {
  if (const auto* acquire = base::get_if<lock::Acquire>(&operation))
    return acquire->lock_delay == lock::Millis(0);
  return base::holds_alternative<lock::Release>(operation) || base::holds_alternative<lock::Renew>(operation);
}

void Client::ask(Turn& turn) {
  ask_session(turn);
  if (session_.open()) {
    // By the first renewal of a resumed session its leases are measured.
    if (!session_.is_unmeasured()) {
      number_operations();
      ask_operations(turn);
    }
    ask_about_session(turn);
  }
  ask_queries(turn);
  ask_admin(turn);
  probe(turn);
  check_service(turn);
}

void Client::send(Turn& turn, Purpose purpose, lock::Request request) {
  send_over({}, turn, purpose, std::move(request));
}

void Client::send_over(LinkId direct, Turn& turn, Purpose purpose, lock::Request&& request,
                       lock::Consistency consistency) {
  inflight_.emplace(++last_wire_call_, Sent{purpose, direct});
  if (direct) routes_.direct().sent(turn.now, direct, last_wire_call_);
  turn.effects.sends.emplace_back(direct ? direct : link_.id(), last_wire_call_, std::move(request),
                                  consistency, link_.passes_on());
}

Ancestry Client::runs_under() const {
  Ancestry all;
  for (const auto& [cluster, ancestry] : config_.under) {
    if (cluster && cluster != cluster_) continue;
    // The map begins with cluster 0, whose sessions are the innermost.
    all.sessions.insert(all.sessions.begin(), ancestry.sessions.begin(), ancestry.sessions.end());
    all.tokens.insert(all.tokens.end(), ancestry.tokens.begin(), ancestry.tokens.end());
  }
  for (const auto& [cluster, tokens] : config_.renewed_here) {
    if (cluster != cluster_ && base::family_of(cluster) == base::family_of(cluster_))
      all.tokens.insert(all.tokens.end(), tokens.begin(), tokens.end());
  }
  return all;
}

bool Client::due(const std::optional<Asked>& asked, Instant now) const {
  return !asked || repeat_at(*asked) <= now;
}

// A copy would only queue up behind the first request of a slow server.
Instant Client::repeat_at(const Asked& asked) const {
  return overdue_ && asked.final_due && !asked.direct ? std::max(asked.again, overdue_->until) : asked.again;
}

// A request is repeated on the same link, because its reply may be lost while others keep the link alive.
Asked Client::asked_now(Instant now, bool final_due, LinkId direct) const {
  const auto wait = final_due ? 2 * config_.reply_timeout : config_.tuning.repeat_blocking_after;
  return Asked{now, now + wait, final_due, direct};
}

void Client::open_session(Turn& turn) {
  opening_asked_ = asked_now(turn.now, true);
  const auto above = runs_under();
  const auto parent = above.sessions.empty() ? lock::SessionId() : above.sessions.back();
  lock::OpenSession open{config_.session_ttl, config_.who, parent, above.sessions, above.tokens};
  open.is_temporary = config_.is_temporary;
  auto& numbered = window_.unanswered();
  const lock::Operation* first = !numbered.empty() ? &numbered.begin()->second.operation : nullptr;
  if (first == nullptr && !waiting_.empty())
    first = &base::get<lock::Operation>(calls_.at(waiting_.front()).question);
  if (first != nullptr) open.near = lock::name_in(*first);
  const auto* transaction = base::get_if<lock::Transaction>(first);
  open.is_for_release = base::get_if<lock::Release>(first) || base::get_if<lock::Renew>(first) ||
                        (transaction && transaction->is_urgent);
  // A history can judge the request of a nested session only if it has that session's id.
  const bool is_suitable = first != nullptr && may_go_early(*first) && above == Ancestry{} && !closing();
  // A leader without a majority would append the request, and might commit it after the client has given up.
  // A read shows that there is a majority, and needs no disk.
  if (last_session_ && !early_ && is_suitable)
    return send(turn, ForOpening{turn.now}, lock::Query(lock::GetSettings{}));
  last_session_.reset();
  if (early_ && early_->copies == 0) {
    if (!is_suitable) early_.reset();
    if (is_suitable && numbered.empty()) number_next_operation();
  }
  if (early_) {
    open.nonce = early_->nonce;
    open.after = early_->after;
  }
  send(turn, ForOpening{turn.now}, lock::Command(std::move(open)));
  if (!early_ || ++early_->copies > 1) return;
  auto& [sequence, request] = *numbered.begin();
  request.asked = asked_now(turn.now, true);
  request.first_sent = turn.now;
  ++request.in_doubt;
  send(turn, ForSequence{sequence, true},
       lock::Command(lock::Sequenced{.session = {},
                                     .sequence = sequence,
                                     .acknowledged = {},
                                     .operation = request.operation,
                                     .nonce = early_->nonce}));
}

void Client::ask_session(Turn& turn) {
  if (session_.opening() && due(opening_asked_, turn.now)) open_session(turn);
  if (!session_.open()) return;
  auto& beat = session_.keep_alive();
  if (beat.due > turn.now) return;
  // Whoever may only close a session learns by that whether it was his.
  if (session_.is_unmeasured() && closing()) return;
  beat = Beat{turn.now + session_.period(), beat.awaited.value_or(turn.now)};
  lock::KeepAlive renewal{*session_.id(), {}, acknowledges_ ? window_.acknowledged() : lock::Sequence()};
  if (const auto& resumed = config_.resumed; session_.is_unmeasured() && resumed && resumed->fingerprint)
    renewal.announced = {resumed->first, *resumed->fingerprint};
  send(turn, ForKeepAlive{turn.now}, lock::Command(std::move(renewal)));
}

// In the order in which they were begun, but taking back goes first.
void Client::number_operations() {
  while (!undo_waiting_.empty() && window_.width() <= config_.tuning.window) {
    window_.add(std::move(undo_waiting_.front()));
    undo_waiting_.pop_front();
  }
  while (!waiting_.empty() && window_.width() <= config_.tuning.window / 2) {
    const auto& call = calls_.at(waiting_.front());
    if (call.after_close || is_taken_back(call)) return;
    number_next_operation();
  }
}

void Client::number_next_operation() {
  auto& call = calls_.at(waiting_.front());
  call.sequence =
      window_.add(Numbered{base::get<lock::Operation>(call.question), waiting_.front(), std::nullopt});
  waiting_.pop_front();
}

// Of a name whose former request is still being taken back, a new one would find the session in its own way.
bool Client::is_taken_back(const Call& call) const {
  if (undos_.empty()) return false;
  const auto names = names_of(base::get<lock::Operation>(call.question));
  return std::any_of(undos_.begin(), undos_.end(), [&](const auto& entry) {
    const auto& taken = entry.second.names;
    return std::find_first_of(taken.begin(), taken.end(), names.begin(), names.end()) != taken.end();
  });
}

void Client::ask_operations(Turn& turn) {
  const auto acknowledged = acknowledges_ ? window_.acknowledged() : lock::Sequence();
  for (auto& [sequence, numbered] : window_.unanswered()) {
    if (!due(numbered.asked, turn.now)) continue;
    const LinkId direct = routes_.link_for(window_, sequence, numbered.operation);
    // What was put off stands nowhere: its answer is due as if it were asked for the first time.
    const bool final_due = !numbered.asked || numbered.asked->final_due || numbered.in_doubt == 0;
    numbered.asked = asked_now(turn.now, final_due, direct);
    if (!numbered.first_sent) numbered.first_sent = turn.now;
    ++numbered.in_doubt;
    send_over(direct, turn, ForSequence{sequence},
              lock::Command(lock::Sequenced{*session_.id(), sequence, acknowledged, numbered.operation}));
  }
}

// A close would confirm a grant that the caller never gets. If it times out, the session expires instead.
bool Client::may_close() const {
  return std::ranges::none_of(undos_, [](const auto& undo) { return undo.second.is_provisional; });
}

void Client::ask_about_session(Turn& turn) {
  for (auto& [id, call] : calls_) {
    const bool renews = base::holds_alternative<RenewSession>(call.question);
    if (!renews && !(base::holds_alternative<CloseSession>(call.question) && may_close())) continue;
    if (!due(call.asked, turn.now)) continue;
    call.asked = asked_now(turn.now, true);
    ++call.in_doubt;
    const auto session = *session_.id();
    send(turn, ForCall{id},
         renews ? lock::Command(lock::KeepAlive{session}) : lock::Command(lock::CloseSession{session}));
  }
}

void Client::ask_queries(Turn& turn) {
  for (auto& [id, call] : calls_) {
    const auto* query = base::get_if<lock::Query>(&call.question);
    if (!query || !due(call.asked, turn.now)) continue;
    // A watch is told at once where it stands.
    call.asked = asked_now(turn.now, !base::holds_alternative<lock::WaitStatus>(*query),
                           routes_.link_for(*query, call.consistency));
    send_over(call.asked->direct, turn, ForCall{id}, *query, call.consistency);
  }
}

void Client::ask_admin(Turn& turn) {
  for (auto& [id, call] : calls_) {
    const auto* request = base::get_if<lock::Admin>(&call.question);
    if (!request || !due(call.asked, turn.now)) continue;
    // A change of members or a snapshot takes as long as it takes.
    call.asked = asked_now(turn.now, only_asks(*request));
    ++call.in_doubt;
    send(turn, ForCall{id}, *request);
  }
}

// A session's renewals test the link; without one, something must while an answer may be a while in coming.
bool Client::needs_probe() const {
  if (session_.open()) return false;
  return std::any_of(calls_.begin(), calls_.end(), [](const auto& entry) {
    const auto* query = base::get_if<lock::Query>(&entry.second.question);
    const auto* admin = base::get_if<lock::Admin>(&entry.second.question);
    return (query && lock::traits_of(*query).is_standing) || (admin && !only_asks(*admin));
  });
}

void Client::probe(Turn& turn) {
  if (!needs_probe()) {
    probe_.reset();
  } else if (!probe_) {
    probe_ = Beat{turn.now + session_.period(), std::nullopt};
  } else if (probe_->due <= turn.now) {
    probe_ = Beat{turn.now + session_.period(), probe_->awaited.value_or(turn.now)};
    send(turn, ForProbe{}, lock::Query(lock::GetHealth{}));
  }
}

// Returns when the oldest command was sent that the first link owes a reply, or nullopt.
std::optional<Instant> Client::oldest_command() const {
  auto oldest = session_.open() ? session_.keep_alive().awaited : std::nullopt;
  const auto consider = [&](const std::optional<Asked>& asked) {
    if (asked && asked->final_due && !asked->direct)
      oldest = std::min(asked->sent, oldest.value_or(asked->sent));
  };
  consider(opening_asked_);
  for (const auto& [sequence, numbered] : window_.unanswered()) consider(numbered.asked);
  for (const auto& [id, call] : calls_) {
    if (base::holds_alternative<CloseSession>(call.question) ||
        base::holds_alternative<RenewSession>(call.question))
      consider(call.asked);
  }
  return oldest;
}

// The check is sent after half the timeout, so a server that is down is left as early as without it.
std::optional<Instant> Client::service_check_due() const {
  const auto oldest = oldest_command();
  if (!oldest || (overdue_ && overdue_->is_probing)) return std::nullopt;
  const auto at = std::max(link_.heard(), *oldest) + patience_ / 2;
  if (overdue_ && at >= overdue_->until) return std::nullopt;
  // A renewal that hangs must leave time to renew elsewhere.
  const auto renewal = session_.open() ? session_.keep_alive().awaited : std::nullopt;
  if (renewal && at + patience_ > *renewal + session_.period()) return std::nullopt;
  return at;
}

void Client::check_service(Turn& turn) {
  if (overdue_ && !oldest_command()) overdue_.reset();
  const auto at = service_check_due();
  if (!at || *at > turn.now) return;
  if (!overdue_) overdue_ = Overdue{turn.now + config_.reply_timeout * kSlowServerTimeouts};
  overdue_->is_probing = true;
  send(turn, ForProbe{true}, lock::Query(lock::GetHealth{}));
}

// Nothing that was asked will be answered any more.
void Client::link_lost(Turn& turn) {
  routes_.direct().close_all(turn.effects);
  routes_.ranges().forget(link_.endpoint());
  inflight_.clear();
  ++links_lost_;
  probe_.reset();
  overdue_.reset();
  opening_asked_.reset();
  for (auto& [sequence, numbered] : window_.unanswered()) numbered.asked.reset();
  for (auto& [id, call] : calls_) call.asked.reset();
  if (!session_.open()) return;
  auto& beat = session_.keep_alive();
  if (beat.awaited) beat = Beat{*beat.awaited, std::nullopt};
}

}  // namespace client
