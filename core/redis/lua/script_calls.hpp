// Finds the commands that a script calls, without running it.
#pragma once

#include <string_view>
#include <vector>

namespace redis {

// Returns the literal first arguments of redis.call and redis.pcall. If the script also passes a computed
// name or keeps one of these functions in a variable, any of its strings may name a command, and all are
// returned.
std::vector<std::string_view> commands_called_by(std::string_view source);

// No command has a name of this length.
inline constexpr std::size_t kCommandNameBytesMax = 20;
// Returns true if the command extends the life of a key, or removes a key or an element.
bool extends_or_removes(std::string_view command);
// Lock libraries renew and release with short scripts that call such a command.
bool renews_or_releases(std::string_view source);

}  // namespace redis
