// Sizes as users write them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace base {

// Reads a number of bytes with an optional unit: B, KiB, MiB or GiB. Returns nullopt above 1 TiB.
std::optional<std::uint64_t> parse_size(std::string_view text);

}  // namespace base
