// lockctl acquire: acquires a detached hold, which outlives this process and is identified by its token.
#include <cerrno>
#include <csignal>
#include <cstring>
#include <optional>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/args/call_action.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/endless_hold.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/renewer/acquire_caller.hpp"
#include "cli/lockctl/run/local_process.hpp"
#include "cli/lockctl/run/name_hints.hpp"
#include "cli/lockctl/run/verbs.hpp"
#include "cli/lockctl/script/hold_notes.hpp"
#include "cli/lockctl/script/script.hpp"
#include "core/client/acquire_result.hpp"
#include "core/holder/detached_hold.hpp"
#include "core/holder/verbs/lock_request.hpp"

namespace lockctl {
namespace {

constexpr const char* kAcquireHelp = R"(
Acquire the lock NAME and print its fencing token. Without -n or -w, lockctl waits until the lock
is free. The lock is held until it is released or broken, unless you give it an end:

  --while-pid $$  Choose this if one script does all the work. A background process renews the
                  lease, stops the script if the lock is lost, and releases the lock when the
                  script and its commands have ended, however they end.
  --owner ID      Choose this if the work spans several steps or machines. The lock is held until
                  `lockctl release --owner ID`, also if a step is killed.
  -t DURATION     The lock expires after this time, even under running work, unless `lockctl renew`
                  extends it. With --while-pid, this is the lease that is renewed.

Standard output is only the token. With --any or --pool, a space and the acquired names follow it.
The token is printed only while its lease has time left; after a late grant, lockctl waits again.

With --owner, the token need not be kept. If that owner holds the lock already, its lease is
extended, its other options stay, and the same token is printed. `run`, `release`, `renew`, `check`
and `status --set` accept the owner instead of the token, on any machine that uses the same account.
If an operator has lowered the limit ttl_max, a hold without -t expires after that time.

Examples:
  # In one script: hold the lock until the script's work ends
  lockctl acquire --while-pid $$ deploy || exit
  ./deploy.sh && lockctl status deploy --set done

  # Across steps or machines: hold the lock until the release
  lockctl acquire --owner "$JOB_ID" deploy
  lockctl release --owner "$JOB_ID" deploy

  # Hold a lock for at most five minutes, and release it from anywhere
  token=$(lockctl acquire -t 5m deploy)
  lockctl release deploy --token "$token"

  # Share the lock with other readers
  token=$(lockctl acquire -s docs)

  # Acquire two locks atomically: src shared, dst exclusive
  token=$(lockctl acquire src:s,dst)

  # Acquire a free member of a pool (see `lockctl pool`), and release it
  read -r token rig < <(lockctl acquire --pool rigs)
  lockctl release "$rig" --token "$token"

  # Acquire the first free lock of a list
  read -r token gpu < <(lockctl acquire --any gpu1,gpu2)

Exit codes:
  0    The lock was acquired
  2    Usage error
  120  Outcome unknown: the lock may stay held
  121  Deadlock
  122  A newer --preempt has replaced this request
  123  The endpoints belong to different clusters
  124  A server has said that the lock is busy, and -n or -w has ended the wait (see -E)
  125  Other failure, such as an unreachable cluster or a missing permission

JSON output:
  name, token, ttl_ms (null without expiry)
  names  With --any or --pool: the acquired names
  slots  With -S N: for each name, a number from 0 to N-1 that no other holder has)";

struct Acquire : holder::DetachedAcquire {
  std::optional<int> while_pid;
};

// Returns whether the hold is certainly gone.
bool release_hold(const Acquire& acquire, const RenewedHold& hold) {
  // Another request of the owner may rely on the hold.
  if (acquire.lock.request.terms.owner.size() != 0) return false;
  ClusterClient cluster(hold.endpoints, kSessionTtl, holder::description_of_acquire(acquire.lock));
  return cluster.await_result<bool>(
      [&](const auto& done) { holder::release_entry(cluster, hold.grant, holder::kCleanupTimeout, done); });
}

// A token without a reader has the effect of a write.
int fail_for_cancel(const Acquire& acquire, const AcquireCaller& caller) {
  if (!caller.has_exited()) ::raise(SIGPIPE);
  return fail(acquire.lock.not_acquired() + (!caller.has_exited() ? ": standard output has no reader"
                                             : acquire.while_pid  ? ": the process of --while-pid has exited"
                                                                  : ": the calling process has exited"));
}

std::string json_of_hold(const Global& global, const LockOptions& held, const lock::Granted& granted) {
  std::vector<std::string> names;
  for (const auto& name : granted.names) names.push_back(global.short_name(name));
  std::map<std::string, std::uint32_t> slots;
  for (const auto& [name, slot] : granted.slots) slots[global.short_name(name)] = slot;
  const auto ttl = client::granted_lease(held.ttl, granted);
  return json_object({{"name", held.name},
                      {"token", granted.token.value},
                      {"ttl_ms", ttl ? Field(std::int64_t{ttl->count()}) : Field(nullptr)}},
                     names, slots);
}

std::string text_of(const LockOptions& held, const lock::Granted& granted) {
  return std::to_string(granted.token.value) + (granted.names.empty() ? "" : " " + held.title()) + "\n";
}

// An owner's second request only extends the lease.
void report_ignored_options(const Global& global, const LockOptions& held, const lock::Granted& granted) {
  if (const auto ttl = client::granted_lease(held.ttl, granted); ttl && ttl != held.ttl && !granted.ends_by)
    print_notice(/*quiet=*/false,
                 held.title() + " expires in " + format_rounded(*ttl) + " because of the limit ttl_max");
  auto ignored = client::ignored_by_repetition(held.request, held.ttl, granted);
  for (auto& name : ignored) {
    std::ranges::replace(name, '_', '-');
    name = name == "lease" ? "the shorter lease" : "--" + name;
  }
  if (ignored.empty()) return;
  print_notice(global.quiet, "the owner already holds " + held.title() + ", so this call has not applied " +
                                 cli::join(ignored, ", ") + "; to change a hold, release it first");
}

// Returns the inherited tokens whose holds of these names may belong to another owner.
base::Result<std::vector<lock::Token>> find_foreign_holds(const Global& global, const LockOptions& options,
                                                          const std::vector<std::string>& endpoints) {
  std::vector<lock::Token> inherited, foreign;
  for (const auto& [cluster, ancestry] : ancestry_of_this_process(endpoints))
    std::ranges::copy(ancestry.tokens, std::back_inserter(inherited));
  if (inherited.empty() || options.any > 0) return inherited;
  ClusterClient cluster(endpoints, kSessionTtl, "acquire");
  for (const auto& wanted : options.locks) {
    const auto status =
        cluster.ask(lock::Query(lock::GetStatus{global.full_name(wanted.name)}), global.timeout);
    if (!holder::has_reply(status.outcome)) return base::Error{why_not_reached(endpoints, global.timeout)};
    const auto* view = holder::reply_as<lock::NameView>(status.outcome);
    if (view == nullptr) return inherited;
    std::ranges::copy_if(inherited, std::back_inserter(foreign), [&](lock::Token token) {
      const auto holder = std::ranges::find(view->holders, token, &lock::Holder::token);
      return holder == view->holders.end() ? view->holders.size() < view->holder_count
                                           : !holder->owner.empty();
    });
  }
  return foreign;
}

// Prints the token. If that is not possible, the hold is released here, because no caller could do it.
int deliver(const Global& global, const Acquire& acquire, const holder::Grant& grant, RenewedHold hold,
            AcquireCaller& caller) {
  const auto& granted = grant.granted;
  const auto held = holder::held_of(global, acquire.lock, granted);
  hold.grant = grant;
  hold.title = held.title();
  hold.names = holder::full_names_of(global, held, granted);
  report_ignored_options(global, held, granted);
  auto* script = caller.prepare(hold);
  if (caller.has_exited()) return release_hold(acquire, hold), fail_for_cancel(acquire, caller);
  // This process may have been stopped since the grant was checked, and a stalled stderr would delay its
  // exit.
  finish_messages();
  const auto is_late = [&] { return net::now() >= hold.grant.deadline; };
  write_note({granted.token, grant.entry, hold.cluster, client_hash(hold.endpoints), acquire.is_plain(),
              hold.names, hold.origin, caller.forks_at_start()},
             std::ranges::count(held.locks, lock::Mode(lock::Exclusive{}), &lock::Wanted::mode) > 0);
  const auto give_up = [&] {
    if (script != nullptr) hold.socket_for(*script).dismiss();
    remove_notes(grant.name, grant.entry, hold.origin);
    return release_hold(acquire, hold);
  };
  if (script && !is_late() && !start_lease_renewer(hold, *script)) {
    const std::string why = std::strerror(errno);
    give_up();
    return fail("cannot start the process that renews the lease: " + why, cli::kFailed);
  }
  if (is_late()) {
    give_up();
    return fail(why_too_late(held));
  }
  ::signal(SIGPIPE, SIG_IGN);
  if (print(global.output == Output::json ? json_of_hold(global, held, granted) : text_of(held, granted)))
    return log_work(caller.work(global, acquire.lock), granted), cli::kYes;
  const std::string why = std::strerror(errno);
  const bool is_gone = give_up();
  return fail("cannot write the token to standard output: " + why + "; " + held.name +
                  (held.request.terms.owner.size() != 0 ? " is still held by its owner"
                   : granted.entries > 1                ? " is still held by the outer lockctl"
                   : is_gone                            ? " was released"
                             : " could not be released; " + how_to_free(global, grant.name, granted.token)),
              cli::kFailed);
}

// A grant ends with its session unless this process has confirmed it, which requires its token.
std::string why_unknown(const Global& global, const LockOptions& options, const holder::Acquired& waited) {
  const auto& grant = waited.grant;
  const std::string owner(options.request.terms.owner.view());
  const auto text =
      "outcome unknown: the cluster became unreachable while acquiring " + options.title() + "; ";
  if (grant.granted.token)
    return text + "the lock may stay held; " + how_to_free(global, grant.name, grant.granted.token);
  if (!owner.empty() && options.any == 0)
    return text + "the lock may stay held; " + how_to_free(global, global.full_name(options.name), {}, owner);
  return text + "if the lock was granted, the servers free it " + format_rounded(kSessionTtl) +
         " after they are back";
}

int execute(const Global& global, const Acquire& acquire) {
  print_name_hints(global, acquire.lock);
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  RenewedHold hold{.endpoints = endpoints.value()};
  auto found = AcquireCaller::find(acquire, acquire.while_pid);
  if (!found) return fail(found.failure(), cli::kUsage);
  auto caller = std::move(found).value();
  if (acquire.while_pid == ::getpid()) {
    return fail(
        "--while-pid names lockctl itself, so the lock would be released at once; $BASHPID has that "
        "value inside $(...), so copy it to a variable first",
        cli::kUsage);
  }
  log_request(caller.work(global, acquire.lock));
  auto options = acquire.lock;
  options.watched = caller.open_cancellation();
  hold.origin = caller.origin(options.ttl);
  options.request.terms.origin = base::Bytes(hold.origin);
  LocalProcess process(global);
  process.use_endpoints(hold.endpoints);
  process.expect_request(options);
  if (options.request.terms.owner.size() != 0) {
    auto foreign = find_foreign_holds(global, options, hold.endpoints);
    if (!foreign) return fail(foreign.failure());
    process.exclude_holds(std::move(foreign).value());
  }
  const auto description = holder::description_of_acquire(options) +
                           (acquire.is_plain() || acquire.is_renewed ? caller.description() : "");
  const auto waited = holder::acquire_detached(process, global, options, description).run().value();
  hold.cluster = waited.cluster;
  if (waited.verdict == holder::Verdict::granted) return deliver(global, acquire, waited.grant, hold, caller);
  if (waited.verdict == holder::Verdict::interrupted && waited.signal == 0)
    return fail_for_cancel(acquire, caller);
  const int code = holder::exit_code_of(process, waited, options, /*runs_command=*/false);
  if (waited.verdict == holder::Verdict::outcome_unknown)
    return fail(why_unknown(global, options, waited), code);
  report_not_granted(waited, global, options, code);
  return code;
}

struct AcquireFlags {
  LockFlags lock;
  std::optional<int> while_pid;
  std::string on_lost, owner;

  void declare(Flags& flags) {
    flags.value("--while-pid", while_pid, "PID", "Hold the lock while this process works, then release it");
    flags.value("--on-lost", on_lost, "warn|kill",
                "If the lock is lost, warn or stop PID (default: stop, unless interactive)");
    flags.value("--owner", owner, "ID", "Name the holder; succeed at once if it holds the lock already");
    lock.declare(flags, "Lease (default: no expiry; with --while-pid, 60s and renewed)");
    lock.declare_names(flags);
  }
  Action read(const Global& global) const {
    if (while_pid && *while_pid < 1)
      throw UsageError("--while-pid: invalid PID; use the PID of a running process, such as $$");
    if (!on_lost.empty() && !while_pid)
      throw UsageError(std::string("--on-lost needs a process that is watched; ") +
                       (owner.empty() ? "add --while-pid $$" : "remove it, or --owner"));
    std::optional<bool> kills;
    if (!on_lost.empty()) kills = read_one_of("--on-lost", on_lost, {"warn", "kill"}) == "kill";
    if (!owner.empty() && while_pid)
      throw UsageError(
          "--owner cannot be used with --while-pid, because the hold of an owner outlives its process");
    check_owner(owner);
    auto options = lock.read(global, "60s");
    options.request.terms.owner = base::Bytes(owner);
    if (!while_pid && lock.ttl.empty()) options.ttl = lock::kNoExpiry;
    const holder::DetachedAcquire call{options, while_pid.has_value(), kills};
    return action_with_call(call, action_for(global, Acquire{call, while_pid}));
  }
};

}  // namespace

Verb acquire_verb() {
  return {.name = "acquire",
          .about = "Acquire a lock and print its fencing token",
          .help = kAcquireHelp,
          .declare = declare<AcquireFlags>,
          .names_lock = true};
}

}  // namespace lockctl
