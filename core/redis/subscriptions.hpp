// The subscriptions of one client. It receives every message that is published after a subscription was
// confirmed, in order, or it is disconnected.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/redis/command_calls.hpp"
#include "core/redis/shared.hpp"

namespace redis {

class Subscriptions : Subscriber {
 public:
  struct Client {
    std::int64_t id = 0;
    std::function<std::string()> account;
    std::function<void(const Reply&)> send;
    std::function<bool(const std::string& names)> may_see;
    // Sends the error and closes the connection.
    std::function<void(const Reply& error)> disconnect;
  };

  Subscriptions(Shared& shared, Client client) : shared_(shared), client_(std::move(client)) {}
  ~Subscriptions() override { clear(); }
  Subscriptions(const Subscriptions&) = delete;
  Subscriptions& operator=(const Subscriptions&) = delete;

  // Handles SUBSCRIBE and PSUBSCRIBE. `done` receives the error that ended the command, if there is one.
  using Done = std::function<void(const std::optional<Reply>& failure)>;
  void subscribe(const Arguments& args, std::shared_ptr<CommandCalls> calls, Done done);
  // Handles UNSUBSCRIBE and PUNSUBSCRIBE.
  void unsubscribe(const Arguments& args);
  // Removes all subscriptions and sends nothing.
  void clear();
  bool empty() const { return topics_.empty(); }
  // Returns the memory that the subscriptions occupy, here and in Subscribers.
  std::size_t bytes() const { return bytes_; }

 private:
  struct Subscription {
    std::string account;                        // the client's account when it subscribed
    std::string scope;                          // one of scopes_of()
    std::string rights;                         // the names that the client must be permitted to see
    std::optional<lock::Positions> start = {};  // nullopt until it is confirmed
    std::size_t bytes = 0;                      // its part of bytes_
  };
  struct Request {
    Arguments args;
    std::shared_ptr<CommandCalls> calls;
    Done done;
    std::size_t at = 1;  // the argument that is being subscribed to
  };

  Topic requested() const;
  std::string choose_scope(const Topic& topic) const;
  void subscribe_next();
  void find_start();
  void activate(const Topic& topic, lock::Positions start);
  void confirm();
  void end_request(const std::optional<Reply>& failure);
  void remove(const Topic& topic);
  std::int64_t size() const { return static_cast<std::int64_t>(topics_.size()); }
  void on_message(const Topic& topic, const Message& message) override;
  void on_gap(const Reply& error) override;

  Shared& shared_;
  Client client_;
  std::map<Topic, Subscription> topics_;
  std::size_t bytes_ = 0;  // of the confirmed subscriptions
  std::optional<Request> request_;
};

}  // namespace redis
