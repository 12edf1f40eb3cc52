// Channels, and what happens to keys, told to who has subscribed.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/client/client_driver.hpp"
#include "net/redis/protocol/resp.hpp"

namespace net::redis {

// Who listens at this server: those of others it doesn't know.
class Audience {
 public:
  void add(const std::string& channel, bool is_pattern) { ++listeners_[{channel, is_pattern}]; }
  void remove(const std::string& channel, bool is_pattern);
  // Who hears what is said there.
  std::int64_t of(const std::string& channel) const;
  std::int64_t by_name(const std::string& channel) const;
  std::int64_t patterns() const;
  // Those that match, without those of patterns alone.
  std::vector<std::string> channels(const std::string& pattern) const;

 private:
  std::map<std::pair<std::string, bool>, std::int64_t> listeners_;
};

class Subscriptions {
 public:
  using Tell = std::function<void(const Answer&)>;

  Subscriptions(ClientDriver& client, Audience& audience, Tell tell)
      : client_(client), audience_(audience), tell_(std::move(tell)) {}
  ~Subscriptions();
  Subscriptions(const Subscriptions&) = delete;
  Subscriptions& operator=(const Subscriptions&) = delete;

  // Called once: whether everything that happens from now on is told. A refusal has been told before.
  using OnStanding = std::function<void(bool stands)>;
  // `pattern`: of channels, else one by its name.
  void add(const std::string& channel, bool pattern, const OnStanding& on_standing);
  // How many are left.
  std::int64_t remove(const std::string& channel, bool pattern);
  std::vector<std::string> all(bool patterns) const;
  bool empty() const { return standing_.empty(); }
  std::int64_t size() const { return static_cast<std::int64_t>(standing_.size()); }

 private:
  struct Wanted {
    std::string channel;
    bool is_pattern = false;
    auto operator<=>(const Wanted&) const = default;
  };
  void happened(const Wanted& wanted, const lock::Change& change);
  void tell(const Wanted& wanted, const std::string& channel, const std::string& message);

  ClientDriver& client_;
  Audience& audience_;
  Tell tell_;
  std::map<Wanted, client::CallId> standing_;
};

}  // namespace net::redis
