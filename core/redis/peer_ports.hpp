// Asks the Redis ports of the other servers for their subscribers and scripts, so that a reply describes the
// whole cluster.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/lifeline.hpp"
#include "core/redis/monitor.hpp"

namespace redis {

class ScriptCache;

class PeerPorts {
 public:
  struct Answer {
    lock::RedisPortState state = {};  // the sum of the replies
    std::string failure = {};         // why a reply is missing; empty if none is
  };
  struct Request {
    lock::AskRedisPort question;
    // Every server that may have subscribers must reply. Otherwise only the servers that seem to be up are
    // asked, and only briefly.
    bool needs_all = false;
    std::function<void(Answer)> done = {};

    // Adds what the command needs to know. `scripts` are those of this server.
    void add(const Arguments& command, const ScriptCache& scripts, bool is_administrator);
    bool is_empty() const;
  };
  using OpenDriver = std::function<std::unique_ptr<client::Driver>(client::Config)>;

  // `open_driver` is as in Monitor::Ports.
  PeerPorts(client::EventLoop& loop, const Monitor& monitor, std::string own_address, OpenDriver open_driver);

  // Calls the request's `done`, possibly at once, unless its owner has destroyed it by then.
  void ask(const std::shared_ptr<Request>& request);

 private:
  struct Round;
  // The requests of an account take turns, because all accounts share the connections. Those that need all
  // servers have a lane of their own, because they wait for a server that is down.
  using LaneId = std::pair<std::string, bool>;
  struct Lane {
    std::size_t running = 0;
    std::deque<std::shared_ptr<Round>> waiting;
  };

  using Timeouts = std::map<std::string, base::Duration>;  // by member address

  Timeouts possible_ports(const lock::Members& cluster) const;
  client::Driver& driver_of(const std::string& member);
  void start_waiting(const LaneId& id);
  void find_members(const std::shared_ptr<Round>& round);
  void ask_members(const std::shared_ptr<Round>& round, const Timeouts& members);
  base::Duration time_left(const Round& round) const;
  void finish(Round& round);

  client::EventLoop& loop_;
  const Monitor& monitor_;
  std::string own_address_;
  OpenDriver open_driver_;
  std::map<std::string, std::unique_ptr<client::Driver>> drivers_;  // by member address
  std::map<LaneId, Lane> lanes_;
  base::Lifeline lifeline_;
};

// Replies to another server's question.
lock::RedisPortState answer_peer(Shared& shared, const lock::AskRedisPort& question);

}  // namespace redis
