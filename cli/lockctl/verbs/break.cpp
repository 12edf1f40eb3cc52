// lockctl break: ends another client's hold and records that in the audit trail.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kBreakHelp = R"(
  lockctl status deploy                                       shows the token
  lockctl break deploy --token 41 --reason "host3 is on fire"
  lockctl break deploy --token 41 --reason "..." --now

The holder is told with its next renewal, and ends its command. Nobody gets the lock before the holder has
confirmed, or its lease would have ended: what it does until then is safe. --now frees it at once: until
the holder hears of it two may act, and only what checks fencing tokens is protected. Who broke it and
why is kept: `lockctl audit deploy`.
Exit codes: 0 broken; 1 that hold is over already. As JSON: name, token, broken, blocked_for_ms.)";

struct Break : Hold {
  std::string reason;
  bool now = false;
};

int execute(const Global& global, const Break& broken) {
  const lock::Operation operation =
      lock::Break{global.full_name(broken.name), broken.token, broken.reason, broken.now};
  return request_once(
      global, {"break " + broken.name, operation, {}, lock::Consistency::linearizable, cli::kNo},
      [&](const lock::Reply& reply) -> int {
        if (base::holds_alternative<lock::NotHeld>(reply)) {
          return print_not_held(global, broken, broken.title() + ": that hold is over already");
        }
        const auto* done = base::get_if<lock::Broken>(&reply);
        if (!done) return unexpected(reply);
        if (global.output == Output::json) {
          print(json_object({{"name", broken.name},
                             {"token", broken.token.value},
                             {"broken", true},
                             {"blocked_for_ms", std::int64_t{done->blocked_for.count()}}}));
        }
        const auto others = done->blocked_for.count() == 0
                                ? ": others may get it at once, though its holder may still act: only what "
                                  "checks fencing tokens is protected"
                                : ": others get it once its holder has let go, at the latest in " +
                                      format_rounded(done->blocked_for);
        print_notice(global.quiet, broken.title() + " is broken" + others);
        return cli::kYes;
      });
}

struct BreakFlags : HoldFlags {
  std::string reason;
  bool now = false;

  void declare(Flags& flags) {
    HoldFlags::declare(flags);
    flags.value("--reason", reason, "TEXT", "Why; kept in the audit trail");
    flags.toggle("--now", now, "Free at once, though the holder may still act: only fencing protects then");
  }
  // The token must be given explicitly. The one in the environment is the caller's own and is never meant.
  Action read(const Global& global) const {
    if (token.empty())
      throw UsageError("which hold? Give --token, as `lockctl status " + name + "` shows it");
    if (reason.find_first_not_of(' ') == std::string::npos)
      throw UsageError("why? Give --reason TEXT: it goes on the record");
    check_text("--reason", reason);
    return action_for(global, Break{HoldFlags::read(global), reason, now});
  }
};

}  // namespace

Verb break_verb() {
  return {.name = "break",
          .about = "End somebody's hold, on the record",
          .help = kBreakHelp,
          .declare = declare<BreakFlags>,
          .names_lock = true};
}

}  // namespace lockctl
