// Checks quotas. Usage is recounted from the state each time.
#include <algorithm>
#include <array>
#include <cstdlib>

#include "core/base/overload.hpp"
#include "sim/invariants/permissions.hpp"

namespace check {

namespace {

std::uint64_t bytes_of_member(const std::string& name, const std::string& pool, const lock::Labels& labels) {
  std::uint64_t bytes = name.size() + pool.size();
  for (const auto& [key, value] : labels) bytes += key.size() + value.size();
  return bytes;
}

lock::Usage count_under(const std::string& pattern, const lock::Machine& machine) {
  lock::Usage usage;
  for (const auto& [name, lock] : machine.locks()) {
    if (!is_within(name, pattern)) continue;
    ++usage.locks;
    usage.waiters += lock.queue.size();
  }
  for (const auto& [pool, queue] : machine.state().locks.pool_queues()) {
    if (is_within(pool, pattern)) usage.waiters += queue.size();
  }
  for (const auto& [name, record] : machine.records()) {
    if (!is_within(name, pattern)) continue;
    ++usage.records;
    usage.bytes += name.size() + record.value.size();
  }
  for (const auto& [key, state] : machine.keys()) {
    if (!is_within("kv:" + key, pattern)) continue;
    ++usage.records;
    usage.bytes += key.size() + state.value.size();
  }
  for (const auto& [name, member] : machine.pool_members()) {
    if (!is_within(name, pattern)) continue;
    ++usage.records;
    usage.bytes += bytes_of_member(name, member.pool, member.labels);
  }
  for (const auto& [name, job] : machine.jobs()) usage.jobs += is_within(name, pattern) ? 1 : 0;
  return usage;
}

// Returns the net growth of the pool members under the pattern.
lock::Usage added_members(const lock::ChangePool& change, const std::string& pattern,
                          const lock::Machine& machine) {
  lock::Usage more;
  if (change.action != lock::PoolAction::add) return more;
  std::uint64_t former_bytes = 0;
  for (const auto& name : std::set(change.members.begin(), change.members.end())) {
    const auto old = machine.pool_members().find(name);
    const bool is_new = old == machine.pool_members().end();
    if (!is_within(name, pattern) || (!is_new && !change.labels)) continue;
    more.records += is_new ? 1 : 0;
    more.bytes += bytes_of_member(name, change.pool, change.labels.value_or(lock::Labels()));
    if (!is_new) former_bytes += bytes_of_member(name, change.pool, old->second.labels);
  }
  more.bytes -= std::min(more.bytes, former_bytes);
  return more;
}

// Returns the net growth of the keys under the pattern. What a transaction erases makes room for its writes.
lock::Usage added_keys(const lock::Transaction& transaction, const std::string& pattern,
                       const lock::Machine& machine) {
  lock::Usage before, after;
  for (const auto& write : transaction.writes) {
    const auto& key = lock::key_of(write);
    if (!is_within("kv:" + key, pattern)) continue;
    const auto old = machine.keys().find(key);
    const bool exists = old != machine.keys().end();
    std::string value = exists ? std::string(old->second.value.view()) : "";
    before.records += exists ? 1 : 0;
    before.bytes += exists ? key.size() + value.size() : 0;
    if (base::holds_alternative<lock::EraseKey>(write)) continue;
    if (const auto* add = base::get_if<lock::AddToKey>(&write)) {
      const auto sum = static_cast<std::uint64_t>(std::strtoll(value.c_str(), nullptr, 10)) +
                       static_cast<std::uint64_t>(add->by);
      value = std::to_string(static_cast<std::int64_t>(sum));
    } else {
      value = base::get<lock::PutKey>(write).value.view();
    }
    ++after.records;
    after.bytes += key.size() + value.size();
  }
  return {0, 0, after.records - std::min(after.records, before.records),
          after.bytes - std::min(after.bytes, before.bytes)};
}

struct Measure {
  const char* what;
  std::optional<std::uint64_t> lock::Quota::*limit;
  std::uint64_t lock::Usage::*used;
};
constexpr std::array<Measure, 5> kMeasures = {{
    {"locks", &lock::Quota::locks, &lock::Usage::locks},
    {"waiters", &lock::Quota::waiters, &lock::Usage::waiters},
    {"records", &lock::Quota::records, &lock::Usage::records},
    {"record bytes", &lock::Quota::bytes, &lock::Usage::bytes},
    {"jobs", &lock::Quota::records, &lock::Usage::jobs},
}};

// Returns the usage that the operation would add under the pattern if it were granted or queued.
lock::Usage added_usage(const lock::Operation& operation, const std::string& pattern,
                        const lock::Machine& machine) {
  lock::Usage more;
  const auto lock_name = [&](const std::string& name) {
    if (!is_within(name, pattern)) return;
    if (!machine.locks().contains(name)) ++more.locks;
    ++more.waiters;
  };
  const auto write = [&](const std::string& name, std::uint64_t value_bytes) {
    if (!is_within(name, pattern)) return;
    const auto record = machine.records().find(name);
    const bool is_new = record == machine.records().end();
    const std::uint64_t old = is_new ? 0 : name.size() + record->second.value.size();
    if (is_new) ++more.records;
    more.bytes += std::max(old, name.size() + value_bytes) - old;
  };
  base::visit(
      base::Overload{
          [&](const lock::Acquire& o) {
            for (const auto& wanted : o.locks) {
              if (!o.members) lock_name(wanted.name);
              if (o.members && is_within(wanted.name, pattern)) ++more.waiters;
            }
            for (const auto& [name, member] : machine.pool_members()) {
              if (o.members && !o.locks.empty() && member.pool == o.locks.front().name && !member.drained)
                lock_name(name);
            }
            if (o.any > 0) more.locks = std::min<std::uint64_t>(more.locks, o.any);
          },
          [&](const lock::Once& o) {
            lock_name(o.name);
            write(o.name, 0);
          },
          [&](const lock::ChangePool& o) { more = added_members(o, pattern, machine); },
          [&](const lock::SetStatus& o) { write(o.name, o.value.size()); },
          [&](const lock::Transaction& o) { more = added_keys(o, pattern, machine); },
          [](const auto&) {},
      },
      operation);
  return more;
}

}  // namespace

bool Permissions::is_over_quota(const lock::Operation& operation, const lock::Machine& before) const {
  return std::ranges::any_of(rules_->quotas(), [&](const auto& quota) {
    auto used = count_under(quota.first, before);
    if (quota.second.is_cluster_wide && before.shards().has_other_groups()) {
      const auto& elsewhere = before.placement()->usage_elsewhere;
      if (elsewhere.contains(quota.first)) used = used + elsewhere.at(quota.first);
    }
    const auto more = added_usage(operation, quota.first, before);
    return std::ranges::any_of(kMeasures, [&](const Measure& measure) {
      const auto limit = quota.second.*measure.limit;
      return limit && more.*measure.used > 0 && used.*measure.used + more.*measure.used > *limit;
    });
  });
}

// Lowering a quota does not end existing usage.
std::optional<std::string> Permissions::check_usage(bool may_widen_queues, const lock::Machine& before,
                                                    const lock::Machine& after) const {
  for (const auto& [pattern, quota] : rules_->quotas()) {
    // A new quota limits only the names that have been counted so far.
    if (quota == lock::Quota{.requests = quota.requests} ||
        before.state().head.uncounted_quotas.contains(pattern))
      continue;
    const auto was = count_under(pattern, before), is = count_under(pattern, after);
    for (const auto& measure : kMeasures) {
      const auto limit = quota.*measure.limit;
      const bool is_of_queues = measure.used == &lock::Usage::locks || measure.used == &lock::Usage::waiters;
      if (is_of_queues && may_widen_queues) continue;
      if (limit && is.*measure.used > *limit && is.*measure.used > was.*measure.used)
        return "there are " + std::to_string(is.*measure.used) + " " + measure.what + " under " + pattern +
               ", but the quota is " + std::to_string(*limit);
    }
  }
  return std::nullopt;
}

}  // namespace check
