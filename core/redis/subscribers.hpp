// The subscribers of one server, by channel and pattern. PeerPorts fetches those of other servers.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/api/privileges.hpp"
#include "core/api/reply.hpp"
#include "core/redis/protocol/resp.hpp"

namespace redis {

struct Topic {
  bool is_pattern = false;
  std::string name;
  auto operator<=>(const Topic&) const = default;
};

// Returns the names of watches, the widest first. A permission for any of them allows the subscription. Only
// a pattern has more than one.
std::vector<std::string> scopes_of(const Topic& topic);
// Returns true for the channels on which this server itself announces changes of the master.
bool is_sentinel_channel(const Topic& topic);

struct Message {
  const std::string& channel;
  const std::string& payload;
  const lock::Change* change = nullptr;  // null for an announcement
};

class Subscriber {
 public:
  virtual ~Subscriber() = default;
  // Both may add and remove subscriptions.
  virtual void on_message(const Topic& topic, const Message& message) = 0;
  virtual void on_gap(const Reply& error) = 0;
};

class Subscribers {
 public:
  void add(const Topic& topic, std::int64_t client_id, Subscriber& subscriber);
  void remove(const Topic& topic, std::int64_t client_id);

  // Delivers the message, or the keyspace events, of a change. Returns the work, in steps of matching.
  std::size_t deliver(const lock::Change& change);
  // Delivers a message that no other server knows of.
  void announce(const std::string& channel, const std::string& payload) {
    std::size_t steps = 0;
    deliver(receivers_of(channel, steps), {channel, payload}, steps);
  }
  // Notifies the subscribers that depend on the cluster's events that some of those are lost.
  void report_gap(const Reply& error);
  bool need_events() const { return cluster_topics_ > 0; }

  // In these two, `others` has the subscriptions at the other servers.
  // Counts the subscribers that receive a message on this channel.
  std::int64_t of(const std::string& channel, const lock::RedisPortState& others = {}) const;
  // Handles PUBSUB. A channel that the caller may not see appears to have no subscribers.
  Reply pubsub(const Arguments& args, const lock::Privileges& caller = {},
               const lock::RedisPortState& others = {}) const;
  // Returns the subscriptions that another server has asked for.
  lock::RedisPortState select(const lock::AskRedisPort& question) const;

 private:
  using Topics = std::map<Topic, std::map<std::int64_t, Subscriber*>>;
  struct Matches {
    std::vector<Topics::const_iterator> topics;
    std::vector<Topics::const_iterator> skipped;  // patterns that would have taken too long
  };

  Matches match(const std::string& channel, std::size_t& steps) const;
  Topics::const_iterator first_pattern() const { return topics_.lower_bound({true, {}}); }
  Subscriber* find(const Topic& topic, std::int64_t client_id) const;
  // Returns a copy, because a delivery may end subscriptions. Disconnects the subscribers of skipped
  // patterns.
  Topics receivers_of(const std::string& channel, std::size_t& steps);
  void deliver(const Topics& receivers, const Message& message, std::size_t& steps);
  Reply list_channels(const std::string& pattern, const lock::Privileges& caller,
                      const lock::RedisPortState& others) const;

  Topics topics_;
  // Each pattern after its literal prefix, so that a team's patterns cost nothing on other teams' channels.
  // The texts belong to topics_.
  std::map<std::pair<std::string_view, std::string_view>, Topics::const_iterator> patterns_;
  std::size_t cluster_topics_ = 0;  // counts the subscriptions that are not to a Sentinel channel
};

}  // namespace redis
