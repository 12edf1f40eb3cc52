// A client of 0.1.0 cancels or leaves an acquire by its sequence number alone, but routing needs a name.
#pragma once

#include "core/host/routing/routed_call.hpp"

namespace host {

bool lacks_lock_name(const lock::Request& request);
// Looks the name up, adds it to the request, and submits the request. It requires lacks_lock_name().
void submit_with_lock_name(RoutedCall& call);

}  // namespace host
