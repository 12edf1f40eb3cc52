#include "core/node/rates.hpp"

#include <algorithm>

namespace node {
namespace {

constexpr base::Duration kBurst = std::chrono::seconds(1);

}  // namespace

std::optional<lock::Busy> Rates::admit(base::Instant now, const lock::Policy& policy,
                                       const std::vector<std::string>& names) {
  std::vector<std::pair<const std::string*, base::Instant>> counted;
  for (const auto& [pattern, quota] : policy.state().quotas) {
    const auto is_under = [&, &under = pattern](const std::string& name) {
      return lock::covers(under, name);
    };
    if (!quota.requests || std::ranges::none_of(names, is_under)) continue;
    const auto why = refusal(lock::Code::quota_requests, pattern, *quota.requests);
    if (*quota.requests == 0) return lock::Busy{std::chrono::milliseconds(1000), why};
    const auto each =
        kBurst / static_cast<std::int64_t>(std::min<std::uint64_t>(*quota.requests, 1'000'000'000));
    const auto at = even_.find(pattern);
    const auto next = std::max(at == even_.end() ? now : at->second, now) + each;
    if (next - now > kBurst)
      return lock::Busy{std::chrono::ceil<std::chrono::milliseconds>(next - now - kBurst), why};
    counted.emplace_back(&pattern, next);
  }
  for (const auto& [pattern, next] : counted) even_[*pattern] = next;
  std::erase_if(even_, [&](const auto& one) { return !policy.state().quotas.contains(one.first); });
  return std::nullopt;
}

}  // namespace node
