// lockctl access quota: sets the quota of a name pattern.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/access/change_policy.hpp"
#include "cli/lockctl/access/verbs.hpp"
#include "cli/lockctl/args/values.hpp"

namespace lockctl {
namespace {

constexpr const char* kQuotaHelp = R"(
  lockctl access quota team-a/ locks=50 waiters=500 records=1000 bytes=10000000
  lockctl access quota team-a/ requests=200       a second, at each server
  lockctl access quota team-a/                    none any more

locks are names that are held or waited for, waiters places in their lines, bytes those of records with their
names.
What is given replaces the quota that was there. Who is over it is refused, with the quota named; what is
there already stays. `lockctl access` shows how much is used. Exit 1: refused.)";

struct QuotaField {
  const char* name;
  std::optional<std::uint64_t> lock::Quota::*field;
};
constexpr QuotaField kQuotaFields[] = {{"locks", &lock::Quota::locks},
                                       {"waiters", &lock::Quota::waiters},
                                       {"records", &lock::Quota::records},
                                       {"bytes", &lock::Quota::bytes},
                                       {"requests", &lock::Quota::requests}};

void read_limit(lock::Quota& quota, const std::string& argument) {
  const auto equals = std::min(argument.find('='), argument.size());
  for (const QuotaField& limit : kQuotaFields) {
    if (argument.substr(0, equals) != limit.name || equals == argument.size()) continue;
    quota.*limit.field = read_number<std::uint64_t>(limit.name, argument.substr(equals + 1));
    return;
  }
  throw UsageError("'" + argument + "': write locks=, waiters=, records=, bytes= or requests= and a number");
}

struct QuotaFlags {
  std::string names;
  std::vector<std::string> limits;

  void declare(Flags& flags) {
    flags.operand("NAMES", names, "team-a/ is all below it, '*' every name");
    flags.optional_operand("WHAT=NUMBER", limits, "See above");
  }
  Action read(const Global& global) const {
    lock::Quota quota;
    for (const auto& argument : limits) read_limit(quota, argument);
    const auto pattern = read_pattern(names, global);
    const auto done = pattern + (limits.empty() ? " has no quota any more" : " has its quota");
    return action_for(global, PolicyRequest{{lock::SetQuota{pattern, quota}}, done});
  }
};

}  // namespace

Verb access_quota_verb() {
  return {.name = "quota",
          .about = "How much there may be of some names",
          .help = kQuotaHelp,
          .declare = declare<QuotaFlags>};
}

}  // namespace lockctl
