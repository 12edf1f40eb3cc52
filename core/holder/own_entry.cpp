#include "core/holder/own_entry.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include "core/holder/calls.hpp"

namespace holder {
namespace {

// Returns how near the shell is that has acquired an entry of the hold, or for which one is renewed.
std::size_t distance_to_hold(const Shell& shell, const lock::EntryList& list) {
  auto nearest = Kinship::kUnrelated;
  for (const auto& entry : list.entries) {
    const auto kinship = shell.kinship_of(entry.origin);
    nearest = std::min({nearest, kinship.to_acquirer, kinship.to_watched});
  }
  return nearest;
}

// Reads the entries of holds, and keeps those of the nearest shell.
class HoldSearch {
 public:
  HoldSearch(Shell& shell, const std::string& name) : shell_(shell), name_(name) {}

  // Has no effect after a failure, or once a hold of the calling shell itself is found. A token that is only
  // `remembered` may come from another cluster, where a refusal says nothing about the caller.
  base::Task<> try_hold(lock::Token token, bool is_remembered) {
    if (nearest_ <= Kinship::kCallingShell || tried_.contains(token)) co_return;
    auto outcome = co_await list_entries(shell_, name_, token);
    if (is_remembered && reply_as<lock::Refused>(outcome)) co_return;
    tried_.insert(token);
    if (reply_as<lock::NotHeld>(outcome)) co_return;
    const auto* list = reply_as<lock::EntryList>(outcome);
    const auto distance = list != nullptr ? distance_to_hold(shell_, *list) : 0;
    if (distance >= nearest_) co_return;
    nearest_ = distance;
    result_ = std::move(outcome);
  }
  const std::optional<client::Outcome>& result() const { return result_; }

 private:
  Shell& shell_;
  const std::string& name_;
  std::set<lock::Token> tried_;
  std::size_t nearest_ = Kinship::kUnrelated;
  std::optional<client::Outcome> result_;
};

// For its own shell, an entry whose release is under way has ended, so a second release means the next one.
client::Outcome without_released(const Shell& shell, const std::string& name, lock::Token token,
                                 const lock::EntryList& listed) {
  lock::EntryList list{.ended = listed.ended, .token = token};
  for (const auto& entry : listed.entries) {
    if (shell.kinship_of(entry.origin).to_acquirer != Kinship::kUnrelated &&
        shell.is_being_released({name, token, entry})) {
      list.ended.push_back({entry.origin, lock::EntryEnd::released});
    } else {
      list.entries.push_back(entry);
    }
  }
  return lock::Reply(list);
}

}  // namespace

base::Task<client::Outcome> list_entries(Shell& shell, std::string name, lock::Token token) {
  const client::Question query = lock::Query(lock::GetEntries{name, token});
  const auto outcome = co_await shell.ask(query);
  const auto* list = reply_as<lock::EntryList>(outcome);
  co_return list != nullptr ? without_released(shell, name, token, *list) : outcome;
}

// A status shows only some holders of a shared lock, so the holds that the caller knows are tried first.
base::Task<client::Outcome> find_own_hold(Shell& shell, std::string name, lock::Token inherited) {
  if (inherited) {
    auto outcome = co_await list_entries(shell, name, inherited);
    if (!reply_as<lock::NotHeld>(outcome)) co_return outcome;
  }
  HoldSearch search(shell, name);
  const auto known = shell.known_holds(name);
  for (const auto token : known) co_await search.try_hold(token, /*is_remembered=*/true);
  if (search.result()) co_return *search.result();
  const client::Question query = lock::Query(lock::GetStatus{name});
  const auto status = co_await shell.ask(query);
  const auto* view = reply_as<lock::NameView>(status);
  if (view == nullptr) co_return status;
  for (const auto& holder : view->holders) co_await search.try_hold(holder.token, /*is_remembered=*/false);
  co_return search.result().value_or(lock::Reply(lock::NotHeld{}));
}

// The caller's own entry is the latest of its nearest shell. One that a shell has acquired for a job is not.
base::Variant<lock::ListedEntry, lock::Code> choose_entry(const Shell& shell, const lock::EntryList& list) {
  const lock::ListedEntry* own = nullptr;
  auto nearest = Kinship::kUnrelated;
  for (const auto& entry : list.entries | std::views::reverse) {
    const auto kinship = shell.kinship_of(entry.origin);
    if (kinship.to_acquirer >= nearest || kinship.is_for_job) continue;
    own = &entry;
    nearest = kinship.to_acquirer;
  }
  const auto is_nearer = [&](const auto& ended) {
    return shell.kinship_of(ended.origin).to_acquirer < nearest;
  };
  if (std::ranges::any_of(list.ended, is_nearer)) return lock::Code::inner_entry_has_ended;
  if (own != nullptr) return *own;
  auto detached = list.entries | std::views::reverse | std::views::filter(&lock::ListedEntry::is_detached);
  if (detached.empty()) return lock::Code::release_of_attached;
  const auto is_abandoned = [&](const auto& entry) { return shell.kinship_of(entry.origin).is_abandoned; };
  if (list.entries.size() == 1 || std::ranges::all_of(detached, is_abandoned)) return detached.front();
  return lock::Code::entry_not_named;
}

}  // namespace holder
