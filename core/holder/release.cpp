#include "core/holder/release.hpp"

#include <algorithm>
#include <utility>

#include "core/holder/calls.hpp"

namespace holder {
namespace {

using ReleaseKind = ReleaseResult::Kind;

// Returns an entry that follows the caller's renewed entry, and that the caller could mean as well.
std::optional<lock::ListedEntry> find_rival(const Shell& shell, const lock::EntryList& list,
                                            const lock::ListedEntry& chosen) {
  const auto own = shell.kinship_of(chosen.origin);
  if (!own.is_renewed || own.is_for_job || own.to_acquirer == Kinship::kUnrelated) return std::nullopt;
  const auto rival =
      std::find_if(std::ranges::find(list.entries, chosen) + 1, list.entries.end(), [&](const auto& later) {
        return later.is_detached && shell.kinship_of(later.origin).to_starter <= own.to_acquirer;
      });
  return rival == list.entries.end() ? std::nullopt : std::optional(*rival);
}

base::Task<ReleaseResult> break_from_outside(Shell& shell, NamedEntry entry) {
  const client::Question request =
      lock::Operation(lock::Break{entry.name, entry.token, "released from outside its script"});
  const auto outcome = co_await shell.ask(request);
  const auto result = reply_as<lock::Broken>(outcome) ? lock::Reply(lock::Released{}) : outcome;
  co_return ReleaseResult{ReleaseKind::broken, result, entry.token, entry};
}

// The servers learn of the release at once, so that the entry ends even if this machine does not report back.
// A broken hold has no entry to renew, only its block.
base::Task<ReleaseResult> release_after_work(Shell& shell, NamedEntry entry) {
  lock::Renew renewal{.name = entry.name,
                      .token = entry.token,
                      .ttl = kLeaseOfReleased,
                      .entry = entry.id(),
                      .is_released = true};
  client::Question request = lock::Operation(renewal);
  auto outcome = co_await shell.ask(request);
  if (reply_as<lock::NotHeld>(outcome)) {
    renewal.is_released = false;
    renewal.is_stopping = true;
    request = lock::Operation(renewal);
    outcome = co_await shell.ask(request);
  }
  const auto* renewed = reply_as<lock::Renewed>(outcome);
  if (renewed == nullptr) co_return ReleaseResult{ReleaseKind::sent, outcome, entry.token, entry};
  ReleaseResult result{ReleaseKind::deferred, lock::Reply(lock::Released{}), entry.token, entry,
                       renewed->lease};
  if (!shell.dismiss_renewer(entry))
    result = {ReleaseKind::sent, lock::Reply(lock::NotHeld{}), entry.token, entry};
  co_return result;
}

base::Task<ReleaseResult> release_chosen(Shell& shell, const ReleaseOptions& options,
                                         const lock::EntryList& list, NamedEntry entry) {
  ReleaseResult result{ReleaseKind::kept, lock::Reply(lock::Released{}), entry.token, entry};
  if (!options.is_immediate) {
    if (shell.kinship_of(entry.entry.origin).is_outside) co_return co_await break_from_outside(shell, entry);
    if (find_rival(shell, list, entry.entry)) co_return result;
    if (shell.has_work(entry)) co_return co_await release_after_work(shell, entry);
  }
  result.kind = ReleaseKind::sent;
  result.outcome = lock::Reply(lock::NotHeld{});
  // The script has said that its work is done, so it needs no protection even if the request then fails.
  if (!shell.dismiss_renewer(entry)) co_return result;
  const lock::EndedEntry record{entry.entry.origin, lock::EntryEnd::released};
  const client::Question request = lock::Operation(lock::Release{.name = entry.name,
                                                                 .token = entry.token,
                                                                 .entry = entry.id(),
                                                                 .has_failed = options.is_canceled,
                                                                 .record = record,
                                                                 .was_stopped = options.is_canceled});
  result.outcome = co_await shell.ask(request);
  co_return result;
}

// The servers' reply gives the reason, or ends the only entry of an account that may not list it.
base::Task<ReleaseResult> release_unlisted(Shell& shell, std::string name, lock::Token token) {
  const client::Question request =
      lock::Operation(lock::Release{.name = std::move(name), .token = token, .refuses_nested = true});
  const auto outcome = co_await shell.ask(request);
  co_return ReleaseResult{ReleaseKind::sent, outcome, token};
}

base::Task<ReleaseResult> release_for_owner(Shell& shell, const ReleaseOptions& options) {
  const client::Question query = lock::Query(lock::GetEntries{options.name, {}, options.owner});
  const auto outcome = co_await shell.ask(query);
  const auto* list = reply_as<lock::EntryList>(outcome);
  if (list == nullptr) co_return ReleaseResult{ReleaseKind::sent, outcome};
  const NamedEntry entry{options.name, list->token, list->entries.at(0)};
  co_return co_await release_chosen(shell, options, *list, entry);
}

}  // namespace

// If another client ends the chosen entry first, the choice is made again.
base::Task<ReleaseResult> release(Shell& shell, ReleaseOptions options) {
  if (!options.owner.empty()) co_return co_await release_for_owner(shell, options);
  const auto& name = options.name;
  auto& token = options.token;
  std::optional<lock::ListedEntry> rival;
  for (std::optional<NamedEntry> missed;; options.is_token_given = true) {
    auto listing =
        options.is_token_given ? list_entries(shell, name, token) : find_own_hold(shell, name, token);
    const auto listed = co_await listing;
    const auto* list = reply_as<lock::EntryList>(listed);
    if (list != nullptr) token = list->token;
    if (!token || !has_reply(listed)) co_return ReleaseResult{ReleaseKind::sent, listed, token};
    if (list == nullptr) co_return co_await release_unlisted(shell, name, token);
    const auto choice = choose_entry(shell, *list);
    if (const auto* code = base::get_if<lock::Code>(&choice)) {
      if (*code == lock::Code::release_of_attached) co_return co_await release_unlisted(shell, name, token);
      if (list->entries.empty())
        co_return ReleaseResult{ReleaseKind::sent, lock::Reply(lock::NotHeld{}), token};
      co_return ReleaseResult{ReleaseKind::sent, lock::Reply(lock::refusal(*code, name)), token};
    }
    const NamedEntry entry{name, token, base::get<lock::ListedEntry>(choice)};
    auto result = co_await release_chosen(shell, options, *list, entry);
    // A job may have released its entry and exited since the listing, so a rival must be listed twice.
    if (result.kind == ReleaseKind::kept) {
      const auto found = find_rival(shell, *list, entry.entry);
      if (std::exchange(rival, found) != found) continue;
    }
    if (!reply_as<lock::NotHeld>(result.outcome) || std::exchange(missed, entry) == entry) co_return result;
  }
}

}  // namespace holder
