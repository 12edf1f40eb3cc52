// One command in progress. It reads the keys that it needs, runs on them, and commits its changes as one
// transaction. After a conflict it starts again.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/redis/command_calls.hpp"
#include "core/redis/commands/commands.hpp"
#include "core/redis/commands/transaction_buffer.hpp"
#include "core/redis/key_reads.hpp"
#include "core/redis/shared.hpp"

namespace redis {

// The values that a client wrote last. They are usually still current, so the next write need not read them.
class WriteCache {
 public:
  void remember(TransactionBuffer::Known known);
  void forget(const std::string& key) { keys_.erase(key); }
  const TransactionBuffer::Known* find(const std::string& key) const;
  std::size_t memory() const;

 private:
  static constexpr std::size_t kKeysMax = 16, kBytesMax = 1'024;  // of a value
  std::map<std::string, TransactionBuffer::Known> keys_;
};

class Execution : public std::enable_shared_from_this<Execution> {
 public:
  struct Request {
    std::vector<std::string> keys = {};  // full names; the command may need more
    std::string assumed_absent = {};     // one of `keys` that probably does not exist, or empty
    std::function<Reply(TransactionBuffer&, const Timing&)> run = {};
    std::string database_prefix = {};  // at the start of each run
    bool is_atomic = true;  // Otherwise a command that only reads may combine reads from different moments.
    bool needs_clock = true;
    std::size_t commands = 1;  // Each has a TIME of its own.
    bool is_shared =
        false;  // It gives up on a contended key, so that the other commands need not wait for it.
    // If one of these conditions fails, the reply is NilArray.
    std::map<std::string, lock::KeyRead> watched = {};
  };
  using Done = std::function<void(Reply)>;

  Execution(Shared& shared, std::shared_ptr<CommandCalls> calls, WriteCache& cache, Request request,
            Done done);
  void begin();
  // The client has disconnected. No callback runs, and the next command in the retry queue proceeds.
  void abandon();
  // Returns false if a failure has certainly written nothing.
  bool may_have_written() const { return may_have_written_; }

 private:
  void await_clock();
  void begin_attempt();
  void read(std::vector<std::string> keys);
  void read_from_cluster(const std::vector<std::string>& keys, bool without_values);
  void load(const KeysRead& read);
  // Lists the keys with this prefix, starting at `from`. The type of a key is in its value, which is not
  // kept.
  void list(const std::string& prefix, const std::string& from, bool with_types);
  void read_clock();
  void run();
  void check_cpu_time();
  // Runs again with the keys read that were only assumed. Returns false if there are none.
  bool read_assumed();
  void commit(Reply result);
  void committed(const client::Finished& finished, Reply result);
  void retry_after_conflict(const std::string& key);
  void end(Reply result);
  void leave_queue();

  Shared& shared_;
  std::shared_ptr<CommandCalls> calls_;
  WriteCache& cache_;
  Request request_;
  Done done_;
  TransactionBuffer buffer_;
  TransactionBuffer::Listing listing_;  // while its pages are read
  Timing timing_;
  std::chrono::nanoseconds next_cpu_reading_{};  // in the coarse time
  std::chrono::nanoseconds cpu_used_{};          // by runs that had to start again
  std::size_t reads_ = 0;                        // the moments at which this attempt has read
  int conflicts_ = 0;
  std::optional<std::string> queued_at_;
  bool is_restart_ = false;  // The next run follows one that lacked a key.
  bool is_queue_head_ = false;
  bool may_have_written_ = false;
  std::optional<std::string> reserved_;  // one of the keys that the leader has reserved for this command
};

}  // namespace redis
