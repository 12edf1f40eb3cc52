// Decides whether this server is healthy and which server is the master, and keeps Shared::sentinel and
// Shared::clock current.
//
// The monitor polls every member with GetHealth, which needs no permission and no majority. The master is the
// leader of the first Raft group, so the servers agree without a protocol of their own. If the leader reports
// no Redis address, the master is the healthy server with the lowest id that reports one.
//
// A server creates one monitor next to its redis::Shared. It runs on `shared.loop` until it is destroyed:
//
//   Monitor monitor(shared, {.address = {"10.0.0.1", "6379"}, .member_address = "10.0.0.1:7101"},
//                   {.open_driver = [&](client::Config config) { return connect_to(config.endpoints[0]); },
//                    .close_clients = [&] { for (auto& client : clients) client.close(); }});
//
// Each server must report `address` as lock::Health::redis_address (host::Observer::redis_address).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/client/driver.hpp"
#include "core/client/event_loop.hpp"
#include "core/redis/cluster_clock.hpp"
#include "core/redis/sentinel.hpp"

namespace redis {

struct Shared;

// Returns the leader's id, or 0 if there is none. A server that can serve nothing counts as one without.
std::uint64_t serving_leader(const lock::Health& health);

class Monitor {
 public:
  // The monitor measures these times in ticks of its own timer. A delay of its own thread, such as a pause of
  // the process or a queue of slow scripts, counts as one tick and is not blamed on a server.
  struct Tuning {
    base::Duration tick = std::chrono::milliseconds(250);
    // Other servers are polled this often while they are healthy. This server is polled at every tick.
    base::Duration peer_interval = std::chrono::seconds(1);
    // Another server is down after it has been silent or without a leader for this long.
    base::Duration peer_down_after = std::chrono::seconds(1);
    // Without a leader for this long, this server names no master, because the others may name a new one.
    base::Duration no_master_after = std::chrono::milliseconds(750);
    // Without a leader for this long, this server is unhealthy. Silence of its event loop counts the same.
    base::Duration unhealthy_after = std::chrono::seconds(3);
    // A server that has not replied to its leader for this long has noticed that, and has closed its clients.
    base::Duration closed_after = std::chrono::seconds(4);
  };
  struct Config {
    ServerAddress address;       // at which Redis clients reach this server
    std::string member_address;  // at which the other servers reach it
    // Whether `address` was derived from a wildcard. The only member of a cluster then names the address that
    // each client has reached.
    bool is_address_guessed = false;
    Tuning tuning = {};
  };
  struct Ports {
    // Returns a client of the one server in `endpoints`. That is Config::member_address for this server.
    std::function<std::unique_ptr<client::Driver>(client::Config)> open_driver;
    // Closes every client connection. It is called once each time that this server becomes unhealthy.
    std::function<void()> close_clients;
    std::function<void(const std::string& line)> log = [](const std::string&) {};
  };

  // `shared` must outlive the monitor.
  Monitor(Shared& shared, Config config, Ports ports);
  ~Monitor();
  Monitor(const Monitor&) = delete;
  Monitor& operator=(const Monitor&) = delete;

  // Polls this server before the next tick. Calling it when the leader changes is optional, and shortens a
  // failover.
  void poll_now();

  const Tuning& tuning() const { return config_.tuning; }
  // Returns the member addresses of the other servers that are up and report a Redis port.
  std::vector<std::string> live_ports() const;
  // A server that has moved is also among the members under its other address.
  bool is_self(const std::string& member) const;

 private:
  struct Probe {
    std::unique_ptr<client::Driver> driver = {};
    std::optional<lock::Health> health = {};  // the last reply
    std::optional<ClusterClock::Offset> clock = {};
    base::Instant polled_at = {};
    bool is_pending = false;
    bool polls_again = false;      // as soon as the pending call ends
    base::Duration idle_for{0};    // since the last call began
    base::Duration failed_for{0};  // since the last reply that named a leader

    bool has_leader() const { return health && health->leader != 0; }
    bool is_failing() const { return is_pending || !has_leader(); }
  };

  std::unique_ptr<client::Driver> open_driver(const std::string& member);
  void tick();
  // Returns true if this thread has not run for so long that the other servers may have a new leader.
  bool is_tick_late() const;
  void poll(Probe& probe);
  void on_reply(Probe& probe, const client::Finished& finished);
  void follow_members();

  bool is_up(const Probe& peer) const { return peer.failed_for < config_.tuning.peer_down_after; }
  // Returns nullopt if the server reports no address that the clients of this server can use.
  std::optional<ServerAddress> address_of(const Probe& peer) const;
  std::vector<Sentinel::Peer> list_peers() const;
  // Returns nullopt while a reply that could change the choice is missing.
  std::optional<Sentinel::Master> choose_master(const std::vector<Sentinel::Peer>& peers) const;
  void publish();
  void update_clock();

  Shared& shared_;
  Config config_;
  Ports ports_;
  Probe self_;
  std::map<std::string, Probe> peers_;  // by member address
  base::Instant last_tick_;
  base::Duration led_for_{0};  // how long this server has had a leader in all
  bool was_tick_late_ = false;
  std::unique_ptr<client::Timer> timer_;
};

}  // namespace redis
