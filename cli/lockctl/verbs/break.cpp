// lockctl break: ends another client's hold and records that in the audit trail.
#include "cli/common/exit_code.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/locked_file.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kBreakHelp = R"(
Force another client to give up a lock. The holder is notified at its next renewal and stops its
command. The lock stays blocked until the holder confirms that or its lease ends, so the holder is
safe until then. A holder that cannot stop its work keeps extending that lease. --now frees the lock
at once, also after an earlier break: two clients may then work at the same time, and only resources
that check fencing tokens are protected.

A hold of several names ends for all of them, and needs the permission `break` on each.
NAME can be the absolute path of a file that `lockctl flock` has locked.
The audit trail records the caller and the reason (see `lockctl audit NAME`).

Examples:
  # Find the token of the hold
  lockctl status deploy

  # End the hold safely
  lockctl break deploy --token 41 --reason "job is stuck"

  # Free the lock at once, because the holder is known to be dead
  lockctl break deploy --token 41 --reason "host3 is powered off" --now

Exit codes:
  0  The hold was broken
  1  The hold had already ended, or the request was refused

JSON output:
  name, token, broken, blocked_for_ms; if the hold had ended: name, token, held (false))";

struct Break : Hold {
  std::string reason;
  bool now = false;
};

std::string consequence_of(const lock::Broken& done) {
  if (done.blocked_for.count() == 0)
    return "the lock is free now; if the holder is still working, only fencing tokens protect against it";
  if (lock::is_endless(done.blocked_for))
    return "it had no expiry, so the lock stays blocked until its owner releases it; if the owner has "
           "stopped, repeat with --now";
  return "the lock stays blocked until the holder stops, for at most " + format_rounded(done.blocked_for) +
         " unless it reports work; if the holder is dead, repeat with --now";
}

int execute(const Global& global, const Break& broken) {
  const lock::Operation operation =
      lock::Break{global.full_name(broken.name), broken.token, broken.reason, broken.now};
  return request_once(
      global, {"break", operation, {}, lock::Consistency::linearizable, cli::kNo},
      [&](const lock::Reply& reply) -> int {
        if (base::holds_alternative<lock::NotHeld>(reply)) {
          return print_not_held(global, broken, broken.title() + ": the hold has already ended");
        }
        const auto* done = base::get_if<lock::Broken>(&reply);
        if (!done) return unexpected(reply);
        if (global.output == Output::json) {
          print(json_object({{"name", broken.name},
                             {"token", broken.token.value},
                             {"broken", true},
                             {"blocked_for_ms", std::int64_t{done->blocked_for.count()}}}));
        }
        print_notice(global.quiet, "ended the hold on " + broken.title() + ": " + consequence_of(*done));
        return cli::kYes;
      });
}

struct BreakFlags : HoldFlags {
  std::string reason;
  bool now = false;

  void declare(Flags& flags) {
    HoldFlags::declare(flags);
    flags.value("--reason", reason, "TEXT", "Reason to record in the audit trail (required)");
    flags.toggle("--now", now, "Free the lock at once, even if the holder is still working");
  }
  // The token must be given explicitly. The one in the environment is the caller's own and is never meant.
  Action read(const Global& global) const {
    const bool has_reason = reason.find_first_not_of(' ') != std::string::npos;
    if (token.empty()) {
      throw UsageError(std::string(has_reason ? "--token is" : "--token and --reason are") +
                       " required; `lockctl status " + cli::shell_word(name) + "` prints the whole command");
    }
    if (!has_reason) throw UsageError("--reason is required; it is recorded in the audit trail");
    check_text("--reason", reason);
    const HoldFlags hold{name_or_file_lock(global, name), token, owner};
    return action_for(global, Break{hold.read(global), reason, now});
  }
};

}  // namespace

Verb break_verb() {
  return {.name = "break",
          .about = "Force another client to give up a lock",
          .help = kBreakHelp,
          .declare = declare<BreakFlags>,
          .names_lock = true};
}

}  // namespace lockctl
