// lockctl check: tests whether a hold still exists.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kCheckHelp = R"(
Test whether a lock is still held with a token, and print the time left on its lease.

Examples:
  # Publish only if the lock is still held
  lockctl check deploy --token 41 && ./publish

Exit codes:
  0  The lock is held with this token
  1  The lock is no longer held with this token

Environment:
  LOCKD_TOKEN  The token, if --token is not given and no enclosing `lockctl run` holds NAME

JSON output:
  name, token, held, left_ms (if held))";

struct Check : Hold {
  lock::Consistency consistency;
};

int execute(const Global& global, const Check& check) {
  const lock::Query query = lock::CheckHold{global.full_name(check.name), check.token};
  return request_once(
      global, {"check " + check.name, query, {}, check.consistency}, [&](const lock::Reply& reply) -> int {
        if (base::holds_alternative<lock::NotHeld>(reply)) {
          return print_not_held(global, check, check.title() + ": no longer held");
        }
        const auto* held = base::get_if<lock::HoldStands>(&reply);
        if (!held) return unexpected(reply);
        print_time_left(global, check, held->left,
                        check.name + " is held by token " + std::to_string(check.token.value) +
                            " for another " + format_rounded(held->left));
        return cli::kYes;
      });
}

struct CheckFlags : HoldFlags {
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    HoldFlags::declare(flags);
    consistency.declare(flags);
  }
  Action read(const Global& global) const {
    const auto read_consistency = consistency.read();
    return action_for(global, Check{HoldFlags::read(global), read_consistency});
  }
};

}  // namespace

Verb check_verb() {
  return {.name = "check",
          .about = "Test whether a lock is still held",
          .help = std::string(kCheckHelp) + "\n" + kConsistencyHelp,
          .declare = declare<CheckFlags>,
          .names_lock = true};
}

}  // namespace lockctl
