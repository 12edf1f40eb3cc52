#include "core/state/shards/delivery.hpp"

#include <algorithm>

#include "core/state/locks/grants.hpp"
#include "core/state/sessions/ended_sessions.hpp"
#include "core/state/sessions/lifecycle.hpp"
#include "core/state/shards/grace_period.hpp"
#include "core/state/shards/range_import.hpp"
#include "core/state/shards/recorded_moves.hpp"
#include "core/state/shards/retirement.hpp"
#include "core/state/shards/rules_broadcast.hpp"
#include "core/state/shards/transfers.hpp"

namespace lock {

static EndReason reason_of(const auto& message) {
  return message.expired ? EndReason::session_expired : EndReason::session_closed;
}

static void receive(Context& ctx, const SessionEnding& message) {
  if (!message.confirm_to && is_forgotten(ctx, message.session)) return;
  end_and_remember(ctx, message.session, reason_of(message));
  add_used_names(ctx, message.session, message.used);
  grant_freed(ctx);
  if (message.confirm_to) confirm_end(ctx, message.session, *message.confirm_to);
}

static void receive(Context& ctx, const RemoteSessionEnded& message) {
  if (ctx.shards.is_remote(message.session)) forget_end(ctx, message);
  if (ctx.sessions.find(message.session) == nullptr) return;
  if (!ctx.shards.is_remote(message.session) && !ctx.head.rules().expires_remote_sessions) return;
  end_session(ctx, message.session, reason_of(message));
  grant_freed(ctx);
}

// If the session has ended, the sender learns that and informs the other group.
static void receive(Context& ctx, const RemoteSessionMoved& message) {
  if (ctx.shards.placement()->is_gone(message.to)) return;
  if (Session* session = ctx.sessions.edit_if_present(message.session))
    registration_at(*session, message.to).is_inactive = false;
}

Reply apply(Context& ctx, const ReceiveMessages& request) {
  // Without the access rules, a new group would grant the imported names to any client.
  const GroupId self = ctx.shards.group();
  if (self && !ctx.shards.placement()->knows_rules && request.from && request.from != self)
    return MessagesReceived{};
  std::uint64_t number = request.first;
  for (const auto& message : request.messages) {
    auto& received = ctx.shards.edit().received[request.from];
    if (number++ != received + 1) continue;
    ++received;
    // The group has handed everything over, and its remaining messages concern nothing.
    if (ctx.shards.placement()->is_gone(request.from)) continue;
    base::visit([&](const auto& content) { receive(ctx, content); }, message->what);
  }
  // The reply does not wait for the messages that these have caused.
  ctx.sent.clear();
  return MessagesReceived{ctx.shards.placement()->received.at(request.from)};
}

Reply apply(Context& ctx, const AcknowledgeMessages& request) {
  ctx.shards.acknowledge(request.to, request.through);
  return MessagesReceived{request.through};
}

Reply apply(Context& ctx, const RaiseAuditFloor& request) {
  ctx.head.last.audit = std::max(ctx.head.last.audit, request.floor);
  return MapChanged{};
}

Reply apply(Context& ctx, const SetUsageElsewhere& request) {
  if (ctx.shards.has_other_groups()) ctx.shards.edit().usage_elsewhere = request.usage;
  return MapChanged{};
}

}  // namespace lock
