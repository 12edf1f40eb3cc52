// Counts how much of each quota one part of the state uses.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/policy.hpp"

namespace lock {

// The names that count for a quota.
struct QuotaScope {
  std::string pattern;
  std::optional<std::string> uncounted_from;  // This name and all later ones do not count yet.
  bool operator==(const QuotaScope&) const = default;

  bool counts(std::string_view name) const {
    return covers(pattern, name) && (!uncounted_from || name < *uncounted_from);
  }
};
// In the order of Policy::State::quotas.
using QuotaScopes = std::shared_ptr<const std::vector<QuotaScope>>;

// Calls `see(name, row)` for the rows that the pattern covers, starting at the name `from`, until it returns
// false. `scope` precedes each key of the map in its name.
void for_each_covered(std::string_view pattern, std::string_view from, const auto& rows,
                      std::string_view scope, auto see) {
  const auto prefix = pattern.ends_with('*') ? pattern.substr(0, pattern.size() - 1) : pattern;
  const auto first = std::max({prefix, from, scope});
  if (!first.starts_with(scope)) return;
  for (auto at = rows.lower_bound(std::string(first.substr(scope.size()))); at != rows.end(); ++at) {
    const auto name = std::string(scope).append(std::string_view(at->first));
    if (!covers(pattern, name) || !see(name, *at)) return;
  }
}

class UsageCounter {
 public:
  UsageCounter() = default;
  // Continues the counts of `earlier`. add_rows() has to follow for each map of the part.
  UsageCounter(QuotaScopes scopes, const UsageCounter& earlier)
      : scopes_(std::move(scopes)), usage_(scopes_ ? scopes_->size() : 0) {
    for (std::size_t i = 0; i < usage_.size(); ++i) {
      if (const auto known = earlier.find((*scopes_)[i].pattern)) usage_[i] = earlier.usage_[*known];
    }
  }
  // Calls `count(usage, key, row)` for the rows that count now, but did not count for `earlier`.
  void add_rows(const UsageCounter& earlier, const auto& rows, std::string_view scope, auto count) {
    for (std::size_t i = 0; i < usage_.size(); ++i) {
      const QuotaScope& quota = (*scopes_)[i];
      const auto known = earlier.find(quota.pattern);
      const auto from = known ? (*earlier.scopes_)[*known].uncounted_from : std::string();
      if (!from) continue;
      for_each_covered(quota.pattern, *from, rows, scope, [&](const std::string& name, const auto& row) {
        const bool counts = quota.counts(name);
        if (counts) count(usage_[i], row.first, row.second);
        return counts;
      });
    }
  }

  bool has_quotas() const { return !usage_.empty(); }
  const QuotaScopes& scopes() const { return scopes_; }
  const Usage& at(std::size_t quota) const { return usage_[quota]; }

  void add(std::string_view name, std::uint64_t Usage::*what, std::int64_t change) {
    for (std::size_t i = 0; i < usage_.size(); ++i) {
      if ((*scopes_)[i].counts(name)) usage_[i].*what += static_cast<std::uint64_t>(change);
    }
  }

  bool operator==(const UsageCounter&) const = default;

 private:
  std::optional<std::size_t> find(const std::string& pattern) const {
    if (!scopes_) return std::nullopt;
    const auto at = std::ranges::lower_bound(*scopes_, pattern, {}, &QuotaScope::pattern);
    if (at == scopes_->end() || at->pattern != pattern) return std::nullopt;
    return static_cast<std::size_t>(at - scopes_->begin());
  }

  QuotaScopes scopes_;
  std::vector<Usage> usage_;
};

}  // namespace lock
