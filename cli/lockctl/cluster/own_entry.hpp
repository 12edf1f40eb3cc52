// Sends a request that concerns one entry of a hold, and selects the caller's entry for it.
#pragma once

#include "cli/lockctl/cluster/client.hpp"
#include "core/api/request.hpp"

namespace lockctl {

// The request must not name an entry.
client::Outcome ask_for_own_entry(ClusterClient& cluster, lock::Release request, base::Duration within);
client::Outcome ask_for_own_entry(ClusterClient& cluster, lock::Downgrade request, base::Duration within,
                                  bool is_token_given);

}  // namespace lockctl
