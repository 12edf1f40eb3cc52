#include "core/state/sessions/lifecycle.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/api/privileges.hpp"
#include "core/state/auth/authorization.hpp"
#include "core/state/data/key_writes.hpp"
#include "core/state/locks/grants.hpp"
#include "core/state/locks/hold_endings.hpp"
#include "core/state/sessions/ended_sessions.hpp"

namespace lock {
namespace {

// Cuts at a boundary between UTF-8 characters.
std::string_view truncated(std::string_view text, std::size_t bytes) {
  if (text.size() <= bytes) return text;
  while (bytes > 0 && (static_cast<unsigned char>(text[bytes]) & 0xC0) == 0x80) --bytes;
  return text.substr(0, bytes);
}

void sort_unique(auto& items) {
  std::ranges::sort(items);
  items.erase(std::unique(items.begin(), items.end()), items.end());
}

// A session also runs under every ancestor of the sessions that its request names, even if those in between
// have ended. Ids that were never issued are dropped.
std::vector<SessionId> ancestors_for(const Context& ctx, const OpenSession& request) {
  auto all = request.ancestors;
  all.push_back(request.parent);
  sort_unique(all);
  for (const SessionId id : std::vector(all)) {
    const Session* named = ctx.sessions.find(id);
    if (named == nullptr) continue;
    all.insert(all.end(), named->ancestors.begin(), named->ancestors.end());
    all.push_back(named->owner);
  }
  std::erase_if(all,
                [&](SessionId id) { return !id || !ctx.shards.may_have_issued(id, ctx.head.last.session); });
  sort_unique(all);
  return all;
}

// Returns the session as the request describes it; the limits have not been checked.
Session describe_session(const Context& ctx, SessionId id, const OpenSession& request) {
  Session session;
  session.ttl = request.ttl;
  session.who = base::Bytes(request.who);
  session.owner = id;
  session.by = ctx.account;
  if (!ctx.head.rules().nests_by_entries) {
    if (const Session* parent = ctx.sessions.find(request.parent)) session.owner = parent->owner;
    return session;
  }
  // A request within the default limits is adjusted to changed ones. Otherwise a change could lock out every
  // client, including the operator who wants to undo it.
  constexpr Limits defaults;
  if (request.ttl >= defaults.ttl_min) session.ttl = std::max(request.ttl, ctx.head.limits.ttl_min);
  if (request.who.size() <= defaults.text_bytes && request.who.size() > ctx.head.limits.text_bytes)
    session.who = base::Bytes(truncated(request.who, ctx.head.limits.text_bytes));
  session.used.is_known = ctx.head.rules().tracks_used_names && ctx.shards.has_other_groups();
  session.ancestors = ancestors_for(ctx, request);
  session.shown = request.shown;
  // A token that has not been issued yet may become another account's.
  if (ctx.head.rules().forgets_removed_groups ? !ctx.shards.has_other_groups()
                                              : ctx.shards.placement() == nullptr)
    std::erase_if(session.shown, [&](Token token) { return token > ctx.head.last.token; });
  sort_unique(session.shown);
  return session;
}

std::optional<Refused> refuse_over_limit(const Context& ctx, const OpenSession& request) {
  const std::size_t limit = ctx.head.limits.sessions;
  Share share{limit, ctx.sessions.rows().size(), ctx.sessions.count_of(ctx.account.view())};
  if (!ctx.head.rules().shares_sessions)
    return share.has_room(false) ? std::nullopt : std::optional(refusal(Code::too_many_sessions, limit));
  const std::size_t spare = share.spare();
  // An account that cannot change anything needs sessions only to release what it acquired earlier.
  if (share.own >= spare && !Privileges(ctx.policy(), std::string(ctx.account.view())).may_change_anything())
    return refusal(Code::session_share_used, share.own, limit);
  if (request.is_for_release) share.total -= std::min(share.total, spare);
  const std::size_t open = ctx.sessions.rows().size();
  const bool fits_snapshot = open < limit || open < widest_limits(ctx.head.limits).sessions;
  if (share.has_room(!ctx.policy().is_open()) && fits_snapshot) return std::nullopt;
  return open >= limit ? refusal(Code::too_many_sessions, limit)
                       : refusal(Code::session_share_used, share.own, limit);
}

// Returns true if every session after `after` is still open. Once that is false, it stays so. A late copy of
// an OpenSession therefore cannot give its nonce to a second session, in which its request would be applied
// again.
bool are_all_open_after(const Context& ctx, SessionId after) {
  constexpr std::uint64_t kLaterSessionsMax = 64;
  const SessionId last = ctx.head.last.session;
  if (after > last || last.value - after.value > kLaterSessionsMax) return false;
  while (after < last && ctx.sessions.find(after.next()) != nullptr) after = after.next();
  return after == last;
}

// From level 4, the removal of a group does not visit the sessions that were registered there.
void drop_removed_groups(const Context& ctx, Session& session) {
  std::erase_if(session.registrations, [&](const SessionRegistration& registration) {
    return ctx.head.rules().retires_in_batches && ctx.shards.placement() != nullptr &&
           ctx.shards.placement()->is_gone(registration.to);
  });
}

void add_names_of_hold(Context& ctx, SessionId id, const Hold& hold) {
  for (const Wanted& lock : hold.locks) add_used_names(ctx, id, {true, only(lock.name)});
}

void report_expiry(Context& ctx, SessionId id) {
  ctx.send(ctx.shards.placement()->owning_group(id), GroupMessage{RemoteSessionEnded{id, true}});
}

}  // namespace

Reply apply(Context& ctx, const OpenSession& request) {
  if (auto refused = authorize(ctx, request)) return std::move(*refused);
  const SessionId earlier = ctx.sessions.with_nonce(request.nonce);
  // This is no renewal, because that would have to reach the groups to which the session's holds have moved.
  if (const Session* found = ctx.sessions.find(earlier); found != nullptr && ctx.may_use(found->by))
    return SessionOpened{earlier, {ctx.head.stamp, found->end}, true, found->is_temporary};
  const Limits& limits = ctx.head.limits;
  const SessionId id = ctx.head.last.session.next();
  Session session = describe_session(ctx, id, request);
  if (session.ttl < limits.ttl_min || session.ttl > limits.ttl_max)
    return refusal(Code::bad_session_ttl, limits.ttl_min, limits.ttl_max);
  if (session.who.size() > limits.text_bytes) return refusal(Code::description_too_long, limits.text_bytes);
  if (auto refused = refuse_over_limit(ctx, request)) return std::move(*refused);
  if (session.ancestors.size() > limits.tuning.ancestors || request.shown.size() > limits.tuning.ancestors)
    return refusal(Code::too_many_ancestors, limits.tuning.ancestors);
  if (!ctx.shards.has_other_groups()) {
    if (request.nonce != 0 && !earlier && are_all_open_after(ctx, request.after))
      session.nonce = request.nonce;
    // Abandoned sessions must not take the places of others.
    constexpr std::size_t kTemporaryShare = 10;
    session.is_temporary = request.is_temporary && ctx.head.rules().has_temporary_sessions &&
                           ctx.sessions.rows().size() < limits.sessions / kTemporaryShare;
  }
  ctx.head.last.session = id;
  session.end = ctx.head.stamp + session.ttl;
  const SessionOpened opened{id, {ctx.head.stamp, session.end}, session.nonce != 0, session.is_temporary};
  ctx.sessions.add(id, std::move(session), true);
  return opened;
}

static std::optional<Refused> record_fingerprint(const Context& ctx, Session& session,
                                                 const Fingerprint& announced) {
  // Each group limits its own replies, so a session with several groups can have more requests.
  constexpr std::size_t kFingerprintsPerReply = 4;
  auto& fingerprints = session.fingerprints;
  if (const auto first = fingerprints.find(announced.sequence); first != fingerprints.end())
    return first->second == announced.hash ? std::nullopt
                                           : std::optional(refusal(Code::idempotency_key_reused));
  const auto replies_max = ctx.head.limits.replies_per_session;
  if (fingerprints.size() >= kFingerprintsPerReply * replies_max)
    return refusal(Code::too_many_replies, replies_max);
  fingerprints.emplace(announced.sequence, announced.hash);
  return std::nullopt;
}

Reply apply(Context& ctx, const KeepAlive& request) {
  // The owning group ignores the first report if it still runs level 2.
  if (ctx.shards.has_ended(request.session) && ctx.shards.is_remote(request.session))
    report_expiry(ctx, request.session);
  Session* session = ctx.sessions.edit_if_present(request.session);
  if (session == nullptr || !authenticate(ctx, request.session, *session, request.by))
    return SessionExpired{};
  if (request.announced && ctx.head.rules().keeps_fingerprints && !ctx.shards.is_remote(request.session)) {
    if (auto refused = record_fingerprint(ctx, *session, *request.announced)) return std::move(*refused);
  }
  acknowledge(ctx, request.session, *session, request.acknowledged);
  // The stamp never decreases and the time to live is fixed, so this cannot shorten the lease.
  const LogTime end = ctx.head.stamp + session->ttl;
  CHECK(end >= session->end);
  ctx.sessions.set_end(request.session, *session, end);
  KeptAlive kept{Lease{ctx.head.stamp, end}};
  drop_removed_groups(ctx, *session);
  if (!session->registrations.empty()) kept.acknowledged = session->acknowledged;
  if (const auto& shift = session->client_clock) (*shift)(kept.lease.stamp, kept.lease.end);
  kept.is_adopted = session->client_clock.has_value();
  // The continued clock stood still during the takeover, but that of the holds did not. This entry tells the
  // client not to recompute the end of a hold from the new stamp.
  if (kept.is_adopted) kept.visited.emplace_back(0);
  for (const SessionRegistration& registration : session->registrations) {
    if (registration.is_inactive) continue;
    kept.visited.push_back(registration.to);
    // The session's holds may be in transit, and the renewal in that group must find them.
    if (const auto message = ctx.shards.in_transit(registration.to)) ctx.sent.push_back(*message);
  }
  for (const TakenEntry& entry : session->taken) {
    // The entries of one hold are adjacent.
    if (kept.taken.empty() || kept.taken.back().token != entry.token)
      kept.taken.push_back({entry.token, entry.why});
  }
  return kept;
}

Reply apply(Context& ctx, const CloseSession& request) {
  if (ctx.shards.is_remote(request.session))
    return Elsewhere{ctx.shards.placement()->owning_group(request.session)};
  Session* session = ctx.sessions.edit_if_present(request.session);
  if (session == nullptr || !authenticate(ctx, request.session, *session, request.by))
    return SessionExpired{};
  const Sequence confirmed = end_session(ctx, request.session, EndReason::session_closed);
  grant_freed(ctx);
  return SessionClosed{confirmed};
}

Sequence end_session(Context& ctx, SessionId id, EndReason reason) {
  Session session = ctx.sessions.take(id);
  drop_removed_groups(ctx, session);
  const bool has_expired = reason == EndReason::session_expired;
  announce_end(ctx, id, session, reason);
  ctx.out.events.push_back(SessionEnded{id, has_expired});
  // The end of the entry converts replies to the client's clock only for sessions that still exist.
  if (session.client_clock && !ctx.shards.group()) {
    for (Answer& answer : ctx.out.answers) {
      if (answer.session == id) shift_times(answer.reply, *session.client_clock);
    }
  }
  for (const auto& [sequence, request] : session.waiting) {
    withdraw(ctx, request);
    ctx.out.answers.push_back({std::nullopt, id, sequence, SessionExpired{}});
  }
  // The end also travels with what it has freed, so that no group has both that and the living session.
  const bool is_remembered = has_expired && ctx.shards.has_ended(id);
  while (const auto key = ctx.keys.first_bound_to(id)) {
    if (is_remembered) add_used_names(ctx, id, {true, only(scoped(*key))});
    remove_key(ctx, *key, KeyErased::Reason::session_ended, id, session.who);
  }
  if (!has_expired) {
    for (const TakenEntry& entry : session.taken) confirm_release(ctx, entry.token, id, entry.acquire);
  }
  const auto is_attached = [&](const HoldEntry& entry) {
    return entry.session == id && (!entry.detached || (entry.is_provisional && has_expired));
  };
  Sequence confirmed;
  std::set<Token> indexed;
  for (const auto& [acquire, token] : session.entries) {
    if (!has_expired && confirm_grant(ctx, token, id, acquire)) confirmed = acquire;
    if (is_remembered) add_names_of_hold(ctx, id, ctx.locks.holds().at(token));
    const auto removed = ctx.locks.remove_entries(
        token, ctx.sessions,
        [&, own = acquire](const HoldEntry& entry) { return is_attached(entry) && entry.acquire == own; });
    if (removed.empty() && owning_group_of(id) != ctx.shards.group() && indexed.insert(token).second)
      ctx.locks.index_unlisted_entries(token, ctx.shards.group(), ctx.sessions);
    const auto& remaining = ctx.locks.holds().at(token).entries;
    if (remaining.empty()) {
      const RunEnd unstarted{.reason = StopReason::skipped};
      const bool is_unstarted = has_expired && is_late_run(ctx.head, session, ctx.locks.holds().at(token));
      end_hold(ctx, token, {.reason = reason, .session = id, .run = is_unstarted ? unstarted : RunEnd()});
    } else if (!removed.empty() && std::ranges::none_of(remaining, is_attached)) {
      continue_hold(ctx, token, !has_expired);
    }
  }
  return confirmed;
}

void end_and_remember(Context& ctx, SessionId id, EndReason reason) {
  Session* session = ctx.sessions.edit_if_present(id);
  if (ctx.shards.is_remote(id))
    remember_end(ctx, id, session != nullptr ? std::exchange(session->registrations, {}) : Registrations(),
                 reason);
  if (session != nullptr) end_session(ctx, id, reason);
}

// The client cannot rely on the session any more, because each renewal that it knows of was applied here. The
// group remembers the session until its owning group has ended it, so that no import revives it: a later
// renewal would then succeed although the holds are gone.
void expire_session(Context& ctx, SessionId id) {
  if (ctx.shards.is_remote(id)) report_expiry(ctx, id);
  end_and_remember(ctx, id, EndReason::session_expired);
}

void acknowledge(Context& ctx, SessionId id, Session& session, Sequence mark) {
  if (mark <= session.acknowledged) return;
  session.acknowledged = mark;
  while (!session.outcomes.empty() && session.outcomes.begin()->first <= mark) {
    ctx.spare_reply = session.outcomes.extract(session.outcomes.begin());
    ctx.sessions.count_reply(session, ctx.spare_reply.mapped(), -1);
  }
  if (!session.about.empty()) session.about.erase(session.about.begin(), session.about.upper_bound(mark));
  while (!session.waiting.empty() && session.waiting.begin()->first <= mark) {
    const auto request = session.waiting.extract(session.waiting.begin());
    withdraw(ctx, request.mapped());
    ctx.out.answers.push_back({std::nullopt, id, request.key(), Cancelled{}});
  }
  grant_freed(ctx);
}

}  // namespace lock
