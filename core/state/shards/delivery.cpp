#include "core/state/shards/delivery.hpp"

#include "core/state/locks/grants.hpp"
#include "core/state/sessions/lifecycle.hpp"
#include "core/state/shards/range_import.hpp"
#include "core/state/shards/rules_broadcast.hpp"

namespace lock {

static void receive(Context& ctx, const RemoteSessionEnded& message) {
  if (ctx.sessions.find(message.session) == nullptr || !ctx.shards.is_remote(message.session)) return;
  end_session(ctx, message.session, message.expired ? EndReason::session_expired : EndReason::session_closed);
  grant_freed(ctx);
}

// If the session has ended, the sender learns that and informs the other group.
static void receive(Context& ctx, const RemoteSessionMoved& message) {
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

}  // namespace lock
