#include "cli/lockctl/verbs/empty_check.hpp"

#include <algorithm>

#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

// Any right on a name includes seeing it, and the view has only the rules that apply to the caller.
bool may_see_any_name(const lock::PolicyView& policy, const std::string& prefix) {
  const auto overlaps = [&](const auto& rule) {
    return rule.first.starts_with(prefix) || lock::covers_all(rule.first, prefix + "*");
  };
  return policy.is_open || policy.is_whole || std::ranges::any_of(policy.rules, [&](const auto& subject) {
           return std::ranges::any_of(subject.second, overlaps);
         });
}

}  // namespace

int report_empty_check(const Global& global, const std::string& prefix, lock::Consistency consistency) {
  const auto full = global.full_name(prefix);
  const auto where = full.empty() ? "" : " that begins with " + full;
  const OneShot request{"jobs", lock::Query(lock::GetPolicy{}), {}, consistency};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    const auto* policy = base::get_if<lock::PolicyView>(&reply);
    if (!policy) return unexpected(reply);
    if (!may_see_any_name(*policy, full)) {
      return fail("cannot check any job: " +
                  (policy->account.empty() ? "a client without a certificate or access key"
                                           : "the account " + policy->account) +
                  " has no permission to see a name" + where + "; see `lockctl access`");
    }
    return fail("nothing was checked, because there is no job" + where +
                "; to list one before its first run, use `lockctl once --declare`");
  });
}

}  // namespace lockctl
