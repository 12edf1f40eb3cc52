// lockctl access test: shows whether an account has a right, and by which rule.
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
  lockctl access test ci lock deploy/web

Exit 0: it may, and by which rule; 1: it may not, and what would let it. Of others than oneself only whoever
administers the cluster may ask. As JSON: allowed, why.)";

struct TestAccess {
  std::string who;
  lock::Right right = lock::Right::see;
  std::string names;
};

struct Verdict {
  bool allowed = false;
  std::string why;
};

Verdict evaluate_access(const TestAccess& test, const lock::PolicyView& view) {
  const std::string what = std::string(lock::name_of(test.right)) + " " + test.names;
  if (view.is_open) return {true, "there is no rule: everybody may " + what};
  if (test.who == lock::kLocalRoot) return {true, test.who + " may do everything, whatever the rules say"};
  lock::Policy::State state;
  state.rules = view.rules;
  state.groups = view.groups;
  const auto rule = lock::Policy(state).rule_for(test.who, test.right, test.names);
  if (!rule)
    return {false, test.who + " may not " + what + ": no rule of it, its groups or everybody says so"};
  return {true, test.who + " may " + what + ": " + principal_text(rule->who) + " may " +
                    lock::to_string(rule->rights) + " " + rule->names};
}

int execute(const Global& global, const TestAccess& test) {
  return request_once(
      global, {"access test", lock::Query(lock::GetPolicy{})}, [&](const lock::Reply& reply) -> int {
        const auto* view = base::get_if<lock::PolicyView>(&reply);
        if (!view) return unexpected(reply);
        if (!view->is_whole && test.who != view->account)
          return fail("only whoever administers the cluster may ask about others than oneself");
        const auto verdict = evaluate_access(test, *view);
        print(global.output == Output::json
                  ? json_object({{"allowed", verdict.allowed}, {"why", verdict.why}})
                  : verdict.why + "\n");
        return verdict.allowed ? cli::kYes : cli::kNo;
      });
}

struct TestFlags {
  std::string who, right, names;

  void declare(Flags& flags) {
    flags.operand("WHO", who, "An account");
    flags.operand("RIGHT", right, "see, lock, write, break or administer");
    flags.optional_operand("NAME", names, "A name; deploy/ is all below it; without one, all there are");
  }
  Action read(const Global& global) const {
    const auto wanted = read_right(right);
    const auto account = read_principal(who);
    const auto pattern = read_pattern(names, global);
    return action_for(global, TestAccess{account, wanted, pattern});
  }
};

}  // namespace

Verb access_test_verb() {
  return {.name = "test",
          .about = "Whether somebody may do something, and why",
          .help = kTestHelp,
          .declare = declare<TestFlags>};
}

}  // namespace lockctl
