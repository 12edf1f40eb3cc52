// lockctl access: shows the caller's account and the access rules.
#include <algorithm>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/access/change_policy.hpp"
#include "cli/lockctl/access/verbs.hpp"
#include "cli/lockctl/cluster/partial_replies.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"

namespace lockctl {
namespace {

constexpr const char* kAccessHelp = R"(
Access control is RBAC-like: a rule grants permissions on lock names or keys to an account, a group
of accounts or everybody. Without rules, every client may do everything. Without a subcommand, this
shows your account and permissions. A cluster administrator sees all rules, groups, access keys and
quotas. The local root user may do everything through a server's Unix socket (lockd --socket),
regardless of the rules.

Examples:
  # Show your account and permissions
  lockctl access

  # Add the first rule, which turns access control on
  lockctl access allow alice to administer

  # Let ci acquire locks and write status records under deploy/
  lockctl access allow ci to lock,write deploy/

  # Check a permission and show the rule that grants it
  lockctl access test ci lock deploy/web

JSON output:
  One object: account, open (true if there are no rules), whole (true if everything is shown),
  rules (who, names, rights), groups, keys (number, account, note, age_ms, left_ms), quotas.)";

constexpr const char* kAccessListHelp = R"(
This is the same as `lockctl access` without a subcommand, and has the same JSON output.

Examples:
  # Show your account and permissions; as a cluster administrator, show those of all accounts
  lockctl access list)";

std::string left_of(const std::optional<lock::Millis>& left) {
  if (!left) return "-";
  return *left == lock::Millis(0) ? "expired" : format_rounded(*left);
}

std::string usage_text(const std::optional<std::uint64_t>& limit, std::uint64_t used) {
  return limit ? std::to_string(used) + " of " + std::to_string(*limit) : "-";
}

void print_policy(const lock::PolicyView& policy) {
  std::string text = policy.account.empty() ? "you are not authenticated: no certificate and no access key\n"
                                            : "you are " + policy.account + "\n";
  if (policy.is_open) text += "no access rules: every client may do everything\n";
  std::vector<std::vector<std::string>> rules, keys, quotas, groups;
  for (const auto& [who, names] : policy.rules) {
    for (const auto& [pattern, rights] : names)
      rules.push_back({principal_text(who), lock::to_string(rights), pattern});
  }
  for (const auto& [group, accounts] : policy.groups)
    groups.push_back({"@" + group, cli::join(accounts, ", ")});
  for (const auto& key : policy.keys) {
    keys.push_back({std::to_string(key.number), key.account, format_rounded(key.age) + " ago",
                    left_of(key.left), key.note.empty() ? "-" : key.note});
  }
  std::vector<std::string> quota_columns = {"QUOTA OF", "LOCKS", "WAITERS", "RECORDS", "BYTES", "REQUESTS"};
  const bool has_jobs =
      std::ranges::any_of(policy.quotas, [](const auto& quota) { return quota.second.usage.jobs > 0; });
  if (has_jobs) quota_columns.emplace_back("JOBS");
  const bool has_holders = std::ranges::any_of(policy.quotas, [](const auto& quota) {
    return quota.second.quota.waiters && quota.second.usage.holders > 0;
  });
  if (has_holders) quota_columns.emplace_back("FURTHER HOLDERS");
  for (const auto& [names, entry] : policy.quotas) {
    const auto& [quota, usage] = entry;
    quotas.push_back({names + (quota.is_cluster_wide ? " (cluster-wide)" : ""),
                      usage_text(quota.locks, usage.locks), usage_text(quota.waiters, usage.waiters),
                      usage_text(quota.records, usage.records), usage_text(quota.bytes, usage.bytes),
                      quota.requests ? std::to_string(*quota.requests) + "/s" : "-"});
    if (has_jobs) quotas.back().push_back(usage_text(quota.records, usage.jobs));
    if (has_holders) quotas.back().push_back(std::to_string(usage.holders));
  }
  if (!rules.empty()) text += "\n" + cli::table({"WHO", "MAY", "NAMES"}, rules);
  if (!groups.empty()) text += "\n" + cli::table({"GROUP", "ACCOUNTS"}, groups);
  if (!keys.empty()) text += "\n" + cli::table({"KEY", "ACCOUNT", "MADE", "LEFT", "NOTE"}, keys);
  if (!quotas.empty()) text += "\n" + cli::table(quota_columns, quotas);
  print(text);
}

int print_access(const Global& global) {
  PartialReplies replies;
  const int code = replies.request(
      global, {"access", lock::Query(lock::GetPolicy{})}, [&](const lock::Reply& reply) -> int {
        const auto* policy = base::get_if<lock::PolicyView>(&reply);
        if (!policy) return unexpected(reply);
        global.output == Output::json ? void(print(json_of(*policy))) : print_policy(*policy);
        return cli::kYes;
      });
  return replies.finish(code, "quota usage figures", code);
}

struct AccessFlags {
  void declare(Flags&) {}
  Action read(const Global& global) const {
    return [global] { return print_access(global); };
  }
};

Verb access_list_verb() {
  return {.name = "list",
          .about = "Show your account, and the rules, groups, access keys and quotas",
          .help = kAccessListHelp,
          .declare = declare<AccessFlags>,
          .aliases = {"ls", "whoami"}};
}

}  // namespace

Verb access_verb() {
  return {.name = "access",
          .about = "Manage access rules (RBAC), access keys and quotas",
          .help = kAccessHelp,
          .declare = declare<AccessFlags>,
          .below = {access_list_verb(), access_allow_verb(), access_disallow_verb(), access_join_verb(),
                    access_leave_verb(), access_key_verb(), access_revoke_verb(), access_quota_verb(),
                    access_test_verb()}};
}

}  // namespace lockctl
