// The group that every account belongs to.
#pragma once

#include <string_view>

namespace lock {

// In an access rule, this matches every authenticated client, unlike kEverybody. It needs level 6.
inline constexpr std::string_view kAllAccounts = "@*";

}  // namespace lock
