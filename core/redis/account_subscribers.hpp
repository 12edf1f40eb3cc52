// The subscribers of one account on one server, by channel and pattern. Each account has its own, so that its
// patterns cost other accounts nothing.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/api/request.hpp"
#include "core/redis/protocol/resp.hpp"

namespace redis {

// A keyspace channel is one of these prefixes, the database number, kAfterDatabase, and the key or event.
inline constexpr std::string_view kKeySpace = "__keyspace@", kKeyEvent = "__keyevent@",
                                  kAfterDatabase = "__:";
// The patterns of one channel get this many steps of matching, which take a few milliseconds.
inline constexpr std::size_t kStepsPerChannel = 1'000'000;
inline constexpr std::size_t kStepsPerDelivery = 200;

struct Topic {
  bool is_pattern = false;
  std::string name;
  auto operator<=>(const Topic&) const = default;
};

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

class AccountSubscribers {
 public:
  void add(const Topic& topic, std::int64_t client_id, Subscriber& subscriber);
  void remove(const Topic& topic, std::int64_t client_id);
  bool empty() const { return topics_.empty(); }

  // Delivers the message, or the keyspace events, of a change. Returns the work, in steps of matching.
  std::size_t deliver(const lock::Change& change);
  void announce(const std::string& channel, const std::string& payload);
  // Notifies the subscribers that depend on the cluster's events that some of those are lost.
  void report_gap(const Reply& error);
  // Returns the patterns that match. They are valid until the next remove().
  std::vector<const Topic*> patterns_for(const std::string& channel, std::size_t& steps) const;

 private:
  using Topics = std::map<Topic, std::map<std::int64_t, Subscriber*>>;
  struct Matches {
    std::vector<Topics::const_iterator> topics;
    std::vector<Topics::const_iterator> skipped;  // patterns that would have taken too long
  };

  Matches match(const std::string& channel, std::size_t& steps) const;
  Subscriber* find(const Topic& topic, std::int64_t client_id) const;
  // Returns a copy, because a delivery may end subscriptions. Disconnects the subscribers of skipped
  // patterns.
  Topics receivers_of(const std::string& channel, std::size_t& steps);
  void deliver(const Topics& receivers, const Message& message, std::size_t& steps);

  Topics topics_;
  // Each pattern after its literal prefix, so that it costs nothing on channels with another prefix. The
  // texts belong to topics_.
  std::map<std::pair<std::string_view, std::string_view>, Topics::const_iterator> patterns_;
};

}  // namespace redis
