// Selects the entry that `release` or `downgrade` means, because all entries of a hold have the same token.
// docs/nesting.md and docs/reference/nesting.md have the rules.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/cluster/entry_origin.hpp"
#include "core/api/request.hpp"

namespace lockctl {

enum class EntryUse {
  release,
  downgrade,
  // Without --token, a command under `run` may mean the entry of that run, so its request is never late.
  downgrade_without_token
};

struct EntryChoice {
  lock::DetachedEntry entry;
  lock::EndedEntry record;  // what the hold is to remember after a release
  bool is_late = false;     // The caller's own entry has ended, and it must leave this one alone.
  // If another client has released the caller's entry and left this one to it: the origin of the former.
  std::optional<EntryOrigin> replaced = {};
};

// `enclosing` are the sessions that this process runs under. Returns nullopt if it may use none of the
// entries.
std::optional<EntryChoice> choose_entry(const lock::EntryList& list, const std::string& name,
                                        const std::vector<lock::SessionId>& enclosing, EntryUse use);

}  // namespace lockctl
