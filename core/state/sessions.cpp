#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "core/state/machine.hpp"
#include "core/state/types/group_message.hpp"

namespace lock {
namespace {

// To whole characters of UTF-8.
std::string cut_text(std::string text, std::size_t bytes) {
  if (text.size() <= bytes) return text;
  while (bytes > 0 && (static_cast<unsigned char>(text[bytes]) & 0xC0) == 0x80) --bytes;
  text.resize(bytes);
  return text;
}

Expiry expiry_of(SessionId id, const Session& session) {
  return {session.end, Expiry::Kind::session, id.value};
}

// Mostly the highest.
void insert(std::vector<SessionId>& rising, SessionId id) {
  rising.insert(rising.empty() || rising.back() < id ? rising.end() : std::ranges::lower_bound(rising, id),
                id);
}

bool has_entry(const Hold& hold, SessionId session) {
  return std::ranges::any_of(
      hold.entries, [&](const HoldEntry& entry) { return entry.session == session && !entry.detached; });
}

}  // namespace

Reply Machine::open(const OpenSession& asked) {
  OpenSession request = asked;
  constexpr Limits fixed;
  // Who is within the bounds as they are made isn't locked out by one that was moved: not a client that
  // brings its own values, and not the operator who moves it back.
  if (level_ > base::kLevelFirst) {
    if (request.ttl >= fixed.ttl_min) request.ttl = std::max(request.ttl, limits_.ttl_min);
    if (request.who.size() <= fixed.text_bytes)
      request.who = cut_text(std::move(request.who), limits_.text_bytes);
  }
  if (auto refused = refuse_opener(request)) return std::move(*refused);
  auto ancestors = level_ > base::kLevelFirst ? ancestors_for(request) : std::vector<SessionId>();
  if (auto refused = refuse_session(request, ancestors.size())) return std::move(*refused);
  last_.session = last_.session.next();
  Session session;
  session.ttl = request.ttl;
  session.who = base::Bytes(request.who);
  session.owner = owner_for(last_.session, request.parent);
  session.ancestors = std::move(ancestors);
  session.by = account_;
  if (level_ > base::kLevelFirst) {
    session.shown = std::move(request.shown);
    // A token that was not given out yet may become another account's.
    if (!placement_) std::erase_if(session.shown, [&](Token token) { return token > last_.token; });
    std::ranges::sort(session.shown);
    session.shown.erase(std::unique(session.shown.begin(), session.shown.end()), session.shown.end());
  }
  session.end = stamp_ + request.ttl;
  join_families(last_.session, session);
  expiries_.add(expiry_of(last_.session, session));
  const Lease lease{stamp_, session.end};
  sessions_.try_emplace(last_.session, std::move(session));
  return SessionOpened{last_.session, lease};
}

std::optional<Refused> Machine::refuse_session(const OpenSession& request, std::size_t ancestors) const {
  if (request.ttl < limits_.ttl_min || request.ttl > limits_.ttl_max) {
    return refusal(Code::bad_session_ttl, limits_.ttl_min, limits_.ttl_max);
  }
  if (request.who.size() > limits_.text_bytes) {
    return refusal(Code::description_too_long, limits_.text_bytes);
  }
  if (sessions_.size() >= limits_.sessions) {
    return refusal(Code::too_many_sessions, limits_.sessions);
  }
  if (ancestors > kAncestorsMax || request.shown.size() > kAncestorsMax) {
    return refusal(Code::too_many_ancestors, kAncestorsMax);
  }
  return std::nullopt;
}

SessionId Machine::owner_for(SessionId id, SessionId parent) const {
  const auto at = sessions_.find(parent);
  return level_ > base::kLevelFirst || at == sessions_.end() ? id : at->second.owner;
}

// Numbers that were never given out are nobody's. One that ended in the middle takes nothing from those above
// it.
std::vector<SessionId> Machine::ancestors_for(const OpenSession& request) const {
  auto above = request.ancestors;
  if (request.parent) above.push_back(request.parent);
  std::ranges::sort(above);
  above.erase(std::unique(above.begin(), above.end()), above.end());
  // Who runs under one runs under all that this one runs under, whatever the request has left out.
  for (const SessionId told : std::vector(above)) {
    const auto at = sessions_.find(told);
    if (at == sessions_.end()) continue;
    const Session& its = at->second;
    above.insert(above.end(), its.ancestors.begin(), its.ancestors.end());
    above.push_back(its.owner);
  }
  std::erase_if(above, [&](SessionId id) { return !id || !was_given_out(id); });
  std::ranges::sort(above);
  above.erase(std::unique(above.begin(), above.end()), above.end());
  return above;
}

void Machine::part_families() {
  std::vector<SessionId> acting;
  for (const auto& [owner, family] : families_)
    acting.insert(acting.end(), family.sessions.begin(), family.sessions.end());
  for (const SessionId id : acting) {
    Session& session = sessions_.edit(id);
    session.ancestors = {std::exchange(session.owner, id)};
    for (const auto& [sequence, waiting] : session.waiting) {
      leave_line(waiting);
      join_line(id, sequence, id, waiting);
    }
  }
}

void Machine::join_families(SessionId id, const Session& session) {
  const auto join = [&](SessionId above) {
    auto family = families_.try_emplace(above).first;
    insert(families_.edit(family).sessions, id);
  };
  if (session.owner != id) join(session.owner);
  for (const SessionId above : session.ancestors) join(above);
  for (const Token token : session.shown) {
    auto at = showing_.try_emplace(token).first;
    insert(showing_.edit(at), id);
  }
}

void Machine::leave_families(SessionId id, const Session& session) {
  const auto leave = [&](SessionId above) {
    auto at = families_.find(above);
    CHECK(at != families_.end());
    Family& family = families_.edit(at);
    const auto member = std::lower_bound(family.sessions.begin(), family.sessions.end(), id);
    CHECK(member != family.sessions.end() && *member == id);
    family.sessions.erase(member);
    if (family.sessions.empty() && family.holds == 0) families_.erase(at);
  };
  if (session.owner != id) leave(session.owner);
  for (const SessionId above : session.ancestors) leave(above);
  for (const Token token : session.shown) {
    auto at = showing_.find(token);
    CHECK(at != showing_.end());
    auto& showing = showing_.edit(at);
    std::erase(showing, id);
    if (showing.empty()) showing_.erase(at);
  }
}

void Machine::count_in_family(const Hold& hold, bool comes) {
  if (hold.acquirer == hold.owner) return;
  auto at = comes ? families_.try_emplace(hold.owner).first : families_.find(hold.owner);
  CHECK(at != families_.end());
  Family& family = families_.edit(at);
  family.holds += comes ? 1 : std::uint64_t(0) - 1;
  if (family.sessions.empty() && family.holds == 0) families_.erase(at);
}

Reply Machine::keep_alive(const KeepAlive& request, Applied& out) {
  auto at = sessions_.find(request.session);
  if (at == sessions_.end()) return SessionExpired{};
  Session& session = sessions_.edit(at);
  if (!is_let_in(at->first, session, request.by)) return SessionExpired{};
  acknowledge(at->first, session, request.acknowledged, out);
  // The stamp never falls and the ttl is the session's own, so this can't shorten the lease.
  const LogTime end = stamp_ + session.ttl;
  CHECK(end >= session.end);
  if (!is_remote(at->first)) expiries_.move(expiry_of(at->first, session), end);
  session.end = end;
  KeptAlive kept{Lease{stamp_, end}};
  if (!session.registrations.empty()) kept.acknowledged = session.acknowledged;
  for (const SessionRegistration& visit : session.registrations) {
    if (visit.is_inactive) continue;
    kept.visited.push_back(visit.to);
    // What it holds may be on its way there, and is to be found when that group is asked.
    const auto outbox = placement_->outboxes.find(visit.to);
    if (outbox != placement_->outboxes.end() && !outbox->second.waiting.empty())
      posted_.push_back({visit.to, outbox->second.last});
  }
  for (const TakenEntry& entry : session.taken) {
    // Entries of one hold stand together.
    if (!kept.taken.empty() && kept.taken.back().token == entry.token) continue;
    kept.taken.push_back(Taken{entry.token, entry.why});
  }
  return kept;
}

Reply Machine::close(const CloseSession& request, Applied& out) {
  if (is_remote(request.session)) return Elsewhere{placement_->home(request.session)};
  auto at = sessions_.find(request.session);
  if (at == sessions_.end() || !is_let_in(at->first, sessions_.edit(at), request.by)) return SessionExpired{};
  expiries_.remove(expiry_of(at->first, at->second));
  Freed freed;
  end_session(at, EndReason::session_closed, freed, out);
  settle(freed, out);
  return SessionClosed{};
}

// Its waiters leave before its holds end, and no name is granted anew before every session of the moment has
// ended: nothing is ever granted to a session that is over.
void Machine::end_session(Sessions::const_iterator at, EndReason reason, Freed& freed, Applied& out) {
  const SessionId id = at->first;
  const Session session = std::move(sessions_.edit(at));
  sessions_.erase(at);
  leave_families(id, session);
  for (const SessionRegistration& visit : session.registrations) {
    post(visit.to, GroupMessage{RemoteSessionEnded{id, reason == EndReason::session_expired}});
    // It has nothing there that anybody waits for.
    if (visit.is_inactive) posted_.pop_back();
  }
  out.events.push_back(SessionEnded{id, reason == EndReason::session_expired});
  for (const auto& [sequence, waiting] : session.waiting) {
    give_up(waiting, freed);
    out.answers.push_back(Answer{std::nullopt, id, sequence, SessionExpired{}});
  }
  drop_keys_of(id, session.who, out);
  if (reason == EndReason::session_closed) {
    for (const TakenEntry& entry : session.taken) let_go(entry.token, id, entry.acquire, freed);
  }
  for (const auto& [acquire, token] : session.entries) {
    auto held = holds_.find(token);
    CHECK(held != holds_.end());
    Hold& hold = holds_.edit(held);
    const auto left = std::erase_if(hold.entries, [&, gone = acquire](const HoldEntry& entry) {
      return entry.session == id && entry.acquire == gone && !entry.detached;
    });
    if (hold.entries.empty()) {
      end_hold(token, Ending{reason, id, {}, {}}, freed, out);
    } else if (left > 0 && !has_entry(hold, id)) {
      go_on(token, hold, reason == EndReason::session_closed, freed, out);
    }
  }
}

}  // namespace lock
