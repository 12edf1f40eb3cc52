// What a client makes of the answers it gets.
#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/client/client.hpp"
#include "core/client/fit.hpp"

namespace client {

using base::Overload;

namespace {

constexpr Duration kNeverAgain = std::chrono::hours(24 * 365 * 100);
constexpr Duration kBusyMax = std::chrono::seconds(10);

}  // namespace

bool Client::answer(Turn& turn, const Sent& sent, const lock::Reply& reply) {
  return base::visit(
      Overload{
          [&](const ForOpening& f) { return answer_opening(turn, f, reply); },
          [&](const ForKeepAlive& f) { return answer_keep_alive(turn, f, reply); },
          [&](const ForProbe&) {
            if (probe_ && !sent.direct) probe_->awaited.reset();
            return base::holds_alternative<lock::Health>(reply);
          },
          [&](const ForSequence& f) {
            if (!f.is_early || (session_.open() && !base::holds_alternative<lock::SessionExpired>(reply)))
              return answer_sequence(turn, f.sequence, sent.direct, reply);
            // The session has no nonce, or its id has not arrived. The request is repeated with the id.
            if (auto* numbered = window_.find(f.sequence)) numbered->asked.reset();
            return true;
          },
          [&](const ForCall& f) {
            const Call* call = calls_.find(f.call);
            return call != nullptr && base::holds_alternative<lock::Query>(call->question)
                       ? answer_query(turn, f, reply)
                       : answer_call(turn, f.call, reply);
          },
      },
      sent.purpose);
}

// The first answer wins. The session of another attempt expires unused.
bool Client::answer_opening(Turn& turn, const ForOpening& asked, const lock::Reply& reply) {
  const bool has_majority = base::holds_alternative<lock::Settings>(reply);
  // The reply is to the read that precedes an early request. If that is refused, no request is sent early.
  if (has_majority || (last_session_ && !early_ && base::holds_alternative<lock::Refused>(reply))) {
    if (!session_.opening() || !last_session_) return true;
    if (has_majority) allow_early_request(turn.now);
    last_session_.reset();
    opening_asked_.reset();
    return true;
  }
  if (const auto* opened = base::get_if<lock::SessionOpened>(&reply); opened && opened->session) {
    if (!session_.opening()) return true;
    // An earlier copy may have opened a session, applied the operation, and expired since.
    if (early_ && early_->copies > 1 && !opened->has_nonce &&
        turn.now >=
            early_->sent + believed({{}, lock::LogTime() + config_.session_ttl}, config_.clock_error_ppm)) {
      session_gone(turn, true);
      return true;
    }
    early_.reset();
    opening_asked_.reset();
    is_session_temporary_ = opened->is_temporary;
    session_.opened(opened->session, opened->lease, asked.sent);
    finish_all(turn, calls_.list(Kind::renewal), reply);
    return true;
  }
  if (!base::holds_alternative<lock::Refused>(reply)) return false;
  if (!session_.opening()) return true;
  finish_all(turn, calls_.backlog(), reply);
  finish_all(turn, calls_.list(Kind::renewal), reply);
  const bool is_certain = forget_early_request();
  if (is_certain) {
    for (const auto& [sequence, numbered] : std::exchange(window_.unanswered(), {})) {
      if (numbered.call) finish(turn, *numbered.call, reply);
    }
  }
  session_gone(turn, is_certain);
  return true;
}

// A server has rejected an OpenSession. Returns false if another copy may have opened the session.
bool Client::forget_early_request() {
  if (!early_ || early_->copies > 1) return !early_;
  early_.reset();
  std::erase_if(inflight_,
                [](const auto& sent) { return base::holds_alternative<ForSequence>(sent.second.purpose); });
  for (auto& [sequence, numbered] : window_.unanswered()) {
    numbered.in_doubt = 0;
    numbered.asked.reset();
  }
  return true;
}

bool Client::answer_keep_alive(Turn& turn, const ForKeepAlive& asked, const lock::Reply& reply) {
  if (base::holds_alternative<lock::SessionExpired>(reply)) {
    session_gone(turn, true);
    return true;
  }
  // The fingerprint of a resumed session was refused. No operation has been sent.
  if (base::holds_alternative<lock::Refused>(reply) && session_.is_unmeasured()) {
    finish_all(turn, calls_.backlog(), reply);
    session_.keep_alive().awaited.reset();
    return true;
  }
  const auto* kept = base::get_if<lock::KeptAlive>(&reply);
  if (!kept) return false;
  session_.kept_alive(*kept, asked.sent);
  session_.keep_alive().awaited.reset();
  // Each time anew: it may have been told before the grant itself was.
  for (const auto& [token, why] : kept->taken) turn.effects.lost.push_back(Lost{token, why});
  return true;
}

bool Client::answer_sequence(Turn& turn, lock::Sequence sequence, LinkId direct, const lock::Reply& reply) {
  auto* numbered = window_.find(sequence);
  if (!numbered) return true;
  if (!fits(numbered->operation, reply)) return false;
  if (const auto* queued = base::get_if<lock::Queued>(&reply)) {
    if (numbered->call) turn.effects.progress.push_back(Progress{*numbered->call, *queued});
    window_.queued(sequence, asked_now(turn.now, false, direct));
    return true;
  }
  if (base::holds_alternative<lock::SessionExpired>(reply)) {
    --numbered->in_doubt;  // of this very request it is certain
    session_gone(turn, true);
    return true;
  }
  // The servers have withdrawn the waiter, as after a lost connection, and its number cannot be used again.
  if (const auto* refused = base::get_if<lock::Refused>(&reply);
      refused && refused->code == lock::Code::too_many_replies && window_.is_passed(sequence)) {
    if (!numbered->call) {
      undo_settled(turn, sequence, TimedOut{});
      return true;
    }
    calls_.set_sequence(*numbered->call, {});
    window_.answered(sequence);
    return true;
  }
  const auto acquire = numbered->undoes.value_or(sequence);
  // A Cancel may be sent after the grant that it reports, so only the request itself dates the grant.
  const auto* request = window_.find(acquire);
  const auto first_sent = request ? request->first_sent.value_or(Instant()) : Instant();
  if (const auto* granted = base::get_if<lock::Granted>(&reply); granted && granted->ends_by)
    session_.note_end(granted->token, {granted->lease.stamp, *granted->ends_by}, first_sent);
  if (undos_.contains(acquire)) {
    auto asked = *numbered;
    asked.first_sent = first_sent;
    window_.answered(sequence);
    return answer_undo(turn, acquire, asked, reply);
  }
  const auto call = numbered->call;
  const auto until = holds_until(*numbered, reply);
  window_.answered(sequence);
  const bool stale = base::holds_alternative<lock::StaleSequence>(reply);
  if (call) finish(turn, *call, stale ? Outcome(Unknown{}) : Outcome(reply), until);
  return true;
}

bool Client::answer_query(Turn& turn, const ForCall& asked, const lock::Reply& reply) {
  Call& call = calls_.at(asked.call);
  const auto& query = base::get<lock::Query>(call.question);
  if (!fits(query, reply)) return false;
  if (lock::is_interim(reply)) return answer_watch(turn, asked.call, call, reply);
  if (asked.is_early && !is_complete_at_baseline(reply)) {
    calls_.set_asked(asked.call, std::nullopt);
    return true;
  }
  if (config_.is_short_lived && call.consistency == lock::Consistency::linearizable &&
      may_precede_hello(query) && !base::holds_alternative<lock::Refused>(reply))
    majority_shown_ = turn.now;
  finish(turn, asked.call, reply);
  return true;
}

bool Client::answer_call(Turn& turn, CallId id, const lock::Reply& reply) {
  Call* found = calls_.find(id);
  if (found == nullptr) return true;
  if (const auto* admin = base::get_if<lock::Admin>(&found->question)) {
    if (!fits(*admin, reply)) return false;
    // An earlier copy may have done it, and with it what this one is refused for.
    const bool in_doubt = found->in_doubt > 1 && !only_asks(*admin);
    finish(turn, id,
           in_doubt && base::holds_alternative<lock::Refused>(reply) ? Outcome(Unknown{}) : Outcome(reply));
    return true;
  }
  if (base::holds_alternative<RenewSession>(found->question)) {
    const auto sent = calls_.asked(id) ? calls_.asked(id)->sent : turn.now;
    if (!answer_keep_alive(turn, ForKeepAlive{sent}, reply)) return false;
    if (calls_.find(id)) finish(turn, id, reply);
    return true;
  }
  CHECK(base::holds_alternative<CloseSession>(found->question));
  if (!base::holds_alternative<lock::SessionClosed>(reply) &&
      !base::holds_alternative<lock::SessionExpired>(reply)) {
    return false;
  }
  finish(turn, id, reply);
  session_gone(turn, true);
  return true;
}

bool Client::answer_watch(Turn& turn, CallId id, Call& call, const lock::Reply& reply) {
  auto& watch = base::get<lock::Watch>(base::get<lock::Query>(call.question));
  // Asked once more on this link, it would stand there twice.
  calls_.set_asked(id, Asked{turn.now, turn.now + kNeverAgain, false});
  const auto* changes = base::get_if<lock::Changes>(&reply);
  const auto through = changes ? changes->through : base::get<lock::Reset>(reply).through;
  const bool was_told = watch.since == through && changes && !changes->changes.empty();
  // From a server that lags behind the one that told more, or told already. A Reset to what lies behind comes
  // from another log.
  if (was_told || (changes && watch.since && through < *watch.since)) return true;
  watch.since = through;
  if (!changes) watch.positions.clear();
  for (const auto& [group, position] : changes ? changes->positions : base::get<lock::Reset>(reply).positions)
    watch.positions[group] = position;
  turn.effects.noticed.push_back(Noticed{id, reply});
  return true;
}

// The server has not proposed it: of this request it is certain that nothing has happened.
void Client::not_proposed(const Purpose& purpose) {
  if (base::holds_alternative<ForOpening>(purpose)) {
    // An operation that is being canceled keeps its session.
    if (undos_.empty()) forget_early_request();
  } else if (const auto* f = base::get_if<ForSequence>(&purpose)) {
    if (auto* numbered = window_.find(f->sequence)) --numbered->in_doubt;
  } else if (const auto* c = base::get_if<ForCall>(&purpose)) {
    if (Call* call = calls_.find(c->call); call && call->in_doubt > 0) --call->in_doubt;
  }
}

// Nothing of it stands at the server until then.
void Client::postpone(Instant now, const Purpose& purpose, const lock::Busy& busy) {
  if (base::holds_alternative<ForOpening>(purpose) && std::exchange(last_session_, std::nullopt))
    opening_asked_.reset();
  not_proposed(purpose);
  const Asked later{now, now + std::min<Duration>(busy.again, kBusyMax), false};
  if (const auto* f = base::get_if<ForSequence>(&purpose)) {
    auto* numbered = window_.find(f->sequence);
    if (!numbered) return;
    numbered->asked = later;
    if (numbered->call) calls_.at(*numbered->call).busy = busy.why;
  } else if (const auto* c = base::get_if<ForCall>(&purpose); c && calls_.find(c->call)) {
    calls_.at(c->call).busy = busy.why;
    calls_.set_asked(c->call, later);
  }
}

void Client::finish(Turn& turn, CallId call, Outcome outcome, std::optional<Instant> holds_until,
                    std::optional<Undone> undone) {
  if (auto* timed_out = base::get_if<TimedOut>(&outcome)) timed_out->why = calls_.at(call).busy;
  const bool is_unopened = early_ || session_.opening();
  turn.effects.finished.emplace_back(call, std::move(outcome), holds_until, std::move(undone),
                                     is_unopened ? lock::Sequence() : calls_.sequence(call),
                                     session_.id().value_or(lock::SessionId()));
  calls_.erase(call);
}

std::optional<Instant> Client::holds_until(const Numbered& numbered, const lock::Reply& reply) const {
  // In a resumed session the request may have been sent before, by another client.
  const auto measured = [&](const lock::Lease& lease) {
    return acknowledges_ ? *numbered.first_sent + believed(lease, config_.clock_error_ppm)
                         : session_.end_of(lease, *numbered.first_sent);
  };
  if (const auto* renewed = base::get_if<lock::Renewed>(&reply)) return measured(renewed->lease);
  const auto* granted = base::get_if<lock::Granted>(&reply);
  const auto* acquire = base::get_if<lock::Acquire>(&numbered.operation);
  if (!granted || !acquire || !acquire->detached) return std::nullopt;
  // After waiting its stamp is of an entry that nobody knows when was begun.
  return granted->waited ? session_.end_of(granted->lease, *numbered.first_sent) : measured(granted->lease);
}

namespace {

// A hold that was bound to the session ended with it, whenever it began; nothing else is so sure to have no
// effect.
Outcome ended_with_session(const Numbered& numbered, bool certain) {
  if (numbered.in_doubt == 0) return lock::Reply(lock::SessionExpired{});
  const auto* acquire = base::get_if<lock::Acquire>(&numbered.operation);
  const bool bound = (acquire && !acquire->detached) ||
                     base::holds_alternative<lock::Once>(numbered.operation) ||
                     base::holds_alternative<lock::Cancel>(numbered.operation);
  if (bound && certain) return lock::Reply(lock::SessionExpired{});
  return Unknown{};
}

}  // namespace

void Client::finish_all(Turn& turn, const std::vector<CallId>& calls, const lock::Reply& reply) {
  for (const auto id : calls) finish(turn, id, reply);
}

void Client::session_gone(Turn& turn, bool certain) {
  session_.gone();
  link_.close_aside(turn.effects);
  acknowledges_ = true;
  finish_all(turn, calls_.list(Kind::renewal), lock::SessionExpired{});
  opening_asked_.reset();
  for (auto& [acquire, undo] : std::exchange(undos_, {})) {
    if (!undo.call) continue;
    if (certain && !undo.detached) {
      finish(turn, *undo.call, lock::Reply(lock::SessionExpired{}), std::nullopt, undo.granted);
    } else {
      finish(turn, *undo.call, Unknown{});
    }
  }
  undo_waiting_.clear();
  window_.wake();
  for (const auto& [sequence, numbered] : window_.unanswered()) {
    if (numbered.call) finish(turn, *numbered.call, ended_with_session(numbered, certain));
  }
  window_.restart();
  early_.reset();
  for (const auto id : calls_.backlog()) {
    if (!std::exchange(calls_.at(id).after_close, false))
      finish(turn, id, lock::Reply(lock::SessionExpired{}));
  }
  finish_all(turn, calls_.list(Kind::close), lock::SessionClosed{});
  std::erase_if(inflight_, [](const auto& entry) {
    const auto& purpose = entry.second.purpose;
    return !base::holds_alternative<ForProbe>(purpose) && !base::holds_alternative<ForCall>(purpose);
  });
  if (calls_.backlog_front()) session_.begin_opening();
}

}  // namespace client
