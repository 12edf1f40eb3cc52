#include "core/state/parts/state.hpp"

#include "core/state/types/hasher.hpp"

namespace lock {
namespace {

std::vector<std::string> patterns_of(const Policy& policy) {
  std::vector<std::string> patterns;
  for (const auto& [pattern, quota] : policy.state().quotas) patterns.push_back(pattern);
  return patterns;
}

}  // namespace

const ExpiryQueue::Entries::value_type* State::next_expiry() const {
  const ExpiryQueue::Entries::value_type* next = nullptr;
  for (const auto* queue : {&sessions.expiries(), &locks.expiries(), &records.expiries(), &keys.expiries()}) {
    if (queue->entries().empty()) continue;
    const auto& first = *queue->entries().begin();
    if (next == nullptr || first.first < next->first) next = &first;
  }
  return next;
}

Usage State::usage(std::size_t quota) const {
  return locks.usage().at(quota) + records.usage().at(quota) + keys.usage().at(quota) +
         jobs.usage().at(quota) + pools.usage().at(quota);
}

void State::set_policy(Policy policy) {
  if (policy.state().quotas != access.policy().state().quotas) {
    const auto patterns = std::make_shared<const std::vector<std::string>>(patterns_of(policy));
    locks.count_usage(patterns);
    records.count_usage(patterns);
    keys.count_usage(patterns);
    jobs.count_usage(patterns);
    pools.count_usage(patterns);
  }
  access.set_policy(std::move(policy));
}

Invalid State::validate_pool_waiters() const {
  for (const auto& [pool, queue] : locks.pool_queues()) {
    for (const auto& waiter : queue) {
      for (const Wanted& wanted : sessions.request_of(waiter).locks) {
        const PoolMember* member = pools.find(wanted.name);
        if (member == nullptr || member->pool != pool || member->drained)
          return "a request waits for a name that its pool does not offer";
      }
    }
  }
  return nullptr;
}

// The order is frozen. Indexes are left out, since check() shows that they follow from the rows. So is the
// epoch, which the simulator compares separately.
std::uint64_t State::digest() const {
  Hasher hasher(head.level);
  hasher(head.stamp, head.last, head.grace_period, settings_of(head.limits));
  sessions.digest(hasher);
  locks.digest(hasher);
  records.digest(hasher);
  audit.digest(hasher, head.last.audit);
  // Later levels hash the number 2 here as well.
  if (!head.is_first_level()) hasher(base::kLevelSecond, access.policy().state(), head.full_disks);
  keys.digest(hasher);
  shards.digest(hasher);
  jobs.digest(hasher);
  pools.digest(hasher);
  return hasher.value();
}

void State::check() const {
  Validator validator(head, shards);
  const auto& grace = head.grace_period;
  CHECK(!grace || (grace->since <= head.stamp && grace->until > head.stamp));
  check_valid(shards.validate());
  const auto patterns = patterns_of(access.policy());
  for (const UsageCounter* usage :
       {&locks.usage(), &records.usage(), &keys.usage(), &jobs.usage(), &pools.usage()})
    CHECK(usage->patterns() ? *usage->patterns() == patterns : patterns.empty());
  sessions.check(validator);
  locks.check(sessions, validator);
  records.check(locks, validator);
  keys.check(sessions, validator);
  audit.check(validator);
  jobs.check(validator);
  pools.check(validator);
  check_valid(validate_pool_waiters());
}

bool State::shed(std::size_t budget) {
  return sessions.shed(budget) && locks.shed(budget) && records.shed(budget) && keys.shed(budget) &&
         audit.shed(budget) && jobs.shed(budget) && pools.shed(budget);
}

}  // namespace lock
