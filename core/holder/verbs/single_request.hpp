// The exit codes of the subcommands that send one request.
#pragma once

#include <optional>

#include "core/client/types.hpp"

namespace holder {

// Returns the code for a missing reply, a refusal or an expired session, and nullopt for any other reply.
std::optional<int> failure_code_of(const client::Outcome& outcome);
// Returns the code of `release` or `status` for such another reply.
int answer_code_of(const lock::Reply& reply);

}  // namespace holder
