// The commands with which the first group changes the map of its cluster (api/group_map.hpp).
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

Reply apply(Context& ctx, const AddGroup& request);
Reply apply(Context& ctx, const ChangeMap& request);

}  // namespace lock
