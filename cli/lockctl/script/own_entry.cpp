// Finds the hold and the entry that a subcommand means, because all entries of a hold have the same token.
#include <algorithm>
#include <limits>
#include <optional>
#include <ranges>
#include <unistd.h>

#include "cli/lockctl/process/process_probe.hpp"
#include "cli/lockctl/script/caller.hpp"
#include "cli/lockctl/script/entry_origin.hpp"
#include "cli/lockctl/script/renewer_socket.hpp"
#include "cli/lockctl/script/script.hpp"
#include "cli/lockctl/script/script_mark.hpp"
#include "core/holder/calls.hpp"

namespace lockctl {
namespace {

using Shells = std::vector<cli::Process>;

constexpr std::size_t kCallingShell = 1;  // the position of the calling shell in own_shells()
constexpr std::size_t kFar = std::numeric_limits<std::size_t>::max();

// A shell may have replaced itself with its last command.
Shells own_shells() {
  auto shells = calling_shells();
  if (const auto self = cli::find_process(::getpid())) shells.insert(shells.begin(), *self);
  return shells;
}

// Returns the position of the process among the shells, or kFar.
std::size_t distance_to(const std::optional<cli::Process>& process, const Shells& shells) {
  const auto found = std::ranges::find_if(
      shells, [&](const auto& one) { return process && is_same_process(one, *process); });
  return found == shells.end() ? kFar : static_cast<std::size_t>(found - shells.begin());
}

std::size_t distance_to_owner(const std::string& bytes, const Shells& shells) {
  const auto origin = EntryOrigin::decode(bytes);
  return origin ? distance_to(origin->owner(), shells) : kFar;
}

// An entry that a shell has acquired for one of its jobs, with `--while-pid $!`, is not that shell's own.
bool is_for_job(const lock::ListedEntry& entry) {
  const auto origin = EntryOrigin::decode(entry.origin);
  return origin && origin->watched && !is_among(*origin->watched, lineage_of(::getpid()));
}

// Returns how near the shell is that has acquired an entry of the hold, or for which one is renewed.
std::size_t distance_to_hold(const lock::EntryList& list, const Shells& shells) {
  auto nearest = kFar;
  for (const auto& entry : list.entries) {
    if (const auto origin = EntryOrigin::decode(entry.origin))
      nearest =
          std::min({nearest, distance_to(origin->owner(), shells), distance_to(origin->watched, shells)});
  }
  return nearest;
}

// Returns the latest entry of the nearest shell, or null.
const lock::ListedEntry* find_own_entry(const lock::EntryList& list, const Shells& shells) {
  const lock::ListedEntry* own = nullptr;
  auto nearest = kFar;
  for (const auto& entry : list.entries | std::views::reverse) {
    if (const auto distance = distance_to_owner(entry.origin, shells);
        distance < nearest && !is_for_job(entry)) {
      own = &entry;
      nearest = distance;
    }
  }
  return own;
}

bool is_abandoned(const lock::ListedEntry& entry) {
  const auto origin = EntryOrigin::decode(entry.origin);
  return origin && !origin->watched && !origin->owner();
}

// A release of a --while-pid entry from outside its script is a loss, which the renewer must report.
bool may_dismiss_renewer(const lock::ListedEntry& entry) {
  const auto origin = EntryOrigin::decode(entry.origin);
  if (!origin || !origin->watched) return true;
  const auto lineage = lineage_of(::getpid());
  return is_among(*origin->watched, lineage) || distance_to(origin->owner(), lineage) != kFar ||
         has_mark(::getpid(), *origin->watched);
}

// Reads the entries of holds, and keeps those of the nearest shell.
class HoldSearch {
 public:
  HoldSearch(const EntryClient& servers, const std::string& name, Shells shells)
      : servers_(servers), name_(name), shells_(std::move(shells)) {}

  // Has no effect after a failure, or once a hold of the calling shell itself is found.
  void try_hold(lock::Token token) {
    if (nearest_ <= kCallingShell || std::ranges::count(tried_, token) > 0) return;
    tried_.push_back(token);
    auto outcome = list_entries(servers_, name_, token);
    if (holder::reply_as<lock::NotHeld>(outcome)) return;
    const auto* list = holder::reply_as<lock::EntryList>(outcome);
    const auto distance = list != nullptr ? distance_to_hold(*list, shells_) : 0;
    if (distance >= nearest_) return;
    nearest_ = distance;
    result_ = std::move(outcome);
  }
  const std::optional<client::Outcome>& result() const { return result_; }

 private:
  const EntryClient& servers_;
  const std::string& name_;
  Shells shells_;
  std::vector<lock::Token> tried_;
  std::size_t nearest_ = kFar;
  std::optional<client::Outcome> result_;
};

}  // namespace

client::Outcome list_entries(const EntryClient& servers, const std::string& name, lock::Token token) {
  auto outcome = servers.ask(lock::Query(lock::GetEntries{name, token}));
  const auto* list = holder::reply_as<lock::EntryList>(outcome);
  return list != nullptr ? lock::Reply(lock::EntryList{list->entries, list->ended, token}) : outcome;
}

// A status shows only some holders of a shared lock, so the renewers on this machine are tried first.
client::Outcome find_own_hold(const EntryClient& servers, const std::string& name, lock::Token inherited,
                              bool of_ancestors) {
  if (inherited) {
    auto outcome = list_entries(servers, name, inherited);
    if (!holder::reply_as<lock::NotHeld>(outcome)) return outcome;
  }
  auto shells = own_shells();
  if (of_ancestors) std::ranges::copy(lineage_of(::getppid()), std::back_inserter(shells));
  HoldSearch search(servers, name, std::move(shells));
  for (const auto& renewer : RenewerSocket::list()) {
    if (renewer.may_have(name) && renewer.renews_at(servers.endpoints)) search.try_hold(renewer.token);
  }
  if (search.result()) return *search.result();
  auto status = servers.ask(lock::Query(lock::GetStatus{name}));
  const auto* view = holder::reply_as<lock::NameView>(status);
  if (view == nullptr) return status;
  for (const auto& holder : view->holders) search.try_hold(holder.token);
  return search.result().value_or(lock::Reply(lock::NotHeld{}));
}

base::Variant<lock::ListedEntry, lock::Code> choose_entry(const lock::EntryList& list) {
  const auto shells = own_shells();
  const auto* own = find_own_entry(list, shells);
  const auto distance = own != nullptr ? distance_to_owner(own->origin, shells) : kFar;
  const auto is_nearer = [&](const auto& ended) {
    return distance_to_owner(ended.origin, shells) < distance;
  };
  if (std::ranges::any_of(list.ended, is_nearer)) return lock::Code::inner_entry_has_ended;
  if (own != nullptr) return *own;
  auto detached = list.entries | std::views::reverse | std::views::filter(&lock::ListedEntry::is_detached);
  if (detached.empty()) return lock::Code::release_of_attached;
  if (list.entries.size() == 1 || std::ranges::all_of(detached, is_abandoned)) return detached.front();
  return lock::Code::entry_not_named;
}

// The script has said that its work is done, so it needs no protection even if the request then fails. After
// a restore, the cluster at the renewer's endpoints has another id.
client::Outcome release_entry(const EntryClient& servers, const std::string& name, lock::Token token,
                              const lock::ListedEntry& entry) {
  const lock::DetachedEntry id{entry.session, entry.acquire};
  for (const auto& renewer : RenewerSocket::list()) {
    if (renewer.token == token && renewer.has_entry(id) && renewer.may_have(name) &&
        (renewer.is_from(servers.cluster()) || renewer.renews_at(servers.endpoints)) &&
        may_dismiss_renewer(entry) && !renewer.dismiss())
      return lock::Reply(lock::NotHeld{});
  }
  return servers.ask(lock::Operation(lock::Release{
      .name = name, .token = token, .entry = id, .record = {{entry.origin, lock::EntryEnd::released}}}));
}

}  // namespace lockctl
