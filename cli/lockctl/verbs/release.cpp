// lockctl release: ends a hold.
#include "core/holder/release.hpp"

#include <cerrno>
#include <cstring>
#include <optional>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/call_action.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/endless_hold.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/output/call_log.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/output/suggested_command.hpp"
#include "cli/lockctl/renewer/renewer.hpp"
#include "cli/lockctl/script/caller.hpp"
#include "cli/lockctl/script/hold_notes.hpp"
#include "cli/lockctl/script/local_shell.hpp"
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/release_all.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/holder/calls.hpp"
#include "core/holder/release.hpp"

namespace lockctl {
namespace {

constexpr const char* kReleaseHelp = R"(
Release a lock that `lockctl acquire` took. Without a token or an owner, this ends only what its
caller has acquired. For a hold of several names, give any one of them; all are released.

The release takes effect when the processes that the calling shell has started under the lock have
ended. lockctl names them and returns at once; a background process renews a lease of 60 seconds
for them, and stops them if the lock is lost. Background jobs under nohup or setsid do not count,
and a process that has outlived its parent counts for 10 seconds. From outside a script that has
used --while-pid, the release acts as `lockctl break`: the lock is free once that script is
stopped. --now frees the lock at once in both cases, even if work is still running.

If the lock was re-acquired, this ends the calling shell's own entry. Another caller can end only a
hold's single entry, or one of several whose shells have all exited. To end the hold of `run` or
`flock`, use `lockctl break`.

Examples:
  # Hold a lock for a part of a script
  lockctl acquire --while-pid $$ deploy || exit
  ./deploy.sh
  lockctl release deploy

  # Release what `lockctl acquire --owner pipeline-17` took, on any machine
  lockctl release deploy --owner pipeline-17

  # Release every lock of that owner
  lockctl release --owner pipeline-17

Exit codes:
  0    The lock was released, or will be when its work has ended
  1    The lock is not held by this script, token or owner: released, expired, broken or never
       acquired; without NAME: the owner holds no lock
  2    The hold belongs to a running command or to several shells, or the usage is invalid
  120  Outcome unknown: the lock may stay held
  124  No server replied, so the lock stays held
  125  The hold belongs to another account

Environment:
  LOCKD_TOKEN  The token, if --token is not given and no enclosing `lockctl run` holds NAME

JSON output:
  name, token, released (true); if the hold had ended: name, any token or owner, held (false))";

struct Release : Hold {
  bool now = false;
  bool is_canceled = false;
  bool tells_name = false;  // The user has not named the lock.
};

holder::ReleaseOptions release_options_of(const Global& global, const Release& release) {
  return {global.full_name(release.name),
          release.token,
          release.is_token_given,
          release.owner,
          release.now,
          release.is_canceled};
}

// The command must also work in another shell, because the script may exit now.
void report_kept_lock(const Global& global, const Release& release) {
  const auto name = global.full_name(release.name);
  const auto notes = notes_above(name);
  const auto token = release.token || notes.empty() ? release.token : notes.front().token;
  print_notice(/*quiet=*/false,
               release.name + " may stay held; when the cluster is back, " +
                   (token || !release.owner.empty()
                        ? how_to_free(global, name, token, release.owner)
                        : "`" + suggested_command(global, "status", name, {}) + "` shows how to free it"));
}

bool is_own_note(const HoldNote& note) {
  return LocalShell({}).kinship_of(note.origin).to_acquirer != holder::Kinship::kUnrelated;
}

// The script has learned that it holds nothing, so its later writes are no longer those of a holder.
int report_not_released(const Global& global, const Release& release) {
  if (release.tells_name && !release.token) return cli::kNo;
  const auto name = global.full_name(release.name);
  if (const auto notes = notes_above(name); !notes.empty() &&
                                            (!release.token || release.token == notes.front().token) &&
                                            is_own_note(notes.front()))
    remove_notes(name, notes.front().entry, notes.front().origin);
  if (!release.owner.empty())
    return print_not_held(global, release, release.name + " is not held by the owner " + release.owner);
  if (!release.token) return print_not_own(global, release);
  return print_not_held(
      global, release, release.title() + " is not held: already released, expired, broken or never acquired");
}

int report_released(const Global& global, const Release& release, const holder::ReleaseResult& result) {
  using Kind = holder::ReleaseResult::Kind;
  if (result.kind == Kind::kept) {
    print_notice(global.quiet,
                 "this release could mean the entry of a job or container too, so the script "
                 "holds " +
                     release.name + " until it ends; --now ends its entry at once");
  } else if (result.kind == Kind::broken) {
    print_notice(global.quiet, release.name +
                                   " belongs to a script with --while-pid, and is free once that "
                                   "script has been stopped; if it is dead, repeat with --now");
  } else {
    if (result.entry) remove_notes(result.entry->name, result.entry->id(), result.entry->entry.origin);
    if (release.tells_name && result.kind == Kind::sent)
      print_notice(global.quiet, "released " + release.name);
  }
  if (global.output == Output::json)
    print(json_object({{"name", release.name}, {"token", release.token.value}, {"released", true}}));
  return cli::kYes;
}

int report_release(const Global& global, const Release& release, ClusterClient& cluster,
                   const holder::ReleaseResult& result) {
  OneShot request{"release", {}};
  if (!release.owner.empty()) request.refusal_context = request_for_owner(global, release).refusal_context;
  const bool is_break = result.kind == holder::ReleaseResult::Kind::broken;
  if (is_break) {
    request.refusal_context = release.name +
                              " belongs to a script with --while-pid, so its release is a break; if that "
                              "script is dead, use --now: ";
  }
  const int code = conclude(global, request, cluster, result.outcome, [&](const lock::Reply& reply) -> int {
    if (base::holds_alternative<lock::NotHeld>(reply)) return report_not_released(global, release);
    if (!base::holds_alternative<lock::Released>(reply)) return unexpected(reply);
    return report_released(global, release, result);
  });
  if (!holder::has_reply(result.outcome) || holder::reply_as<lock::SessionExpired>(result.outcome))
    report_kept_lock(global, release);
  return code;
}

// Creates the client if there is none, and leaves it for the next release unless a process has to be forked.
int release_through(const Global& global, Release release, std::optional<ClusterClient>& cluster) {
  if (is_logging_calls()) log_release(global.full_name(release.name), calling_shells());
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  // A session that runs under none cannot end the entry of an enclosing `run`.
  if (!cluster)
    cluster.emplace(endpoints.value(), kSessionTtl, "release", SessionOptions{.is_nested = false});
  LocalShell shell(cluster->for_shell(global.timeout));
  if (!release.now) shell.skip_pending_releases();
  const auto begun = net::now();
  const auto result = holder::release(shell, release_options_of(global, release)).run();
  release.token = result.token;
  if (result.kind != holder::ReleaseResult::Kind::deferred)
    return report_release(global, release, *cluster, result);
  const auto& entry = result.entry.value();
  const auto deadline = begun + client::believed(result.lease, client::Config().clock_error_ppm);
  const RenewedHold hold{
      .grant = {entry.id(), {entry.token, result.lease}, entry.name, holder::kLeaseOfReleased, deadline},
      .names = {entry.name},
      .title = release.name,
      .endpoints = endpoints.value(),
      .cluster = cluster->protocol().cluster(),
      .origin = entry.entry.origin,
      .kills = true,
      .pending_release = LocalShell::pending_release_of(entry)};
  cluster->dismiss();
  cluster.reset();
  auto& work = shell.work().value();
  if (release.is_canceled) work.set_canceled();
  print_notice(/*quiet=*/false, release.name + " will be released when these processes have ended: " +
                                    describe_processes(work.list()));
  finish_messages();
  if (!start_lease_renewer(hold, work)) {
    return fail(std::string("cannot start the process of the release: ") + std::strerror(errno) + "; " +
                release.name + " is free after " + format_rounded(holder::kLeaseOfReleased));
  }
  return report_released(global, release, result);
}

int execute(const Global& global, const Release& release) {
  std::optional<ClusterClient> cluster;
  return release_through(global, release, cluster);
}

// No argument has this value. An empty NAME, as from an unset variable, must not release everything.
constexpr std::string_view kNoName{"\0", 1};

struct ReleaseFlags : HoldFlags {
  bool now = false, is_canceled = false;

  void declare(Flags& flags) {
    name = kNoName;
    declare_token(flags, token);
    declare_owner(flags);
    flags.toggle("--now", now, "Free the lock at once, even if its work is still running");
    flags.toggle("--canceled", is_canceled, "The work was canceled, so the --lock-delay of the hold follows");
    flags.operand_unless({"--owner"}, "NAME", name, "Lock name; without it, all locks of the --owner");
  }
  Action read(const Global& global) const {
    if (name == kNoName) {
      if (owner.empty() || !token.empty()) throw UsageError("without NAME, give only --owner ID");
      check_owner(owner);
      return [global, owner = owner, now = now, is_canceled = is_canceled] {
        std::optional<ClusterClient> cluster;
        return release_all(global, owner, [&](const Hold& hold) {
          return release_through(global, Release{hold, now, is_canceled, /*tells_name=*/true}, cluster);
        });
      };
    }
    const Release release{HoldFlags::read(global), now, is_canceled};
    return action_with_call(release_options_of(global, release), action_for(global, release));
  }
};

}  // namespace

Verb release_verb() {
  return {.name = "release",
          .about = "Release a lock",
          .help = kReleaseHelp,
          .declare = declare<ReleaseFlags>,
          .names_lock = true};
}

}  // namespace lockctl
