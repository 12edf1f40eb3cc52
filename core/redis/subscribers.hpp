// The subscribers of one server, by account, and their counts. PeerPorts fetches those of other servers.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/api/privileges.hpp"
#include "core/api/request.hpp"
#include "core/redis/account_subscribers.hpp"
#include "core/redis/protocol/resp.hpp"

namespace redis {

// Returns the names of watches, the widest first. A permission for any of them allows the subscription. Only
// a pattern has more than one.
std::vector<std::string> scopes_of(const Topic& topic);

class Subscribers {
 public:
  using Accounts = std::map<std::string, std::shared_ptr<AccountSubscribers>>;

  // A subscription receives messages from now on, but is counted only after confirm().
  void add(const std::string& account, const Topic& topic, std::int64_t client_id, Subscriber& subscriber);
  void confirm(const Topic& topic) { ++confirmed_[topic]; }
  void remove(const std::string& account, const Topic& topic, std::int64_t client_id, bool was_confirmed);

  // Returns a copy, because a delivery may end subscriptions.
  Accounts accounts() const { return accounts_; }
  // Delivers a message that no other server knows of.
  void announce(const std::string& channel, const std::string& payload);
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
  using Counts = std::map<Topic, std::int64_t>;

  std::vector<Counts::const_iterator> match(const std::string& channel, std::size_t& steps) const;
  Counts::const_iterator first_pattern() const { return confirmed_.lower_bound({true, {}}); }
  Reply list_channels(const std::string& pattern, const lock::Privileges& caller,
                      const lock::RedisPortState& others) const;

  Accounts accounts_;
  Counts confirmed_;
  std::size_t cluster_topics_ = 0;  // counts the subscriptions that are not to a Sentinel channel
};

}  // namespace redis
