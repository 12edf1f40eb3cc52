// Executes the operator's orders that concern Raft groups.
#pragma once

#include "sim/client/agent.hpp"
#include "sim/client/operator_requests.hpp"

namespace sim {

class GroupOperator {
 public:
  GroupOperator(Site& site, Coverage& coverage, OrderEffect& effect)
      : site_(site), coverage_(coverage), effect_(effect) {}

  // `order` must outlive the task, which gives up at `until`.
  Task carry_out(Agent& agent, const Order& order, Time until);

 private:
  Task move_names(Agent& agent, const Order& order, Time until);
  Task abort_moves(Agent& agent);
  Task return_to_one_group(Agent& agent);
  Task move_replica(Agent& agent);
  Task arrange(Agent& agent, const Order& order);
  // Retries until the request succeeds or the run winds down.
  Task retry_until_done(Agent& agent, const client::Question& request, lock::Reply& reply);
  // Sends several moves at a time, and retries each until it is done.
  Task move_all(Agent& agent, std::vector<lock::MoveNames>& moves);
  Task list(Agent& agent);

  Site& site_;
  Coverage& coverage_;
  OrderEffect& effect_;
  std::vector<base::GroupId> groups_{base::GroupId(0)};  // These are believed to exist.
};

}  // namespace sim
