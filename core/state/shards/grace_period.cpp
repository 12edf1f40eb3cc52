#include "core/state/shards/grace_period.hpp"

#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"
#include "core/state/auth/authorization.hpp"
#include "core/state/locks/grants.hpp"

namespace lock {
namespace {

bool ends_grace_period(const std::shared_ptr<const GroupMessage>& message) {
  return base::holds_alternative<GracePeriodEnded>(message->what);
}

// A repeated request waits for the message of an earlier one, so that no outbox grows without limit.
void broadcast_end_of_grace_period(Context& ctx) {
  if (ctx.shards.placement() == nullptr) return;
  const GroupId last = ctx.shards.placement()->last;
  for (GroupId to = ctx.shards.placement()->gone.next(); to <= last; to = to.next()) {
    const Outbox& outbox = ctx.shards.edit().outboxes[to];
    if (std::ranges::any_of(outbox.waiting, ends_grace_period)) {
      ctx.sent.push_back({to, outbox.last});
    } else {
      ctx.send(to, GroupMessage{GracePeriodEnded{}});
    }
  }
}

}  // namespace

void end_grace_period(Context& ctx) {
  ctx.head.grace_period.reset();
  for (const auto& [name, unused] : ctx.locks.awaited_names()) ctx.freed.push_back(name);
}

Reply apply(Context& ctx, const EndGracePeriod& request) {
  if (auto refused = authorize_operator(ctx, request.by)) return std::move(*refused);
  if (ctx.shards.group()) return refusal(Code::not_the_first_group);
  // The clock of another group may be behind, so its grace period can outlast this one.
  broadcast_end_of_grace_period(ctx);
  if (!ctx.head.grace_period) return Updated{0};
  const auto left = time_between(ctx.head.stamp, ctx.head.grace_period->until);
  ctx.audit({}, AuditWhat::limits, Token(), {},
            "grace period ended " + base::format_duration(left) + " early");
  // The grants are not the operator's.
  ctx.account = {};
  end_grace_period(ctx);
  grant_freed(ctx);
  return Updated{1};
}

// The period expires with the next millisecond, so the entry of the message grants nothing.
void receive(Context& ctx, const GracePeriodEnded&) {
  if (auto& grace = ctx.head.grace_period) grace->until = ctx.head.stamp + Millis(1);
}

}  // namespace lock
