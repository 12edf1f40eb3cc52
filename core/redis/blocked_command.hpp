// A command such as BLPOP that found no data. It runs again whenever one of its keys is written, until it
// times out. The commands that wait for a key at one server are served in order.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/client/driver.hpp"
#include "core/client/event_loop.hpp"
#include "core/redis/commands/commands.hpp"

namespace redis {

// Runs a blocked command again. Unlike at its start, it passes over the keys of another type.
Reply retry_blocked(TransactionBuffer& buffer, Arguments args, const Timing& timing);

class BlockedCommand;

// The blocked commands of a server, by what they wait for. Only the head of a queue watches its key.
class BlockedQueues {
 public:
  using Awaited = std::pair<std::string, std::string_view>;  // a key and a type

  // Returns true if the command is the head of the queue.
  bool enter(const Awaited& awaited, BlockedCommand* command);
  // Returns the new head, or nullptr if the head is unchanged or the queue is empty.
  BlockedCommand* leave(const Awaited& awaited, BlockedCommand* command);

  std::size_t commands = 0;

 private:
  std::map<Awaited, std::deque<BlockedCommand*>> queues_;
};

class BlockedCommand : public std::enable_shared_from_this<BlockedCommand> {
 public:
  struct Callbacks {
    std::function<void()> retry;  // found_nothing() or the destructor ends the retry
    std::function<void()> timed_out;
    std::function<void(const client::Outcome&)> refused;
  };

  // Waits for ever if `timeout` is nullopt.
  BlockedCommand(client::EventLoop& loop, client::Driver& client, BlockedQueues& queues,
                 std::optional<std::chrono::milliseconds> timeout, Callbacks callbacks);
  ~BlockedCommand();
  BlockedCommand(const BlockedCommand&) = delete;
  BlockedCommand& operator=(const BlockedCommand&) = delete;

  // `name` is in upper case, and `keys` are the full keys of the command, in order.
  void begin(const std::string& name, const std::vector<std::string>& keys);
  void found_nothing();

 private:
  void watch(const std::string& key);
  // Runs the command again, because it may find data now.
  void retry();

  client::EventLoop& loop_;
  client::Driver& client_;
  BlockedQueues& queues_;
  Callbacks callbacks_;
  std::optional<std::chrono::milliseconds> timeout_;
  std::unique_ptr<client::Timer> timer_;
  std::string_view type_;
  std::vector<std::string> keys_;
  std::vector<client::CallId> watches_;
  bool is_running_ = false;
  bool has_changed_ = false;  // since the last run began
  bool is_timed_out_ = false;
  std::optional<client::Outcome> refusal_;
};

}  // namespace redis
