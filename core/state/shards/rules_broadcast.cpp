#include "core/state/shards/rules_broadcast.hpp"

#include <utility>

#include "core/state/locks/queueing.hpp"

namespace lock {

std::shared_ptr<const GroupMessage> rules_message(const State& state) {
  return std::make_shared<const GroupMessage>(
      GroupMessage{RulesChanged{state.head.stamp, settings_of(state.head.limits),
                                state.access.policy().state(), state.shards.placement()->last}});
}

void broadcast_rules(Context& ctx) {
  if (ctx.shards.placement() == nullptr || ctx.shards.group()) return;
  const auto rules = rules_message(ctx.state);
  const GroupId last = ctx.shards.placement()->last;
  for (GroupId to = ctx.shards.placement()->gone.next(); to <= last; to = to.next()) ctx.send(to, rules);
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
    if (!key.ends || ctx.head.level < base::kLevelThird || known == known_keys.end() ||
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
