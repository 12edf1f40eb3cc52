#include "net/process/run_server.hpp"

#include <boost/asio/post.hpp>
#include <csignal>
#include <map>
#include <utility>

#include "core/base/hex.hpp"
#include "core/base/lifeline.hpp"
#include "core/store/outdated.hpp"
#include "net/log/end_on_bug.hpp"
#include "net/os/memory.hpp"
#include "net/os/random.hpp"
#include "net/process/listeners.hpp"
#include "net/process/server_process.hpp"
#include "net/server/reload_signal.hpp"
#include "net/server/service_manager.hpp"
#include "net/server/slow_start.hpp"
#include "net/server/stop_signal.hpp"
#include "net/transport/listen.hpp"

namespace net {

namespace {

std::string serving_line(const store::Identity& identity, const std::string& known_as,
                         const ServeOptions& options) {
  const auto& security = options.security;
  const auto transport = !security.credentials ? ""
                         : security.plain_too  ? " with TLS and plaintext"
                                               : " with TLS";
  auto addresses = options.listen ? to_string(*options.listen) + transport : "";
  if (!options.socket.empty()) addresses += (addresses.empty() ? "" : " and ") + options.socket;
  return "serving on " + addresses + ", cluster " + base::hex(identity.cluster.value) + ", member address " +
         known_as + ", data in " + options.data;
}

// A server without --members still checks its member address and its unknown members.
startup::Settings list_settings(const ServeOptions& options, const std::string& reached_at) {
  auto settings = options.list.value_or(startup::Settings{{}, {}, reached_at});
  settings.must_check_self = options.listen && to_string(*options.listen) != settings.self;
  if (const auto& listen = options.listen; listen && (listen->host == "0.0.0.0" || listen->host == "::")) {
    for (const char* host : {listen->host == "::" ? "::1" : "127.0.0.1", "127.0.0.1", "localhost"})
      settings.loopback.push_back(to_string(Endpoint{host, listen->port}));
  }
  return settings;
}

// A lower limit of clients is logged. The usual limit of open files allows more.
constexpr std::size_t kFewClients = 10'000;

// Controls the time from the first signal, or from the server's departure, to the exit.
class Shutdown {
 public:
  Shutdown(boost::asio::io_context& io, const Log& log, End& end, ServiceManager& service_manager,
           StopSignal& signal)
      : io_(io), log_(log), end_(end), service_manager_(service_manager), signal_(signal) {}

  // `services` may be null.
  void watch(ServerProcess& server, Services* services) {
    server_ = &server;
    services_ = services;
    await_signal();
  }
  void failed(const store::Failure& failure) {
    end_ = failure;
    io_.stop();
  }
  void mark_outdated(const std::string& data, const store::Identity& identity) {
    store::OsFiles files;
    if (const auto failure = store::mark_outdated(files, data, identity)) failed(*failure);
  }
  void depart(host::Departure::Reason reason) {
    end_ = reason == host::Departure::Reason::removed ? End(Removed{}) : End(Outdated{});
    stop();
  }

 private:
  // A second signal stops the server without waiting for its services or a new leader.
  void await_signal() {
    signal_.await(lifeline_.guard([this] {
      if (std::exchange(signalled_, true)) return stop();
      log_.event("stopping");
      service_manager_.stopping();
      await_signal();
      const std::function<void()> retire = lifeline_.guard([this] { server_->retire([this] { stop(); }); });
      services_ ? services_->drain([&io = io_, retire] { boost::asio::post(io, retire); }) : retire();
    }));
  }
  void stop() {
    boost::asio::post(io_, lifeline_.guard([this] {
      server_->stop();
      io_.stop();
    }));
  }

  boost::asio::io_context& io_;
  const Log& log_;
  End& end_;
  ServiceManager& service_manager_;
  StopSignal& signal_;
  ServerProcess* server_ = nullptr;
  Services* services_ = nullptr;
  bool signalled_ = false;
  base::Lifeline lifeline_;
};

}  // namespace

base::Status check_allowed(const Endpoint& endpoint, bool everywhere) {
  if (everywhere) return base::Done{};
  const auto address = address_to_listen_on(endpoint);
  if (address && !address->address().is_loopback()) return not_loopback(endpoint);
  return base::Done{};
}

base::Status check_own_address(const Endpoint& endpoint) {
  const auto address = address_to_listen_on(endpoint);
  if (!address) return address.failure();
  if (check_listen({address->address().to_string(), 0}, true)) return base::Done{};
  return base::Error{"cannot listen on " + to_string(endpoint) + ": " + address->address().to_string() +
                     " is not available here; use an address of this machine"};
}

base::Status check_listen(const Endpoint& endpoint, bool everywhere) {
  boost::asio::io_context io;
  auto acceptor = listen(io, endpoint, everywhere);
  if (!acceptor) return acceptor.failure();
  return base::Done{};
}

ConnectionBudget prepare_process(const ServeOptions& options) {
  // A log without a reader must not end the server. A write beyond RLIMIT_FSIZE is reported as an error.
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGXFSZ, SIG_IGN);
  return budget_for({raise_limit_of_open_files(), usable_memory()}, options.services != nullptr,
                    options.connections_max);
}

End run_server(const Log& log, std::unique_ptr<store::Store> store, const ServeOptions& options) {
  const auto budget = prepare_process(options);
  const auto& limits = budget.limits;
  const auto identity = store->identity();
  const auto known_as = store->address(), reached_at = to_string(options.reached_at);
  std::map<base::GroupId, node::Recovered> groups;
  {
    const SlowStart slow(log, options.data);
    for (const auto group : store->groups()) {
      auto recovered = node::recovered(store->recover(group), {});
      if (!recovered)
        return store::Failure{store::Fault::damaged,
                              options.data + ": cannot load the snapshot: " + recovered.error()};
      groups.emplace(group, std::move(recovered).value());
    }
  }
  auto first = std::move(groups.extract(base::GroupId(0)).mapped());
  boost::asio::io_context io(1);
  StopSignal stop_signal(io);
  auto opened = open_listeners(io, options);
  if (const auto* failure = base::get_if<CannotListen>(&opened)) return *failure;

  End end = Stopped{};
  end_on_bug([&] {
    ServiceManager service_manager(io);
    Shutdown shutdown(io, log, end, service_manager, stop_signal);
    ServerProcess server(io, log, std::move(store), std::move(first),
                         {.tuning = options.tuning,
                          .snapshots = options.snapshots,
                          .limits = limits,
                          .ways = {},
                          .seed = random_number(),
                          .holds_level = options.holds_level,
                          .security = options.security,
                          .reached_at = reached_at,
                          .loops = options.loops,
                          .cluster_name = options.cluster_name,
                          .console = options.console,
                          .list = list_settings(options, reached_at)},
                         {.failed = [&](const store::Failure& failure) { shutdown.failed(failure); },
                          .departed = [&](host::Departure::Reason reason) { shutdown.depart(reason); },
                          .outdated = [&] { shutdown.mark_outdated(options.data, identity); }});
    for (auto& [group, recovered] : groups) server.add(group, std::move(recovered));
    for (auto& acceptor : base::get<Listeners>(opened).acceptors) server.accept_at(std::move(acceptor));
    std::shared_ptr<Services> services;
    if (options.services) {
      auto started = options.services(log, server.access(), budget.service);
      if (!started) return void(end = CannotListen{CannotListen::On::service, started.error()});
      services = std::move(started).value();
    }
    shutdown.watch(server, services.get());
    const ReloadSignal reload_signal(io, [&] {
      auto members = options.reload ? options.reload() : std::nullopt;
      if (members) server.set_listed_members(std::move(*members));
    });
    log.event(serving_line(identity, known_as, options), {{"event", std::string("serving")}});
    service_manager.ready();
    if (reached_at != known_as) {
      const auto advice =
          std::string("; if this server has moved") +
          (options.security.credentials ? " and another one has its old address" : "") +
          ", run `lockctl members address " + std::to_string(identity.node.value) + " " + reached_at + "`" +
          (options.list ? "" : "; if there is no leader, first start a server at its member address");
      log.event("this server is known as " + known_as + ", but is reachable at " + reached_at + advice);
    }
    if (limits.clients_max < options.connections_max.value_or(kFewClients))
      log.event("accepting at most " + std::to_string(limits.clients_max) +
                " clients: the limit of open files is " + std::to_string(budget.resources.open_files) +
                "; raise it with ulimit -n, or LimitNOFILE= in the systemd unit");
    io.run();
  });
  // An outdated server would otherwise start again.
  return stop_signal.finish() && base::holds_alternative<Outdated>(end) ? Stopped{} : end;
}

}  // namespace net
