#include "net/http/service.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <list>
#include <utility>
#include <vector>

#include "core/http/responses.hpp"
#include "net/http/authorization.hpp"
#include "net/http/outage_watch.hpp"
#include "net/http/routes.hpp"
#include "net/http/service_loop.hpp"
#include "net/http/target.hpp"
#include "net/server/service_thread.hpp"
#include "net/transport/caller.hpp"
#include "net/zone/zone_database.hpp"

namespace net::http {

using ::http::ErrorCode;
using ::http::Exchange;

namespace {

// This outlasts the time for which a client tries to cancel a request, so that every waiter gets a response.
constexpr std::chrono::seconds kDrainTimeout{3};
constexpr std::chrono::milliseconds kDrainInterval{5};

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

// The routes outside the API have no input. A body is parsed only for a caller that may open a session.
lock::Need need_of(const Target& target, bool has_body) {
  if (!target.path.starts_with("/v1/")) return lock::Need::nothing;
  return has_body ? lock::Need::account : lock::Need::identity;
}

Response response_to(const lock::Checked<lock::Privileges>& refused) {
  return ::http::problem_of(lock::Reply(refused.failure()));
}

// These drivers have every right, so they never carry a client's request.
::http::OpenDriver own_drivers(boost::asio::io_context& io, const ServerAccess& server, const char* user) {
  const auto admission = [connect = server.connect, user](const lock::Identity& identity) {
    return connect(identity, user);
  };
  return drivers_for(io, admission, {std::string(lock::kLocalRoot)});
}

}  // namespace

struct Service::Impl {
  // The sender and the target of a request that the gate may decide about.
  struct Screened {
    lock::Identity caller;
    Target target;
  };
  struct Open {
    std::shared_ptr<Connection> connection;
    std::string remote;
    std::string origin = remote + " by HTTP";
    std::optional<std::pair<Request, Screened>> admitting = {};  // awaits the gate or its turn
    std::weak_ptr<Exchange> exchange = {};
    // These serve the following requests too, while the caller and its account stay the same.
    std::shared_ptr<const ::http::OpenDriver> drivers = {};
    lock::Identity drivers_caller = {};
    std::shared_ptr<TimeSlices::Client> drivers_turns = {};
  };
  using Opened = std::list<Open>;

  Impl(const Log& server_log, Security server_security, ServerAccess server, ServiceLimits service_limits,
       Site own_site, const ConsoleSettings& console)
      : loop(thread.io(), console, own_drivers(thread.io(), server, "the console's metric history")),
        outages(loop, own_drivers(thread.io(), server, "the HTTP port's health check"), exchanges,
                service_limits.outage_max),
        log(server_log),
        security(std::move(server_security)),
        limits(service_limits),
        site(std::move(own_site)),
        gate(thread.io(), server_log, std::move(server), limits.gate) {}

  void accept(Socket socket);
  base::Result<Screened, Response> screen(Connection& connection, const Request& request) const;
  void on_head(Connection& connection, const Request& head) const;
  void on_request(Open& open, Request request);
  void serve(Open& open);
  ::http::OpenDriver drivers_of(Open& open, const lock::Identity& caller);
  void closed(Opened::iterator open, const std::string& why);
  void drain(base::Instant deadline, const std::function<void()>& done);

  ServiceThread thread;
  ServiceLoop loop;
  // All live exchanges, including those that have responded.
  OutageWatch::Exchanges exchanges;
  OutageWatch outages;
  const Log& log;
  Security security;
  ServiceLimits limits;
  Site site;
  Gate gate;
  ::http::SessionPool sessions{loop};
  Opened opened;  // the oldest first
  Timer drain_timer{thread.io()};
};

void Service::Impl::accept(Socket socket) {
  boost::system::error_code endpoint_error;
  const auto remote = socket.remote_endpoint(endpoint_error);
  if (endpoint_error) return;
  const auto connection =
      std::make_shared<Connection>(std::move(socket), protection_of(security), limits.connection);
  const auto open =
      opened.insert(opened.end(), {.connection = connection, .remote = address_of(remote).to_string()});
  connection->start(gate, open->origin,
                    {.head = [this, open](const Request& head) { on_head(*open->connection, head); },
                     .request = [this, open](Request request) { on_request(*open, std::move(request)); },
                     .closed = [this, open](const std::string& why) { closed(open, why); }});
}

base::Result<Service::Impl::Screened, Response> Service::Impl::screen(Connection& connection,
                                                                      const Request& request) const {
  const auto& stream = connection.stream();
  const auto deny = [&](ErrorCode code, const std::string& why) {
    connection.pass().log_refusal(why);
    return problem(code, why);
  };
  if (security.credentials && !security.plain_too && !stream.is_tls())
    return deny(ErrorCode::plain_http, "this port requires TLS; use https://");
  auto target = parse_target(request.target, site.public_url.prefix);
  if (!target) return problem(ErrorCode::malformed, target.error());
  if (auto own = check_origin(request, stream.is_tls(), site); !own)
    return deny(ErrorCode::foreign_page, own.error());
  const auto key = access_key_of(request.header("authorization"));
  if (!key) return deny(ErrorCode::unknown_caller, key.error());
  auto identity = identity_of(stream, key.value());
  if (!identity) return deny(ErrorCode::rejected_credentials, identity.error());
  return Screened{std::move(identity).value(), std::move(target).value()};
}

// A request that will be refused is refused before its body arrives.
void Service::Impl::on_head(Connection& connection, const Request& head) const {
  const auto screened = screen(connection, head);
  if (!screened) return connection.refuse_early(screened.failure());
  connection.pass().authorize(screened->caller, need_of(screened->target, true),
                              ::http::is_renewal_or_release(head), [&connection](const auto& checked) {
                                if (connection.is_open() && !checked)
                                  connection.refuse_early(response_to(checked));
                              });
}

void Service::Impl::on_request(Open& open, Request request) {
  auto& connection = *open.connection;
  auto screened = screen(connection, request);
  if (!screened) return connection.respond(screened.failure());
  const auto caller = screened->caller;
  const auto need = need_of(screened->target, !request.body.empty());
  const bool is_urgent = ::http::is_renewal_or_release(request);
  open.admitting.emplace(std::move(request), std::move(screened).value());
  connection.pass().authorize(caller, need, is_urgent, [this, &open](const auto& checked) {
    if (!open.connection->is_open()) return;
    if (checked) return open.connection->work_on_request([this, &open] { serve(open); });
    open.admitting.reset();
    open.connection->respond(response_to(checked));
  });
}

void Service::Impl::serve(Open& open) {
  // A client needs two sessions for a lock and its release.
  sessions.set_idle_max(std::min(2 * opened.size(), limits.gate.admitted_max / 2));
  auto& [request, screened] = *open.admitting;
  const auto exchange = std::make_shared<Exchange>(
      loop, sessions, drivers_of(open, screened.caller), open.connection, std::move(request),
      std::move(screened.target), ::http::Caller{screened.caller, open.origin}, find_zone);
  open.admitting.reset();
  open.exchange = exchange;
  if (exchanges.size() == exchanges.capacity()) {
    std::erase_if(exchanges, [](const auto& each) { return each.expired(); });
    exchanges.reserve(2 * exchanges.size());
  }
  exchanges.push_back(exchange);
  ::http::serve(exchange, all_routes());
}

::http::OpenDriver Service::Impl::drivers_of(Open& open, const lock::Identity& caller) {
  const auto& pass = open.connection->pass();
  if (open.drivers_turns != pass.turns() || open.drivers_caller != caller) {
    open.drivers = std::make_shared<::http::OpenDriver>(drivers_for(thread.io(), pass.admission(), caller));
    open.drivers_caller = caller;
    open.drivers_turns = pass.turns();
  }
  return [drivers = open.drivers](client::Config config) { return (*drivers)(std::move(config)); };
}

void Service::Impl::closed(Opened::iterator open, const std::string& why) {
  log.detail("HTTP connection from " + open->remote + " closed: " + why);
  const auto exchange = open->exchange.lock();
  opened.erase(open);
  if (exchange) exchange->on_disconnect();
}

// Each pass also ends the waits that have begun since the last one. An exchange without a connection may
// still be undoing a grant.
void Service::Impl::drain(base::Instant deadline, const std::function<void()>& done) {
  bool is_drained = true;
  for (const auto& open : opened) is_drained &= open.connection->wind_down();
  for (const auto& weak : exchanges) {
    if (const auto exchange = weak.lock()) {
      is_drained = false;
      exchange->end_wait("it is stopping");
    }
  }
  if (is_drained || loop.now() >= deadline) return done();
  drain_timer.start(kDrainInterval, [this, deadline, done] { drain(deadline, done); });
}

base::Result<std::unique_ptr<Service>> Service::open(const Log& log, const Endpoint& endpoint,
                                                     const Security& security, ServerAccess server,
                                                     ServiceLimits limits, const PublicUrl& public_url,
                                                     const ConsoleSettings& console) {
  if (!public_url.origin.empty()) limits.connection.interim_interval = kInterimIntervalForProxies;
  auto impl = std::make_unique<Impl>(log, security, std::move(server), limits,
                                     Site{endpoint.host, public_url}, console);
  const auto started =
      impl->thread.start(log, "HTTP", endpoint, security,
                         [service = impl.get()](Socket socket) { service->accept(std::move(socket)); });
  if (!started) return started.failure();
  return std::unique_ptr<Service>(new Service(std::move(impl)));
}

Service::Service(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

void Service::drain(std::function<void()> done) {
  boost::asio::post(impl_->thread.io(), [impl = impl_.get(), done = std::move(done)] {
    impl->thread.stop_accepting();
    impl->drain(impl->loop.now() + kDrainTimeout, done);
  });
}

Service::~Service() {
  impl_->thread.stop();
  for (auto& open : impl_->opened) open.connection->abandon();
  for (const auto& weak : impl_->exchanges) {
    if (const auto exchange = weak.lock()) exchange->abandon();
  }
}

}  // namespace net::http
