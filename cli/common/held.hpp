// LOCKD_HELD: every lock that a process's ancestors hold, `a=41 b=42`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.hpp"

namespace cli {

// `held` with name=token behind it; an entry of the same name is replaced.
std::string add_held(std::string_view held, std::string_view name, std::uint64_t token);

// The token with which `held` has the name.
std::optional<std::uint64_t> token_held(std::string_view held, std::string_view name);

// The name that `held` has with this token, the innermost; empty: none.
std::string name_held(std::string_view held, std::uint64_t token);

// Returns the names of each token.
std::map<std::uint64_t, std::string> names_by_token(std::string_view held);

// A fencing token in decimal: 1 to 2^53 - 1.
base::Result<std::uint64_t> parse_token(std::string_view text);

}  // namespace cli
