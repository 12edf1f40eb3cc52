#include "core/state/sessions/ended_sessions.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace lock {
namespace {

template <class Id>
void add_sorted(std::vector<Id>& ids, Id id) {
  const auto at = std::ranges::lower_bound(ids, id);
  if (at == ids.end() || *at != id) ids.insert(at, id);
}

// Only the cost depends on the period: what arrives later is kept until RemoteSessionEnded follows it.
void note_forgotten(Context& ctx, SessionId id) {
  constexpr Millis kForgottenPeriod{10'000};
  ForgottenSessions& forgotten = ctx.shards.edit().forgotten;
  if (ctx.head.stamp >= forgotten.newer_since + kForgottenPeriod)
    forgotten = {{}, std::move(forgotten.newer), ctx.head.stamp};
  add_sorted(forgotten.newer, id);
}

EndedSession* find_ended(Context& ctx, SessionId id) {
  return ctx.shards.has_ended(id) ? &ctx.shards.edit().ended_sessions.at(id) : nullptr;
}

void finish_if_confirmed(Context& ctx, SessionId id, const EndedSession& ended) {
  if (!ended.unconfirmed.empty()) return;
  if (!ended.asked_by) return forget_end(ctx, {id, !ended.was_closed});
  ctx.send(*ended.asked_by, GroupMessage{SessionEndConfirmed{id, ctx.shards.group()}});
}

void request_confirmations(Context& ctx, SessionId id, EndedSession& ended) {
  for (const GroupId group : ended.unconfirmed)
    ctx.send(group, GroupMessage{SessionEnding{id, !ended.was_closed, no_names(), ctx.shards.group()}});
  finish_if_confirmed(ctx, id, ended);
}

}  // namespace

void announce_end(Context& ctx, SessionId id, const Session& session, EndReason reason) {
  const Registrations& registrations = session.registrations;
  const bool asks_for_confirmations = ctx.head.rules().confirms_session_ends && !ctx.shards.is_remote(id) &&
                                      !std::ranges::all_of(registrations, &SessionRegistration::is_inactive);
  if (asks_for_confirmations) remember_end(ctx, id, registrations, reason);
  add_used_names(ctx, id, session.used);
  const auto first = std::ssize(ctx.sent);
  if (asks_for_confirmations) {
    request_confirmations(ctx, id, ctx.shards.edit().ended_sessions.at(id));
  } else {
    for (const SessionRegistration& registration : registrations)
      ctx.send(registration.to, GroupMessage{RemoteSessionEnded{id, reason == EndReason::session_expired}});
  }
  const auto is_inactive_there = [&](const SentMessage& message) {
    return std::ranges::lower_bound(registrations, message.to, {}, &SessionRegistration::to)->is_inactive;
  };
  ctx.sent.erase(std::remove_if(ctx.sent.begin() + first, ctx.sent.end(), is_inactive_there), ctx.sent.end());
}

void remember_end(Context& ctx, SessionId id, const Registrations& registrations, EndReason reason) {
  const bool awaits_confirmations = ctx.head.rules().confirms_session_ends;
  const auto [at, is_new] = ctx.shards.edit().ended_sessions.try_emplace(id);
  EndedSession& ended = at->second;
  if (is_new && awaits_confirmations)
    ended = {.groups = {}, .used = no_names(), .was_closed = reason == EndReason::session_closed};
  for (const SessionRegistration& registration : registrations) {
    add_sorted(ended.groups, registration.to);
    if (awaits_confirmations && !registration.is_inactive) add_sorted(ended.unconfirmed, registration.to);
  }
}

void add_used_names(Context& ctx, SessionId id, const UsedNames& names) {
  EndedSession* ended = find_ended(ctx, id);
  if (ended == nullptr || ended->used.includes(names)) return;
  ended->used.add(names, ctx.head.level);
  ended->informed.clear();
}

void confirm_end(Context& ctx, SessionId id, GroupId asked_by) {
  // This group may have handed an active copy to the first one. That group needs no confirmation: it forgets
  // the session when the owning group is removed.
  if (ctx.shards.is_retired()) return;
  EndedSession* ended = ctx.shards.is_remote(id) ? find_ended(ctx, id) : nullptr;
  if (ended == nullptr || ended->asked_by)
    return ctx.send(asked_by, GroupMessage{SessionEndConfirmed{id, ctx.shards.group()}});
  ended->asked_by = asked_by;
  request_confirmations(ctx, id, *ended);
}

void receive(Context& ctx, const SessionEndConfirmed& message) {
  EndedSession* ended = find_ended(ctx, message.session);
  if (ended != nullptr && std::erase(ended->unconfirmed, message.by) > 0)
    finish_if_confirmed(ctx, message.session, *ended);
}

void forget_end(Context& ctx, const RemoteSessionEnded& message) {
  if (ctx.head.rules().confirms_session_ends && ctx.shards.is_remote(message.session))
    note_forgotten(ctx, message.session);
  if (!ctx.shards.has_ended(message.session)) return;
  const auto ended = ctx.shards.edit().ended_sessions.extract(message.session);
  for (const GroupId group : ended.mapped().groups) ctx.send(group, GroupMessage{message});
}

bool is_forgotten(const Context& ctx, SessionId id) {
  const ForgottenSessions& forgotten = ctx.shards.placement()->forgotten;
  return std::ranges::binary_search(forgotten.newer, id) || std::ranges::binary_search(forgotten.older, id);
}

bool report_ends(Context& ctx, const Selection& selection, GroupId to) {
  if (!ctx.head.rules().confirms_session_ends) return true;
  std::size_t left = ctx.head.limits.tuning.move_sessions;
  for (auto& [id, ended] : ctx.shards.edit().ended_sessions) {
    if (std::ranges::binary_search(ended.informed, to) || !may_have_used(ended.used, selection)) continue;
    if (left-- == 0) return false;
    add_sorted(ended.informed, to);
    add_sorted(ended.groups, to);
    ctx.send(to, GroupMessage{SessionEnding{id, !ended.was_closed, ended.used}});
  }
  return true;
}

}  // namespace lock
