#include <chrono>
#include <cstdio>
#include <filesystem>
#include <string>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <system_error>
#include <utility>

#include "cli/common/inherited.hpp"
#include "cli/lockd/certificate.hpp"
#include "cli/lockd/failed.hpp"
#include "cli/lockd/first_store.hpp"
#include "cli/lockd/founded_file.hpp"
#include "cli/lockd/join.hpp"
#include "cli/lockd/open_store.hpp"
#include "cli/lockd/options.hpp"
#include "cli/lockd/predecessor.hpp"
#include "cli/lockd/reload.hpp"
#include "cli/lockd/removed.hpp"
#include "cli/lockd/safe_start.hpp"
#include "cli/lockd/settings_check.hpp"
#include "cli/lockd/startup_file.hpp"
#include "cli/lockd/subcommands.hpp"
#include "cli/lockd/usage_error.hpp"
#include "core/base/overload.hpp"
#include "net/http/service.hpp"
#include "net/log/crash.hpp"
#include "net/log/log_writer.hpp"
#include "net/pki/names.hpp"
#include "net/process/run_server.hpp"
#include "net/redis/service.hpp"
#include "net/server/reload_signal.hpp"
#include "net/server/stop_signal.hpp"
#include "net/tls/credential_source.hpp"

// jemalloc keeps the address space of each arena at its peak, which counts against `ulimit -v` and `ulimit
// -d`. With one arena, all threads and all sizes reuse the same space.
extern "C" {
const char* malloc_conf = "narenas:1,oversize_threshold:0";
}

namespace {

using lockd::Failed;

// Where nobody reads the log, its last lines keep the process no longer.
constexpr std::chrono::seconds kLastLinesWithin{1};

using StoreOrNot = base::Variant<std::unique_ptr<store::Store>, Failed>;

base::Variant<net::Security, Failed> check_and_open_security(const net::Log& log,
                                                             const lockd::Options& options) {
  net::Security security{.plain_too = options.insecure};
  const auto load =
      [&](const net::CredentialFiles& files) -> base::Result<std::shared_ptr<const net::Credentials>> {
    security.credentials = std::make_shared<net::CredentialSource>(files, net::Credentials::Role::server);
    if (const auto loaded = lockd::load_when_valid(log, *security.credentials); !loaded)
      return loaded.failure();
    return security.credentials->current();
  };
  if (auto failure = lockd::check_settings(options, load)) return *failure;
  if (const auto host = lockd::stated_host(options); host && security.credentials)
    lockd::require_host(*security.credentials, *host);
  return security;
}

// Returns nullopt if the server has ended as it should.
std::optional<Failed> conclude(const net::Log& log, const lockd::Options& options,
                               const store::Identity& identity, const net::End& end) {
  return base::visit(
      base::Overload{
          [](const net::Stopped&) { return std::optional<Failed>(); },
          [](const net::Outdated&) { return std::optional<Failed>(); },
          [&](const net::Removed&) { return lockd::leave_removed_mark(log, options.data, identity); },
          [&](const net::CannotListen& e) {
            return std::optional(lockd::failed(e, options.listen_setting()));
          },
          [](const store::Failure& e) { return std::optional(lockd::failed(e)); },
      },
      end);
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

struct Services : net::Services {
  void drain(std::function<void()> done) override { http ? http->drain(std::move(done)) : done(); }

  std::unique_ptr<net::http::Service> http;
  std::unique_ptr<net::redis::Service> redis;
};

std::optional<net::redis::Service::Config> redis_config(const lockd::Options& options,
                                                        const net::Endpoint& member) {
  if (!options.redis) return std::nullopt;
  return net::redis::Service::Config{.listen = *options.redis,
                                     .advertise = options.redis_advertise,
                                     .member_address = reached_at(options, member),
                                     .election_max = options.tuning.election_max};
}

net::StartServices extra_services(const lockd::Options& options, const net::Security& security,
                                  const net::Endpoint& member) {
  if (!options.http && !options.redis) return {};
  const auto& url = options.http_public_url;
  const auto redis = redis_config(options, member);
  const auto outage_max = std::max(net::http::ServiceLimits().outage_max, 3 * options.tuning.election_max);
  return [http = options.http, outage_max, url, console = options.console, redis, origins = options.origins,
          security](const net::Log& log, const net::ServerAccess& server,
                    net::GateLimits limits) -> base::Result<std::shared_ptr<net::Services>> {
    const auto services = std::make_shared<Services>();
    if (http) {
      auto service = net::http::Service::open(log, *http, security, server,
                                              {.gate = limits, .outage_max = outage_max}, url, console);
      if (!service) return base::Error{origins.message("http", service.error())};
      services->http = std::move(service).value();
    }
    if (redis) {
      auto service = net::redis::Service::open(log, *redis, security, server, limits);
      if (!service) return base::Error{origins.message("redis", service.error())};
      services->redis = std::move(service).value();
    }
    return std::shared_ptr<net::Services>(services);
  };
}

net::ServeOptions serve_options(net::Log& log, const lockd::Options& options, const net::Security& security,
                                const lockd::Reload::Read& read, const net::Endpoint& member) {
  return {.listen = options.no_port ? std::nullopt : std::optional(options.listen.value_or(member)),
          .reached_at = reached_at(options, member),
          .socket = options.socket,
          .socket_mode = options.socket_mode,
          .security = security,
          .tuning = options.tuning,
          .snapshots = options.snapshots,
          .holds_level = options.holds_level,
          .data = options.data,
          .reload = lockd::Reload(read, options, log, security.credentials),
          .services = extra_services(options, security, member),
          .loops = options.loops,
          .cluster_name = options.cluster_name,
          .console = options.http ? net::http::console_url(options.http_public_url, *options.http,
                                                           reached_at(options, member).host,
                                                           security.credentials != nullptr)
                                  : "",
          .list = options.members && !options.no_port ? std::optional(lockd::startup_settings(options))
                                                      : std::nullopt,
          .connections_max = options.connections_max};
}

std::optional<Failed> check_own_port(const lockd::Options& options, const net::ServeOptions& serving) {
  return serving.listen ? lockd::check_port(options, options.listen_setting(), *serving.listen)
                        : std::nullopt;
}

StoreOrNot wait_for_cluster(net::Log& log, const lockd::Options& options, const net::Security& security,
                            const lockd::Reload::Read& read) {
  const auto serving = serve_options(log, options, security, read, options.members->self);
  if (auto failure = check_own_port(options, serving)) return *failure;
  // An unusable address must not leave a data directory behind.
  if (serving.listen && !store::Store::exists(options.data)) {
    const auto possible = net::check_listen(*serving.listen, options.serves_everywhere());
    if (!possible) return Failed{possible.error(), EX_UNAVAILABLE, options.listen_setting()};
  }
  return lockd::found_or_join(log, options, serving);
}

// Returns null if a signal has stopped the server.
StoreOrNot prepare(net::Log& log, const lockd::Options& options, const net::Security& security,
                   const lockd::Reload::Read& read) {
  if (auto removed = lockd::check_not_removed(options.data)) return *removed;
  if (options.members && lockd::needs_new_store(options.data))
    return wait_for_cluster(log, options, security, read);
  if (options.join && !store::Store::exists(options.data)) return lockd::join(log, options, security);
  auto opened = lockd::open_store(log, options.data);
  if (auto* failure = base::get_if<store::Failure>(&opened)) {
    if (failure->fault == store::Fault::damaged)
      failure->message += lockd::describe_listed_leader(log, options, security);
    return lockd::failed(*failure);
  }
  auto& store = base::get<std::unique_ptr<store::Store>>(opened);
  if (auto failure = lockd::check_joined(options, security, *store)) return *failure;
  if (auto failure = lockd::check_predecessor(log, options, security, *store)) return *failure;
  if (auto failure = lockd::remove_startup_file(options.data)) return *failure;
  return std::move(store);
}

// ProtectSystem= in the packaged unit makes every directory read-only that the unit does not name.
std::string advice_if_read_only(const std::string& data) {
  std::error_code error;
  const auto directory = std::filesystem::absolute(data, error);
  auto existing = directory;
  while (existing.has_relative_path() && !std::filesystem::exists(existing, error))
    existing = existing.parent_path();
  struct statvfs mount {};
  if (::statvfs(existing.c_str(), &mount) != 0 || (mount.f_flag & ST_RDONLY) == 0) return {};
  return "; under systemd, create the directory for the service's user, run `systemctl edit lockd`, and add "
         "RequiresMountsFor=" +
         directory.string() + " under [Unit] and ReadWritePaths=" + directory.string() + " under [Service]";
}

// Sets `is_outdated` if the server has stopped because its store is outdated.
std::optional<Failed> serve_store(net::Log& start, const lockd::Options& options,
                                  const net::Security& security, const lockd::Reload::Read& read,
                                  bool& is_outdated) {
  auto prepared = prepare(start, options, security, read);
  if (auto* failure = base::get_if<Failed>(&prepared)) {
    if (failure->setting.empty() && failure->code != EX_UNAVAILABLE) failure->setting = "data";
    if (failure->code == EX_IOERR) failure->message += advice_if_read_only(options.data);
    return *failure;
  }
  auto& store = base::get<std::unique_ptr<store::Store>>(prepared);
  if (!store) return std::nullopt;
  if (auto failure = lockd::create_founded_file(start, options.founded_file)) return failure;
  if (auto failure = lockd::record_cluster(options.founded_file, store->identity().cluster)) return failure;
  const auto self = net::parse_endpoint(store->address());
  if (!self) return Failed{self.error(), EX_DATAERR};
  net::Log log("lockd[" + std::to_string(store->identity().node.value) + "]", options.verbosity);
  const auto serving = serve_options(log, options, security, read, self.value());
  if (auto failure = check_own_port(options, serving)) return failure;
  if (security.credentials && serving.listen) {
    const auto host = reached_at(options, self.value()).host;
    const auto named = lockd::check_host(*security.credentials->current(), host);
    named ? lockd::require_host(*security.credentials, host) : log.error(named.error());
  }
  const auto identity = store->identity();
  const auto end = net::run_server(log, std::move(store), serving);
  is_outdated = base::holds_alternative<net::Outdated>(end);
  auto failure = conclude(log, options, identity, end);
  if (!failure && base::holds_alternative<net::Stopped>(end))
    failure = lockd::forget_unused_store(options.data, options.founded_file);
  if (failure) log.error(line_of(options.origins, *failure));
  // Said already, with the server's name.
  return failure ? std::optional(Failed{{}, failure->code}) : std::nullopt;
}

// After an outdated store, the server begins again: it joins as a new member, or fails.
std::optional<Failed> serve(net::Log& start, lockd::Options options, const lockd::Reload::Read& read) {
  const auto opened = check_and_open_security(start, options);
  if (const auto* failure = base::get_if<Failed>(&opened)) return *failure;
  // A list that is reloaded while the server waits for its cluster also applies afterwards.
  const auto read_and_keep_list = [&] {
    auto result = read();
    const auto* wanted = base::get_if<lockd::Options>(&result);
    if (wanted != nullptr && wanted->members && options.members) {
      options.members->listed = wanted->members->listed;
      for (const char* name : {"members", "bootstrap"}) options.settings[name] = wanted->settings.at(name);
    }
    return result;
  };
  for (;;) {
    bool is_outdated = false;
    auto failure =
        serve_store(start, options, base::get<net::Security>(opened), read_and_keep_list, is_outdated);
    if (!is_outdated) return failure;
  }
}

// A server needs three threads.
std::optional<Failed> serve_if_possible(net::Log& log, const lockd::Options& options,
                                        const lockd::Reload::Read& read) {
  try {
    return serve(log, options, read);
  } catch (const std::system_error& refused) {
    return Failed{std::string("out of system resources: ") + refused.what() +
                      "; raise the limits on threads and memory (TasksMax=, ulimit -u, ulimit -v)",
                  EX_OSERR};
  }
}

int serve(const lockd::Options& options, const lockd::Reload::Read& read) {
  net::handle_stop_signals();
  net::block_reload_signal();
  net::prepare_for_crashes();
  auto& standard_error = net::LogWriter::standard_error();
  if (options.log_format) standard_error.use(*options.log_format);
  net::Log log("lockd", options.verbosity);
  for (const auto& warning : options.warnings) log.error(warning);
  const auto failure = serve_if_possible(log, options, read);
  if (failure && !failure->message.empty()) log.error(line_of(options.origins, *failure));
  standard_error.flush(kLastLinesWithin);
  return failure ? failure->code : EX_OK;
}

}  // namespace

int main(int argc, char** argv) {
  cli::take_over_process();
  // SQLite would let all users read the store.
  ::umask(077);
  if (const auto* subcommand = lockd::find_subcommand(argc > 1 ? argv[1] : ""))
    return subcommand->run(argc - 1, argv + 1);
  const auto read = [=] { return lockd::parse_options(argc, argv); };
  return base::visit(
      base::Overload{
          [&](const lockd::Options& options) { return serve(options, read); },
          [](const lockd::Answer& answer) {
            std::fputs(answer.text.c_str(), stdout);
            return EX_OK;
          },
          [](const lockd::UsageError& error) { return lockd::print_usage_error("lockd", error.message); },
      },
      read());
}
