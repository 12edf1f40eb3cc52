// The file `outdated` marks a store that lacks data which its server had acknowledged, such as a store from a
// disk snapshot. Only a forced recovery may read such a store.
#pragma once

#include <optional>
#include <string>

#include "core/store/store.hpp"

namespace store {

inline constexpr const char* kOutdatedName = "outdated";

std::optional<Failure> mark_outdated(Files& files, const std::string& folder, const Identity& identity);
// Returns the cluster and the server that the mark names, or nullopt if there is no mark.
base::Variant<std::optional<Identity>, Failure> read_outdated_mark(Files& files, const std::string& folder);
// Returns a failure if the directory has the mark.
std::optional<Failure> check_not_outdated(Files& files, const std::string& folder);

// Moves the marked store into a subdirectory, and returns its path. The mark moves last, so repeating the
// call completes an interrupted one. The caller holds the lock of the directory.
base::Variant<std::string, Failure> set_aside(Files& files, const std::string& folder,
                                              const Identity& identity);

}  // namespace store
