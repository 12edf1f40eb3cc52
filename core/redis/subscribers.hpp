// The subscribers of one server, by channel and pattern. Those of other servers are unknown.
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

// Returns the name of the watch that needs the same permission as the subscription.
std::string scope_of(const Topic& topic);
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

  // Delivers the message, or the keyspace events, of a change.
  void deliver(const lock::Change& change);
  // Delivers a message that no other server knows of.
  void announce(const std::string& channel, const std::string& payload) {
    deliver(receivers_of(channel), {channel, payload});
  }
  // Notifies the subscribers that depend on the cluster's events that some of those are lost.
  void report_gap(const Reply& error);
  bool need_events() const { return cluster_topics_ > 0; }

  // Counts the subscribers that receive a message on this channel.
  std::int64_t of(const std::string& channel) const;
  // Handles PUBSUB. A channel that the caller may not see appears to have no subscribers.
  Reply pubsub(const Arguments& args, const lock::Privileges& caller = {}) const;

 private:
  using Topics = std::map<Topic, std::map<std::int64_t, Subscriber*>>;

  std::vector<Topics::const_iterator> topics_of(const std::string& channel) const;
  Topics::const_iterator first_pattern() const { return topics_.lower_bound({true, {}}); }
  Subscriber* find(const Topic& topic, std::int64_t client_id) const;
  // Returns a copy, because a delivery may end subscriptions.
  Topics receivers_of(const std::string& channel) const;
  void deliver(const Topics& receivers, const Message& message);

  Topics topics_;
  std::size_t cluster_topics_ = 0;  // counts the subscriptions that are not to a Sentinel channel
};

}  // namespace redis
