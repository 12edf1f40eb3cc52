#include "sim/client/operator_requests.hpp"

#include <utility>

namespace sim {

void OrderEffect::fail_by(const lock::Reply& reply) {
  const auto* refused = base::get_if<lock::Refused>(&reply);
  refused != nullptr ? decline("the cluster refused it: " + refused->text())
                     : give_up("the cluster did not reply in time");
}

bool has_failed(const lock::Reply& reply) {
  return base::holds_alternative<lock::Refused>(reply) ||
         base::holds_alternative<lock::LeadershipLost>(reply);
}

Task send_request(Agent& agent, Site& site, client::Question request, lock::Reply& reply) {
  reply = lock::LeadershipLost{};
  const auto call = agent.begin(std::move(request), std::chrono::seconds(3));
  co_await agent.answer(call);
  const auto* known = base::get_if<lock::Reply>(&agent.finished(call)->outcome);
  if (known != nullptr) reply = *known;
  if (const auto* refused = base::get_if<lock::Refused>(&reply))
    site.log("the operator's request is refused: " + refused->text());
}

// A coroutine must own its arguments.
// NOLINTNEXTLINE(performance-unnecessary-value-param)
Task retry_request(Agent& agent, Site& site, client::Question request, Time until, lock::Reply& reply) {
  for (;;) {
    co_await send_request(agent, site, request, reply);
    if (!has_failed(reply) || agent.world_now() >= until) co_return;
    co_await agent.sleep(std::chrono::milliseconds(100));
  }
}

}  // namespace sim
