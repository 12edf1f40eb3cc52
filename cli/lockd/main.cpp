#include <chrono>
#include <cstdio>
#include <string>
#include <string_view>
#include <system_error>

#include "cli/common/inherited.hpp"
#include "cli/lockd/check.hpp"
#include "cli/lockd/failed.hpp"
#include "cli/lockd/join.hpp"
#include "cli/lockd/open_store.hpp"
#include "cli/lockd/options.hpp"
#include "cli/lockd/recover.hpp"
#include "cli/lockd/reload.hpp"
#include "cli/lockd/removed.hpp"
#include "cli/lockd/restore.hpp"
#include "core/base/overload.hpp"
#include "net/http/service.hpp"
#include "net/log/crash.hpp"
#include "net/log/log_writer.hpp"
#include "net/pki/names.hpp"
#include "net/process/run_server.hpp"
#include "net/redis/service.hpp"
#include "net/server/reload_signal.hpp"
#include "net/server/slow_start.hpp"
#include "net/tls/credential_source.hpp"
#include "net/tls/redact.hpp"

namespace {

using lockd::Failed;

// Where nobody reads the log, its last lines keep the process no longer.
constexpr std::chrono::seconds kLastLinesWithin{1};

using StoreOrNot = base::Variant<std::unique_ptr<store::Store>, Failed>;

// Before anything is made that would have to be undone.
std::optional<Failed> check_bootstrap(const lockd::Options& options) {
  if (auto joining = lockd::check_not_joining(options)) return joining;
  if (options.no_port) return std::nullopt;
  const auto& self = options.bootstrap->members.at(options.bootstrap->self.value - 1);
  const auto allowed = net::check_allowed(options.listen.value_or(self), options.serves_everywhere());
  if (!allowed) return Failed{allowed.error(), EX_USAGE};
  const auto status = net::check_listen(options.listen.value_or(self), options.serves_everywhere());
  if (!status) return Failed{status.error(), EX_UNAVAILABLE};
  return std::nullopt;
}

base::Variant<net::Security, Failed> open_security(const lockd::Options& options) {
  net::Security security{.plain_too = options.insecure};
  if (!options.credentials) return security;
  auto source = net::CredentialSource::open(*options.credentials, net::Credentials::Role::server);
  if (!source) return Failed{source.error(), EX_CONFIG};
  security.credentials = std::move(source).value();
  return security;
}

StoreOrNot prepare(const net::Log& log, const lockd::Options& options, const net::Security& security) {
  if (auto removed = lockd::check_not_removed(options.data)) return *removed;
  const bool exists = store::Store::exists(options.data);
  if (options.join && !exists) return lockd::join(log, options, security);
  if (options.advertise && !options.bootstrap && !exists)
    return Failed{
        "--advertise goes with --bootstrap or --join only where " + options.data + " holds no store",
        EX_USAGE};
  if (options.bootstrap && !exists) {
    if (auto failure = check_bootstrap(options)) return *failure;
  }
  auto opened = [&] {
    const net::SlowStart slow(log, options.data);
    return lockd::open_store(options);
  }();
  if (const auto* failure = base::get_if<store::Failure>(&opened)) return lockd::failed(*failure);
  auto& store = base::get<std::unique_ptr<store::Store>>(opened);
  if (auto failure = lockd::check_joined(options, security, *store)) return *failure;
  return std::move(store);
}

std::optional<Failed> run(const net::Log& log, std::unique_ptr<store::Store> store,
                          const net::ServeOptions& serving) {
  const auto identity = store->identity();
  return base::visit(
      base::Overload{
          [](const net::Stopped&) { return std::optional<Failed>(); },
          [&](const net::Removed&) { return lockd::leave_removed_mark(log, serving.data, identity); },
          [](const net::CannotListen& e) {
            return std::optional(Failed{e.message, EX_UNAVAILABLE});
          },
          [](const store::Failure& e) { return std::optional(lockd::failed(e)); },
      },
      net::run_server(log, std::move(store), serving));
}

// Where it listens, if that can't be where it is known: a name may stand for any address.
net::Endpoint reached_at(const lockd::Options& options, const net::Endpoint& known) {
  if (options.advertise) return *options.advertise;
  const auto& listen = options.listen;
  if (!listen || listen->host == "0.0.0.0" || listen->host == "::") return known;
  const bool is_other_host =
      listen->host != known.host && pki::is_address(listen->host) && pki::is_address(known.host);
  return is_other_host || listen->port != known.port ? *listen : known;
}

struct Services {
  std::unique_ptr<net::http::Service> http;
  std::unique_ptr<net::redis::Service> redis;
};

net::StartServices extra_services(const lockd::Options& options, const net::Security& security) {
  if (!options.http && !options.redis) return {};
  return [http = options.http, redis = options.redis, security](
             const net::Log& log, const net::Admission& admission,
             std::size_t connections) -> base::Result<std::shared_ptr<void>> {
    const auto services = std::make_shared<Services>();
    if (http && redis) connections /= 2;
    if (http) {
      auto service =
          net::http::Service::open(log, *http, security, admission, {.connections_max = connections});
      if (!service) return service.failure();
      services->http = std::move(service).value();
    }
    if (redis) {
      auto service = net::redis::Service::open(log, *redis, security, admission, connections);
      if (!service) return service.failure();
      services->redis = std::move(service).value();
    }
    return std::shared_ptr<void>(services);
  };
}

std::optional<Failed> serve(const net::Log& start, const lockd::Options& options,
                            const lockd::Reload::Read& read) {
  const auto opened = open_security(options);
  if (const auto* failure = base::get_if<Failed>(&opened)) return *failure;
  const auto& security = base::get<net::Security>(opened);
  auto prepared = prepare(start, options, security);
  if (const auto* failure = base::get_if<Failed>(&prepared)) return *failure;
  auto& store = base::get<std::unique_ptr<store::Store>>(prepared);
  const auto self = net::parse_endpoint(store->address());
  if (!self) return Failed{self.error(), EX_DATAERR};
  const auto place = options.no_port ? std::nullopt : std::optional(options.listen.value_or(self.value()));
  net::Log log("lockd[" + std::to_string(store->identity().node.value) + "]", options.verbosity);
  const net::ServeOptions serving{.listen = place,
                                  .reached_at = reached_at(options, self.value()),
                                  .socket = options.socket,
                                  .security = security,
                                  .tuning = options.tuning,
                                  .snapshots = options.snapshots,
                                  .holds_level = options.holds_level,
                                  .data = options.data,
                                  .reload = lockd::Reload(read, options, log, security.credentials),
                                  .services = extra_services(options, security),
                                  .loops = options.loops};
  for (const auto& each : {place, options.http, options.redis}) {
    const auto allowed =
        each ? net::check_allowed(*each, options.serves_everywhere()) : base::Status(base::Done{});
    if (!allowed) return Failed{allowed.error(), EX_USAGE};
  }
  const auto failure = run(log, std::move(store), serving);
  if (failure) log.error(failure->message);
  // Said already, with the server's name.
  return failure ? std::optional(Failed{{}, failure->code}) : std::nullopt;
}

// A server needs three threads.
std::optional<Failed> serve_if_possible(const net::Log& log, const lockd::Options& options,
                                        const lockd::Reload::Read& read) {
  try {
    return serve(log, options, read);
  } catch (const std::system_error& refused) {
    return Failed{std::string("the operating system refuses: ") + refused.what() +
                      "; raise the limits of threads and memory (TasksMax=, ulimit -u, ulimit -v)",
                  EX_OSERR};
  }
}

int serve(const lockd::Options& options, const lockd::Reload::Read& read) {
  net::block_reload_signal();
  net::prepare_for_crashes();
  auto& standard_error = net::LogWriter::standard_error();
  if (options.log_format) standard_error.use(*options.log_format);
  const net::Log log("lockd", options.verbosity);
  const auto failure = serve_if_possible(log, options, read);
  if (failure && !failure->message.empty()) log.error(failure->message);
  standard_error.flush(kLastLinesWithin);
  return failure ? failure->code : EX_OK;
}

}  // namespace

int main(int argc, char** argv) {
  cli::take_over_process();
  const std::string_view doing = argc > 1 ? argv[1] : "";
  if (doing == "recover") return lockd::recover(argc - 1, argv + 1);
  if (doing == "restore") return lockd::restore(argc - 1, argv + 1);
  if (doing == "check") return lockd::check(argc - 1, argv + 1);
  const auto read = [=] { return lockd::parse_options(argc, argv); };
  return base::visit(base::Overload{
                        [&](const lockd::Options& options) { return serve(options, read); },
                        [](const lockd::Answer& answer) {
                          std::fputs(answer.text.c_str(), stdout);
                          return EX_OK;
                        },
                        [](const lockd::UsageError& error) {
                          std::fprintf(stderr, "lockd: %s; lockd --help shows how\n",
                                       net::redact(error.message).c_str());
                          return EX_USAGE;
                        },
                    },
                    read());
}
