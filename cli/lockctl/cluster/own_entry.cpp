#include "cli/lockctl/cluster/own_entry.hpp"

#include <type_traits>
#include <utility>
#include <vector>

#include "cli/lockctl/cluster/own_release.hpp"
#include "core/api/refusal.hpp"
#include "core/holder/calls.hpp"

namespace lockctl {
namespace {

// Level 1 cannot release one entry. The entry is not held if an enclosing `run` is nearer, or if an outer
// holder that knows only the token has released it and left its own in exchange.
bool needs_unnamed_request(const client::Outcome& outcome) {
  const auto* refused = holder::reply_as<lock::Refused>(outcome);
  return holder::reply_as<lock::NotHeld>(outcome) ||
         (refused && refused->kind() == lock::RefusalKind::unsupported);
}

// Sends the request, and tells the announced renewers if it has certainly ended no entry.
template <class Request>
client::Outcome ask_announced(ClusterClient& cluster, const Request& request, base::Duration within,
                              const OwnRelease& announced) {
  auto outcome = cluster.ask(lock::Operation(request), within).outcome;
  const bool may_have_released =
      std::is_same_v<Request, lock::Release> &&
      (holder::reply_as<lock::Released>(outcome) || base::holds_alternative<client::Unknown>(outcome));
  if (!may_have_released) announced.withdraw();
  return outcome;
}

// Returns whether the hold may have entries that the request has passed over. A broken hold replies NotHeld.
bool has_found_no_entry(const client::Outcome& outcome) {
  const auto* refused = holder::reply_as<lock::Refused>(outcome);
  return holder::reply_as<lock::NotHeld>(outcome) ||
         (refused && (refused->code == lock::Code::release_of_attached ||
                      refused->code == lock::Code::downgrade_of_attached));
}

// Lets the servers choose the entry, because the renewers do not know all of them.
template <class Request>
client::Outcome ask_unnamed(ClusterClient& cluster, Request request, base::Duration within,
                            bool may_end_foreign) {
  request.entry.reset();
  auto outcome = ask_announced(cluster, request, within, OwnRelease(request.token));
  if (!request.hints || request.hints->foreign.empty() || !has_found_no_entry(outcome)) return outcome;
  if (may_end_foreign) {
    request.hints.reset();
    return ask_announced(cluster, request, within, OwnRelease(request.token));
  }
  if (holder::reply_as<lock::NotHeld>(outcome)) return outcome;
  return lock::Reply(lock::refusal(lock::Code::inner_entry_has_ended, request.name));
}

// The servers refuse a request that may be late only if it has hints.
template <class Request>
client::Outcome ask_for_entry(ClusterClient& cluster, Request request, base::Duration within,
                              bool may_be_late) {
  if (may_be_late) request.hints.emplace();
  if (!has_local_entries(request.token)) return cluster.ask(lock::Operation(request), within).outcome;
  // Two clusters can issue the same token, and any reply shows which one this is.
  if (!holder::has_reply(cluster.ask(lock::Query(lock::GetHealth{}), within).outcome))
    return client::TimedOut{};
  bool may_end_foreign = true;
  for (std::vector<lock::DetachedEntry> expired;;) {
    const OwnRelease own(cluster.driver().cluster(), request.token, request.name, expired);
    if (own.entry() || !own.hints().foreign.empty()) request.hints = own.hints();
    if (request.entry = own.entry(); !request.entry) {
      may_end_foreign = !own.is_nested();
      break;
    }
    auto outcome = ask_announced(cluster, request, within, own);
    if (holder::reply_as<lock::Released>(outcome)) own.confirm();
    if (!needs_unnamed_request(outcome)) return outcome;
    // Without a maximum hold time, the entry has been exchanged for another one.
    if (!own.is_nested() || !own.has_max_hold()) {
      request.hints->foreign.push_back(*request.entry);
      may_end_foreign = expired.empty();
      break;
    }
    expired.push_back(*request.entry);
  }
  return ask_unnamed(cluster, std::move(request), within, may_end_foreign);
}

}  // namespace

client::Outcome ask_for_own_entry(ClusterClient& cluster, lock::Release request, base::Duration within) {
  return ask_for_entry(cluster, std::move(request), within, true);
}

// Without --token, a command under `run` means the entry of that run, so its request is not a late one.
client::Outcome ask_for_own_entry(ClusterClient& cluster, lock::Downgrade request, base::Duration within,
                                  bool is_token_given) {
  return ask_for_entry(cluster, std::move(request), within, is_token_given);
}

}  // namespace lockctl
