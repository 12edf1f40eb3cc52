#include "core/state/auth/quota_checks.hpp"

#include <algorithm>

namespace lock {
namespace {

// Returns the first refusal of `check(pattern, quota, usage)`.
std::optional<Refused> check_quotas(const State& state, auto check) {
  std::size_t index = 0;
  for (const auto& [pattern, quota] : state.access.policy().state().quotas) {
    Usage used = state.usage(index++);
    if (quota.is_cluster_wide && state.shards.has_other_groups()) {
      const auto& elsewhere = state.shards.placement()->usage_elsewhere;
      if (const auto at = elsewhere.find(pattern); at != elsewhere.end()) used = used + at->second;
    }
    if (auto refused = check(pattern, quota, used)) return refused;
  }
  return std::nullopt;
}

using Verdict = std::optional<Refused>;

}  // namespace

Verdict refuse_locks_over_quota(const State& state, const Waiting& request) {
  return check_quotas(state,
                      [&](const std::string& pattern, const Quota& quota, const Usage& used) -> Verdict {
                        if (!quota.locks) return std::nullopt;
                        std::int64_t growth = std::ranges::count_if(request.locks, [&](const Wanted& wanted) {
                          return covers(pattern, wanted.name) && state.locks.find(wanted.name) == nullptr;
                        });
                        if (request.any > 0) growth = std::min<std::int64_t>(growth, request.any);
                        if (exceeds(used.locks, growth, quota.locks))
                          return refusal(Code::quota_locks, pattern, *quota.locks);
                        return std::nullopt;
                      });
}

Verdict refuse_waiter_over_quota(const State& state, const Waiting& request) {
  return check_quotas(
      state, [&](const std::string& pattern, const Quota& quota, const Usage& used) -> Verdict {
        const auto is_covered = [&](const Wanted& wanted) { return covers(pattern, wanted.name); };
        if (quota.waiters &&
            exceeds(used.waiters, std::ranges::count_if(request.locks, is_covered), quota.waiters))
          return refusal(Code::quota_waiters, pattern, *quota.waiters);
        return std::nullopt;
      });
}

Verdict refuse_record_over_quota(const State& state, const std::string& name, std::size_t value_bytes) {
  return check_quotas(
      state, [&](const std::string& pattern, const Quota& quota, const Usage& used) -> Verdict {
        if (!covers(pattern, name)) return std::nullopt;
        const RecordState* old = state.records.find(name);
        const auto growth = static_cast<std::int64_t>(old == nullptr ? name.size() + value_bytes
                                                                     : value_bytes - old->value.size());
        if (exceeds(used.records, old == nullptr ? 1 : 0, quota.records))
          return refusal(Code::quota_records, pattern, *quota.records);
        if (exceeds(used.bytes, growth, quota.bytes))
          return refusal(Code::quota_record_bytes, pattern, *quota.bytes);
        return std::nullopt;
      });
}

Verdict refuse_keys_over_quota(const State& state, const std::vector<KeyGrowth>& writes) {
  return check_quotas(state,
                      [&](const std::string& pattern, const Quota& quota, const Usage& used) -> Verdict {
                        std::int64_t keys = 0, bytes = 0;
                        for (const KeyGrowth& write : writes) {
                          if (!covers(pattern, scoped(*write.key))) continue;
                          keys += write.keys;
                          bytes += write.bytes;
                        }
                        if (exceeds(used.records, keys, quota.records))
                          return refusal(Code::quota_keys, pattern, *quota.records);
                        if (exceeds(used.bytes, bytes, quota.bytes))
                          return refusal(Code::quota_key_bytes, pattern, *quota.bytes);
                        return std::nullopt;
                      });
}

}  // namespace lock
