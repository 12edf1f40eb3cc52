#include "net/redis/service.hpp"

#include <set>
#include <utility>

#include "net/redis/connection.hpp"
#include "net/server/service_thread.hpp"
#include "net/transport/connection.hpp"

namespace net::redis {

struct Service::Impl {
  Impl(const Log& server_log, Security server_security, const ServerAccess& server, std::size_t limit)
      : log(server_log),
        security(std::move(server_security)),
        gate(thread.io(), server_log, server, {limit, limit + 8}),
        backend(thread.io(),
                [server](const lock::Identity& by) { return server.connect(by, "the Redis port"); }) {}

  void accept(Socket socket) {
    set_no_delay(socket);
    Protection protection = Plain{};
    if (security.credentials) protection = TlsServer{security.credentials->current(), security.plain_too};
    const bool allows_plain = !security.credentials || security.plain_too;
    const auto connection = std::make_shared<Connection>(std::move(socket), std::move(protection), backend,
                                                         thread.io(), allows_plain);
    opened.insert(connection);
    connection->start(gate, [this, raw = std::weak_ptr(connection)](const std::string& why) {
      log.detail("Redis connection closed: " + why);
      opened.erase(raw.lock());
    });
  }

  ServiceThread thread;
  const Log& log;
  Security security;
  Gate gate;
  Backend backend;
  std::set<std::shared_ptr<Connection>> opened;
};

base::Result<std::unique_ptr<Service>> Service::open(const Log& log, const Endpoint& endpoint,
                                                     const Security& security, ServerAccess server,
                                                     std::size_t connections_max) {
  auto impl = std::make_unique<Impl>(log, security, std::move(server), connections_max);
  const auto started =
      impl->thread.start(log, "Redis", endpoint, security,
                         [service = impl.get()](Socket socket) { service->accept(std::move(socket)); });
  if (!started) return started.failure();
  return std::unique_ptr<Service>(new Service(std::move(impl)));
}

Service::Service(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Service::~Service() {
  impl_->thread.stop();
  for (const auto& connection : std::exchange(impl_->opened, {})) connection->abandon();
  while (!impl_->backend.shared().closing.empty()) {
    const auto session = *impl_->backend.shared().closing.begin();
    session->abandon();
  }
}

}  // namespace net::redis
