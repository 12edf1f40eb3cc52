// lockctl grace: shows and ends the grace period that follows a restore or a recovery.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/state/types/record.hpp"

namespace lockctl {
namespace {

constexpr const char* kGraceHelp = R"(
Show how much of the grace period is left. After `lockd restore` or `lockd recover`, the cluster
grants no lock and creates no key until every lease of the old cluster has expired.

Examples:
  # Show the time left
  lockctl grace

Exit codes:
  0  Success, whether or not a grace period is running

JSON output:
  grace_period_ms  Time left; 0 if no grace period is running)";

constexpr const char* kEndGraceHelp = R"(
End the grace period now, and grant locks to the requests that wait. This needs the administer
permission and is recorded in the audit trail. It is safe to repeat.

The cluster does not know the locks that were granted after its backup or its last log entry. If a
client still works under such a lock, that lock can get a second holder, and only fencing tokens
tell the two apart. Stop all clients of the old cluster first, or wait for their longest lease.

Examples:
  # Grant locks again
  lockctl grace end

Exit codes:
  0  No grace period is running any more
  1  The request was refused

JSON output:
  ended  Whether this request ended a grace period)";

int show_grace_period(const Global& global) {
  const OneShot request{"grace", lock::Query(lock::GetStatus{lock::kRecoveryRecord})};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    const auto* view = base::get_if<lock::NameView>(&reply);
    if (!view) return unexpected(reply);
    const auto left = view->grace_period;
    if (global.output == Output::json) {
      print(json_object({{"grace_period_ms", std::int64_t{left ? left->count() : 0}}}));
    } else {
      print(left ? "the grace period expires in " + format_rounded(*left) + "\n"
                 : "no grace period is running\n");
    }
    return cli::kYes;
  });
}

int end_grace_period(const Global& global) {
  const OneShot request{
      "grace end", lock::Admin(lock::EndGracePeriod{}), {}, lock::Consistency::linearizable, cli::kNo};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    const auto* updated = base::get_if<lock::Updated>(&reply);
    if (!updated) return unexpected(reply);
    const bool has_ended = updated->count != 0;
    if (global.output == Output::json) print(json_object({{"ended", has_ended}}));
    print_notice(global.quiet, has_ended
                                   ? "ended the grace period; a client that still works under a lock of "
                                     "the old cluster may now share it with a new holder"
                                   : "no grace period is running");
    return cli::kYes;
  });
}

template <int (*run)(const Global&)>
ReadFlags declare_grace(Flags&) {
  return [](const Global& global) -> Action { return [global] { return run(global); }; };
}

}  // namespace

Verb grace_verb() {
  return {.name = "grace",
          .about = "Show or end the grace period after a restore or recovery",
          .help = kGraceHelp,
          .declare = declare_grace<show_grace_period>,
          .below = {{.name = "end",
                     .about = "End the grace period now",
                     .help = kEndGraceHelp,
                     .declare = declare_grace<end_grace_period>}}};
}

}  // namespace lockctl
