// What a client does when a direct connection fails or is idle.
#include <algorithm>

#include "core/client/client.hpp"

namespace client {

void Client::lose_direct(Turn& turn, LinkId link) {
  routes_.ranges().forget(routes_.direct().give_up(turn.now, link, turn.effects));
  forget_asked_over(link);
}

void Client::forget_asked_over(LinkId direct) {
  std::erase_if(inflight_, [&](const auto& sent) { return sent.second.direct == direct; });
  const auto forget = [&](std::optional<Asked>& asked) {
    if (asked && asked->direct == direct) asked.reset();
  };
  for (auto& [sequence, numbered] : window_.unanswered()) forget(numbered.asked);
  for (auto& [id, call] : calls_) forget(call.asked);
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
