#include "net/redis/service.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <set>
#include <utility>
#include <vector>

#include "core/api/admin.hpp"
#include "core/redis/counters.hpp"
#include "core/redis/monitor.hpp"
#include "core/redis/peer_ports.hpp"
#include "net/client/client_driver.hpp"
#include "net/redis/connection.hpp"
#include "net/render/metric_rows.hpp"
#include "net/server/service_thread.hpp"

namespace net::redis {
namespace {

std::vector<lock::Metric> metrics_of(const ::redis::Counters& counters) {
  return {
      counter("lockd_redis_commands_total", "Redis commands received", counters.commands),
      counter("lockd_redis_errors_total", "Error replies sent to Redis clients", counters.errors),
      counter("lockd_redis_scripts_total", "EVAL commands and their variants", counters.scripts),
      counter("lockd_redis_retries_total", "Repeated runs of Redis commands after a conflict on a key",
              counters.retries),
      counter("lockd_redis_timeouts_total", "Redis commands that reached their deadline", counters.timeouts),
      counter("lockd_redis_cancelled_total", "Redis commands stopped because their client had disconnected",
              counters.cancelled),
      gauge("lockd_redis_subscribers", "Redis clients that have a subscription", counters.subscribers),
      counter("lockd_redis_messages_total", "Messages delivered to Redis subscribers", counters.messages),
      counter("lockd_redis_subscribers_disconnected_total",
              "Redis subscribers disconnected because they would have missed a message",
              counters.subscribers_disconnected),
      gauge("lockd_redis_connections", "Open connections of the Redis port", counters.connections),
      counter("lockd_redis_connections_accepted_total", "Connections accepted by the Redis port",
              counters.accepted),
      gauge("lockd_redis_healthy", "1 if the Redis port serves commands, 0 if this server has had no leader",
            counters.is_healthy),
      counter("lockd_redis_outages_total",
              "Times that the Redis port became unhealthy and closed its connections", counters.outages),
      gauge("lockd_redis_is_master", "1 if this server names itself as the master to Sentinel clients",
            counters.is_master),
      counter("lockd_redis_master_changes_total",
              "Changes of the master that this server names to Sentinel clients", counters.master_changes),
  };
}

using ::redis::Monitor;

Monitor::Config monitor_config(const Service::Config& config) {
  const auto& [host, port] = config.advertise ? *config.advertise : config.listen;
  const bool is_wildcard = host == "0.0.0.0" || host == "::";
  Monitor::Config monitor{.address = {is_wildcard ? config.member_address.host : host, std::to_string(port)},
                          .member_address = to_string(config.member_address),
                          .is_address_guessed = is_wildcard};
  // An ordinary election must not close the clients' connections.
  auto& tuning = monitor.tuning;
  tuning.unhealthy_after = std::max(tuning.unhealthy_after, 2 * config.election_max);
  tuning.closed_after =
      std::max(tuning.closed_after, config.election_max + tuning.unhealthy_after + tuning.tick);
  return monitor;
}

}  // namespace

struct Service::Impl {
  Impl(const Log& server_log, Security server_security, const ServerAccess& server, GateLimits limits)
      : log(server_log),
        security(std::move(server_security)),
        hooks(server.redis),
        gate(thread.io(), server_log, server, limits),
        backend(thread.io(),
                [server](const lock::Identity& by) { return server.connect(by, "the Redis port"); }) {}

  void accept(Socket socket) {
    Protection protection = Plain{};
    if (security.credentials) protection = TlsServer{security.credentials->current(), security.plain_too};
    const bool allows_plain = !security.credentials || security.plain_too;
    const auto connection =
        std::make_shared<Connection>(std::move(socket), std::move(protection), backend, allows_plain);
    opened.insert(connection);
    ++backend.shared().counters.accepted;
    backend.shared().counters.connections = opened.size();
    connection->start(gate, [this, raw = std::weak_ptr(connection)](const std::string& why) {
      log.detail("Redis connection closed: " + why);
      opened.erase(raw.lock());
      backend.shared().counters.connections = opened.size();
    });
  }

  // A channel is never replaced for its silence, because each attempt would leave another one in the
  // queue of a stalled server.
  std::unique_ptr<client::Driver> open_own_driver(client::Config config) {
    config.connect_timeout = config.first_reply_timeout = config.reply_timeout = std::chrono::hours(1);
    return backend.shared().open_feed(std::move(config));
  }

  void start_monitor(const Monitor::Config& config) {
    const auto open_driver = [this, self = config.member_address](client::Config client) {
      if (client.endpoints.front() == self) return open_own_driver(std::move(client));
      return std::unique_ptr<client::Driver>(
          std::make_unique<ClientDriver>(thread.io(), std::move(client), security));
    };
    const auto close_clients = [this] {
      for (const auto& connection : opened) connection->close("this server is out of service");
    };
    monitor.emplace(
        backend.shared(), config,
        Monitor::Ports{open_driver, close_clients, [this](const std::string& line) { log.event(line); }});
    backend.shared().peers =
        &peers.emplace(backend.shared().loop, *monitor, config.member_address, open_driver);
  }

  ServiceThread thread;
  const Log& log;
  Security security;
  std::shared_ptr<RedisHooks> hooks;
  Gate gate;
  Backend backend;
  std::set<std::shared_ptr<Connection>> opened;
  std::optional<Monitor> monitor;
  std::optional<::redis::PeerPorts> peers;
};

base::Result<std::unique_ptr<Service>> Service::open(const Log& log, const Config& config,
                                                     const Security& security, const ServerAccess& server,
                                                     GateLimits limits) {
  auto impl = std::make_unique<Impl>(log, security, server, limits);
  const auto monitor = monitor_config(config);
  impl->start_monitor(monitor);
  const auto started =
      impl->thread.start(log, "Redis", config.listen, security,
                         [service = impl.get()](Socket socket) { service->accept(std::move(socket)); });
  if (!started) return started.failure();
  auto& hooks = *impl->hooks;
  hooks.address = to_string(monitor.address);
  hooks.metrics = [&counters = impl->backend.shared().counters] { return metrics_of(counters); };
  hooks.health_changed = [service = impl.get()] {
    boost::asio::post(service->thread.io(), [service] { service->monitor->poll_now(); });
  };
  hooks.ask = [service = impl.get()](const lock::AskRedisPort& question, const auto& reply) {
    boost::asio::post(service->thread.io(), [service, question, reply] {
      service->gate.turns_of(question.account)->run([service, question, reply] {
        reply(::redis::answer_peer(service->backend.shared(), question));
      });
    });
  };
  return std::unique_ptr<Service>(new Service(std::move(impl)));
}

Service::Service(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Service::~Service() {
  *impl_->hooks = {};
  impl_->thread.stop();
  for (const auto& connection : std::exchange(impl_->opened, {})) connection->abandon();
  while (!impl_->backend.shared().closing.empty()) {
    const auto session = *impl_->backend.shared().closing.begin();
    session->abandon();
  }
}

}  // namespace net::redis
