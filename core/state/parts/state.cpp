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
  const Usage &of_locks = locks.usage().at(quota), &of_records = records.usage().at(quota),
              &of_keys = keys.usage().at(quota);
  return {of_locks.locks, of_locks.waiters, of_records.records + of_keys.records,
          of_records.bytes + of_keys.bytes};
}

void State::set_policy(Policy policy) {
  if (policy.state().quotas != access.policy().state().quotas) {
    const auto patterns = std::make_shared<const std::vector<std::string>>(patterns_of(policy));
    locks.count_usage(patterns);
    records.count_usage(patterns);
    keys.count_usage(patterns);
  }
  access.set_policy(std::move(policy));
}

// The order is frozen. Indexes are left out, since check() shows that they follow from the rows.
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
  return hasher.value();
}

void State::check() const {
  Validator validator(head, shards);
  const auto& grace = head.grace_period;
  CHECK(!grace || (grace->since <= head.stamp && grace->until > head.stamp));
  check_valid(shards.validate());
  const auto patterns = patterns_of(access.policy());
  for (const UsageCounter* usage : {&locks.usage(), &records.usage(), &keys.usage()})
    CHECK(usage->patterns() ? *usage->patterns() == patterns : patterns.empty());
  sessions.check(validator);
  locks.check(sessions, validator);
  records.check(locks, validator);
  keys.check(sessions, validator);
  audit.check(validator);
}

bool State::shed(std::size_t budget) {
  return sessions.shed(budget) && locks.shed(budget) && records.shed(budget) && keys.shed(budget) &&
         audit.shed(budget);
}

}  // namespace lock
