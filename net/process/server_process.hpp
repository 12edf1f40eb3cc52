// One running server: the host, its ports over sockets and the real disk, and the store, on one event loop.
// Several groups step on several.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <set>

#include "core/host/departure.hpp"
#include "core/host/shutdown.hpp"
#include "core/startup/list_watch.hpp"
#include "core/store/store.hpp"
#include "net/log/log.hpp"
#include "net/os/clock.hpp"
#include "net/os/timer.hpp"
#include "net/peers/peer_transport.hpp"
#include "net/process/disk.hpp"
#include "net/process/loops.hpp"
#include "net/server/credential_watch.hpp"
#include "net/server/server.hpp"
#include "net/server/wakeups.hpp"
#include "net/tls/security.hpp"
#include "net/transport/turn.hpp"

namespace net {

class ServerProcess final : private host::Observer {
 public:
  struct Config {
    raft::Tuning tuning;
    node::SnapshotPolicy snapshots;
    ServerLimits limits;
    peers::Peers::Limits ways;
    std::uint64_t seed = 0;    // of the election timeouts
    bool holds_level = false;  // see node::Config
    Security security = {};
    std::string reached_at = {};                 // as of ServeOptions; empty: where it is known
    std::size_t loops = 1;                       // on which groups step, its own among them
    std::size_t work_min = 64;                   // see host::Loops
    std::string cluster_name = {};               // see node::Config
    std::string console = {};                    // likewise
    std::optional<startup::Settings> list = {};  // of a server that runs with --members
  };
  // Each is called at most once, on the event loop.
  struct Handlers {
    // The disk refused, and nothing is written or answered any more.
    std::function<void(const store::Failure&)> failed;
    // The server must be stopped now. It replies until then.
    host::Departure::Done departed;
    // See node::Outdated. The server no longer votes, and departs a moment later.
    std::function<void()> outdated = {};
  };

  // `recovered` is what the store held.
  ServerProcess(boost::asio::io_context& io, const Log& log, std::unique_ptr<store::Store> store,
                node::Recovered recovered, const Config& config, Handlers handlers);
  // As by a crash: what the disk has not begun to write is lost.
  ~ServerProcess() override;

  // Another group that the store held. Before anybody is served.
  void add(host::GroupId group, node::Recovered recovered) { host_->add(group, std::move(recovered)); }

  // Serves whoever calls there. `acceptor` listens.
  void accept_at(Acceptor acceptor) { server_->accept_at(std::move(acceptor)); }

  // For clients on other threads of this process. Of use to them as long as this object is there.
  const ServerAccess& access() const { return access_; }

  // Makes ready for stop(): nobody new is let in, and a leader hands leadership over, for at most two
  // election timeouts. The event loop calls `ready` once.
  void retire(std::function<void()> ready);
  // A clean stop: what was handed to the disk is finished. Nothing happens in this object after it.
  void stop();

  // Replaces the list of Config::list, if there is one.
  void set_listed_members(std::vector<std::string> members);

  const host::Host& host() const { return *host_; }

 private:
  ServerAccess make_access();
  std::vector<std::string> server_addresses() const;
  void publish_policy();
  void publish_health();
  void run();
  void durable(raft::WriteId write);
  void noted(host::GroupId group, const node::Note& note) override;
  bool wants_events() const override { return log_.detailed(); }
  void erased(host::GroupId group, host::NodeId replica) override;
  std::vector<lock::Metric> metrics() const override;
  std::vector<lock::CertificateExpiry> certificates() const override;
  void ask_redis_port(const lock::AskRedisPort& question,
                      const std::function<void(lock::Reply)>& reply) override;
  std::string redis_address() const override { return access_.redis->address; }
  std::int64_t wall_time_us() const override;

  boost::asio::io_context& io_;
  const Log& log_;
  bool stopped_ = false;
  Handlers handlers_;
  struct : host::Clock {
    base::Instant now() const override { return net::now(); }
  } clock_;
  Turn turn_;
  Wakeups wakeups_;
  std::unique_ptr<CredentialWatch> credentials_;          // null: it speaks no TLS
  std::unique_ptr<peers::PeerAdmission> peer_admission_;  // likewise
  PeerTransport transport_;
  std::unique_ptr<peers::Peers> peers_;
  std::unique_ptr<Server> server_;
  std::unique_ptr<Disk> disk_;
  std::unique_ptr<host::Host> host_;
  std::unique_ptr<Loops> loops_;  // null: it has one. They end before the host, whose groups they step

  std::optional<startup::ListWatch> list_watch_;
  raft::Tuning tuning_;
  // The leader, and whether this server is catching up.
  std::pair<std::optional<host::NodeId>, bool> published_health_;
  std::optional<host::Shutdown> shutdown_;
  std::optional<host::Departure> departure_;
  base::Lifeline lifeline_;
  ServerAccess access_ = make_access();
};

}  // namespace net
