#include "sim/client/operator_requests.hpp"

#include <utility>

namespace sim {

bool is_in_vain(const lock::Reply& reply) {
  return base::holds_alternative<lock::Refused>(reply) ||
         base::holds_alternative<lock::LeadershipLost>(reply);
}

Task ask_cluster(Agent& agent, Site& site, client::Question question, lock::Reply& reply) {
  reply = lock::LeadershipLost{};
  const auto call = agent.begin(std::move(question), std::chrono::seconds(3));
  co_await agent.answer(call);
  const auto* known = base::get_if<lock::Reply>(&agent.finished(call)->outcome);
  if (known != nullptr) reply = *known;
  if (const auto* refused = base::get_if<lock::Refused>(&reply))
    site.log("the operator is refused: " + refused->text());
}

// A coroutine keeps copies of what it is given.
// NOLINTNEXTLINE(performance-unnecessary-value-param)
Task insist(Agent& agent, Site& site, client::Question question, Time until, lock::Reply& reply) {
  for (;;) {
    co_await ask_cluster(agent, site, question, reply);
    if (!is_in_vain(reply) || agent.world_now() >= until) co_return;
    co_await agent.sleep(std::chrono::milliseconds(100));
  }
}

}  // namespace sim
