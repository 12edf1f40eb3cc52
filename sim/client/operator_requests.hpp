// How the operator asks the cluster for something.
#pragma once

#include "sim/client/agent.hpp"
#include "sim/client/operator_orders.hpp"

namespace sim {

bool is_in_vain(const lock::Reply& reply);
// `reply` is lock::LeadershipLost where none has come in time.
Task ask_cluster(Agent& agent, Site& site, client::Question question, lock::Reply& reply);
// Until it is carried out or the time is over; `reply` says which.
Task insist(Agent& agent, Site& site, client::Question question, Time until, lock::Reply& reply);

}  // namespace sim
