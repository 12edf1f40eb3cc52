#include "core/api/privileges.hpp"

#include <algorithm>
#include <utility>

#include "core/api/places.hpp"

namespace lock {
namespace {

KeyRange range_of(const std::string& pattern) {
  return pattern.ends_with('*') ? beginning_with(pattern.substr(0, pattern.size() - 1)) : only(pattern);
}

}  // namespace

Privileges::Privileges(const Policy& policy, std::string account)
    : account_(std::move(account)), has_rules_(!policy.is_open()), rights_(policy.rights_of(account_)) {}

Checked<Privileges> Privileges::of(const Policy& policy, const Identity& by, LogTime now, Need need) {
  if (auto refused = policy.refuse_unknown(by, now)) {
    if (need != Need::nothing) return std::move(*refused);
    Privileges none(policy, "");
    none.rights_.clear();
    return none;
  }
  Privileges found(policy, policy.account_of(by, now).value_or(""));
  if (need >= Need::account && found.account_.empty() && !found.has_any_right())
    return refusal(Code::anonymous_has_no_rights);
  const auto is_on_keys = [](const auto& rule) { return rule.first == "*" || is_scoped(rule.first); };
  if (need == Need::key_right && std::ranges::none_of(found.rights_, is_on_keys))
    return refusal(Code::no_key_rights);
  return found;
}

bool Privileges::may_change_anything() const {
  return std::ranges::any_of(rights_, [](const auto& rule) { return rule.second != Rights{Right::see}; });
}

bool Privileges::allow(Right right, std::string_view names) const {
  return std::ranges::any_of(
      rights_, [&](const auto& rule) { return rule.second.allow(right) && covers_all(rule.first, names); });
}

std::vector<KeyRange> Privileges::visible_parts(const KeyRange& names) const {
  if (rights_.contains("*")) return {names};
  RangeSet visible;
  for (const auto& [pattern, rights] : rights_) {
    if (!is_scoped(pattern)) visible.add(range_of(pattern));
  }
  // A pattern of names, such as `k*`, covers no key.
  visible.remove(beginning_with(std::string(kKeyScope)));
  for (const auto& [pattern, rights] : rights_) {
    if (is_scoped(pattern)) visible.add(range_of(pattern));
  }
  return visible.all_in(names);
}

std::size_t Share::spare() const {
  return std::max<std::size_t>(limit / 20, 1);
}

bool Share::has_room(bool has_rules) const {
  return total + (has_rules ? std::min(own, 2 * spare()) : 0) < limit;
}

}  // namespace lock
