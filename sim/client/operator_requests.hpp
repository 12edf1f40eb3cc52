// Sends the operator's requests to the cluster.
#pragma once

#include <string>
#include <utility>

#include "sim/client/agent.hpp"
#include "sim/client/operator_orders.hpp"

namespace sim {

// What the operator's current order has achieved.
class OrderEffect {
 public:
  void achieve() { is_achieved_ = true; }
  void give_up(std::string why) { why_ = std::move(why); }
  // The cluster has replied that it must not, or need not, do what was requested.
  void decline(std::string why) {
    give_up(std::move(why));
    is_declined_ = true;
  }
  // Returns the reply if it has the expected type. Otherwise it becomes the reason why the order failed.
  template <class Expected>
  const Expected* expect(const lock::Reply& reply) {
    const auto* expected = base::get_if<Expected>(&reply);
    if (expected == nullptr) fail_by(reply);
    return expected;
  }
  // Takes the order as achieved if the reply has the expected type, and returns whether it has.
  template <class Expected>
  bool achieve_by(const lock::Reply& reply) {
    const bool is_expected = expect<Expected>(reply) != nullptr;
    is_achieved_ |= is_expected;
    return is_expected;
  }
  Obstacle obstacle() const { return is_achieved_ ? Obstacle() : why_; }
  bool is_declined() const { return is_declined_; }

 private:
  void fail_by(const lock::Reply& reply);

  bool is_achieved_ = false;
  bool is_declined_ = false;
  std::string why_ = "the operator did not finish it in time";
};

bool has_failed(const lock::Reply& reply);
// Sets `reply` to lock::LeadershipLost if none arrives in time.
Task send_request(Agent& agent, Site& site, client::Question request, lock::Reply& reply);
// Retries until the request succeeds or `until` has passed. `reply` is the last one.
Task retry_request(Agent& agent, Site& site, client::Question request, Time until, lock::Reply& reply);

}  // namespace sim
