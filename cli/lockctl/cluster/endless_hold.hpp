// Explains a hold that only a release or a break ends, because a killed script may have left it behind.
#pragma once

#include <optional>
#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/client/types.hpp"

namespace lockctl {

inline constexpr const char* kHowToPrevent =
    "with `lockctl acquire --while-pid $$`, a lock is freed when its script ends";

// Returns text such as "`lockctl release deploy --token=7` frees it". An `owner` replaces the token.
std::string how_to_free(const Global& global, const std::string& full_name, lock::Token token,
                        const std::string& owner = "");

// Returns the query for describe_acquirer(), or nullopt if another machine has acquired the hold.
std::optional<lock::Query> query_for_acquirer(const std::string& full_name, const lock::Holder& holder);
// Returns "", or says whether the process that has acquired the hold is still running.
std::string describe_acquirer(const client::Outcome& entries);

// Returns the whole advice for a client that waits for the hold. `acquirer` may be empty.
std::string advice_on_endless_hold(const Global& global, const std::string& full_name,
                                   const lock::Holder& holder, const std::string& acquirer);

}  // namespace lockctl
