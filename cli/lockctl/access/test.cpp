// lockctl access test: shows whether an account has a permission, and by which rule.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/access/change_policy.hpp"
#include "cli/lockctl/access/verbs.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"

namespace lockctl {
namespace {

constexpr const char* kTestHelp = R"(
Only a cluster administrator can test an account other than their own.

Examples:
  # Check whether ci can acquire deploy/web
  lockctl access test ci lock deploy/web

JSON output:
  One object: allowed, why.

Exit codes:
  0  Allowed; the output names the rule
  1  Denied)";

struct TestAccess {
  std::string account;
  lock::Right right = lock::Right::see;
  std::string names;
};

struct Verdict {
  bool allowed = false;
  std::string why;
};

Verdict evaluate_access(const TestAccess& test, const lock::PolicyView& view) {
  const std::string what = std::string(lock::name_of(test.right)) + " " + test.names;
  if (view.is_open) return {true, "every client may " + what + ": there are no access rules"};
  if (test.account == lock::kLocalRoot)
    return {true, test.account + " may do everything, regardless of the rules"};
  lock::Policy::State state;
  state.rules = view.rules;
  state.groups = view.groups;
  const auto rule = lock::Policy(state).rule_for(test.account, test.right, test.names);
  if (!rule)
    return {false, test.account + " may not " + what +
                       ": no rule for the account, its groups or everybody allows it"};
  return {true, test.account + " may " + what + ": " + principal_text(rule->who) + " may " +
                    lock::to_string(rule->rights) + " " + rule->names};
}

int execute(const Global& global, const TestAccess& test) {
  return request_once(global, {"access test", lock::Query(lock::GetPolicy{})},
                      [&](const lock::Reply& reply) -> int {
                        const auto* view = base::get_if<lock::PolicyView>(&reply);
                        if (!view) return unexpected(reply);
                        if (!view->is_whole && test.account != view->account)
                          return fail("cannot test " + test.account +
                                      ": only a cluster administrator can test other accounts");
                        const auto verdict = evaluate_access(test, *view);
                        print(global.output == Output::json
                                  ? json_object({{"allowed", verdict.allowed}, {"why", verdict.why}})
                                  : verdict.why + "\n");
                        return verdict.allowed ? cli::kYes : cli::kNo;
                      });
}

struct TestFlags {
  std::string principal, right, names;

  void declare(Flags& flags) {
    flags.operand("ACCOUNT", principal, "Account to test");
    flags.operand("PERMISSION", right, "One of see, lock, write, break or administer");
    flags.optional_operand("NAME", names,
                           "Name or pattern: deploy/ for all names under it (default: all names)");
  }
  Action read(const Global& global) const {
    const auto wanted = read_right(right);
    const auto account = read_principal(principal);
    const auto pattern = read_pattern(names, global);
    return action_for(global, TestAccess{account, wanted, pattern});
  }
};

}  // namespace

Verb access_test_verb() {
  return {.name = "test",
          .about = "Check whether an account has a permission",
          .help = kTestHelp,
          .declare = declare<TestFlags>,
          .aliases = {"check"}};
}

}  // namespace lockctl
