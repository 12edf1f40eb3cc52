// Finds the commands that a script calls, without running it.
#pragma once

#include <string_view>
#include <vector>

namespace redis {

// Returns the literal first arguments of redis.call and redis.pcall. If the script also passes a computed
// name or keeps one of these functions in a variable, any of its strings may name a command, and all are
// returned.
std::vector<std::string_view> commands_called_by(std::string_view source);

}  // namespace redis
