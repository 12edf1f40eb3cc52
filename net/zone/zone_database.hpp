// The time zones in this machine's tzdata files. The functions are thread-safe.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "core/schedule/zone.hpp"

namespace net {

// Returns $TZDIR, or else /usr/share/zoneinfo.
std::filesystem::path zone_directory();

// Finds a zone by its name in any letter case. The name may be untrusted: it cannot lead out of the
// directory. UTC needs no file.
base::Result<client::Zone> find_zone(const std::string& name);

// Returns the name of a zone other than UTC whose file has the same bytes as `file`.
std::optional<std::string> name_of_zone_file(const std::filesystem::path& file);

}  // namespace net
