#include "cli/lockctl/cluster/own_entry.hpp"

#include <utility>

#include "cli/lockctl/cluster/own_release.hpp"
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

template <class Request>
client::Outcome ask_for_entry(ClusterClient& cluster, Request request, base::Duration within) {
  const auto ask = [&] { return cluster.ask(lock::Operation(request), within).outcome; };
  request.hints.emplace();
  if (!has_local_entries(request.token)) return ask();
  // Two clusters can issue the same token, and any reply shows which one this is.
  if (!holder::has_reply(cluster.ask(lock::Query(lock::GetHealth{}), within).outcome))
    return client::TimedOut{};
  {
    const OwnRelease own(cluster.driver().cluster(), request.token, request.name);
    request.hints = own.hints();
    if (request.entry = own.entry(); request.entry) {
      auto outcome = ask();
      if (holder::reply_as<lock::Released>(outcome)) own.confirm();
      if (!needs_unnamed_request(outcome)) return outcome;
    }
  }
  request.entry.reset();
  const OwnRelease announced(request.token);
  return ask();
}

}  // namespace

client::Outcome ask_for_own_entry(ClusterClient& cluster, lock::Release request, base::Duration within) {
  return ask_for_entry(cluster, std::move(request), within);
}

client::Outcome ask_for_own_entry(ClusterClient& cluster, lock::Downgrade request, base::Duration within) {
  return ask_for_entry(cluster, std::move(request), within);
}

}  // namespace lockctl
