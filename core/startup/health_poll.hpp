// Single requests to servers that need not be peers.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/peers/transport.hpp"

namespace startup {

// One request on its own connection. Destroying the object abandons it.
class Call {
 public:
  // Is called once, and may destroy the call. The error says why there is no reply.
  using Done = std::function<void(const base::Result<lock::Reply>&)>;

  // If `cluster` is not 0, the request is not sent to a server that reports another cluster.
  Call(peers::Transport& transport, const std::string& address, lock::Request request, base::Duration timeout,
       Done done, base::ClusterId cluster = {});

 private:
  void finish(const base::Result<lock::Reply>& result);

  lock::Request request_;
  Done done_;
  std::unique_ptr<client::Timer> timer_;
  std::unique_ptr<peers::Transport::ClientConnection> connection_;
};

struct Answer {
  std::string address;
  base::Result<lock::Health> health;
};

// Requests the health of several servers at once. Each answer is newer than the start of the poll.
class HealthPoll {
 public:
  // Is called once, with the answers in the order of the addresses, and may destroy the poll.
  using Done = std::function<void(const std::vector<Answer>&)>;
  // Is called as soon as an answer arrives, and must not destroy the poll.
  using OnAnswer = std::function<void(const Answer&)>;

  HealthPoll(peers::Transport& transport, const std::vector<std::string>& addresses, base::Duration timeout,
             Done done, OnAnswer on_answer = {});

 private:
  void count_down();

  std::vector<Answer> answers_;
  std::size_t pending_;
  Done done_;
  OnAnswer on_answer_;
  std::unique_ptr<client::Timer> start_;
  std::vector<std::unique_ptr<Call>> calls_;
};

}  // namespace startup
