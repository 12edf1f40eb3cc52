#include "core/redis/monitor.hpp"

#include <algorithm>
#include <utility>

#include "core/redis/shared.hpp"

namespace redis {
namespace {

bool is_loopback(const std::string& host) {
  return host.starts_with("127.") || host == "::1" || host == "localhost";
}

// Returns an empty text if the server is in service, or only lacks a leader.
std::string fault_of(const lock::Health& health) {
  if (!health.state || health.state->service() != lock::Service::none) return {};
  const auto& [cause, reason] = *health.state;
  return cause == lock::Cause::no_leader || cause == lock::Cause::no_majority ? std::string() : reason;
}

}  // namespace

std::uint64_t serving_leader(const lock::Health& health) {
  return health.state && health.state->service() == lock::Service::none ? 0 : health.leader;
}

Monitor::Monitor(Shared& shared, Config config, Ports ports)
    : shared_(shared),
      config_(std::move(config)),
      ports_(std::move(ports)),
      last_tick_(shared.loop.now()),
      timer_(shared.loop.make_timer()) {
  shared_.clock.set_ready(false);
  self_.driver = open_driver(config_.member_address);
  publish();
  poll(self_);
  timer_->start(config_.tuning.tick, [this] { tick(); });
}

Monitor::~Monitor() {
  shared_.sentinel.update({});
}

std::unique_ptr<client::Driver> Monitor::open_driver(const std::string& member) {
  client::Config config;
  config.endpoints = {member};
  config.seed = shared_.loop.random_seed();
  config.first_reply_timeout = config.reply_timeout;
  config.backoff_max = config_.tuning.tick;
  return ports_.open_driver(std::move(config));
}

void Monitor::poll_now() {
  self_.polls_again = self_.is_pending;
  poll(self_);
}

std::vector<std::string> Monitor::live_ports() const {
  std::vector<std::string> members;
  for (const auto& [member, peer] : peers_) {
    if (peer.health && !peer.health->redis_address.empty() && is_up(peer) && !is_self(member))
      members.push_back(member);
  }
  return members;
}

bool Monitor::is_self(const std::string& member) const {
  const auto peer = peers_.find(member);
  return member == config_.member_address ||
         (peer != peers_.end() && peer->second.health && peer->second.health->node == self_.health->node);
}

bool Monitor::is_tick_late() const {
  return !peers_.empty() && shared_.loop.now() - last_tick_ > config_.tuning.no_master_after;
}

void Monitor::tick() {
  was_tick_late_ = is_tick_late();
  last_tick_ = shared_.loop.now();
  const auto& tuning = config_.tuning;
  timer_->start(tuning.tick, [this] { tick(); });
  if (self_.is_failing()) self_.failed_for += tuning.tick;
  if (self_.has_leader()) led_for_ += tuning.tick;
  for (auto& [member, peer] : peers_) {
    // During an election no server has a leader, which says nothing about any one of them.
    if (peer.is_pending || (!peer.has_leader() && self_.has_leader())) peer.failed_for += tuning.tick;
    peer.idle_for += tuning.tick;
    if (!peer.has_leader() || peer.idle_for >= tuning.peer_interval) poll(peer);
  }
  poll(self_);
  publish();
}

// The call has no deadline. The driver reconnects and repeats it until the server replies.
void Monitor::poll(Probe& probe) {
  if (std::exchange(probe.is_pending, true)) return;
  probe.idle_for = {};
  probe.polled_at = shared_.loop.now();
  probe.driver->begin(lock::Query(lock::GetHealth{}), std::nullopt,
                      [this, &probe](const client::Finished& finished) { on_reply(probe, finished); });
}

void Monitor::on_reply(Probe& probe, const client::Finished& finished) {
  probe.is_pending = false;
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  const auto* health = reply ? base::get_if<lock::Health>(reply) : nullptr;
  const bool is_own = &probe == &self_;
  if (health && (is_own || health->cluster == self_.health->cluster)) {
    const auto leader = serving_leader(*health);
    const bool is_new_leader = leader != 0 && (!probe.health || probe.health->leader != leader);
    probe.health = *health;
    probe.health->leader = leader;
    probe.clock = shared_.clock.estimate(health->wall_time_us, probe.polled_at, probe.clock);
    if (probe.has_leader()) probe.failed_for = {};
    if (is_own) follow_members();
    if (is_own && is_new_leader) {
      for (auto& [member, peer] : peers_) poll(peer);
    }
  } else if (!is_own) {
    probe.health.reset();
  } else if (probe.health) {
    probe.health->leader = 0;
  }
  if (std::exchange(probe.polls_again, false)) poll(probe);
  publish();
}

void Monitor::follow_members() {
  const auto& members = self_.health->members;
  std::erase_if(peers_, [&](const auto& peer) { return std::ranges::count(members, peer.first) == 0; });
  for (const auto& member : members) {
    if (member == config_.member_address || peers_.contains(member)) continue;
    poll(peers_.emplace(member, Probe{.driver = open_driver(member)}).first->second);
  }
}

std::optional<ServerAddress> Monitor::address_of(const Probe& peer) const {
  auto address = parse_address(peer.health->redis_address);
  if (address && is_loopback(address->host) && !is_loopback(config_.address.host)) return std::nullopt;
  return address;
}

std::vector<Sentinel::Peer> Monitor::list_peers() const {
  std::vector<Sentinel::Peer> peers;
  for (const auto& [member, peer] : peers_) {
    // A server that has moved finds itself among the members under its other address.
    if (!peer.health || peer.health->node == self_.health->node) continue;
    if (const auto address = address_of(peer)) peers.push_back({peer.health->node, *address, is_up(peer)});
  }
  std::ranges::sort(peers, {}, &Sentinel::Peer::id);
  return peers;
}

std::optional<Sentinel::Master> Monitor::choose_master(const std::vector<Sentinel::Peer>& peers) const {
  if (!self_.has_leader()) return std::nullopt;
  const auto& own = *self_.health;
  const Sentinel::Master self{own.node, config_.address,
                              config_.is_address_guessed && own.members.size() == 1};
  if (own.leader == own.node) return self;
  const auto leader = std::ranges::find(peers, own.leader, &Sentinel::Peer::id);
  if (leader != peers.end()) return Sentinel::Master{leader->id, leader->address};
  const auto is_awaited = [&](const auto& peer) { return !peer.second.health && is_up(peer.second); };
  if (std::ranges::any_of(peers_, is_awaited)) return std::nullopt;
  for (const auto& peer : peers) {
    if (peer.id < own.node && peer.is_up) return Sentinel::Master{peer.id, peer.address};
  }
  return self;
}

void Monitor::publish() {
  auto& sentinel = shared_.sentinel;
  const bool was_healthy = sentinel.is_healthy();
  const auto former = sentinel.view().master;
  Sentinel::View view{.id = self_.health ? self_.health->node : 0,
                      .address = config_.address,
                      .is_healthy = self_.failed_for < config_.tuning.unhealthy_after,
                      .peers = list_peers(),
                      .is_stale = [this] { return is_tick_late(); }};
  // A server that resumes needs a moment to learn of a new leader. The only member has no rival.
  const bool is_alone = self_.health && peers_.empty();
  const bool is_current =
      !was_tick_late_ && !is_tick_late() && self_.failed_for < config_.tuning.no_master_after;
  const bool has_master = is_alone ? view.is_healthy : is_current;
  const auto chosen = has_master ? choose_master(view.peers) : std::nullopt;
  view.master = chosen ? chosen : former;
  view.is_master_known = chosen || (has_master && former && sentinel.view().is_master_known);
  view.stands_in = has_master && self_.has_leader() && !view.master;
  if (!view.is_healthy && self_.health) view.fault = fault_of(*self_.health);
  const auto messages = sentinel.update(std::move(view));

  if (sentinel.is_healthy() != was_healthy) {
    const auto& fault = sentinel.view().fault;
    ports_.log(was_healthy ? "the Redis port is closing its connections: " +
                                 (fault.empty() ? "this server has no leader or is stalled" : fault)
                           : "the Redis port is serving again");
  }
  if (chosen && (!former || former->address != chosen->address))
    ports_.log("the Redis master is " + to_string(chosen->address));
  auto& counters = shared_.counters;
  counters.is_healthy = sentinel.is_healthy() ? 1 : 0;
  counters.is_master =
      sentinel.view().is_master_known && sentinel.view().master->id == sentinel.view().id ? 1 : 0;
  if (was_healthy && !sentinel.is_healthy()) ++counters.outages;
  if (chosen && former && former->address != chosen->address) ++counters.master_changes;
  for (const auto& message : messages) shared_.subscribers.announce("+switch-master", message);
  if (was_healthy && !sentinel.is_healthy()) ports_.close_clients();
  update_clock();
}

// The clock is ready once further replies could not change it much, or have had enough time.
void Monitor::update_clock() {
  if (!self_.health || self_.health->members.empty()) return;
  auto& clock = shared_.clock;
  std::vector<ClusterClock::Offset> others;
  std::size_t members = 1, replied = 1, agreeing = 1;
  for (const auto& [member, peer] : peers_) {
    if (is_self(member)) continue;
    ++members;
    if (peer.clock) others.push_back(*peer.clock);
    if (peer.health) ++replied;
    if (peer.health && (!peer.clock || clock.is_near_own(*peer.clock))) ++agreeing;
  }
  clock.set_others(std::move(others));
  if (replied == members || 2 * agreeing > members || led_for_ >= config_.tuning.peer_down_after)
    clock.set_ready(true);
}

}  // namespace redis
