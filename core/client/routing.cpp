// What a client does when a direct connection fails or is idle.
#include <algorithm>

#include "core/client/client.hpp"

namespace client {

void Client::lose_direct(Turn& turn, LinkId link) {
  routes_.ranges().forget(routes_.direct().give_up(turn.now, link, turn.effects));
  forget_asked_over(link);
}

void Client::forget_asked_over(std::optional<LinkId> direct) {
  std::erase_if(inflight_, [&](const auto& sent) { return !direct || sent.second.direct == *direct; });
  window_.forget_asked(direct);
  calls_.forget_asked(direct);
}

void Client::run_direct(Turn& turn) {
  if (routes_.direct().empty()) return;
  const auto [unconnected, silent, unprobed, unused] = routes_.direct().overdue(turn.now, patience_);
  if (!silent.empty()) patience_ = std::min(2 * patience_, config_.reply_timeout);
  for (const LinkId link : unconnected) lose_direct(turn, link);
  for (const LinkId link : silent) lose_direct(turn, link);
  for (const LinkId link : unused) {
    routes_.direct().close(link, turn.effects);
    forget_asked_over(link);
  }
  for (const LinkId link : unprobed) send_over(link, turn, ForProbe{}, lock::Query(lock::GetHealth{}));
}

}  // namespace client
