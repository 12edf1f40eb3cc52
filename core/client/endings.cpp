// Calls whose time is over, and requests that are taken back.
#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/client/client.hpp"
#include "core/client/fit.hpp"

namespace client {

using base::Overload;

namespace {

// What a request that waited may have been answered before it could be cancelled, beside Granted.
bool ends_its_wait(const lock::Reply& reply) {
  return base::holds_alternative<lock::Held>(reply) || base::holds_alternative<lock::Superseded>(reply) ||
         base::holds_alternative<lock::Deadlock>(reply) || base::holds_alternative<lock::OnceEnded>(reply);
}

}  // namespace

void Client::time_out(Turn& turn, CallId id) {
  const Call* found = calls_.find(id);
  if (found == nullptr) return;
  const Call& call = *found;
  base::visit(Overload{
                 [&](const lock::Operation&) { time_out_operation(turn, id); },
                 [&](const lock::Query&) { finish(turn, id, TimedOut{}); },
                 [&](const lock::Admin& request) {
                   const bool certain = call.in_doubt == 0 || only_asks(request);
                   finish(turn, id, certain ? Outcome(TimedOut{}) : Outcome(Unknown{}));
                 },
                 // A session that is opened all the same expires unused.
                 [&](const RenewSession&) { finish(turn, id, Unknown{}); },
                 [&](const CloseSession&) {
                   const Outcome outcome = call.in_doubt == 0 ? Outcome(TimedOut{}) : Outcome(Unknown{});
                   finish(turn, id, outcome);
                   session_gone(turn, false);
                 },
             },
             call.question);
}

void Client::time_out_operation(Turn& turn, CallId id) {
  const auto sequence = calls_.sequence(id);
  if (!sequence) {
    // In a resumed session an earlier client may have asked for it.
    return finish(turn, id, acknowledges_ ? Outcome(TimedOut{}) : Outcome(Unknown{}));
  }
  if (const auto undo = undos_.find(sequence); undo != undos_.end()) {
    if (calls_.deadline(id) > turn.now) return;  // given up once more
    undo->second.call.reset();
    return finish(turn, id, Unknown{});
  }
  const auto* numbered = window_.find(sequence);
  CHECK(numbered);
  if (numbered->in_doubt > 0 && !names_of(numbered->operation).empty()) return take_back(turn.now, sequence);
  // Answered as far as the servers are concerned: a late copy of it finds itself below the acknowledged mark.
  const bool certain = numbered->in_doubt == 0 && acknowledges_;
  const Outcome outcome = certain ? Outcome(TimedOut{}) : Outcome(Unknown{});
  window_.answered(sequence);
  finish(turn, id, outcome);
}

void Client::take_back(Instant now, lock::Sequence acquire, std::optional<lock::Refused> why) {
  auto& numbered = *window_.find(acquire);
  const auto* asked = base::get_if<lock::Acquire>(&numbered.operation);
  const CallId call = std::exchange(numbered.call, std::nullopt).value();
  calls_.set_deadline(call, now + config_.cancel_grace);
  undos_.emplace(acquire, Undo{names_of(numbered.operation), asked && asked->detached, call, std::nullopt,
                               asked && asked->provisional, std::move(why)});
  undo_waiting_.push_back(
      Numbered{lock::Cancel{acquire, undos_.at(acquire).names.front()}, std::nullopt, acquire});
}

// `asked` is the request itself, its Cancel, or the Leave of what it got; any of them may be the one that
// tells.
bool Client::answer_undo(Turn& turn, lock::Sequence acquire, const Numbered& asked,
                         const lock::Reply& reply) {
  const auto* granted = base::get_if<lock::Granted>(&reply);
  const Undo& pending = undos_.at(acquire);
  const bool is_wanted = pending.why && pending.call;
  if (granted && (!acknowledges_ || config_.keeps_late_grants || granted->existing || is_wanted)) {
    // Whoever asks again under that number is told of the same grant: so it stays one.
    forget_requests(acquire);
    const auto undo = std::move(undos_.extract(acquire).mapped());
    if (undo.call) finish(turn, *undo.call, reply, session_.end_of(granted->lease, *asked.first_sent));
  } else if (granted) {
    give_back(turn, acquire, *granted);
  } else if (base::holds_alternative<lock::Cancelled>(reply) ||
             base::holds_alternative<lock::Released>(reply) ||
             base::holds_alternative<lock::NotHeld>(reply)) {
    undo_settled(turn, acquire, TimedOut{});
  } else if (!names_of(asked.operation).empty() || ends_its_wait(reply)) {
    undo_settled(turn, acquire, reply);
  } else if (base::holds_alternative<lock::Leave>(asked.operation)) {
    undo_settled(turn, acquire, Unknown{});
  }
  // Else the Cancel was refused: the request's own answer decides, or the end of the grace.
  return true;
}

void Client::give_back(Turn& turn, lock::Sequence acquire, const lock::Granted& granted) {
  auto& undo = undos_.at(acquire);
  if (undo.granted) return;
  undo.granted = Undone{granted.token, turn.now, granted.names, granted.entries};
  forget_requests(acquire);
  const auto& names = granted.names.empty() ? undo.names : granted.names;
  const auto leave = lock::leave_unused(acquire, names.front(), granted);
  undo_waiting_.push_back(Numbered{leave, std::nullopt, acquire});
}

void Client::undo_settled(Turn& turn, lock::Sequence acquire, Outcome outcome) {
  forget_requests(acquire);
  const auto undo = std::move(undos_.extract(acquire).mapped());
  if (!undo.call) return;
  if (undo.why && base::holds_alternative<TimedOut>(outcome)) outcome = lock::Reply(*undo.why);
  const bool known = !base::holds_alternative<Unknown>(outcome);
  finish(turn, *undo.call, std::move(outcome), std::nullopt, known ? undo.granted : std::nullopt);
}

// Their answers can tell nothing new.
void Client::forget_requests(lock::Sequence acquire) {
  std::erase_if(undo_waiting_, [&](const Numbered& n) { return n.undoes == acquire; });
  window_.forget(acquire);
}

}  // namespace client
