// Counts how much of each quota one part of the state uses.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/policy.hpp"

namespace lock {

// The name patterns of the quotas, in the order of Policy::State::quotas.
using QuotaPatterns = std::shared_ptr<const std::vector<std::string>>;

class UsageCounter {
 public:
  UsageCounter() = default;
  // Counts the rows of a map from names; `count(usage, name, row)` adds one row. `scope` precedes each key of
  // the map in its name.
  UsageCounter(QuotaPatterns patterns, const auto& rows, std::string_view scope, auto count)
      : patterns_(std::move(patterns)), usage_(patterns_ ? patterns_->size() : 0) {
    for (std::size_t i = 0; i < usage_.size(); ++i) {
      std::string_view first = (*patterns_)[i];
      if (first.ends_with('*')) first.remove_suffix(1);
      if (!first.empty() && !first.starts_with(scope)) continue;
      if (!first.empty()) first.remove_prefix(scope.size());
      for (auto at = rows.lower_bound(std::string(first));
           at != rows.end() && covers((*patterns_)[i], std::string(scope) + at->first); ++at)
        count(usage_[i], at->first, at->second);
    }
  }

  bool has_quotas() const { return !usage_.empty(); }
  const QuotaPatterns& patterns() const { return patterns_; }
  const Usage& at(std::size_t quota) const { return usage_[quota]; }

  void add(std::string_view name, std::uint64_t Usage::*what, std::int64_t change) {
    for (std::size_t i = 0; i < usage_.size(); ++i) {
      if (covers((*patterns_)[i], name)) usage_[i].*what += static_cast<std::uint64_t>(change);
    }
  }

  bool operator==(const UsageCounter&) const = default;

 private:
  QuotaPatterns patterns_;
  std::vector<Usage> usage_;
};

}  // namespace lock
