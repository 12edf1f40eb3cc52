#include "cli/lockctl/kv/key_access.hpp"

#include <algorithm>

#include "core/api/keys.hpp"

namespace lockctl {

// An account without any rule seems to have every right here. The servers refuse its first request.
KeyAccess::KeyAccess(const lock::PolicyView& view)
    : account_(view.account),
      policy_({.rules = view.rules, .groups = view.groups, .keys = {}, .quotas = {}}) {}

std::vector<lock::KeyRange> KeyAccess::visible_parts(const lock::KeyRange& keys) const {
  std::vector<lock::KeyRange> parts;
  for (const auto& pattern : policy_.seen_by(account_)) {
    if (pattern == "*") return {keys};
    if (!lock::is_scoped(pattern)) continue;
    const auto key = pattern.substr(lock::kKeyScope.size());
    auto part = key.ends_with('*') ? lock::beginning_with(key.substr(0, key.size() - 1)) : lock::only(key);
    if (!lock::overlap(part, keys)) continue;
    part.first = std::max(part.first, keys.first);
    if (!keys.end.empty() && lock::contains(part, keys.end)) part.end = keys.end;
    parts.push_back(std::move(part));
  }
  return parts;
}

std::optional<lock::Refused> KeyAccess::refuse_write(const std::string& key) const {
  const auto name = lock::scoped(key);
  if (policy_.allows(account_, lock::Right::write, name)) return std::nullopt;
  const char* right = lock::name_of(lock::Right::write);
  return account_.empty() ? lock::refusal(lock::Code::anonymous_lacks_right, right, name)
                          : lock::refusal(lock::Code::lacks_right, account_, right, name);
}

}  // namespace lockctl
