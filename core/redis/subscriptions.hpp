// Pub/sub: delivers messages and keyspace notifications to subscribers.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/privileges.hpp"
#include "core/client/driver.hpp"
#include "core/redis/protocol/resp.hpp"

namespace redis {

// Counts the subscribers of this server. Those of other servers are unknown.
class SubscriberCounts {
 public:
  void add(const std::string& channel, bool is_pattern) { ++counts_[{channel, is_pattern}]; }
  void remove(const std::string& channel, bool is_pattern);
  // Counts the subscribers that receive a message on this channel.
  std::int64_t of(const std::string& channel) const;
  std::int64_t by_name(const std::string& channel) const;
  std::int64_t patterns() const;
  // Returns the matching channels that have a subscriber by name.
  std::vector<std::string> channels(const std::string& pattern) const;

 private:
  std::map<std::pair<std::string, bool>, std::int64_t> counts_;
};

// Handles PUBSUB. A channel that the caller may not see appears to have no subscribers.
Reply pubsub_reply(const Arguments& args, const SubscriberCounts& subscribers,
                   const lock::Privileges& caller = {});

class Subscriptions {
 public:
  using Send = std::function<void(const Reply&)>;

  Subscriptions(client::Driver& client, SubscriberCounts& subscribers, Send send)
      : client_(client), subscribers_(subscribers), send_(std::move(send)) {}
  ~Subscriptions();
  Subscriptions(const Subscriptions&) = delete;
  Subscriptions& operator=(const Subscriptions&) = delete;

  // Handles SUBSCRIBE and PSUBSCRIBE. `done` receives the error that ended the command, if there is one.
  using Done = std::function<void(const std::optional<Reply>& failure)>;
  void subscribe(const Arguments& args, const Done& done);
  // Handles UNSUBSCRIBE and PUNSUBSCRIBE.
  void unsubscribe(const Arguments& args);
  // Removes all subscriptions and sends nothing.
  void clear();
  bool empty() const { return active_.empty(); }

 private:
  struct Subscription {
    std::string channel;
    bool is_pattern = false;
    auto operator<=>(const Subscription&) const = default;
  };
  // Is called once: with true when no later event can be missed, and with false after a refusal was sent.
  using OnActive = std::function<void(bool is_active)>;

  void subscribe_from(const std::shared_ptr<const Arguments>& args, std::size_t at, const Done& done);
  void add(const Subscription& subscription, const OnActive& on_active);
  void remove(const Subscription& subscription);
  std::int64_t size() const { return static_cast<std::int64_t>(active_.size()); }
  void on_change(const Subscription& subscription, const lock::Change& change);
  void send(const Subscription& subscription, const std::string& channel, const std::string& message);

  client::Driver& client_;
  SubscriberCounts& subscribers_;
  Send send_;
  std::map<Subscription, client::CallId> active_;
};

}  // namespace redis
