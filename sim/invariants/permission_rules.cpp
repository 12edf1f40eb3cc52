#include "sim/invariants/permission_rules.hpp"

#include <algorithm>

#include "core/base/overload.hpp"

namespace check {

namespace {

std::set<lock::Right> each_of(lock::Rights rights) {
  std::set<lock::Right> all;
  for (const auto right : {lock::Right::see, lock::Right::lock, lock::Right::write, lock::Right::break_holds,
                           lock::Right::administer}) {
    if (rights.has(right)) all.insert(right);
  }
  return all;
}

// Returns the first name after all that match the pattern, or an empty one if there is none.
std::string first_after(std::string pattern) {
  if (pattern.back() != '*') return pattern + '\0';
  pattern.pop_back();
  while (!pattern.empty() && pattern.back() == '\xFF') pattern.pop_back();
  if (!pattern.empty()) ++pattern.back();
  return pattern;
}

// Returns whether every key of the range matches the pattern.
bool is_range_within(const lock::KeyRange& keys, const std::string& pattern) {
  if (!is_within("kv:" + keys.first, pattern)) return false;
  if (pattern.back() != '*') return keys.end == keys.first + '\0';
  const auto after = first_after(pattern);
  return !after.starts_with("kv:") || (!keys.end.empty() && "kv:" + keys.end <= after);
}

}  // namespace

PermissionRules::PermissionRules(const lock::Policy::State& policy)
    : keys_made_(policy.last_key), quotas_(policy.quotas) {
  for (const auto& [principal, patterns] : policy.rules) {
    for (const auto& [names, rights] : patterns) rules_.push_back({principal, names, each_of(rights)});
  }
  for (const auto& [group, accounts] : policy.groups) {
    for (const auto& account : accounts) members_.emplace(group, account);
  }
  for (const auto& [digest, key] : policy.keys) keys_.push_back({key.number, digest, key.account, key.ends});
}

// A key keeps its remaining time. A later message never extends it.
PermissionRules PermissionRules::as_received(const PermissionRules& known, lock::LogTime sent,
                                             lock::LogTime now) const {
  auto received = *this;
  for (auto& key : received.keys_) {
    if (!key.ends) continue;
    key.ends = *key.ends <= sent ? now : lock::LogTime{now.ms + key.ends->ms - sent.ms};
    const auto former = std::ranges::find(known.keys_, key.number, &Key::number);
    if (former != known.keys_.end()) key.ends = std::min(key.ends, former->ends);
  }
  return received;
}

bool is_within(const std::string& names, const std::string& pattern) {
  if (pattern != "*" && pattern.starts_with("kv:") != names.starts_with("kv:")) return false;
  if (pattern.empty() || pattern.back() != '*') return names == pattern;
  return names.compare(0, pattern.size() - 1, pattern, 0, pattern.size() - 1) == 0;
}

void PermissionRules::follow(const lock::PolicyChange& change, lock::LogTime now) {
  const auto rule_of = [&](const std::string& principal, const std::string& names) {
    return std::ranges::find_if(
        rules_, [&](const Rule& rule) { return rule.principal == principal && rule.names == names; });
  };
  base::visit(base::Overload{
                  [&](const lock::Allow& c) {
                    auto rule = rule_of(c.who, c.names);
                    if (rule == rules_.end()) rule = rules_.insert(rule, Rule{c.who, c.names, {}});
                    rule->rights.merge(each_of(c.rights));
                  },
                  [&](const lock::Disallow& c) {
                    const auto rule = rule_of(c.who, c.names);
                    if (rule == rules_.end()) return;
                    for (const auto right : each_of(c.rights)) rule->rights.erase(right);
                    if (rule->rights.empty()) rules_.erase(rule);
                  },
                  [&](const lock::JoinGroup& c) { members_.emplace(c.group, c.account); },
                  [&](const lock::LeaveGroup& c) {
                    members_.erase({c.group, c.account});
                  },
                  [&](const lock::AddKey& c) {
                    if (std::ranges::count(keys_, c.digest, &Key::digest) > 0) return;
                    keys_.push_back({++keys_made_, c.digest, c.account, {}});
                    if (c.lasts) keys_.back().ends = now + *c.lasts;
                  },
                  [&](const lock::RevokeKey& c) {
                    std::erase_if(keys_, [&](const Key& key) {
                      return key.number == c.number && revoked_.insert(key.digest).second;
                    });
                  },
                  [&](const lock::SetQuota& c) {
                    quotas_.erase(c.names);
                    if (c.quota != lock::Quota())
                      quotas_.emplace(c.names, c.quota).first->second.is_cluster_wide = c.is_cluster_wide;
                  },
              },
              change);
}

std::optional<std::string> PermissionRules::account_of(const lock::Identity& by, lock::LogTime now) const {
  if (!by.key.empty()) {
    const auto key = std::ranges::find(keys_, by.key, &Key::digest);
    if (key == keys_.end() || (key->ends && now >= *key->ends)) return std::nullopt;
    return key->account;
  }
  // A name that looks like a group or like "*" must not receive their rights.
  const bool is_account = !by.name.empty() && by.name[0] != '@' && by.name[0] != '*';
  return is_account ? by.name : std::string();
}

bool PermissionRules::is_about(const std::string& principal, const std::string& account) const {
  if (principal == "*") return true;
  if (principal == "@*") return !account.empty();
  if (account.empty()) return false;
  return principal == account || (principal[0] == '@' && members_.contains({principal.substr(1), account}));
}

bool PermissionRules::may(const std::string& account, lock::Right right, const std::string& names) const {
  if (is_open() || account == "unix:root") return true;
  for (const Rule& rule : rules_) {
    if (!is_about(rule.principal, account) || !is_within(names, rule.names)) continue;
    if (right == lock::Right::see || rule.rights.contains(right) ||
        rule.rights.contains(lock::Right::administer))
      return true;
  }
  return false;
}

bool PermissionRules::may_see(const std::string& account, const lock::KeyRange& keys) const {
  return is_open() || account == "unix:root" || std::ranges::any_of(rules_, [&](const Rule& rule) {
           return is_about(rule.principal, account) && is_range_within(keys, rule.names);
         });
}

// The first hidden name of a range is its first name, the first key, or the successor of a rule's names.
bool PermissionRules::may_see_every(const std::string& account, const lock::KeyRange& names) const {
  std::vector<std::string> candidates{names.first, "kv:"};
  for (const Rule& rule : rules_) candidates.push_back(first_after(rule.names));
  return std::ranges::all_of(candidates, [&](const std::string& name) {
    return name < names.first || (!names.end.empty() && name >= names.end) || may_see(account, name);
  });
}

bool PermissionRules::may_anything(const std::string& account) const {
  return is_open() || account == "unix:root" ||
         std::ranges::any_of(rules_, [&](const Rule& rule) { return is_about(rule.principal, account); });
}

bool PermissionRules::has_key(std::uint64_t number, const std::string& account) const {
  const auto key = std::ranges::find(keys_, number, &Key::number);
  return key != keys_.end() && key->account == account;
}

}  // namespace check
