// What one client says and is answered, in order: who he is, his transactions, scripts and subscriptions.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "net/client/client_driver.hpp"
#include "net/redis/blocked_command.hpp"
#include "net/redis/execution.hpp"
#include "net/redis/lua/script.hpp"
#include "net/redis/protocol/resp.hpp"
#include "net/redis/retry_queues.hpp"
#include "net/redis/subscriptions.hpp"
#include "net/tls/security.hpp"

namespace net::redis {

// Scripts by their digests, for all clients of a server; the oldest go.
class Scripts {
 public:
  std::string add(const std::string& source);
  const std::string* find(const std::string& digest) const;
  void clear();

 private:
  static constexpr std::size_t kBytesMax = 8u << 20;
  std::map<std::string, std::string> sources_;
  std::deque<std::string> order_;
  std::size_t bytes_ = 0;
};

class Session;

// What the clients of a server share.
struct Shared {
  Admission admission;
  RetryQueues retry_queues = {};
  Scripts scripts = {};
  BlockedQueues blocked_queues = {};
  std::size_t sessions = 0;
  SubscriberCounts subscribers = {};
  std::set<std::shared_ptr<Session>> closing = {};
};

class Session : public std::enable_shared_from_this<Session> {
 public:
  struct Context {
    boost::asio::io_context& io;
    Shared& shared;
    std::string who;   // shown to people: where he calls from
    std::string host;  // this server, as the client has reached it
    std::string port;
    // Who he is with that access key, or without any.
    std::function<base::Result<lock::Identity>(const std::string& key)> identify;
    std::function<void(const Reply&, int protocol)> tell;
    std::function<bool()> is_connected;
  };

  explicit Session(Context context);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  // What is wrong with who has called; nothing: he may go on.
  base::Status begin();

  // One command after the other: the next one when `done` has been called.
  void handle(Arguments args, std::function<void()> done);
  bool is_over() const { return is_over_; }
  // For something that may never come.
  bool is_blocked() const { return blocked_ != nullptr; }
  // Once he has hung up: his session is closed, for as long as that takes Shared::closing keeps this object.
  void end();
  // At once, and nobody is called back any more.
  void abandon();

 private:
  using Handler = void (Session::*)(const Arguments&);
  static const std::map<std::string, Handler>& handlers();

  void answer(const Reply& answer);
  // With the next command.
  void go_on();
  base::Status become(const std::string& key);
  void open_driver();
  void set_name(const std::string& name);
  // What may stand in a MULTI: commands on data, scripts and messages.
  bool can_run(const Arguments& args) const;
  // In Redis' words; nothing: it may be run.
  std::optional<Reply> mistake_in(const Arguments& args) const;
  std::vector<std::string> keys_needed(const Arguments& args) const;
  Reply run(TransactionBuffer& buffer, const Arguments& args, const Timing& timing);
  Reply run_script(TransactionBuffer& buffer, const Arguments& args, const Timing& timing);
  void execute(Execution::Request wanted, const std::function<void(const Reply&)>& then = {});
  void queue(Arguments args);
  void run_now(Arguments args);
  // A command that waits; `timeout` in seconds, as it was said.
  void run_waiting(const Arguments& args, const std::string& timeout);
  // At first, and whenever there may be something for it.
  void run_waiting(const Arguments& args, std::chrono::milliseconds within);
  void ask(client::Question question, const std::function<Reply(const lock::Reply&)>& then);

  // Of the connection.
  void hello(const Arguments& args);
  void auth(const Arguments& args);
  void quit(const Arguments& args);
  void reset(const Arguments& args);
  void select(const Arguments& args);
  void client(const Arguments& args);
  void command(const Arguments& args);
  void config(const Arguments& args);
  void info(const Arguments& args);
  void role(const Arguments& args);
  void wait(const Arguments& args);
  void sentinel(const Arguments& args);
  // Of several commands.
  void multi(const Arguments& args);
  void exec(const Arguments& args);
  void discard(const Arguments& args);
  void watch(const Arguments& args);
  void unwatch(const Arguments& args);
  void script(const Arguments& args);
  // Of messages.
  void subscribe(const Arguments& args);
  void subscribe_from(const std::shared_ptr<const Arguments>& command, std::size_t at);
  void unsubscribe(const Arguments& args);
  void pubsub(const Arguments& args);
  // Of all keys.
  void flush(const Arguments& args);
  void erase_all(const lock::KeyRange& range, const std::function<void()>& then);
  void erase(const lock::Keys& page, const lock::KeyRange& range, const std::function<void()>& then);

  Context context_;
  std::unique_ptr<ClientDriver> driver_;
  std::unique_ptr<Subscriptions> subscriptions_;
  std::unique_ptr<ScriptEngine> engine_;
  std::shared_ptr<Execution> execution_;
  std::shared_ptr<BlockedCommand> blocked_;
  WriteCache cache_;
  std::function<void()> done_;
  std::string name_;
  lock::Identity identity_;
  std::string key_;              // that he has shown
  std::string database_prefix_;  // of the names of all keys, by the database that he has chosen
  std::map<std::string, lock::Revision> watched_;  // by full names
  std::vector<Arguments> queued_;
  std::size_t queued_bytes_ = 0;
  bool is_queueing_ = false;
  bool is_queue_broken_ = false;
  bool finds_locks_free_ = true;
  bool is_answered_ = true;
  int unanswered_ = 0;  // so many commands from this one on, whatever else
  int protocol_ = 2;
  bool is_over_ = false;
};

}  // namespace net::redis
