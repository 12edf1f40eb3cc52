#include "sim/workloads/redis/sentinel_client.hpp"

#include <algorithm>
#include <utility>

#include "core/redis/monitor.hpp"

namespace sim {
namespace {

constexpr int kStepsUntilUnhealthy = 40;
constexpr int kWrongStepsMax = 3;
constexpr int kStepsUntilSettled = 20;

}  // namespace

SentinelClient::SentinelClient(RedisPort& port)
    : port_(port),
      connection_(port, port.agent.name() + ".sentinel"),
      driver_(port.agent.drivers().open({}, port.server)) {}

void SentinelClient::step() {
  poll_server();
  if (!connection_.is_open()) {
    connection_.open();
    connection_.call({"HELLO", "3"});
    announcements_ = {.client = {}, .topics = {"+switch-master"}};
    connection_.start_listening(announcements_);
    followed_.clear();
  }
  // The server's last report is one step old, so a short contradiction is no violation.
  const auto contradiction = check_claims(follow_master());
  wrong_steps_ = contradiction.empty() ? 0 : wrong_steps_ + 1;
  if (wrong_steps_ == kWrongStepsMax) connection_.fail(contradiction);
}

void SentinelClient::poll_server() {
  if (std::exchange(is_polling_, true)) return void(stable_steps_ = 0);
  driver_->begin(lock::Query(lock::GetHealth{}), std::nullopt, [this](const client::Finished& finished) {
    is_polling_ = false;
    const auto* health = redis::reply_as<lock::Health>(finished);
    if (!health) return void(stable_steps_ = 0);
    const auto leader = redis::serving_leader(*health);
    stable_steps_ = leader == health_.leader && health->term == health_.term ? stable_steps_ + 1 : 0;
    health_ = *health;
    health_.leader = leader;
  });
}

std::string SentinelClient::follow_master() {
  // An announcement has the name, and then the host and port of the old and of the new master.
  for (const auto& delivery : std::exchange(announcements_.deliveries, {})) {
    if (!delivery.payload.starts_with("mymaster ")) continue;
    const auto without_port = delivery.payload.substr(0, delivery.payload.rfind(' '));
    followed_ = without_port.substr(without_port.rfind(' ') + 1);
    port_.agent.note("redis_master_switches");
  }
  const auto reply = connection_.call({"SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"});
  auto master = reply.items.empty() ? std::string() : reply.items.front().text;
  if (followed_.empty()) followed_ = master;
  if (!master.empty() && master != followed_)
    connection_.fail("follows the master " + followed_ + ", but the port names " + master + " unannounced");
  return master;
}

std::string SentinelClient::check_claims(const std::string& master) {
  const bool is_healthy = !connection_.call({"PING"}).is(observed::Reply::Kind::error);
  if (health_.leader == 0) {
    const bool is_wrong = stable_steps_ >= kStepsUntilUnhealthy && (is_healthy || !master.empty());
    return is_wrong ? "is served by a port whose server has had no leader for over 4s" : "";
  }
  if (stable_steps_ < kStepsUntilSettled) return {};
  if (!is_healthy) return "is refused by a port whose server has had a leader for 2s";
  // A port that has never reached the leader has to name another server.
  const bool leads = health_.leader == health_.node;
  const bool knows_leader = std::ranges::any_of(port_.shared.sentinel.view().peers,
                                                [&](const auto& peer) { return peer.id == health_.leader; });
  const bool is_wrong = (leads || knows_leader) && !master.empty() && leads != (master == port_.address.host);
  return is_wrong ? "is sent to " + master + ", which is not the leader" : "";
}

}  // namespace sim
