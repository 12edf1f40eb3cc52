// Sends the operator's requests to the cluster.
#pragma once

#include "sim/client/agent.hpp"
#include "sim/client/operator_orders.hpp"

namespace sim {

bool has_failed(const lock::Reply& reply);
// Sets `reply` to lock::LeadershipLost if none arrives in time.
Task send_request(Agent& agent, Site& site, client::Question request, lock::Reply& reply);
// Retries until the request succeeds or `until` has passed. `reply` is the last one.
Task retry_request(Agent& agent, Site& site, client::Question request, Time until, lock::Reply& reply);

}  // namespace sim
