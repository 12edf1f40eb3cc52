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

class Conversation;

// What the clients of a server share.
struct Shared {
  Admission admission;
  Turns turns = {};
  Scripts scripts = {};
  WaitingLines waiting_lines = {};
  std::size_t conversations = 0;
  Audience audience = {};
  std::set<std::shared_ptr<Conversation>> closing = {};
};

class Conversation : public std::enable_shared_from_this<Conversation> {
 public:
  struct Surroundings {
    boost::asio::io_context& io;
    Shared& shared;
    std::string who;   // shown to people: where he calls from
    std::string host;  // this server, as the client has reached it
    std::string port;
    // Who he is with that access key, or without any.
    std::function<base::Result<lock::Identity>(const std::string& key)> identify;
    std::function<void(const Answer&, int protocol)> tell;
    std::function<bool()> is_there;
  };

  explicit Conversation(Surroundings surroundings);
  ~Conversation();
  Conversation(const Conversation&) = delete;
  Conversation& operator=(const Conversation&) = delete;
  // What is wrong with who has called; nothing: he may go on.
  base::Status begin();

  // One command after the other: the next one when `done` has been called.
  void hear(Words words, std::function<void()> done);
  bool is_over() const { return is_over_; }
  // For something that may never come.
  bool is_waiting() const { return waiting_ != nullptr; }
  // Once he has hung up: his session is closed, for as long as that takes Shared::closing keeps this object.
  void end();
  // At once, and nobody is called back any more.
  void abandon();

 private:
  using Handler = void (Conversation::*)(const Words&);
  static const std::map<std::string, Handler>& handlers();

  void answer(const Answer& answer);
  // With the next command.
  void go_on();
  base::Status become(const std::string& key);
  void open_driver();
  void set_name(const std::string& name);
  // What may stand in a MULTI: commands on data, scripts and messages.
  bool can_run(const Words& words) const;
  // In Redis' words; nothing: it may be run.
  std::optional<Answer> mistake_in(const Words& words) const;
  std::vector<std::string> keys_needed(const Words& words) const;
  Answer run(Workspace& workspace, const Words& words, const Moment& moment);
  Answer run_script(Workspace& workspace, const Words& words, const Moment& moment);
  void execute(Execution::Wanted wanted, const std::function<void(const Answer&)>& then = {});
  void queue(Words words);
  void run_now(Words words);
  // A command that waits; `timeout` in seconds, as it was said.
  void run_waiting(const Words& words, const std::string& timeout);
  // At first, and whenever there may be something for it.
  void run_waiting(const Words& words, std::chrono::milliseconds within);
  void ask(client::Question question, const std::function<Answer(const lock::Reply&)>& then);

  // Of the connection.
  void hello(const Words& words);
  void auth(const Words& words);
  void quit(const Words& words);
  void reset(const Words& words);
  void select(const Words& words);
  void client(const Words& words);
  void command(const Words& words);
  void config(const Words& words);
  void info(const Words& words);
  void role(const Words& words);
  void wait(const Words& words);
  void sentinel(const Words& words);
  // Of several commands.
  void multi(const Words& words);
  void exec(const Words& words);
  void discard(const Words& words);
  void watch(const Words& words);
  void unwatch(const Words& words);
  void script(const Words& words);
  // Of messages.
  void subscribe(const Words& words);
  void subscribe_from(const std::shared_ptr<const Words>& command, std::size_t at);
  void unsubscribe(const Words& words);
  void pubsub(const Words& words);
  // Of all keys.
  void flush(const Words& words);
  void erase_all(const lock::KeyRange& range, const std::function<void()>& then);
  void erase(const lock::Keys& page, const lock::KeyRange& range, const std::function<void()>& then);

  Surroundings surroundings_;
  std::unique_ptr<ClientDriver> driver_;
  std::unique_ptr<Subscriptions> subscriptions_;
  std::unique_ptr<ScriptEngine> engine_;
  std::shared_ptr<Execution> execution_;
  std::shared_ptr<Waiting> waiting_;
  Memory memory_;
  std::function<void()> done_;
  std::string name_;
  lock::Identity identity_;
  std::string key_;        // that he has shown
  std::string beginning_;  // of the names of all keys, by the database that he has chosen
  std::map<std::string, lock::Revision> watched_;  // by full names
  std::vector<Words> queued_;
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
