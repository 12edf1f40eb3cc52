#include "cli/lockctl/access/change_policy.hpp"

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/access/policy_effect.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "core/api/all_accounts.hpp"

namespace lockctl {

std::string read_pattern(const std::string& text, const Global& global) {
  auto pattern = text.empty() ? global.full_name("*") : global.full_name(text);
  if (pattern.ends_with('/')) pattern += '*';
  if (const auto status = lock::check_pattern(pattern); !status) throw UsageError(status.error());
  return pattern;
}

std::string read_principal(const std::string& text) {
  if (text == "everybody") return std::string(lock::kEverybody);
  if (text == lock::kAllAccounts) return text;
  const auto account = text.starts_with('@') ? text.substr(1) : text;
  if (const auto status = lock::check_account(account); !status)
    throw UsageError("invalid account '" + text + "': " + status.error() +
                     "; use an account (ci), a group (@ops) or everybody");
  return text;
}

std::string principal_text(const std::string& principal) {
  return principal == lock::kEverybody ? "everybody" : principal;
}

lock::Right read_right(const std::string& word) {
  const auto right = lock::right_of(word);
  if (!right)
    throw UsageError("unknown permission '" + word + "'; use see, lock, write, break or administer");
  return *right;
}

std::string with_change_exit_codes(const char* help) {
  return std::string(help) + R"(

Exit codes:
  0    The change was applied, or was already in effect
  1    The servers refused the change
  120  Outcome unknown: the change may or may not have been applied
  124  Timed out)";
}

int change_policy(const Global& global, const std::vector<lock::PolicyChange>& changes,
                  const std::function<void(const lock::PolicyChanged&)>& done) {
  const OneShot request{
      "access", lock::Admin(lock::ChangePolicy{changes}), {}, lock::Consistency::linearizable, cli::kNo};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    const auto* changed = base::get_if<lock::PolicyChanged>(&reply);
    if (!changed) return unexpected(reply);
    done(*changed);
    return cli::kYes;
  });
}

int execute(const Global& global, const PolicyRequest& request) {
  std::optional<lock::PolicyView> policy;
  const auto keep = [&](const lock::Reply& reply) {
    if (const auto* view = base::get_if<lock::PolicyView>(&reply); view && view->is_whole) policy = *view;
    return int{cli::kYes};
  };
  const lock::Query query = lock::GetPolicy{};
  if (request.removes_all) {
    const int code =
        request_once(global, {"access", query, {}, lock::Consistency::linearizable, cli::kNo}, keep);
    if (code != cli::kYes) return code;
    if (!policy) return fail("--all needs the permission to administer all names", cli::kNo);
  } else if (const auto reply = read_before_change(global, query)) {
    keep(*reply);
  }
  const auto changes = request.removes_all ? removal_of(*policy, request.principal) : request.changes;
  const auto report = [&](const lock::PolicyChanged&) {
    std::vector<std::string> effects;
    for (const auto& change : policy ? changes : std::vector<lock::PolicyChange>()) {
      if (apply_change(*policy, change)) effects.push_back(lock::describe(change));
    }
    if (global.output == Output::json) print(json_object({{"changed", !policy || !effects.empty()}}));
    if (!policy)
      return print_notice(global.quiet,
                          request.done + " (or it was so already; only a cluster administrator can tell)");
    const bool is_whole = effects.size() == changes.size() && !request.removes_all;
    print_notice(global.quiet, effects.empty() ? "nothing changed: " + request.unchanged
                               : is_whole      ? request.done
                                               : "changed: " + cli::join(effects, "; "));
    const auto left = request.principal.empty() ? std::vector<std::string>()
                                                : describe_permissions(*policy, request.principal);
    if (left.empty()) return;
    const bool has_own = !request.removes_all && !removal_of(*policy, request.principal).empty();
    print_notice(global.quiet, principal_text(request.principal) + " may still: " + cli::join(left, "; ") +
                                   (has_own ? ". --all removes every rule, membership and access key" : ""));
  };
  if (!changes.empty()) return change_policy(global, changes, report);
  report({});
  return cli::kYes;
}

}  // namespace lockctl
