#include "core/api/policy.hpp"

#include <algorithm>
#include <utility>

#include "core/api/all_accounts.hpp"
#include "core/base/duration.hpp"
#include "core/base/overload.hpp"

namespace lock {
namespace {

constexpr std::size_t kAccountBytesMax = 128;
constexpr std::size_t kKeyNoteBytesMax = 256;
constexpr std::size_t kDigestBytes = 32;
constexpr Millis kKeyLastsMax{std::int64_t{3'650} * 24 * 3600 * 1000};

bool is_group(std::string_view who) {
  return who.starts_with('@');
}

Checked<> check_who(std::string_view who) {
  if (who == kEverybody || who == kAllAccounts) return base::Done{};
  return check_account(is_group(who) ? who.substr(1) : who);
}

Checked<> check_rule(const std::string& who, const std::string& names, Rights rights) {
  if (auto status = check_who(who); !status) return status;
  if (auto status = check_pattern(names); !status) return status;
  if (rights.empty() || rights.bits() >= 1u << kRightMax) return refusal(Code::bad_rights);
  return base::Done{};
}

bool is_expired(const AccessKey& key, LogTime now) {
  return key.ends && *key.ends <= now;
}

bool administers_all(const std::map<std::string, Rights>& names) {
  const auto all = names.find("*");
  return all != names.end() && all->second.has(Right::administer);
}

bool has_administrator(const Policy::State& state) {
  return std::ranges::any_of(state.rules, [&](const auto& rule) {
    const auto& [who, names] = rule;
    return administers_all(names) && (!is_group(who) || state.groups.contains(who.substr(1)));
  });
}

std::string bound(const char* what, const std::optional<std::uint64_t>& max) {
  return max ? std::string(" ") + what + "=" + std::to_string(*max) : "";
}

}  // namespace

Checked<> check_account(std::string_view account) {
  if (account.empty() || account.size() > kAccountBytesMax)
    return refusal(Code::bad_account_size, kAccountBytesMax);
  if (account.front() == '@' || account.front() == '*') return refusal(Code::bad_account_prefix);
  const auto breaks = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7F; };
  if (std::ranges::any_of(account, breaks)) return refusal(Code::account_has_control);
  return base::Done{};
}

std::string describe(const PolicyChange& change) {
  return base::visit(
      base::Overload{
          [](const Allow& c) { return "allow " + c.who + " " + to_string(c.rights) + " " + c.names; },
          [](const Disallow& c) { return "disallow " + c.who + " " + to_string(c.rights) + " " + c.names; },
          [](const JoinGroup& c) { return c.account + " joins @" + c.group; },
          [](const LeaveGroup& c) { return c.account + " leaves @" + c.group; },
          [](const AddKey& c) {
            return "a key for " + c.account + (c.lasts ? ", for " + base::format_duration(*c.lasts) : "");
          },
          [](const RevokeKey& c) { return "key " + std::to_string(c.number) + " is revoked"; },
          [](const SetQuota& c) {
            const Quota& q = c.quota;
            return "quota of " + c.names + ":" +
                   (q == Quota()
                        ? " none"
                        : bound("locks", q.locks) + bound("waiters", q.waiters) +
                              bound("records", q.records) + bound("bytes", q.bytes) +
                              bound("requests", q.requests) + (c.is_cluster_wide ? " cluster-wide" : ""));
          },
      },
      change);
}

Policy::Policy(State state) : state_(std::move(state)) {
  index_groups();
  index_keys();
}

const char* Policy::validation_error(const State& state, LogTime stamp) {
  std::size_t rules = 0, members = 0;
  for (const auto& [who, names] : state.rules) {
    if (names.empty()) return "an account or group has an empty list of rules";
    for (const auto& [pattern, rights] : names) {
      if (!check_rule(who, pattern, rights)) return "an access rule is invalid";
    }
    rules += names.size();
  }
  for (const auto& [group, accounts] : state.groups) {
    const bool rise = std::ranges::adjacent_find(accounts, std::greater_equal()) == accounts.end();
    if (!check_account(group) || accounts.empty() || !rise ||
        !std::ranges::all_of(accounts, [](const auto& one) { return check_account(one).ok(); }))
      return "an account group is invalid";
    members += accounts.size();
  }
  for (const auto& [digest, key] : state.keys) {
    if (digest.size() != kDigestBytes || key.number == 0 || key.number > state.last_key ||
        !check_account(key.account) || key.note.size() > kKeyNoteBytesMax || key.made > stamp ||
        (key.ends && (*key.ends < key.made || *key.ends - key.made > kKeyLastsMax)))
      return "an access key is invalid";
  }
  for (const auto& [names, quota] : state.quotas) {
    if (!check_pattern(names) || quota == Quota()) return "a quota is invalid";
  }
  if (rules > kRulesMax || members > kMembersMax || state.keys.size() > kKeysMax ||
      state.quotas.size() > kQuotasMax)
    return "the access policy exceeds its limits";
  return rules > 0 && !has_administrator(state) ? "the access policy has no administrator" : nullptr;
}

std::optional<std::string> Policy::account_of(const Identity& identity, LogTime now) const {
  if (identity.key.empty()) return check_account(identity.name) ? identity.name : std::string();
  const auto key = state_.keys.find(identity.key);
  if (key == state_.keys.end() || is_expired(key->second, now)) return std::nullopt;
  return key->second.account;
}

std::optional<Refused> Policy::refuse_unknown(const Identity& by, LogTime now) const {
  if (!account_of(by, now)) return refusal(Code::unknown_access_key);
  if (by.is_unauthenticated && is_open()) return refusal(Code::identity_required);
  return std::nullopt;
}

template <class Predicate>
bool Policy::any_rule_of(std::string_view account, Predicate predicate) const {
  const auto look = [&](const std::string& who) {
    const auto rules = state_.rules.find(who);
    return rules != state_.rules.end() && std::ranges::any_of(rules->second, [&](const auto& rule) {
             return predicate(rules->first, rule.first, rule.second);
           });
  };
  if (look(std::string(kEverybody))) return true;
  if (account.empty()) return false;
  if (look(std::string(account)) || look(std::string(kAllAccounts))) return true;
  const auto groups = groups_of_.find(account);
  return groups != groups_of_.end() &&
         std::ranges::any_of(groups->second, [&](const std::string& group) { return look("@" + group); });
}

bool Policy::allows(std::string_view account, Right right, std::string_view names) const {
  return is_open() || account == kLocalRoot || rule_for(account, right, names).has_value();
}

bool Policy::allows_anything(std::string_view account) const {
  return is_open() || account == kLocalRoot ||
         any_rule_of(account, [](const auto&, const auto&, Rights) { return true; });
}

std::optional<Allow> Policy::rule_for(std::string_view account, Right right, std::string_view names) const {
  std::optional<Allow> found;
  any_rule_of(account, [&](const std::string& who, const std::string& pattern, Rights rights) {
    if (!rights.allow(right) || !covers_all(pattern, names)) return false;
    found = Allow{who, pattern, rights};
    return true;
  });
  return found;
}

std::map<std::string, Rights> Policy::rights_of(std::string_view account) const {
  if (is_open() || account == kLocalRoot) return {{"*", {Right::administer}}};
  std::map<std::string, Rights> all;
  any_rule_of(account, [&](const auto&, const std::string& pattern, Rights rights) {
    all[pattern].add(rights);
    return false;
  });
  return all;
}

std::vector<std::string> Policy::seen_by(std::string_view account) const {
  std::vector<std::string> patterns;
  for (const auto& [pattern, rights] : rights_of(account)) patterns.push_back(pattern);
  // The order is by prefix, and the widest pattern comes first among equals. So a pattern precedes those that
  // it covers, and it also covers everything in between.
  const auto begins = [](std::string_view pattern) {
    return pattern.ends_with('*') ? std::pair(pattern.substr(0, pattern.size() - 1), 0)
                                  : std::pair(pattern, 1);
  };
  std::ranges::sort(patterns, {}, begins);
  std::vector<std::string> widest;
  for (auto& pattern : patterns) {
    if (widest.empty() || !covers_all(widest.back(), pattern)) widest.push_back(std::move(pattern));
  }
  return widest;
}

std::vector<std::string> Policy::groups_of(std::string_view account) const {
  const auto groups = groups_of_.find(account);
  return groups == groups_of_.end() ? std::vector<std::string>() : groups->second;
}

void Policy::index_groups() {
  groups_of_.clear();
  for (const auto& [group, accounts] : state_.groups) {
    for (const auto& account : accounts) groups_of_[account].push_back(group);
  }
}

void Policy::index_keys() {
  key_ends_.clear();
  for (const auto& [digest, key] : state_.keys) {
    if (key.ends) key_ends_.push_back(*key.ends);
  }
  std::ranges::sort(key_ends_);
}

bool Policy::has_key_ended(LogTime since, LogTime now) const {
  const auto next = next_key_end(since);
  return next && *next <= now;
}

std::optional<LogTime> Policy::next_key_end(LogTime now) const {
  const auto next = std::ranges::upper_bound(key_ends_, now);
  return next == key_ends_.end() ? std::nullopt : std::optional(*next);
}

std::size_t Policy::rule_count() const {
  std::size_t count = 0;
  for (const auto& [who, names] : state_.rules) count += names.size();
  return count;
}

std::size_t Policy::member_count() const {
  std::size_t count = 0;
  for (const auto& [group, accounts] : state_.groups) count += accounts.size();
  return count;
}

Checked<> Policy::change(const std::vector<PolicyChange>& changes, LogTime now, std::int64_t wall_time) {
  const auto last_key = state_.last_key;
  for (const PolicyChange& change : changes) {
    const auto status = base::visit([&](const auto& one) { return apply(one, now); }, change);
    if (!status) return status;
  }
  for (auto& [digest, key] : state_.keys) {
    if (key.number > last_key) key.wall_made = wall_time;
  }
  index_groups();
  index_keys();
  if (is_open() || has_administrator(state_)) return base::Done{};
  return refusal(Code::no_administrator_left);
}

bool Policy::has_other_rights_than(const Policy& former) const {
  const auto is_kept = [&](const auto& key) { return state_.keys.contains(key.first); };
  return state_.rules != former.state_.rules || state_.groups != former.state_.groups ||
         !std::ranges::all_of(former.state_.keys, is_kept);
}

Checked<> Policy::apply(const Allow& change, LogTime) {
  if (auto status = check_rule(change.who, change.names, change.rights); !status) return status;
  const auto rules = state_.rules.find(change.who);
  const bool is_new = rules == state_.rules.end() || !rules->second.contains(change.names);
  if (is_new && rule_count() >= kRulesMax) return refusal(Code::too_many_rules, kRulesMax);
  if (is_new && rules != state_.rules.end() && rules->second.size() >= kNamesMax)
    return refusal(Code::too_many_rules_for_one, kNamesMax);
  state_.rules[change.who][change.names].add(change.rights);
  return base::Done{};
}

Checked<> Policy::apply(const Disallow& change, LogTime) {
  if (auto status = check_rule(change.who, change.names, change.rights); !status) return status;
  const auto rules = state_.rules.find(change.who);
  if (rules == state_.rules.end()) return base::Done{};
  const auto rule = rules->second.find(change.names);
  if (rule == rules->second.end()) return base::Done{};
  rule->second.remove(change.rights);
  if (rule->second.empty()) rules->second.erase(rule);
  if (rules->second.empty()) state_.rules.erase(rules);
  return base::Done{};
}

Checked<> Policy::apply(const JoinGroup& change, LogTime) {
  for (const auto* name : {&change.group, &change.account}) {
    if (auto status = check_account(*name); !status) return status;
  }
  const auto group = state_.groups.find(change.group);
  if (group != state_.groups.end() && std::ranges::binary_search(group->second, change.account))
    return base::Done{};
  if (member_count() >= kMembersMax) return refusal(Code::too_many_group_members, kMembersMax);
  auto& accounts = state_.groups[change.group];
  accounts.insert(std::ranges::lower_bound(accounts, change.account), change.account);
  return base::Done{};
}

Checked<> Policy::apply(const LeaveGroup& change, LogTime) {
  for (const auto* name : {&change.group, &change.account}) {
    if (auto status = check_account(*name); !status) return status;
  }
  const auto group = state_.groups.find(change.group);
  if (group == state_.groups.end()) return base::Done{};
  std::erase(group->second, change.account);
  if (group->second.empty()) state_.groups.erase(group);
  return base::Done{};
}

Checked<> Policy::apply(const AddKey& change, LogTime now) {
  if (auto status = check_account(change.account); !status) return status;
  if (change.account.starts_with(kLocalUser)) return refusal(Code::access_key_for_local_user, change.account);
  if (change.digest.size() != kDigestBytes) return refusal(Code::bad_access_key_digest);
  if (change.note.size() > kKeyNoteBytesMax) return refusal(Code::access_key_note_too_long, kKeyNoteBytesMax);
  if (change.lasts && (*change.lasts <= Millis(0) || *change.lasts > kKeyLastsMax))
    return refusal(Code::bad_access_key_ttl, kKeyLastsMax);
  if (const auto known = state_.keys.find(change.digest); known != state_.keys.end()) {
    if (known->second.account == change.account) return base::Done{};
    return refusal(Code::access_key_in_use);
  }
  std::erase_if(state_.keys, [&](const auto& key) {
    return state_.keys.size() >= kKeysMax && is_expired(key.second, now);
  });
  if (state_.keys.size() >= kKeysMax) return refusal(Code::too_many_access_keys, kKeysMax);
  AccessKey key{++state_.last_key, change.account, change.note, now, {}};
  if (change.lasts) key.ends = now + *change.lasts;
  state_.keys.emplace(change.digest, std::move(key));
  return base::Done{};
}

Checked<> Policy::apply(const RevokeKey& change, LogTime) {
  if (change.number == 0 || change.number > state_.last_key)
    return refusal(Code::no_such_access_key, change.number);
  std::erase_if(state_.keys, [&](const auto& key) { return key.second.number == change.number; });
  return base::Done{};
}

Checked<> Policy::apply(const SetQuota& change, LogTime) {
  if (auto status = check_pattern(change.names); !status) return status;
  Quota quota = change.quota;
  quota.is_cluster_wide = false;
  if (quota == Quota()) {
    state_.quotas.erase(change.names);
    return base::Done{};
  }
  if (!state_.quotas.contains(change.names) && state_.quotas.size() >= kQuotasMax)
    return refusal(Code::too_many_quotas, kQuotasMax);
  quota.is_cluster_wide = change.is_cluster_wide;
  state_.quotas[change.names] = quota;
  return base::Done{};
}

}  // namespace lock
