// One Redis client's session. It keeps the client's identity and options, and routes its commands in order.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/api/privileges.hpp"
#include "core/client/driver.hpp"
#include "core/redis/blocked_command.hpp"
#include "core/redis/client_options.hpp"
#include "core/redis/execution.hpp"
#include "core/redis/interpreter.hpp"
#include "core/redis/multi_queue.hpp"
#include "core/redis/peer_ports.hpp"
#include "core/redis/poll_filter.hpp"
#include "core/redis/server_commands.hpp"
#include "core/redis/shared_commit.hpp"
#include "core/redis/subscriptions.hpp"

namespace redis {

class Session : public std::enable_shared_from_this<Session> {
 public:
  using Decided = std::function<void(const lock::Checked<lock::Privileges>&)>;
  struct Context {
    Shared& shared;
    std::string remote;  // the client's address, for display
    ServerAddress server;
    // Returns the client's identity with this access key, which may be empty.
    std::function<base::Result<lock::Identity>(const std::string& key)> identify;
    // Returns a client of this server that has the identity.
    std::function<std::unique_ptr<client::Driver>(client::Config, const lock::Identity&)> open_driver;
    std::function<void(const Reply&, int protocol)> send;
    // Returns false if the client has hung up, even if hang_up() has not been called yet.
    std::function<bool()> is_connected;
    // Closes the connection after what has been sent. It calls end() now or later.
    std::function<void()> disconnect = [] {};
    // Returns whether the access rules that this server has applied let the caller see these names.
    std::function<bool(const lock::Identity&, const std::string& names)> may_see =
        [](const lock::Identity&, const std::string&) { return true; };
    // Decides whether a command may start, possibly later. The cluster checks its keys in any case.
    std::function<void(const lock::Identity&, lock::Need, Decided)> authorize =
        [](const lock::Identity&, lock::Need, const Decided& decided) { decided(lock::Privileges()); };
    // Sets the memory that the session keeps. Returns false if the client's account has no room.
    std::function<bool(std::size_t bytes)> reserve = [](std::size_t) { return true; };
    // Runs the work in the client's turn, possibly later.
    std::function<void(std::function<void()>)> in_turn = [](const std::function<void()>& work) { work(); };
  };

  explicit Session(Context context);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Returns every supported command, in upper case.
  static std::vector<std::string> command_names();

  // Fails if the client may not connect.
  base::Status begin();
  // The caller passes the next command only after `done` has been called.
  void handle(Arguments args, std::function<void()> done);
  // Returns true if the command, as the next one, needs nothing but keys.
  bool may_share_commit(const Arguments& args) const;
  // Like handle(), for such commands. It commits the first ones together, and passes their number to `done`.
  // The others have had no effect and no reply.
  void handle_together(std::vector<Arguments> commands, std::function<void(std::size_t answered)> done);
  bool is_over() const { return is_over_; }
  // Returns the memory of what the client has sent and the session keeps: the current command, the commands
  // that MULTI has queued, watched keys, subscriptions, the Lua state, the client's name and its access key.
  std::size_t buffered() const;
  // A busy port serves these commands first.
  bool is_renewal_or_release(const Arguments& args) const;
  // Returns true while a command such as BLPOP waits, possibly forever.
  bool is_blocked() const { return blocked_ != nullptr; }
  // The client sends nothing more. From now on, a command that takes longer than kHangUpGrace is stopped.
  void hang_up();
  // Closes the cluster session after the client has disconnected. Shared::closing owns this object meanwhile.
  void end();
  // Stops at once. No callback runs afterwards.
  void abandon();

 private:
  // A command that the Interpreter does not run.
  struct Handler {
    int arity;  // as in Command
    // Finishes the command, possibly later. If it is null, `reply` does.
    void (Session::*run)(const Arguments&) = nullptr;
    // Returns the reply at once. It may be called again, also within a transaction. If it is null, MULTI
    // cannot queue the command.
    Reply (*reply)(Session&, const Arguments&, TransactionBuffer&) = nullptr;
  };
  static const std::map<std::string, Handler>& handlers();

  void count_command(const std::string& name);
  void send_reply(const Reply& reply, const std::optional<PollFilter::Call>& script);
  void respond(const Reply& reply);
  void finish_command();
  // Responds with the error, and aborts the transaction if there is one.
  void refuse(const std::string& name, const Reply& error);
  void route(const std::string& name, Arguments args);
  // Returns true if the command continues when the other servers have replied.
  bool consult_peers(const std::string& name, Arguments& args);
  void run(const std::string& name, Arguments args);
  // Reserves buffered() and this much more.
  bool reserve(std::size_t more = 0);
  // Switches to the access key, which may be empty, and calls `then`. On failure it responds instead, and the
  // identity stays as it was.
  void authenticate(const std::string& key, std::function<void()> then);
  client::Config driver_config() const;
  void open_driver();
  // A server keeps a watch until its connection closes, so a command that watches has a connection of its
  // own.
  client::Driver& open_watch_driver();
  void close_watch_driver();
  // Starts the deadline of the current command.
  std::shared_ptr<CommandCalls> start_calls();
  std::shared_ptr<CommandCalls> start_calls(client::Driver& driver);
  void stop_command();
  std::size_t transaction_bytes() const;

  Execution::Request request_for(Arguments args);
  void execute(Execution::Request request, Execution::Done done);
  void release_lua_state_later();
  void run_now(Arguments args);
  struct Batch;
  void run_batch(const std::shared_ptr<Batch>& batch);
  void answer_batch(Batch& batch, const Reply& result);
  void block(const Arguments& args, std::chrono::milliseconds timeout, const Reply& on_timeout);

  void hello(const Arguments& args);
  void auth(const Arguments& args);
  void quit(const Arguments& args);
  void reset(const Arguments& args);
  void wait(const Arguments& args);
  void multi(const Arguments& args);
  void exec(const Arguments& args);
  void discard(const Arguments& args);
  void watch(const Arguments& args);
  void subscribe(const Arguments& args);
  void unsubscribe(const Arguments& args);
  void flush(const Arguments& args);

  Context context_;
  ClientOptions options_;
  Interpreter interpreter_;
  std::unique_ptr<client::Timer> lua_timer_;
  bool is_lua_timer_running_ = false;
  std::unique_ptr<client::Driver> driver_;
  std::unique_ptr<client::Driver> watch_driver_;  // of the current command
  std::vector<std::unique_ptr<client::Driver>> closing_drivers_;
  std::string driver_name_;  // the client's name when the driver was opened
  std::shared_ptr<CommandCalls> calls_;
  Subscriptions subscriptions_;
  std::shared_ptr<Execution> execution_;
  std::shared_ptr<BlockedCommand> blocked_;
  std::shared_ptr<PeerPorts::Request> peer_request_;
  WriteCache cache_;
  std::function<void()> done_;
  std::size_t command_bytes_ = 0;  // the memory of one copy of the current command
  lock::Identity identity_;
  lock::Privileges privileges_;                   // as of the current command
  std::map<std::string, lock::KeyRead> watched_;  // by full key name
  std::optional<MultiQueue> multi_;
  PollFilter polls_;
  std::optional<PollFilter::Call>
      script_;                      // the current command, if it is a script that looks like a renewal
  bool last_lock_was_free_ = true;  // the next SET NX then assumes that its key is absent
  bool is_urgent_ = false;          // The current command may renew or release a lock.
  bool has_hung_up_ = false;
  bool is_over_ = false;
};

}  // namespace redis
