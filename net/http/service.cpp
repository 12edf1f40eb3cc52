#include "net/http/service.hpp"

#include <list>
#include <map>
#include <utility>

#include "core/http/responses.hpp"
#include "net/client/event_loop.hpp"
#include "net/http/authorization.hpp"
#include "net/http/routes.hpp"
#include "net/http/target.hpp"
#include "net/log/refusal_log.hpp"
#include "net/server/service_thread.hpp"
#include "net/transport/caller.hpp"
#include "net/transport/connection.hpp"

namespace net::http {

using ::http::ErrorCode;
using ::http::Exchange;

namespace {

// Clients without TLS are accepted and then get an HTTP error, because most programs display a response and
// none displays a TLS alert.
Protection protection_of(const Security& security) {
  if (!security.credentials) return Plain{};
  return TlsServer{security.credentials->current(), true};
}

boost::asio::ip::address address_of(const Socket::endpoint_type& endpoint) {
  boost::asio::ip::tcp::endpoint tcp;
  if (endpoint.size() <= tcp.capacity()) std::memcpy(tcp.data(), endpoint.data(), endpoint.size());
  return tcp.address();
}

}  // namespace

struct Service::Impl {
  struct Open {
    std::shared_ptr<Connection> connection;
    std::string remote;
    bool is_over_limit = false;  // it gets only an error
    std::weak_ptr<Exchange> exchange = {};
  };
  using Opened = std::list<Open>;

  Impl(const Log& server_log, Security server_security, Admission server_admission,
       ServiceLimits service_limits, Site own_site)
      : log(server_log),
        security(std::move(server_security)),
        admission(std::move(server_admission)),
        limits(service_limits),
        site(std::move(own_site)),
        refusals(thread.io(), server_log) {}

  void accept(Socket socket);
  bool evict_idle();
  void serve(Open& open, Request request);
  void closed(Opened::iterator open, const std::string& why);

  ServiceThread thread;
  EventLoop loop{thread.io()};
  const Log& log;
  Security security;
  Admission admission;
  ServiceLimits limits;
  Site site;
  RefusalLog refusals;
  Opened opened;  // the oldest first
  // All live exchanges, including those that have responded.
  std::map<const Exchange*, std::weak_ptr<Exchange>> exchanges;
};

void Service::Impl::accept(Socket socket) {
  boost::system::error_code endpoint_error;
  const auto remote = socket.remote_endpoint(endpoint_error);
  if (endpoint_error) return;
  set_no_delay(socket);
  const bool has_capacity = opened.size() < limits.connections_max || evict_idle();
  // Connections over the limit use resources too, so their number has a limit of its own.
  if (!has_capacity && opened.size() >= limits.connections_max + limits.connections_max / 8 + 8) return;
  const auto connection =
      std::make_shared<Connection>(std::move(socket), protection_of(security), limits.connection);
  const auto open = opened.insert(
      opened.end(),
      {.connection = connection, .remote = address_of(remote).to_string(), .is_over_limit = !has_capacity});
  connection->start({.request = [this, open](Request request) { serve(*open, std::move(request)); },
                     .closed = [this, open](const std::string& why) { closed(open, why); }});
}

bool Service::Impl::evict_idle() {
  const auto idle =
      std::find_if(opened.begin(), opened.end(), [](const Open& open) { return open.connection->is_idle(); });
  if (idle == opened.end()) return false;
  idle->connection->close("evicted while idle: connection limit reached");
  return true;
}

void Service::Impl::serve(Open& open, Request request) {
  const auto& connection = open.connection;
  const auto& stream = connection->stream();
  if (open.is_over_limit)
    return connection->respond(
        problem(ErrorCode::no_room, "too many connections; retry later or use another server"));
  if (security.credentials && !security.plain_too && !stream.is_tls())
    return connection->respond(problem(ErrorCode::plain_http, "this port requires TLS; use https://"));
  auto target = parse_target(request.target, site.public_url.prefix);
  if (!target) return connection->respond(problem(ErrorCode::malformed, target.error()));
  if (auto own = check_origin(request, stream.is_tls(), site); !own)
    return connection->respond(problem(ErrorCode::foreign_page, own.error()));
  const auto key = access_key_of(request.header("authorization"));
  if (!key) return connection->respond(problem(ErrorCode::unknown_caller, key.error()));
  auto identity = identity_of(stream, key.value());
  if (!identity) {
    refusals.add(open.remote, identity.error());
    return connection->respond(problem(ErrorCode::rejected_credentials, identity.error()));
  }
  const auto exchange = std::make_shared<Exchange>(
      loop, drivers_for(thread.io(), admission, std::move(identity).value()), connection, std::move(request),
      std::move(target).value(), open.remote + " by HTTP");
  open.exchange = exchange;
  std::erase_if(exchanges, [](const auto& each) { return each.second.expired(); });
  exchanges.emplace(exchange.get(), exchange);
  ::http::serve(exchange, all_routes());
}

void Service::Impl::closed(Opened::iterator open, const std::string& why) {
  log.detail("HTTP connection from " + open->remote + " closed: " + why);
  const auto exchange = open->exchange.lock();
  opened.erase(open);
  if (exchange) exchange->on_disconnect();
}

base::Result<std::unique_ptr<Service>> Service::open(const Log& log, const Endpoint& endpoint,
                                                     const Security& security, Admission admission,
                                                     ServiceLimits limits, const PublicUrl& public_url) {
  if (!public_url.origin.empty()) limits.connection.interim_interval = kInterimIntervalForProxies;
  auto impl =
      std::make_unique<Impl>(log, security, std::move(admission), limits, Site{endpoint.host, public_url});
  const auto started =
      impl->thread.start(log, "HTTP", endpoint, security,
                         [service = impl.get()](Socket socket) { service->accept(std::move(socket)); });
  if (!started) return started.failure();
  return std::unique_ptr<Service>(new Service(std::move(impl)));
}

Service::Service(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Service::~Service() {
  impl_->thread.stop();
  for (auto& open : impl_->opened) open.connection->abandon();
  for (const auto& [key, weak] : impl_->exchanges) {
    if (const auto exchange = weak.lock()) exchange->abandon();
  }
}

}  // namespace net::http
