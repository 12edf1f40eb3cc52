#include "cli/lockctl/access/change_policy.hpp"

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"

namespace lockctl {

std::string read_pattern(const std::string& text, const Global& global) {
  auto pattern = text.empty() ? global.full_name("*") : global.full_name(text);
  if (pattern.ends_with('/')) pattern += '*';
  if (const auto status = lock::check_pattern(pattern); !status) throw UsageError(status.error());
  return pattern;
}

std::string read_principal(const std::string& text) {
  if (text == "everybody") return std::string(lock::kEverybody);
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
  return change_policy(global, request.changes, [&](const lock::PolicyChanged&) {
    if (global.output == Output::json) print(json_object({{"changed", true}}));
    print_notice(global.quiet, request.done);
  });
}

}  // namespace lockctl
