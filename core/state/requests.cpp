// Sequenced requests: each is carried out at most once, and its retry gets the first answer.
#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/state/machine.hpp"

namespace lock {
namespace {

Outcome no_room(const Limits& limits) {
  return refusal(Code::too_many_replies, limits.replies_per_session);
}

Outcome cannot_move(const std::string& name) {
  return refusal(Code::name_not_movable, name);
}

}  // namespace

Reply Machine::sequenced(const Sequenced& request, Applied& out) {
  auto at = sessions_.find(request.session);
  if (at == sessions_.end()) {
    if (auto elsewhere = find_elsewhere(request.operation)) return std::move(*elsewhere);
    if (is_remote(request.session)) return Elsewhere{group()};
    return SessionExpired{};
  }
  Session& session = sessions_.edit(at);
  if (!is_let_in(at->first, session, request.by)) return SessionExpired{};
  acknowledge(at->first, session, request.acknowledged, out);
  if (request.sequence <= session.acknowledged) return StaleSequence{};
  if (const auto known = session.outcomes.find(request.sequence); known != session.outcomes.end()) {
    return retold(known->second);
  }
  if (const auto waits = session.waiting.find(request.sequence); waits != session.waiting.end()) {
    return queued(waits->second, stamp_);
  }
  if (auto elsewhere = find_elsewhere(request.operation)) return std::move(*elsewhere);
  if (session.is_inactive) return Elsewhere{group()};
  // A request refused for want of room can't have its answer stored, yet a duplicate of it must not be
  // carried out once there is room again: its client was told that it never happened. So the whole range up
  // to it stays refused. A request that comes late out of that range was never carried out either, and gets
  // the same answer.
  if (request.sequence > session.overflowed &&
      session.outcomes.size() + session.waiting.size() >= limits_.replies_per_session) {
    session.overflowed = request.sequence;
  }
  if (request.sequence <= session.overflowed) return retold(no_room(limits_));

  const Caller caller{at->first, session, request.sequence};
  auto outcome = refuse_operation(caller, request.operation);
  if (!outcome) {
    // No name moves and no session is introduced for a request that is refused.
    auto missing = find_missing(request.operation);
    const bool refuses = request.refuse_if_apart && base::holds_alternative<Acquire>(request.operation);
    if (missing && !refuses) return std::move(*missing);
    outcome = missing ? cannot_move(missing->name) : execute(caller, request.operation, out);
  }
  if (!outcome) return queued(session.waiting.at(request.sequence), stamp_);
  Reply reply = retold(*outcome);
  if (auto* refused = base::get_if<Refused>(&*outcome)) normalize(*refused, level_);
  const bool stored = session.outcomes.emplace(request.sequence, std::move(*outcome)).second;
  CHECK(stored);
  if (placement_) session.about[request.sequence] = name_in(request.operation);
  return reply;
}

// The client won't ask for these again. A request among them that still waits is given up: nobody would learn
// of its grant, and the name would stay taken for as long as the session lives.
void Machine::acknowledge(SessionId id, Session& session, Sequence mark, Applied& out) {
  if (mark <= session.acknowledged) return;
  session.acknowledged = mark;
  session.outcomes.erase(session.outcomes.begin(), session.outcomes.upper_bound(mark));
  session.about.erase(session.about.begin(), session.about.upper_bound(mark));
  Freed freed;
  while (!session.waiting.empty() && session.waiting.begin()->first <= mark) {
    const auto waiting = session.waiting.extract(session.waiting.begin());
    give_up(waiting.mapped(), freed);
    out.answers.push_back(Answer{std::nullopt, id, waiting.key(), Cancelled{}});
  }
  settle(freed, out);
}

std::optional<Outcome> Machine::refuse_operation(const Caller& caller, const Operation& operation) {
  const auto* transaction = base::get_if<Transaction>(&operation);
  if (auto refused = transaction ? refuse_transaction(*transaction) : std::nullopt)
    return std::move(*refused);
  if (auto refused = refuse_right(caller, operation)) return std::move(*refused);
  if (auto refused = refuse_growth(operation)) return std::move(*refused);
  return std::nullopt;
}

std::optional<Outcome> Machine::execute(const Caller& caller, const Operation& operation, Applied& out) {
  using Result = std::optional<Outcome>;
  return base::visit(
      base::Overload{
          [&](const Acquire& request) { return acquire(caller, request, out); },
          [&](const Release& request) -> Result { return release(caller, request, out); },
          [&](const Renew& request) -> Result { return renew(request); },
          [&](const Cancel& request) -> Result { return cancel(caller, request, out); },
          [&](const SetStatus& request) -> Result { return set_status(caller, request, out); },
          [&](const ClearStatus& request) -> Result { return clear_status(caller, request, out); },
          [&](const Leave& request) -> Result { return leave(caller, request, out); },
          [&](const Downgrade& request) -> Result { return downgrade(caller, request, out); },
          [&](const Break& request) -> Result { return break_hold(caller, request, out); },
          [&](const Once& request) { return once(caller, request, out); },
          [&](const FinishOnce& request) -> Result { return finish_once(caller, request, out); },
          [&](const Transaction& request) -> Result { return transact(caller, request, out); },
      },
      operation);
}

Outcome Machine::cancel(const Caller& caller, const Cancel& request, Applied& out) {
  Session& session = caller.session;
  if (request.acquire >= caller.sequence) return refusal(Code::bad_cancel);
  // What became of it is forgotten: "cancelled" might be false.
  if (request.acquire <= session.acknowledged) return StaleSequence{};
  if (const auto known = session.outcomes.find(request.acquire); known != session.outcomes.end())
    return known->second;
  if (request.acquire <= session.overflowed && !session.waiting.contains(request.acquire))
    return no_room(limits_);
  // Also where the Acquire has not arrived: when it does, it finds that it was cancelled.
  session.outcomes.emplace(request.acquire, Cancelled{});
  if (const auto waiting = session.waiting.extract(request.acquire)) {
    Freed freed;
    give_up(waiting.mapped(), freed);
    out.answers.push_back(Answer{std::nullopt, caller.id, request.acquire, Cancelled{}});
    settle(freed, out);
  }
  return Cancelled{};
}

Reply Machine::retold(const Outcome& outcome) const {
  return base::visit(base::Overload{
                        [&](const OnceOutcome& stored) -> Reply {
                          OnceEnded ended = stored.ended;
                          const RecordState* record = find_record(stored.name);
                          const bool is_there = record != nullptr && record->revision == ended.revision;
                          ended.cut = !is_there || record->cut;
                          if (is_there) ended.output = record->value;
                          return ended;
                        },
                        [](const Deadlock& stored) -> Reply { return shortened(stored); },
                        [](const auto& alternative) -> Reply { return alternative; },
                    },
                    outcome);
}

void Machine::answer_late(SessionId id, Sequence sequence, Outcome outcome, Applied& out) {
  Reply reply = retold(outcome);
  if (auto* refused = base::get_if<Refused>(&outcome)) normalize(*refused, level_);
  const bool stored = sessions_.edit(id).outcomes.emplace(sequence, std::move(outcome)).second;
  CHECK(stored);
  out.answers.push_back(Answer{std::nullopt, id, sequence, std::move(reply)});
}

}  // namespace lock
