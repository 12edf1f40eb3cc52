// What a client sends: everything that stands unanswered and was not yet asked on this link, or too long ago.
#include <algorithm>
#include <utility>

#include "core/api/footprint.hpp"
#include "core/api/memory.hpp"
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
// session's id, which it needs to cancel them. A Once would use up an attempt. A write cannot be canceled.
static bool may_go_early(const lock::Operation& operation, bool is_short_lived) {
  constexpr std::size_t kEarlyValueBytesMax = 4096;
  if (const auto* set = base::get_if<lock::SetStatus>(&operation))
    return set->value.size() <= kEarlyValueBytesMax;
  if (base::holds_alternative<lock::Transaction>(operation))
    return is_short_lived && lock::memory_of(operation) <= kEarlyValueBytesMax;
  if (const auto* acquire = base::get_if<lock::Acquire>(&operation))
    return acquire->lock_delay == lock::Millis(0);
  return base::holds_alternative<lock::Release>(operation) || base::holds_alternative<lock::Renew>(operation);
}

void Client::ask(Turn& turn) {
  ask_session(turn);
  if (session_.open()) {
    // By the first renewal of a resumed session its leases are measured.
    if (!session_.is_unmeasured()) {
      number_operations(turn.now);
      ask_operations(turn);
    }
    ask_calls(turn, Kind::renewal);
    if (closing() && may_close()) ask_calls(turn, Kind::close);
  }
  ask_calls(turn, Kind::query);
  ask_calls(turn, Kind::admin);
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
  return asked.is_awaited() ? std::max(asked.again, no_repeat_before()) : asked.again;
}

// A request is repeated on the same link, because its reply may be lost while others keep the link alive.
Asked Client::asked_now(Instant now, bool final_due, LinkId direct) const {
  const auto wait = final_due ? 2 * config_.reply_timeout : config_.tuning.repeat_blocking_after;
  return Asked{now, now + std::max(wait, Duration(1)), final_due, direct};
}

// Returns null if no operation is pending.
const lock::Operation* Client::first_operation() {
  if (const auto& numbered = window_.unanswered(); !numbered.empty())
    return &numbered.begin()->second.operation;
  const auto next = calls_.backlog_front();
  return next ? &base::get<lock::Operation>(calls_.at(*next).question) : nullptr;
}

// A history can judge the request of a nested session only if it has that session's id.
bool Client::may_send_early() {
  const auto* first = session_.opening() ? first_operation() : nullptr;
  return first != nullptr && may_go_early(*first, config_.is_short_lived) && runs_under() == Ancestry{} &&
         !closing();
}

// A read need not wait for the hello. Level 1 cannot ask a follower to forward it, and a cluster with several
// groups takes no early requests. A server below the baseline level closes the connection at a first query,
// so only the first link carries one, and the next learns the reason.
void Client::choose_first_read(Connect& connect) {
  first_query_ = {};
  first_read_ = 0;
  const bool may_query = config_.is_short_lived && last_wire_call_ == 0;
  if (may_query && session_.none() && calls_.count(Kind::query) == 1) {
    const CallId id = calls_.list(Kind::query).front();
    const Call& call = calls_.at(id);
    const auto& query = base::get<lock::Query>(call.question);
    if (call.consistency != lock::Consistency::linearizable || !may_precede_hello(query)) return;
    first_query_ = id;
    connect.first_query = query;
  } else if (early_ || !may_send_early() || !routes_.ranges().locations().empty()) {
    return;
  } else if (link_.passes_on()) {
    if (!may_query) return;
    connect.first_query = lock::GetSettings{};
  }
  connect.pass_on = link_.passes_on();
  first_read_ = connect.first_read = ++last_wire_call_;
}

void Client::await_first_read(Instant now) {
  const auto read = std::exchange(first_read_, 0);
  const CallId query = std::exchange(first_query_, {});
  if (read == 0) return;
  if (query) {
    if (calls_.find(query) == nullptr) return;
    inflight_.emplace(read, Sent{ForCall{query, true}, {}});
    calls_.set_asked(query, asked_now(now, true));
  } else if (last_session_ && may_send_early()) {
    inflight_.emplace(read, Sent{ForOpening{now}, {}});
    opening_asked_ = asked_now(now, true);
  }
}

void Client::allow_early_request(Instant now) {
  const auto seed = config_.seed ^ static_cast<std::uint64_t>(now.since_origin.count());
  early_ = Early{base::Random(seed, config_.who).next() | 1U, last_session_.value(), now};
}

void Client::open_session(Turn& turn) {
  opening_asked_ = asked_now(turn.now, true);
  const auto above = runs_under();
  const auto parent = above.sessions.empty() ? lock::SessionId() : above.sessions.back();
  lock::OpenSession open{config_.session_ttl, config_.who, parent, above.sessions, above.tokens};
  open.is_temporary = config_.is_temporary;
  auto& numbered = window_.unanswered();
  const lock::Operation* first = first_operation();
  if (first != nullptr) open.near = lock::name_in(*first);
  const auto* transaction = base::get_if<lock::Transaction>(first);
  open.is_for_release = base::get_if<lock::Release>(first) || base::get_if<lock::Renew>(first) ||
                        (transaction && transaction->is_urgent);
  const bool is_suitable = may_send_early();
  // A leader without a majority would append the request, and might commit it after the client has given up.
  // A read shows that there is a majority, and needs no disk.
  if (last_session_ && !early_ && is_suitable) {
    if (!majority_shown_ || turn.now > *majority_shown_ + config_.first_reply_timeout)
      return send(turn, ForOpening{turn.now}, lock::Query(lock::GetSettings{}));
    allow_early_request(turn.now);
  }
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
void Client::number_operations(Instant now) {
  pass_waiters(now);
  while (!undo_waiting_.empty() && window_.width() <= config_.tuning.window) {
    window_.add(std::move(undo_waiting_.front()));
    undo_waiting_.pop_front();
  }
  for (auto next = calls_.backlog_front(); next && window_.width() <= config_.tuning.window / 2;) {
    const auto& call = calls_.at(*next);
    if (call.after_close || is_taken_back(call)) return;
    number_next_operation();
    next = calls_.backlog_front();
    if (next) backlog_moved_ = now;
  }
}

// A waiter that cannot be passed is canceled, because it would otherwise keep even releases from being sent.
void Client::pass_waiters(Instant now) {
  const bool is_full = (calls_.backlog_front() && window_.width() > config_.tuning.window / 2) ||
                       (!undo_waiting_.empty() && window_.width() > config_.tuning.window);
  if (!is_full || !acknowledges_ || !window_.has_only_waiters()) return;
  const auto waiters = window_.pass_waiters();
  if (window_.width() <= config_.tuning.window / 2) return;
  for (const auto sequence : waiters) {
    if (!undos_.contains(sequence))
      take_back(now, sequence, refusal(lock::Code::too_many_waits, lock::kPassedWaitersMax));
  }
}

void Client::number_next_operation() {
  const CallId id = calls_.backlog_front().value();
  const auto& operation = base::get<lock::Operation>(calls_.at(id).question);
  calls_.set_sequence(id, window_.add(Numbered{operation, id, std::nullopt}));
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
  if (const auto until = window_.dormant_until(); until && *until <= turn.now) window_.wake();
  const auto acknowledged = acknowledges_ ? window_.acknowledged() : lock::Sequence();
  for (auto& [sequence, numbered] : window_.unanswered()) {
    if (!due(numbered.asked, turn.now)) continue;
    const LinkId direct = routes_.link_for(window_, sequence, numbered.operation);
    // What was put off stands nowhere: its answer is due as if it were asked for the first time.
    const bool final_due = !numbered.asked || numbered.asked->final_due || numbered.in_doubt == 0;
    numbered.asked = asked_now(turn.now, final_due, direct);
    if (!numbered.first_sent) numbered.first_sent = turn.now;
    ++numbered.in_doubt;
    lock::Sequenced request{*session_.id(), sequence, acknowledged, numbered.operation};
    request.passed = window_.passed();
    send_over(direct, turn, ForSequence{sequence}, lock::Command(std::move(request)));
  }
}

// A close would confirm a grant that the caller never gets. If it times out, the session expires instead.
bool Client::may_close() const {
  return std::ranges::none_of(undos_, [](const auto& undo) { return undo.second.is_provisional; });
}

void Client::ask_calls(Turn& turn, Kind kind) {
  while (const auto next = calls_.first_due(kind, turn.now, no_repeat_before())) {
    const CallId id = *next;
    Call& call = calls_.at(id);
    if (const auto* query = base::get_if<lock::Query>(&call.question)) {
      const LinkId direct = routes_.link_for(*query, call.consistency);
      // A watch is told at once where it stands.
      calls_.set_asked(id, asked_now(turn.now, !base::holds_alternative<lock::WaitStatus>(*query), direct));
      send_over(direct, turn, ForCall{id}, *query, call.consistency);
      continue;
    }
    const auto* admin = base::get_if<lock::Admin>(&call.question);
    // A change of members or a snapshot takes as long as it takes.
    calls_.set_asked(id, asked_now(turn.now, admin == nullptr || only_asks(*admin)));
    ++call.in_doubt;
    if (admin != nullptr) {
      send(turn, ForCall{id}, *admin);
    } else if (kind == Kind::renewal) {
      send(turn, ForCall{id}, lock::Command(lock::KeepAlive{*session_.id()}));
    } else {
      send(turn, ForCall{id}, lock::Command(lock::CloseSession{*session_.id()}));
    }
  }
}

// A session's renewals test the link; without one, something must while an answer may be a while in coming.
void Client::probe(Turn& turn) {
  if (session_.open() || calls_.blocking_queries() + calls_.admin_changes() == 0) {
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
    if (asked && asked->is_awaited()) keep_earliest(oldest, asked->sent);
  };
  consider(opening_asked_);
  for (const auto& [sequence, numbered] : window_.unanswered()) consider(numbered.asked);
  for (const Kind kind : {Kind::renewal, Kind::close}) keep_earliest(oldest, calls_.oldest_awaited(kind));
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
  forget_asked_over(std::nullopt);
  ++links_lost_;
  probe_.reset();
  overdue_.reset();
  opening_asked_.reset();
  if (!session_.open()) return;
  auto& beat = session_.keep_alive();
  if (beat.awaited) beat = Beat{*beat.awaited, std::nullopt};
}

}  // namespace client
