// Admits the connections and requests of one port. The native port with its Unix socket, HTTP and Redis each
// have a Gate, which checks callers against the access rules, divides connections, memory and time among
// accounts, closes the connections of revoked access keys and logs refusals. See README.md in this directory.
#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/api/admin.hpp"
#include "core/api/privileges.hpp"
#include "core/base/lifeline.hpp"
#include "core/client/driver.hpp"
#include "net/log/refusal_log.hpp"
#include "net/os/time_slices.hpp"
#include "net/server/policy_feed.hpp"
#include "net/tls/security.hpp"
#include "net/transport/memory_shares.hpp"

namespace net {

// Connects a server to its Redis port, for what the client protocol does not carry.
// Only the server's thread uses it. The port fills it when it opens, and resets it when it closes.
struct RedisHooks {
  std::string address = {};  // reported as lock::Health::redis_address
  std::function<std::vector<lock::Metric>()> metrics = {};
  // The first group has another leader, or this server has caught up or fallen behind.
  std::function<void()> health_changed = {};
  // The callback runs on the port's thread.
  std::function<void(const lock::AskRedisPort&, std::function<void(lock::RedisPortState)>)> ask = {};
};

// The admitted connections of all ports, which share the open files of the process.
struct AllConnections {
  std::atomic<std::size_t> count = 0;
  std::atomic<std::size_t> max = std::numeric_limits<std::size_t>::max();
};

// How a port reaches its server from any thread.
struct ServerAccess {
  // Opens a channel. `origin` describes the real client in the log.
  std::function<std::shared_ptr<Channel>(const lock::Identity&, const std::string& origin)> connect = {};
  std::shared_ptr<PolicyFeed> policy = std::make_shared<PolicyFeed>();
  std::shared_ptr<RedisHooks> redis = std::make_shared<RedisHooks>();
  std::shared_ptr<MemoryShares> memory = std::make_shared<MemoryShares>();
  std::shared_ptr<AllConnections> connections = std::make_shared<AllConnections>();
};

struct GateLimits {
  std::size_t admitted_max = 0;
  std::size_t pending_max = 0;  // Beyond this many, the oldest pending connection is closed.
};

class Gate {
 public:
  class Pass;
  struct Handlers {
    std::function<void(const std::string& why)> close;  // must not destroy the Pass at once
    // Returns whether the connection may be closed to admit another one. May be empty.
    std::function<bool()> is_idle = {};
  };

  // The gate must outlive its passes.
  Gate(boost::asio::io_context& io, const Log& log, ServerAccess server, GateLimits limits);
  ~Gate();
  Gate(const Gate&) = delete;
  Gate& operator=(const Gate&) = delete;

  // Registers a new connection as pending. `origin` describes it in the log.
  std::unique_ptr<Pass> enter(std::string origin, Handlers handlers);

  // All TLS handshakes of the port take their turns as one client.
  const std::shared_ptr<TimeSlices::Client>& handshakes() const { return handshakes_; }
  // For work of the account that has no connection here.
  std::shared_ptr<TimeSlices::Client> turns_of(const std::string& account) {
    return slices_.add_client(account);
  }

  std::size_t admitted() const { return admitted_; }
  std::size_t pending() const { return pending_.size(); }

 private:
  struct Usage {
    std::size_t connections = 0;
  };
  using Accounts = std::map<std::string, Usage>;

  bool has_room(const lock::Privileges& caller, const Pass* without) const;
  bool make_room(const lock::Privileges& caller);
  void recheck_keys();
  // Calls `then` when this server has applied every change of the rules that was committed before, or with
  // false if no majority replies.
  void await_current_rules(std::function<void(bool is_current)> then);
  void read_rules();

  boost::asio::io_context& io_;
  ServerAccess server_;
  GateLimits limits_;
  RefusalLog refusals_;
  std::uint64_t last_number_ = 0;
  std::map<std::uint64_t, Pass*> passes_, pending_;  // the oldest first
  Accounts accounts_;                                // of the admitted connections
  Usage pending_usage_;
  std::size_t admitted_ = 0;
  Timer recheck_;
  bool is_recheck_due_ = false;
  std::unique_ptr<client::Driver> reader_;  // while a read is in progress
  std::vector<std::function<void(bool)>> awaiting_;
  TimeSlices slices_{io_};
  std::shared_ptr<TimeSlices::Client> handshakes_ = slices_.add_background_client();
  base::Lifeline lifeline_;
};

// The state of one connection at the gate.
class Gate::Pass {
 public:
  using Decided = std::function<void(const lock::Checked<lock::Privileges>&)>;

  Pass(Gate& gate, std::string origin, Handlers handlers);
  ~Pass() { leave(); }
  Pass(const Pass&) = delete;
  Pass& operator=(const Pass&) = delete;

  // Counts the connection for the caller's account. Returns false if the account has used its share; the
  // connection is then pending.
  bool admit(const lock::Identity& caller);
  // Decides whether a request may be worked on, logs a refusal, and admits the connection. `decided` may run
  // at once, and never runs after the pass was destroyed. An urgent request is also served if there is no
  // room, so that waiters cannot keep out the holder; its connection then stays pending.
  void authorize(const lock::Identity& caller, lock::Need need, bool is_urgent, Decided decided);
  // Decides by the rules that this server has applied.
  bool may_see(const lock::Identity& caller, const std::string& names) const;
  // Stops counting the connection, which is closing or has limits of its own.
  void leave();

  // Everything that is kept for the connection is charged to this.
  const std::shared_ptr<MemoryShares::Client>& memory() const { return memory_; }
  // The connection's work runs in these turns. They are replaced when its account changes.
  const std::shared_ptr<TimeSlices::Client>& turns() const { return turns_; }
  bool has_rights() const { return has_rights_; }

  // Opens channels in this client's name, whose replies are handled in its present turns.
  Admission admission() const;
  void log_refusal(const std::string& why);
  void log_closed(const std::string& why);

 private:
  friend class Gate;

  lock::Checked<lock::Privileges> check(const lock::Identity& caller, lock::Need need) const;
  void conclude(const lock::Identity& caller, lock::Need need, bool is_urgent,
                lock::Checked<lock::Privileges> checked, const Decided& decided);
  bool admit(const lock::Identity& caller, const lock::Privileges& privileges);
  bool is_admitted() const { return usage_ != nullptr && usage_ != &gate_.pending_usage_; }
  // Moves the connection to other counters, or to none.
  void count_in(Usage* usage);
  void close(const std::string& why);

  Gate& gate_;
  std::uint64_t number_;
  std::string origin_;
  Handlers handlers_;
  lock::Identity caller_;
  std::string account_;  // empty while the caller is anonymous or its access key is unknown
  bool has_rules_ = true, has_rights_ = false;
  Usage* usage_ = nullptr;  // null after leave()
  std::shared_ptr<MemoryShares::Client> memory_;
  std::shared_ptr<TimeSlices::Client> turns_;
  base::Lifeline lifeline_;
};

}  // namespace net
