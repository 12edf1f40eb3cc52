#include "cli/lockctl/access/policy_effect.hpp"

#include <algorithm>
#include <utility>

#include "core/api/all_accounts.hpp"
#include "core/base/overload.hpp"

namespace lockctl {

bool apply_change(lock::PolicyView& policy, const lock::PolicyChange& change) {
  return base::visit(base::Overload{
                         [&](const lock::Allow& allow) {
                           auto& rights = policy.rules[allow.who][allow.names];
                           const auto before = rights;
                           rights.add(allow.rights);
                           return rights != before;
                         },
                         [&](const lock::Disallow& disallow) {
                           auto& rights = policy.rules[disallow.who][disallow.names];
                           const auto before = rights;
                           rights.remove(disallow.rights);
                           return rights != before;
                         },
                         [&](const lock::JoinGroup& join) {
                           auto& accounts = policy.groups[join.group];
                           const bool is_new = std::ranges::count(accounts, join.account) == 0;
                           if (is_new) accounts.push_back(join.account);
                           return is_new;
                         },
                         [&](const lock::LeaveGroup& leave) {
                           return std::erase(policy.groups[leave.group], leave.account) > 0;
                         },
                         [](const lock::AddKey&) { return true; },
                         [&](const lock::RevokeKey& revoke) {
                           return std::erase_if(policy.keys, [&](const auto& key) {
                                    return key.number == revoke.number;
                                  }) > 0;
                         },
                         [&](const lock::SetQuota& set) {
                           auto quota = set.quota;
                           quota.is_cluster_wide = set.is_cluster_wide && quota != lock::Quota();
                           return std::exchange(policy.quotas[set.names].quota, quota) != quota;
                         },
                     },
                     change);
}

std::vector<lock::PolicyChange> removal_of(const lock::PolicyView& policy, const std::string& principal) {
  std::vector<lock::PolicyChange> changes;
  if (const auto rules = policy.rules.find(principal); rules != policy.rules.end()) {
    for (const auto& [names, rights] : rules->second) {
      if (!rights.empty()) changes.emplace_back(lock::Disallow{principal, names, rights});
    }
  }
  for (const auto& [group, accounts] : policy.groups) {
    for (const auto& account : accounts) {
      if (account == principal || "@" + group == principal)
        changes.emplace_back(lock::LeaveGroup{group, account});
    }
  }
  for (const auto& key : policy.keys) {
    if (key.account == principal) changes.emplace_back(lock::RevokeKey{key.number});
  }
  return changes;
}

std::vector<std::string> describe_permissions(const lock::PolicyView& policy, const std::string& principal) {
  if (policy.is_open) return {"everything, because the cluster has no rules"};
  std::vector<std::pair<std::string, std::string>> subjects{{principal, ""}};
  for (const auto& [group, accounts] : policy.groups) {
    if (std::ranges::count(accounts, principal) > 0) subjects.emplace_back("@" + group, " through @" + group);
  }
  if (principal != lock::kEverybody && principal != lock::kAllAccounts)
    subjects.emplace_back(lock::kAllAccounts, " like all accounts (@*)");
  if (principal != lock::kEverybody) subjects.emplace_back(lock::kEverybody, " like everybody");
  std::vector<std::string> lines;
  for (const auto& [subject, how] : subjects) {
    const auto rules = policy.rules.find(subject);
    if (rules == policy.rules.end()) continue;
    for (const auto& [names, rights] : rules->second) {
      if (!rights.empty()) lines.push_back(lock::to_string(rights).append(" on ").append(names).append(how));
    }
  }
  return lines;
}

}  // namespace lockctl
