// A command on its way: the keys that it needs are read, it is run on them, and what it changes is written as
// one transaction; where somebody else was quicker, all over again.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "net/client/client_driver.hpp"
#include "net/redis/commands/commands.hpp"
#include "net/redis/commands/transaction_buffer.hpp"
#include "net/redis/protocol/resp.hpp"
#include "net/redis/retry_queues.hpp"

namespace net::redis {

// For a majority to answer in.
inline constexpr std::chrono::seconds kAnswerWithin{10};

// What a client wrote last: mostly it is still so, and need not be read before the next write.
class Memory {
 public:
  void remember(Workspace::Known known);
  void forget(const std::string& key) { keys_.erase(key); }
  const Workspace::Known* find(const std::string& key) const;

 private:
  static constexpr std::size_t kKeysMax = 16, kBytesMax = 1'024;  // of a value
  std::map<std::string, Workspace::Known> keys_;
};

class Execution : public std::enable_shared_from_this<Execution> {
 public:
  struct Wanted {
    std::vector<std::string> keys = {};  // that it needs at least
    std::string hopes_for_none = {};     // one of them, which is probably not there; empty: none
    std::function<Answer(Workspace&, const Moment&)> run = {};
    std::string beginning = {};  // of the names of all keys
    // Of any database, by full names: keys that have to be as they were then, else the answer is NilArray.
    std::map<std::string, lock::Revision> watched = {};
  };
  using Done = std::function<void(Answer)>;

  Execution(ClientDriver& client, Memory& memory, Turns& turns, Wanted wanted, Done done);
  void begin();
  // The client is gone: nobody is told any more, and its turn is another's.
  void abandon();

 private:
  void begin_attempt();
  void read(std::vector<std::string> keys);
  // The names of all keys that begin so, from `from` on.
  void list(const std::string& prefix, const std::string& from, Workspace::Listing listing);
  void run();
  // Runs again with the keys read that were only assumed. Returns false if there are none.
  bool read_assumed();
  void commit(Answer answer);
  void committed(const client::Finished& finished, Answer answer);
  void try_again(const std::string& key);
  void end(Answer answer);
  void leave_line();

  ClientDriver* client_;
  Memory& memory_;
  Turns& turns_;
  Wanted wanted_;
  Done done_;
  Workspace workspace_;
  std::size_t unread_ = 0;
  std::optional<std::string> in_line_at_;
  Moment moment_;
  std::chrono::nanoseconds cpu_used_{};  // by runs that had to start again
  bool has_turn_ = false;
  std::optional<Answer> failure_;
};

// The answer to what the cluster didn't carry out.
Answer failure_of(const client::Outcome& outcome);

}  // namespace net::redis
