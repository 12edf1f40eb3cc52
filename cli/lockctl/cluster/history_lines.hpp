// Writes lines to the file of --history. Any number of processes may add to one file.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/result.hpp"

namespace lockctl {

// From here on every client of this process, and of those it forks, records. The error names the file.
// `origin` names the flag, variable or file line in errors.
base::Status begin_history(const std::string& path, const std::string& origin);
bool has_history();

// Lines that stay in the file if this process dies before it replaces them.
struct Placeholder {
  std::int64_t offset;
  std::string bytes;
};

// Returns nullopt, and writes nothing, if `lines` is empty or the history is not a regular file.
std::optional<Placeholder> add_placeholder(std::string lines);
// Writes `lines`, which may be empty, instead of the placeholder. Spaces fill what remains of it.
void add_history_lines(const std::string& lines, const std::optional<Placeholder>& instead_of);

}  // namespace lockctl
