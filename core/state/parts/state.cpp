#include "core/state/parts/state.hpp"

#include "core/state/types/hasher.hpp"

namespace lock {
namespace {

std::vector<QuotaScope> scopes_of(const State& state) {
  std::vector<QuotaScope> scopes;
  const auto& uncounted = state.head.uncounted_quotas;
  for (const auto& [pattern, quota] : state.access.policy().state().quotas) {
    const auto at = uncounted.find(pattern);
    scopes.push_back({pattern, at == uncounted.end() ? std::nullopt : std::optional(at->second)});
  }
  return scopes;
}

void update_usage(State& state) {
  const auto scopes = std::make_shared<const std::vector<QuotaScope>>(scopes_of(state));
  state.locks.count_usage(scopes);
  state.records.count_usage(scopes);
  state.keys.count_usage(scopes);
  state.jobs.count_usage(scopes);
  state.pools.count_usage(scopes);
}

// Returns the name before which no table has more than `budget` rows to count, or nullopt if none has more in
// all. Charges the budget.
std::optional<std::string> end_of_step(const State& state, const std::string& pattern,
                                       const std::string& from, std::size_t& budget) {
  std::optional<std::string> end;
  std::size_t most = 0;
  const auto limit_by = [&](const auto& rows, std::string_view scope) {
    std::size_t seen = 0;
    for_each_covered(pattern, from, rows, scope, [&](const std::string& name, const auto&) {
      if (seen == budget) {
        end = std::min(name, end.value_or(name));
        return false;
      }
      most = std::max(most, ++seen);
      return true;
    });
  };
  limit_by(state.locks.names(), "");
  limit_by(state.locks.pool_queues(), "");
  limit_by(state.records.rows(), "");
  limit_by(state.keys.rows(), kKeyScope);
  limit_by(state.jobs.rows(), "");
  limit_by(state.pools.rows(), "");
  budget -= most;
  return end;
}

}  // namespace

const ExpiryQueue::Entries::value_type* State::next_expiry(bool of_temporary_sessions_too) const {
  const ExpiryQueue::Entries::value_type* next = nullptr;
  for (const auto* queue : {&sessions.expiries(), &locks.expiries(), &records.expiries(), &keys.expiries(),
                            of_temporary_sessions_too ? &sessions.temporary_expiries() : nullptr}) {
    if (queue == nullptr || queue->entries().empty()) continue;
    const auto& first = *queue->entries().begin();
    if (next == nullptr || first.first < next->first) next = &first;
  }
  return next;
}

// With several groups, the servers route a request by its session's id.
SessionId State::session_of(const Sequenced& request) const {
  if (request.nonce == 0) return request.session;
  return shards.has_other_groups() ? SessionId() : sessions.with_nonce(request.nonce);
}

Usage State::usage(std::size_t quota) const {
  Usage sum = locks.usage().at(quota) + records.usage().at(quota) + keys.usage().at(quota) +
              jobs.usage().at(quota) + pools.usage().at(quota);
  const auto holdings = locks.holdings_usage().at(quota).locks;
  if (head.rules().limits_holders) sum.holders = holdings - std::min(holdings, locks.usage().at(quota).locks);
  return sum;
}

void State::set_policy(Policy policy) {
  const auto &quotas = policy.state().quotas, &earlier = access.policy().state().quotas;
  const bool changes_quotas = quotas != earlier;
  std::erase_if(head.uncounted_quotas, [&](const auto& entry) { return !quotas.contains(entry.first); });
  for (const auto& [pattern, quota] : quotas) {
    if (head.rules().counts_quotas_in_steps && !earlier.contains(pattern))
      head.uncounted_quotas.emplace(pattern, "");
  }
  access.set_policy(std::move(policy));
  if (changes_quotas) count_quotas();
}

Invalid State::restore_policy(Policy policy, UncountedQuotas uncounted) {
  for (const auto& [pattern, from] : uncounted) {
    if (!policy.state().quotas.contains(pattern)) return "a quota that is being counted does not exist";
  }
  access.set_policy(std::move(policy));
  head.uncounted_quotas = std::move(uncounted);
  update_usage(*this);
  return nullptr;
}

void State::count_quotas() {
  auto& uncounted = head.uncounted_quotas;
  for (std::size_t budget = head.limits.tuning.quota_names; budget > 0 && !uncounted.empty();) {
    auto& [pattern, from] = *uncounted.begin();
    if (auto end = end_of_step(*this, pattern, from, budget)) {
      from = std::move(*end);
    } else {
      uncounted.erase(uncounted.begin());
    }
  }
  update_usage(*this);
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
  if (head.rules().digests_access) hasher(base::kLevelSecond, access.policy().state(), head.full_disks);
  keys.digest(hasher);
  shards.digest(hasher);
  jobs.digest(hasher);
  pools.digest(hasher);
  if (!head.uncounted_quotas.empty()) hasher(head.uncounted_quotas);
  if (head.wall_offset != 0) hasher(head.wall_offset);
  return hasher.value();
}

void State::check() const {
  Validator validator(head, shards);
  const auto& grace = head.grace_period;
  CHECK(!grace || (grace->since <= head.stamp && grace->until > head.stamp));
  check_valid(shards.validate());
  const auto scopes = scopes_of(*this);
  for (const UsageCounter* usage :
       {&locks.usage(), &records.usage(), &keys.usage(), &jobs.usage(), &pools.usage()})
    CHECK(usage->scopes() ? *usage->scopes() == scopes : scopes.empty());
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
