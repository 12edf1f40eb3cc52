#include "core/state/views/entry_list.hpp"

#include <algorithm>

namespace lock {
namespace {

// The reply must fit a frame. The oldest entries beyond this size are left out.
constexpr std::size_t kListBytesMax = 1u << 20;
constexpr std::size_t kEntryBytes = 24;  // without the origin

std::vector<ListedEntry> entries_with(const std::string& name, const HoldEntries& entries) {
  std::vector<ListedEntry> listed;
  std::size_t bytes = 0;
  for (auto one = entries.rbegin(); one != entries.rend() && bytes < kListBytesMax; ++one) {
    if (!one->has_name(name)) continue;
    listed.push_back(
        {one->session, one->acquire, one->detached, one->is_provisional, std::string(one->origin.view())});
    bytes += kEntryBytes + one->origin.size();
  }
  std::ranges::reverse(listed);
  return listed;
}

}  // namespace

std::optional<EntryList> list_entries(const State& state, const GetEntries& query, std::string_view account) {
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
