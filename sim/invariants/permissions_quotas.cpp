// Checks quotas. Usage is recounted from the state each time.
#include <algorithm>
#include <array>

#include "core/base/overload.hpp"
#include "sim/invariants/permissions.hpp"

namespace check {

namespace {

lock::Usage count_under(const std::string& pattern, const lock::Machine& machine) {
  lock::Usage usage;
  for (const auto& [name, lock] : machine.locks()) {
    if (!is_within(name, pattern)) continue;
    ++usage.locks;
    usage.waiters += lock.queue.size();
  }
  for (const auto& [name, record] : machine.records()) {
    if (!is_within(name, pattern)) continue;
    ++usage.records;
    usage.bytes += name.size() + record.value.size();
  }
  return usage;
}

struct Measure {
  const char* what;
  std::optional<std::uint64_t> lock::Quota::*limit;
  std::uint64_t lock::Usage::*used;
};
constexpr std::array<Measure, 4> kMeasures = {{
    {"locks", &lock::Quota::locks, &lock::Usage::locks},
    {"waiters", &lock::Quota::waiters, &lock::Usage::waiters},
    {"records", &lock::Quota::records, &lock::Usage::records},
    {"record bytes", &lock::Quota::bytes, &lock::Usage::bytes},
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
  base::visit(base::Overload{
                  [&](const lock::Acquire& o) {
                    for (const auto& wanted : o.locks) lock_name(wanted.name);
                    if (o.any > 0) more.locks = std::min<std::uint64_t>(more.locks, o.any);
                  },
                  [&](const lock::Once& o) {
                    lock_name(o.name);
                    write(o.name, 0);
                  },
                  [&](const lock::SetStatus& o) { write(o.name, o.value.size()); },
                  [](const auto&) {},
              },
              operation);
  return more;
}

}  // namespace

bool Permissions::is_over_quota(const lock::Operation& operation, const lock::Machine& before) const {
  return std::ranges::any_of(rules_->quotas(), [&](const auto& quota) {
    const auto used = count_under(quota.first, before);
    const auto more = added_usage(operation, quota.first, before);
    return std::ranges::any_of(kMeasures, [&](const Measure& measure) {
      const auto limit = quota.second.*measure.limit;
      return limit && more.*measure.used > 0 && used.*measure.used + more.*measure.used > *limit;
    });
  });
}

// Lowering a quota does not end existing usage.
std::optional<std::string> Permissions::check_usage(const lock::Machine& before,
                                                    const lock::Machine& after) const {
  for (const auto& [pattern, quota] : rules_->quotas()) {
    if (quota == lock::Quota{.requests = quota.requests}) continue;
    const auto was = count_under(pattern, before), is = count_under(pattern, after);
    for (const auto& measure : kMeasures) {
      const auto limit = quota.*measure.limit;
      if (limit && is.*measure.used > *limit && is.*measure.used > was.*measure.used)
        return "there are " + std::to_string(is.*measure.used) + " " + measure.what + " under " + pattern +
               ", but the quota is " + std::to_string(*limit);
    }
  }
  return std::nullopt;
}

}  // namespace check
