#include "core/state/views/entry_list.hpp"

#include <algorithm>

namespace lock {
namespace {

// The reply must fit a frame. The oldest entries beyond this size are left out.
constexpr std::size_t kListBytesMax = 1u << 20;
constexpr std::size_t kEntryBytes = 24;  // without the origin

ListedEntry listed_as(const HoldEntry& entry) {
  return {entry.session, entry.acquire, entry.detached, entry.is_provisional,
          std::string(entry.terms.origin.view())};
}

std::vector<ListedEntry> entries_with(const std::string& name, const HoldEntries& entries) {
  std::vector<ListedEntry> listed;
  std::size_t bytes = 0;
  for (auto one = entries.rbegin(); one != entries.rend() && bytes < kListBytesMax; ++one) {
    if (!one->has_name(name) || one->terms.is_pinned || one->mark == ReleaseMark::inferred) continue;
    listed.push_back(listed_as(*one));
    bytes += kEntryBytes + one->terms.origin.size();
  }
  std::ranges::reverse(listed);
  return listed;
}

// A broken hold counts too, so that its owner can confirm the break.
std::optional<EntryList> entry_of_owner(const LockTable& locks, const GetEntries& query,
                                        std::string_view account) {
  const auto list_of = [&](Token token, const auto& hold) -> std::optional<EntryList> {
    const HoldEntry* entry = find_owned(hold.entries, query.owner, query.name);
    if (entry == nullptr || hold.by.view() != account) return std::nullopt;
    return EntryList{{listed_as(*entry)}, {}, token};
  };
  if (const Holding* holding = locks.find_owned(query.name, query.owner, account))
    return list_of(holding->token, locks.holds().at(holding->token));
  const LockState* lock = locks.find(query.name);
  if (lock == nullptr) return std::nullopt;
  for (const Blocked& blocked : lock->blocked_by) {
    if (auto list = list_of(blocked.token, locks.blocks().at(blocked.token))) return list;
  }
  return std::nullopt;
}

}  // namespace

std::optional<Token> find_hold_of_owner(const State& state, const GetEntries& query) {
  const LockState* lock = state.locks.find(query.name);
  if (lock == nullptr) return std::nullopt;
  for (const Holding& holding : lock->holders) {
    if (find_owned(state.locks.holds().at(holding.token).entries, query.owner, query.name) != nullptr)
      return holding.token;
  }
  return std::nullopt;
}

std::optional<EntryList> list_entries(const State& state, const GetEntries& query, std::string_view account) {
  if (!query.owner.empty()) return entry_of_owner(state.locks, query, account);
  const auto may_use = [&](const base::Bytes& owner) { return owner.size() == 0 || owner.view() == account; };
  if (const Hold* hold = state.locks.find_hold(query.name, query.token)) {
    if (!may_use(hold->by)) return std::nullopt;
    return EntryList{entries_with(query.name, hold->entries), hold->ended};
  }
  const auto at = state.locks.blocks().find(query.token);
  if (at == state.locks.blocks().end()) return std::nullopt;
  const Block& block = at->second;
  if (!block.confirmable || !may_use(block.by) || !std::ranges::binary_search(block.names, query.name))
    return std::nullopt;
  return EntryList{entries_with(query.name, block.entries), block.ended};
}

}  // namespace lock
