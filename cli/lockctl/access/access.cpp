// lockctl access: shows the caller's account and the access rules.
#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/access/change_policy.hpp"
#include "cli/lockctl/access/verbs.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"

namespace lockctl {
namespace {

constexpr const char* kAccessHelp = R"(
  lockctl access                                    who you are to the cluster, and what you may do
  lockctl access allow alice to administer          the first rule; from then on rules decide
  lockctl access allow ci to lock,write deploy/
  lockctl access test ci lock deploy/web            may it, and by which rule

Whoever administers the cluster is shown everything. The user root of a server's machine may do everything
through its socket (`lockd --socket`), whatever the rules say. As JSON one object: account, open (there is no
rule), whole, rules (who, names, rights), groups, keys (number, account, note, age_ms, left_ms), quotas.)";

std::string left_of(const std::optional<lock::Millis>& left) {
  if (!left) return "-";
  return *left == lock::Millis(0) ? "over" : format_rounded(*left);
}

std::string shown(const std::optional<std::uint64_t>& limit, std::uint64_t used) {
  return limit ? std::to_string(used) + " of " + std::to_string(*limit) : "-";
}

void print_policy(const lock::PolicyView& policy) {
  std::string text = policy.account.empty()
                         ? "you are nobody to the cluster: no certificate and no access key\n"
                         : "you are " + policy.account + "\n";
  if (policy.is_open) text += "there is no rule: everybody may do everything\n";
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
  for (const auto& [names, its] : policy.quotas) {
    const auto& [quota, usage] = its;
    quotas.push_back({names, shown(quota.locks, usage.locks), shown(quota.waiters, usage.waiters),
                      shown(quota.records, usage.records), shown(quota.bytes, usage.bytes),
                      quota.requests ? std::to_string(*quota.requests) + "/s" : "-"});
  }
  if (!rules.empty()) text += "\n" + cli::table({"WHO", "MAY", "NAMES"}, rules);
  if (!groups.empty()) text += "\n" + cli::table({"GROUP", "ACCOUNTS"}, groups);
  if (!keys.empty()) text += "\n" + cli::table({"KEY", "ACCOUNT", "MADE", "LEFT", "NOTE"}, keys);
  if (!quotas.empty())
    text += "\n" + cli::table({"QUOTA OF", "LOCKS", "WAITERS", "RECORDS", "BYTES", "REQUESTS"}, quotas);
  print(text);
}

int print_access(const Global& global) {
  return request_once(global, {"access", lock::Query(lock::GetPolicy{})},
                      [&](const lock::Reply& reply) -> int {
                        const auto* policy = base::get_if<lock::PolicyView>(&reply);
                        if (!policy) return unexpected(reply);
                        global.output == Output::json ? void(print(json_of(*policy))) : print_policy(*policy);
                        return cli::kYes;
                      });
}

struct AccessFlags {
  void declare(Flags&) {}
  Action read(const Global& global) const {
    return [global] { return print_access(global); };
  }
};

}  // namespace

Verb access_verb() {
  return {.name = "access",
          .about = "Who may do what with which names, and how much of it",
          .help = kAccessHelp,
          .declare = declare<AccessFlags>,
          .below = {access_allow_verb(), access_disallow_verb(), access_join_verb(), access_leave_verb(),
                    access_key_verb(), access_revoke_verb(), access_quota_verb(), access_test_verb()}};
}

}  // namespace lockctl
