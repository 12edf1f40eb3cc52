// Detects a number without a unit that was probably meant in another unit than the one lockd assumes.
#pragma once

#include <optional>
#include <string>

namespace lockd {

// `setting` is a long flag without the dashes. Returns nullopt if `value` has a unit, is plausible or is
// invalid, or if the setting is neither a duration nor a size.
std::optional<std::string> unit_hint(const std::string& setting, const std::string& value);

}  // namespace lockd
