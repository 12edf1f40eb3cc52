#include "cli/lockctl/cluster/own_entry.hpp"

#include <algorithm>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "cli/lockctl/cluster/entry_choice.hpp"
#include "cli/lockctl/cluster/own_release.hpp"
#include "core/api/refusal.hpp"
#include "core/holder/calls.hpp"

namespace lockctl {
namespace {

std::vector<lock::SessionId> enclosing_sessions(ClusterClient& cluster) {
  std::vector<lock::SessionId> sessions;
  for (const auto& [id, ancestry] : cluster.ancestry()) {
    if (!id || id == cluster.driver().cluster())
      sessions.insert(sessions.end(), ancestry.sessions.begin(), ancestry.sessions.end());
  }
  return sessions;
}

client::Outcome send_for_entry(ClusterClient& cluster, const lock::Downgrade& request, base::Duration within,
                               const std::optional<lock::DetachedEntry>& = {}) {
  return cluster.ask(lock::Operation(request), within).outcome;
}

// Each request is announced separately, because its entry may be newer than the previous request.
// The renewer of `given_up` ends if the release succeeds.
client::Outcome send_for_entry(ClusterClient& cluster, const lock::Release& request, base::Duration within,
                               const std::optional<lock::DetachedEntry>& given_up = {}) {
  const OwnRelease announced(request.token);
  if (request.entry) announced.choose(cluster.driver().cluster(), given_up, request.reports_end);
  auto outcome = cluster.ask(lock::Operation(request), within).outcome;
  const auto* released = holder::reply_as<lock::Released>(outcome);
  if (released == nullptr && !base::holds_alternative<client::Unknown>(outcome)) {
    announced.withdraw();
  } else if (released != nullptr && request.entry) {
    announced.confirm(cluster.driver().cluster(), given_up, released->has_ended);
  } else {
    announced.report_unknown(cluster.driver().cluster());
  }
  if (released == nullptr) return outcome;
  return lock::Reply(lock::Released{});
}

// If another client ends that entry first, the choice is made again.
template <class Request>
client::Outcome ask_for_nested(ClusterClient& cluster, Request& request, base::Duration within,
                               EntryUse use) {
  request.refuses_nested = false;
  for (;;) {
    auto listed = cluster.ask(lock::Query(lock::GetEntries{request.name, request.token}), within).outcome;
    const auto* list = holder::reply_as<lock::EntryList>(listed);
    if (list == nullptr) return listed;
    const auto completed = with_first_origin(*list, request.name, request.token);
    const auto choice = choose_entry(completed, request.name, enclosing_sessions(cluster), use);
    if (!choice) {
      // The servers' refusal names the holder.
      request.entry.reset();
      return send_for_entry(cluster, request, within);
    }
    if (choice->is_late) return lock::Reply(lock::refusal(lock::Code::inner_entry_has_ended, request.name));
    if (std::exchange(request.entry, choice->entry) == choice->entry) return lock::Reply(lock::NotHeld{});
    if constexpr (std::is_same_v<Request, lock::Release>) {
      request.record = choice->record;
      // A script whose entry another client has ended is still working, so the end of the hold is its loss.
      request.reports_end =
          std::ranges::count(list->ended, lock::EntryEnd::exchanged, &lock::EndedEntry::how) == 0;
    }
    // After an exchange, the script of the chosen entry has not released, and still needs its renewer.
    const auto given_up =
        choice->replaced ? find_renewed_entry(request.token, *choice->replaced, *list) : choice->entry;
    auto outcome = send_for_entry(cluster, request, within, given_up);
    if (!holder::reply_as<lock::NotHeld>(outcome)) return outcome;
  }
}

// Most holds have one entry, and need only one request. Below level 4, the servers always choose the entry.
template <class Request>
client::Outcome ask_for_entry(ClusterClient& cluster, Request& request, base::Duration within, EntryUse use) {
  request.refuses_nested = true;
  auto outcome = send_for_entry(cluster, request, within);
  const auto* refused = holder::reply_as<lock::Refused>(outcome);
  if (refused == nullptr || refused->code != lock::Code::entry_not_named) return outcome;
  return ask_for_nested(cluster, request, within, use);
}

}  // namespace

client::Outcome ask_for_own_entry(ClusterClient& cluster, lock::Release request, base::Duration within) {
  return ask_for_entry(cluster, request, within, EntryUse::release);
}

client::Outcome ask_for_own_entry(ClusterClient& cluster, lock::Downgrade request, base::Duration within,
                                  bool is_token_given) {
  return ask_for_entry(cluster, request, within,
                       is_token_given ? EntryUse::downgrade : EntryUse::downgrade_without_token);
}

}  // namespace lockctl
