// What the operator does with Raft groups.
#pragma once

#include "sim/client/agent.hpp"
#include "sim/client/operator_orders.hpp"

namespace sim {

class GroupOperator {
 public:
  GroupOperator(Site& site, Coverage& coverage) : site_(site), coverage_(coverage) {}

  // `order` lives until that is done; it is given up at `until`.
  Task carry_out(Agent& agent, const Order& order, Time until);

 private:
  Task move_names(Agent& agent, const Order& order, Time until);
  Task move_replica(Agent& agent);
  Task arrange(Agent& agent, const Order& order);
  // Until it is answered, or the story winds down.
  Task persist(Agent& agent, const client::Question& question, lock::Reply& reply);
  // Each of `moves` is asked until it is done, several at a time.
  Task move_all(Agent& agent, std::vector<lock::MoveNames>& moves);
  Task list(Agent& agent);

  Site& site_;
  Coverage& coverage_;
  std::uint64_t last_ = 0;  // the last group that is known of
};

}  // namespace sim
