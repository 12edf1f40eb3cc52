// The reply to GetEntries.
#pragma once

#include <optional>
#include <string_view>

#include "core/state/parts/state.hpp"

namespace lock {

// Returns nullopt if no hold of the name has the token, or if the account may not use it.
std::optional<EntryList> list_entries(const State& state, const GetEntries& query, std::string_view account);

// Returns a hold of the name in which the owner of the query has an entry, in any account.
std::optional<Token> find_hold_of_owner(const State& state, const GetEntries& query);

}  // namespace lock
