// Brings the names of an Acquire into the group that owns its first name.
#pragma once

#include "core/host/routing/routed_call.hpp"

namespace host {

// `group` lacks `missing`. This moves that name and further ones there, and submits the request again.
void colocate(RoutedCall& call, GroupId group, const lock::Elsewhere& missing);
// Makes the group refuse the request from its log, unless its names or keys have come together meanwhile.
void submit_for_refusal(RoutedCall& call, GroupId group);

}  // namespace host
