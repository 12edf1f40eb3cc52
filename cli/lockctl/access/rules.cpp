// lockctl access allow, disallow: changes the access rules.
#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/access/change_policy.hpp"
#include "cli/lockctl/access/verbs.hpp"
#include "cli/lockctl/args/values.hpp"

namespace lockctl {
namespace {

constexpr const char* kAllowHelp = R"(
Once a rule exists, everything that no rule allows is denied. The first rule must therefore grant
administer on all names. The word `to` before the permissions is optional.

A pattern for keys starts with kv:, so deploy/ does not match the key deploy/color, but kv:deploy/
does. The only other pattern that matches keys is '*', which is the default.

Permissions:
  see         Read locks, records, keys and the audit trail; every other permission includes it
  lock        Acquire locks and run jobs with `lockctl once`
  write       Write status records, and keys that the pattern matches
  break       Break another client's hold
  administer  All of the above, and grant permissions on the names; on all names, manage the cluster

Examples:
  # Make alice a cluster administrator
  lockctl access allow alice to administer

  # Let ci acquire locks and write status records under deploy/
  lockctl access allow ci to lock,write deploy/

  # Let ci write the keys under config/
  lockctl access allow ci to write kv:config/

  # Let the group ops break two locks
  lockctl access allow @ops to break gpu1 gpu2

  # Give read access to all clients, including unauthenticated ones
  lockctl access allow everybody to see)";

constexpr const char* kDisallowHelp = R"(
This undoes `lockctl access allow` for the same name pattern; there are no deny rules. Without
PERMISSIONS, it removes all permissions. A client that holds a lock keeps it and can release it.
A notice names the permissions that remain. To lock a certificate out, use `lockctl cluster revoke`.

Examples:
  # Remove one permission from the rule for deploy/
  lockctl access disallow ci to write deploy/

  # Remove the rule of ci for all names ('*'); its rules for other patterns stay
  lockctl access disallow ci

  # Remove all rules, memberships and access keys of someone who has left
  lockctl access disallow dana --all)";

lock::Rights read_rights(const std::string& text) {
  lock::Rights rights;
  for (std::size_t from = 0; from <= text.size();) {
    const auto comma = std::min(text.find(',', from), text.size());
    rights.add(read_right(text.substr(from, comma - from)));
    from = comma + 1;
  }
  return rights;
}

struct RuleFlags {
  std::string account, rights;
  std::vector<std::string> names;

  void declare(Flags& flags) {
    flags.operand("ACCOUNT", account, "An account, a @group, '@*' for all accounts, or everybody");
    flags.optional_operand("PERMISSIONS", rights, "Comma-separated: see, lock, write, break, administer");
    flags.optional_operand(
        "NAMES", names,
        "Names or patterns: deploy/ for all names under it, 'gpu*' for a prefix (default: all names)");
  }

  // `otherwise` is the default if no rights are given.
  template <class Change>
  PolicyRequest read_changes(const Global& global, lock::Rights otherwise, const char* result,
                             const char* state) const {
    // The operands are PERMISSIONS NAMES…, optionally preceded by `to`.
    std::vector<std::string> operands = names;
    if (rights != "to") operands.insert(operands.begin(), rights);
    if (operands.empty()) operands.emplace_back();
    if (operands.front().empty() && otherwise.empty())
      throw UsageError("missing permission for " + account + "; use see, lock, write, break or administer");
    const auto given = operands.front().empty() ? otherwise : read_rights(operands.front());
    operands.erase(operands.begin());
    if (operands.empty()) operands.emplace_back();
    const auto principal = read_principal(account);
    std::vector<lock::PolicyChange> changes;
    std::vector<std::string> patterns;
    for (const auto& name : operands) {
      patterns.push_back(read_pattern(name, global));
      changes.push_back(Change{principal, patterns.back(), given});
    }
    return {changes,
            std::string(result) + " " + principal_text(principal) + ": " + lock::to_string(given) + " on " +
                cli::join(patterns),
            principal_text(principal) + state + cli::join(patterns)};
  }
};

struct AllowFlags : RuleFlags {
  Action read(const Global& global) const {
    return action_for(global, read_changes<lock::Allow>(global, {}, "granted to", " has that already on "));
  }
};

struct DisallowFlags : RuleFlags {
  bool removes_all = false;

  void declare(Flags& flags) {
    RuleFlags::declare(flags);
    flags.toggle("--all", removes_all, "Remove all its rules, group memberships and access keys");
  }
  Action read(const Global& global) const {
    constexpr lock::Rights all(0b11111);
    if (removes_all && !rights.empty()) throw UsageError("--all takes no permissions or names");
    auto request = read_changes<lock::Disallow>(global, all, "revoked from", " has no such rule for ");
    request.principal = read_principal(account);
    request.removes_all = removes_all;
    if (removes_all) request.unchanged = account + " has no rule, membership or access key";
    return action_for(global, request);
  }
};

}  // namespace

Verb access_allow_verb() {
  return {.name = "allow",
          .about = "Grant permissions to an account or group",
          .help = with_change_exit_codes(kAllowHelp),
          .declare = declare<AllowFlags>,
          .aliases = {"grant"}};
}

Verb access_disallow_verb() {
  return {.name = "disallow",
          .about = "Revoke permissions from an account or group",
          .help = with_change_exit_codes(kDisallowHelp),
          .declare = declare<DisallowFlags>};
}

}  // namespace lockctl
