#include "core/state/shards/rules_broadcast.hpp"

#include <algorithm>
#include <utility>

#include "core/state/locks/queueing.hpp"

namespace lock {

std::shared_ptr<const GroupMessage> rules_message(const State& state) {
  return std::make_shared<const GroupMessage>(
      GroupMessage{RulesChanged{state.head.stamp, settings_of(state.head.limits),
                                state.access.policy().state(), state.shards.placement()->last}});
}

// Only the newest rules matter. A second RulesChanged is not sent before the first is acknowledged
// (node/writes/shard_outbox.hpp), so it can be replaced.
static bool replace_unsent_rules(Context& ctx, GroupId to, const std::shared_ptr<const GroupMessage>& rules) {
  Outbox& outbox = ctx.shards.edit().outboxes[to];
  auto& waiting = outbox.waiting;
  const auto newest = std::find_if(waiting.rbegin(), waiting.rend(), carries_rules);
  if (newest == waiting.rend() || std::none_of(std::next(newest), waiting.rend(), carries_rules))
    return false;
  *newest = rules;
  ctx.sent.push_back({to, outbox.last - static_cast<std::uint64_t>(newest - waiting.rbegin())});
  ctx.out.written_to.push_back(to);
  return true;
}

void broadcast_rules(Context& ctx, bool may_replace) {
  if (ctx.shards.placement() == nullptr || ctx.shards.group()) return;
  const auto rules = rules_message(ctx.state);
  const GroupId last = ctx.shards.placement()->last;
  for (GroupId to = ctx.shards.placement()->gone.next(); to <= last; to = to.next()) {
    if (!may_replace || !ctx.head.rules().spreads_access_changes || !replace_unsent_rules(ctx, to, rules))
      ctx.send(to, rules);
  }
}

void receive(Context& ctx, const RulesChanged& message) {
  Placement& placement = ctx.shards.edit();
  placement.last = message.last;
  placement.knows_rules = true;
  for (const Setting& setting : message.settings) CHECK(apply_setting(ctx.head.limits, setting).ok());
  const LogTime now = ctx.head.stamp;
  const auto& known_keys = ctx.policy().state().keys;
  Policy::State state = message.policy;
  for (auto& [digest, key] : state.keys) {
    ClockShift{message.stamp, now}(key.made, key.ends);
    const auto known = known_keys.find(digest);
    if (!key.ends || !ctx.head.rules().spreads_access_changes || known == known_keys.end() ||
        known->second.number != key.number)
      continue;
    // The first group's clock may be the slower one, so the expiry of a key only moves earlier.
    if (known->second.ends <= key.ends) key = known->second;
    if (key.ends <= now && known->second.ends > now) ctx.out.changed_rights = true;
  }
  Policy policy(std::move(state));
  const bool changes_rights = policy.has_other_rights_than(ctx.policy());
  ctx.state.set_policy(std::move(policy));
  if (!changes_rights) return;
  ctx.out.changed_rights = true;
  refuse_forbidden_waiters(ctx);
}

}  // namespace lock
