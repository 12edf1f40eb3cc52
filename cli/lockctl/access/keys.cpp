// lockctl access key, revoke: manages access keys for clients without a certificate.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/access/change_policy.hpp"
#include "cli/lockctl/access/verbs.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "net/tls/access_key.hpp"

namespace lockctl {
namespace {

constexpr const char* kKeyHelp = R"(
  lockctl access key ci --lasts 90d --note GitLab > ci.access-key
  LOCKD_ACCESS_KEY=$(cat ci.access-key) lockctl run deploy -- ./deploy.sh

Whoever shows it is ci. It is printed now and never again: the cluster keeps its SHA-256. `lockctl access`
lists keys by their numbers, `lockctl access revoke` ends one at once. Outages of the whole cluster are added
to --lasts. Exit 1: refused. As JSON: key, number, account.)";

constexpr const char* kRevokeHelp = R"(
  lockctl access revoke 3        the number is that of `lockctl access`

From then on no server lets it in; what it holds ends with its lease. Exit 1: refused.)";

struct NewKey {
  std::string account;
  std::optional<lock::Millis> lasts;
  std::string note;
};

int execute(const Global& global, const NewKey& wanted) {
  const auto key = net::make_access_key();
  const lock::AddKey change{wanted.account, net::digest_of_access_key(key), wanted.lasts, wanted.note};
  return change_policy(global, {change}, [&](const lock::PolicyChanged& changed) {
    print(global.output == Output::json
              ? json_object({{"key", key}, {"number", changed.last_key}, {"account", wanted.account}})
              : key + "\n");
  });
}

struct KeyFlags {
  std::string account, lasts, note;

  void declare(Flags& flags) {
    flags.operand("ACCOUNT", account, "Who shows it");
    flags.value("--lasts", lasts, "DUR", "Such as 90d (until it is revoked)");
    flags.value("--note", note, "TEXT", "What it is for, shown with its number");
  }
  Action read(const Global& global) const {
    if (account == "everybody" || account.starts_with('@'))
      throw UsageError("'" + account + "' is no account, and a key is somebody's");
    check_text("--note", note);
    const auto given = read_maybe_duration("--lasts", lasts);
    const auto time = given ? std::optional(std::chrono::duration_cast<lock::Millis>(*given)) : std::nullopt;
    if (time && *time <= lock::Millis(0)) throw UsageError("--lasts: give more than 0");
    const auto who = read_principal(account);
    return action_for(global, NewKey{who, time, note});
  }
};

struct RevokeFlags {
  std::string number;

  void declare(Flags& flags) { flags.operand("NUMBER", number, "As `lockctl access` shows it"); }
  Action read(const Global& global) const {
    const auto which = read_number<std::uint64_t>("NUMBER", number);
    const auto done = "access key " + number + " opens nothing any more";
    return action_for(global, PolicyRequest{{lock::RevokeKey{which}}, done});
  }
};

}  // namespace

Verb access_key_verb() {
  return {.name = "key",
          .about = "Make an access key for a machine without a certificate",
          .help = kKeyHelp,
          .declare = declare<KeyFlags>};
}

Verb access_revoke_verb() {
  return {.name = "revoke", .about = "End one", .help = kRevokeHelp, .declare = declare<RevokeFlags>};
}

}  // namespace lockctl
