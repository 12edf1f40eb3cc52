#include "cli/lockctl/run/blocker.hpp"

#include <algorithm>

#include "cli/common/join.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/holder/calls.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

// Returns whether the holders alone would let the request in.
bool holders_admit(const Global& global, const LockOptions& options, const lock::NameView& view) {
  if (view.holders.empty()) return true;
  const auto wanted = std::ranges::find(options.locks, global.short_name(view.name), &lock::Wanted::name);
  if (wanted == options.locks.end() || wanted->mode != view.holders.front().mode) return false;
  const auto* counted = base::get_if<lock::Counted>(&wanted->mode);
  return counted ? view.holder_count < counted->limit : base::holds_alternative<lock::Shared>(wanted->mode);
}

// Returns the cause that lasts longest.
const char* cause_of_block(const lock::NameView& view) {
  const auto last = std::ranges::max_element(view.blocks, {}, &lock::BlockView::left);
  if (last != view.blocks.end() && last->left >= view.grace_period.value_or(0ms))
    return last->broken ? "a broken hold" : "a lock delay";
  return "a cluster recovery";
}

// `holder` is null if the name has none.
Blocker blocker_of(const lock::Holder* holder, const Global& global, const LockOptions& options,
                   const lock::NameView& view) {
  Blocker blocker;
  blocker.name = global.short_name(view.name);
  blocker.full_name = view.name;
  blocker.is_one_of_several = options.locks.size() > 1 || options.is_for_members();
  blocker.is_for_members = options.is_for_members();
  blocker.ahead = view.ahead;
  // The servers describe the pool's own name if it has too few members to wait for.
  if (options.is_for_members() && !view.member) return blocker;
  if (holder) {
    blocker.holder = lock::with_owner(holder->who, holder->owner);
    blocker.note = holder->note;
    blocker.kept_for = holder->kept_for;
    blocker.others = view.holder_count - 1;
    blocker.since = net::now() - holder->held_for;
    if (lock::is_endless(holder->left)) blocker.endless = *holder;
  }
  if (!holders_admit(global, options, view)) return blocker;
  if (view.blocked_for) {
    blocker.blocked_until = net::now() + *view.blocked_for;
    blocker.blocked_by = cause_of_block(view);
  } else if (view.ahead.value_or(view.waiters) > 0) {
    // The requests ahead may wait for the pool, and not for this member.
    blocker.first_waiter = view.line.empty() ? "another client" : view.line.front().who;
  }
  return blocker;
}

// Returns why a request that no holder conflicts with is not granted, or "" if this name does not block it.
std::string restriction_of(const Blocker& blocker) {
  if (blocker.blocked_until) {
    const auto left = std::max<base::Duration>(*blocker.blocked_until - net::now(), 0ms);
    if (lock::is_endless(std::chrono::floor<lock::Millis>(left)))
      return "blocked until the owner of a broken hold releases it";
    return "blocked for another " + format_rounded(left) + " by " + blocker.blocked_by;
  }
  return blocker.first_waiter ? "reserved for " + *blocker.first_waiter + ", which is first in the wait queue"
                              : "";
}

bool is_matching_member(const LockOptions& options, const lock::NameView& view) {
  return view.member && lock::matches(options.request.members->labels, view.member->labels);
}

std::optional<Blocker> find_member_blocker(ClusterClient& cluster, const Global& global,
                                           const LockOptions& options, base::Duration within) {
  const auto finished = cluster.ask(members_query(global, options), within);
  const auto* members = holder::reply_as<lock::Listing>(finished.outcome);
  if (!members) return std::nullopt;
  const auto busy = std::ranges::find_if(members->names, [&](const lock::NameView& view) {
    return is_matching_member(options, view) && !view.member->drained &&
           (!view.holders.empty() || view.blocked_for || view.waiters > 0);
  });
  auto blocker = blocker_in(global, options, busy == members->names.end() ? lock::NameView() : *busy);
  blocker.drained = drained_members(global, options, *members);
  return blocker;
}

std::string name_state_of(const Blocker& blocker) {
  const auto subject = blocker.is_one_of_several ? blocker.name + " is " : "";
  const auto restriction = restriction_of(blocker);
  if (blocker.holder.empty()) {
    if (!restriction.empty()) return subject + restriction;
    if (blocker.is_for_members) return "too few members are available";
    return blocker.is_one_of_several ? subject + "free, but other requested locks are not" : "not held";
  }
  return subject + "held for " + format_rounded(net::now() - blocker.since) + " by " + blocker.holder +
         (blocker.others > 0 ? " and " + std::to_string(blocker.others) + " more" : "") +
         (blocker.note.empty() ? "" : " (note: " + blocker.note + ")") +
         (blocker.kept_for.empty() ? "" : ", whose script has left " + blocker.kept_for) +
         (restriction.empty() ? "" : " and " + restriction);
}

}  // namespace

Blocker blocker_in(const Global& global, const LockOptions& options, const lock::NameView& view) {
  return blocker_of(view.holders.empty() ? nullptr : &view.holders.front(), global, options, view);
}

lock::Query members_query(const Global& global, const LockOptions& options) {
  return lock::List{"", "", true, lock::NameKind::members, global.full_name(options.name)};
}

std::string drained_members(const Global& global, const LockOptions& options, const lock::Listing& members) {
  constexpr std::size_t kNamed = 2;
  std::vector<std::string> parts;
  std::size_t count = 0;
  for (const auto& view : members.names) {
    if (!is_matching_member(options, view) || !view.member->drained || ++count > kNamed) continue;
    parts.push_back(global.short_name(view.name) + " is drained (" + *view.member->drained + ")");
  }
  if (count > kNamed) parts.push_back("and " + std::to_string(count - kNamed) + " more");
  return cli::join(parts, ", ");
}

std::string text_of(const Blocker& blocker) {
  if (blocker.drained.empty()) return name_state_of(blocker);
  const bool is_only_cause = blocker.holder.empty() && restriction_of(blocker).empty();
  return is_only_cause ? blocker.drained : name_state_of(blocker) + "; " + blocker.drained;
}

std::string identity_of(const Blocker& blocker) {
  return blocker.name + '\n' + blocker.holder + '\n' + blocker.note + '\n' + blocker.drained + '\n' +
         blocker.first_waiter.value_or("") + '\n' + (blocker.ahead ? std::to_string(*blocker.ahead) : "");
}

std::optional<Blocker> find_blocker(ClusterClient& cluster, const Global& global, const LockOptions& options,
                                    const std::string& holder) {
  std::optional<Blocker> found;
  const auto until = net::now() + std::min<base::Duration>(global.timeout, 500ms);
  if (options.is_for_members()) return find_member_blocker(cluster, global, options, until - net::now());
  for (const auto& wanted : options.locks) {
    const auto left = until - net::now();
    if (left <= 0ms) break;
    const auto finished = cluster.ask(lock::Query(lock::GetStatus{global.full_name(wanted.name)}), left);
    const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
    const auto* view = reply ? base::get_if<lock::NameView>(reply) : nullptr;
    if (!view) break;
    const auto its = std::ranges::find(view->holders, holder, &lock::Holder::who);
    if (its != view->holders.end()) return blocker_of(&*its, global, options, *view);
    // If no name has that holder, the reply was about a restriction, or the lock has changed hands.
    auto blocker = blocker_in(global, options, *view);
    if (!restriction_of(blocker).empty() || (!found && !blocker.holder.empty())) found = std::move(blocker);
  }
  return found;
}

std::string command_for(const Global& global, const char* subcommand, const std::string& name) {
  return "lockctl " + (global.ns.empty() ? "" : "--ns " + cli::shell_word(global.ns) + " ") + subcommand +
         " " + cli::shell_word(name);
}

std::string status_command(const Global& global, const std::string& name) {
  return command_for(global, "status", name);
}

}  // namespace lockctl
