// lockctl run --redis-key: the lock is a key, as with `SET KEY … NX` in Redis. The key is bound to this
// process's session, so it needs no renewals of its own and cannot be taken while the session lives.
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <sys/prctl.h>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/common/kill_plan.hpp"
#include "cli/common/printable.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "cli/lockctl/run/run_locked.hpp"
#include "core/base/duration.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

// The value of the key identifies its holder.
std::string holder_description() {
  char host[256] = {};
  ::gethostname(host, sizeof host - 1);
  return "lockctl run at " + std::string(host) + ":" + std::to_string(::getpid());
}

class KeyLock {
 public:
  KeyLock(const Global& global, const LockedCommand& requested, ClusterClient& cluster)
      : global_(global), command_(requested), cluster_(cluster), key_(global.full_name(requested.lock.name)) {
    if (requested.lock.wait) until_ = net::now() + *requested.lock.wait;
  }

  void interrupt(int signal) { signal_ = signal_.value_or(signal); }
  lock::Token token() const { return lock::Token(revision_.value); }

  // Returns nullopt if the key was acquired, and otherwise the exit code.
  std::optional<int> acquire() {
    const auto opened = cluster_.ask(client::RenewSession{}, global_.timeout);
    if (!base::holds_alternative<lock::Reply>(opened.outcome)) return report_failure(opened.outcome);
    for (;;) {
      const auto session = cluster_.driver().session();
      if (!session) return fail("the session expired before the key was written; try again", cli::kFailed);
      lock::PutKey put;
      put.key = key_;
      put.value = base::Bytes(holder_description());
      put.session = *session;
      // A notification that arrives during this request counts for the next attempt.
      is_free_ = false;
      const auto written =
          cluster_.ask(lock::Operation(lock::Transaction{{{key_, {}}}, {}, {put}}), global_.timeout);
      const auto* reply = base::get_if<lock::Reply>(&written.outcome);
      if (const auto* committed = reply ? base::get_if<lock::Committed>(reply) : nullptr) {
        revision_ = committed->revision;
        watch();
        check_still_held();
        return signal_ ? std::optional(ended_by(*signal_)) : std::nullopt;
      }
      if (!reply || !base::holds_alternative<lock::Conflict>(*reply)) return report_failure(written.outcome);
      if (const auto code = wait_until_free()) return code;
    }
  }

  // Sets the callback, and calls it at once if the key is already gone.
  void on_lost(std::function<void(const std::string&)> lost) {
    lost_ = std::move(lost);
    if (is_gone_ && lost_) lost_(kLost);
  }

  // Returns whether the key was still held.
  bool release() {
    const auto erased =
        cluster_.ask(lock::Operation(lock::Transaction{{{key_, revision_}}, {}, {lock::EraseKey{key_}}}), 2s);
    const auto* reply = base::get_if<lock::Reply>(&erased.outcome);
    return !reply || !base::holds_alternative<lock::Conflict>(*reply);
  }

 private:
  static constexpr const char* kLost = "another client deleted or overwrote the key";

  int report_failure(const client::Outcome& outcome) {
    return conclude(global_, {"run", {}, {}, lock::Consistency::linearizable, cli::kFailed}, cluster_,
                    outcome, [](const lock::Reply& reply) { return unexpected(reply); });
  }

  // Watches the key to learn when it is free or lost. A server may send outdated changes.
  void watch() {
    if (std::exchange(is_watched_, true)) return;
    cluster_.begin(
        lock::Query(lock::Watch{lock::scoped(key_), {}}), std::nullopt, [](const client::Finished&) {}, {},
        lock::Consistency::linearizable,
        [this](const lock::Reply& reply) {
          // A reset means that changes were skipped, so the current state must be read.
          if (base::holds_alternative<lock::Reset>(reply)) return read_current();
          if (const auto* changes = base::get_if<lock::Changes>(&reply)) {
            for (const auto& change : changes->changes) see(change.revision, change.what != "written");
          }
        });
  }
  void read_current() {
    cluster_.begin(lock::Query(lock::GetKeys{lock::only(key_)}), global_.timeout,
                   [this, held_revision = revision_](const client::Finished& finished) {
                     const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                     const auto* found = reply ? base::get_if<lock::Keys>(reply) : nullptr;
                     if (found && !found->keys.empty()) return see(found->keys.front().revision, false);
                     // The key is absent, so the revision that was held at the time of the request has been
                     // erased.
                     if (found) see(held_revision, true);
                   });
  }
  void see(lock::Revision revision, bool is_erased) {
    if (revision < newest_) return;
    newest_ = revision;
    newest_is_erased_ = is_erased;
    is_free_ = is_erased;
    check_still_held();
  }
  // The key is still held if this process wrote its newest revision and it has not been erased.
  void check_still_held() {
    const bool is_held = newest_ < revision_ || (newest_ == revision_ && !newest_is_erased_);
    if (!revision_ || is_held || std::exchange(is_gone_, true)) return;
    if (lost_) lost_(kLost);
  }

  // A descendant of the `lockctl run` that holds the key would deadlock.
  bool is_of_an_ancestor() {
    const auto view = read();
    return view && view->session && std::ranges::any_of(cluster_.ancestry(), [&](const auto& ancestry) {
             const auto& sessions = ancestry.second.sessions;
             return std::ranges::find(sessions, view->session) != sessions.end();
           });
  }

  // Returns nullopt if the key is absent or no server replies.
  std::optional<lock::KeyView> read() {
    const auto requested = cluster_.ask(lock::Query(lock::GetKeys{lock::only(key_)}), global_.timeout);
    const auto* reply = base::get_if<lock::Reply>(&requested.outcome);
    const auto* found = reply ? base::get_if<lock::Keys>(reply) : nullptr;
    return found && !found->keys.empty() ? std::optional(found->keys.front()) : std::nullopt;
  }

  std::optional<int> wait_until_free() {
    if (command_.lock.no_wait) return not_in_time();
    if (!is_watched_ && is_of_an_ancestor())
      return fail("deadlock: the enclosing `lockctl run` holds key " + command_.lock.name +
                      ", and key locks are not re-entrant",
                  cli::kDeadlock);
    if (!until_) hint_if_timeout_mistaken(global_);
    watch();
    while (!is_free_ && !signal_) {
      if (until_ && net::now() >= *until_) return not_in_time();
      if (cluster_.io().stopped()) cluster_.io().restart();
      cluster_.io().run_one_for(until_ ? std::chrono::ceil<std::chrono::milliseconds>(*until_ - net::now())
                                       : 1h);
    }
    return signal_ ? std::optional(ended_by(*signal_)) : std::nullopt;
  }

  int not_in_time() {
    auto why = "key " + command_.lock.name + " was not acquired";
    if (command_.lock.wait) why += " within " + base::format_duration(*command_.lock.wait);
    why += ": another client has set it";
    if (const auto view = read()) {
      why += " to '" + cli::printable(view->value.view().substr(0, 100)) + "'";
      if (view->left) why += "; it expires in " + format_rounded(*view->left);
    }
    print_notice(global_.quiet, why);
    return command_.lock.timeout_code;
  }

  const Global& global_;
  const LockedCommand& command_;
  ClusterClient& cluster_;
  std::string key_;
  std::optional<base::Instant> until_;
  std::optional<int> signal_;
  lock::Revision revision_;  // 0 if the key is not held
  std::function<void(const std::string&)> lost_;
  lock::Revision newest_;  // the newest revision reported for the key
  bool newest_is_erased_ = false;
  bool is_watched_ = false;
  bool is_free_ = false;
  bool is_gone_ = false;
};

}  // namespace

int run_with_key(const Global& global, const LockedCommand& requested) {
  const auto plan = cli::kill_plan(requested.lock.ttl, requested.kill_after);
  if (!plan) return fail(plan.failure());
  if (const auto found = check_leftovers_found(requested.lock); !found) return fail(found.failure());
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure());
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  auto guard = guard::start({requested.command, plan->kill_after, plan->margin});
  if (!guard.started()) return fail(std::string("cannot start the guard process: ") + std::strerror(errno));

  ClusterClient cluster(endpoints.value(), requested.lock.ttl,
                        requested.verb + " " + requested.lock.public_command);
  Signals signals(cluster.io());
  KeyLock key(global, requested, cluster);
  signals.handle([&](const Signal& signal) {
    if (signal.ends_process()) key.interrupt(signal.number);
  });
  if (const auto code = key.acquire()) return cluster.close(), *code;
  const SupervisorConfig config{requested.lock.name, requested.lock.ttl, plan.value(),
                                requested.warn_when_lost, global.quiet};
  CommandEnd end;
  {
    Supervisor supervisor({cluster.io(), [&] { return cluster.driver().session_deadline(); }}, signals, guard,
                          config);
    key.on_lost([&](const std::string& why) { supervisor.taken(why); });
    // lockctl's subcommands cannot address a key as a lock, so the environment names no lock.
    LockOptions nameless = requested.lock;
    nameless.locks.clear();
    auto environment = command_environment(global, cluster, nameless, key.token());
    environment.emplace_back("LOCKD_LOCK");
    end = supervisor.run(environment);
    key.on_lost({});
  }
  const bool was_held = end.session_expired || key.release();
  cluster.close();
  const int code = code_of(end, global, requested);
  if (was_held || end.lost || end.exec_error != 0) return code;
  print_error("key " + requested.lock.name + " was lost before the command exited", cli::kLost);
  return cli::kLost;
}

}  // namespace lockctl
