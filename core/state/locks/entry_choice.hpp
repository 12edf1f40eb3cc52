// Selects the entries of a hold that a request by token means.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

inline DetachedEntry id_of(const HoldEntry& entry) {
  return {entry.session, entry.acquire};
}

// Returns the entry that is `named`, else one of the caller's session, else a detached one, else one of the
// nearest ancestor. Of several, the latest counts. Entries with the mark `skipped` are left out, and
// so are pinned ones that are not named.
const HoldEntry* find_entry(const Context& ctx, const Caller& caller, const HoldEntries& entries,
                            const std::string& name, const std::optional<DetachedEntry>& named,
                            std::optional<ReleaseMark> skipped = {});

// The entries that get the two marks of a Release. At least one is set, and both may be the same entry.
struct Marks {
  std::optional<HoldEntry> newest, inferred;

  // Returns whether the entry has both marks afterwards.
  bool ends(const HoldEntry& entry) const;
  void set_in(HoldEntries& entries) const;
};
// Returns nullopt if the request means no entry.
std::optional<Marks> choose_marks(const Context& ctx, const Caller& caller, const HoldEntries& entries,
                                  const Release& request);

}  // namespace lock
