#include "cli/lockctl/cluster/endpoints.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "cli/common/join.hpp"
#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "cli/lockctl/cluster/security.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/base/duration.hpp"
#include "net/client/port_probe.hpp"
#include "net/dns/endpoint.hpp"

namespace lockctl {
namespace {

constexpr base::Duration kProbeTimeout = std::chrono::milliseconds(300);
constexpr base::Duration kHealthTimeout = std::chrono::seconds(1);

// With a timeout this short, the final error gives the same reason soon enough.
constexpr base::Duration kShortTimeout = std::chrono::seconds(2);

// Together these exceed the second that a server takes to load a new CA file.
constexpr int kRefusalProbes = 3;
constexpr base::Duration kRefusalProbeInterval = std::chrono::milliseconds(400);

// Whether report_incompatible() prints. find_endpoints() sets it.
bool reports_incompatible = false;
// The local cluster whose endpoints find_endpoints() has chosen.
std::optional<DevCluster> chosen_local;

// Returns whether the endpoints belong to the local cluster of `lockctl dev up`, as when a locked command
// inherits them in LOCKD_ENDPOINTS. That cluster listens only on loopback.
bool is_local_cluster(const DevCluster& local, const std::vector<std::string>& endpoints) {
  auto its = local.endpoints();
  for (const auto& server : local.servers) {
    for (const auto& [client, addresses] : server.named) its.push_back(addresses.endpoint);
  }
  return std::ranges::all_of(endpoints, [&](const std::string& endpoint) {
    return endpoint.starts_with("127.0.0.1:") && std::ranges::find(its, endpoint) != its.end();
  });
}

base::Error no_cluster(const Global& global) {
  const auto notes = cli::join(global.unsearched, "; ");
  return {"no cluster is configured" + (notes.empty() ? "" : " (" + notes + ")") +
          "; pass --endpoints HOST[:PORT],..., set LOCKD_ENDPOINTS, set endpoints in "
          "~/.config/lockd/lockctl.toml or /etc/lockd/lockctl.toml, "
          "or start a local cluster with `lockctl dev up`"};
}

struct Probed {
  std::string tried;  // each endpoint with its result
  bool any_listens = false;
  bool any_refuses = false;

  bool is_refusal() const { return any_refuses && !any_listens; }
  std::string refusal() const { return "the client certificate was refused: tried " + tried; }
};

Probed probe(const std::vector<std::string>& endpoints) {
  const auto probes = net::probe_ports(endpoints, security(), kProbeTimeout);
  Probed probed;
  std::vector<std::string> tried;
  for (std::size_t i = 0; i < endpoints.size(); ++i) {
    const auto& [problem, is_full, refuses] = probes[i];
    probed.any_refuses = probed.any_refuses || refuses;
    probed.any_listens = probed.any_listens || problem.empty();
    tried.push_back(endpoints[i] + " (" +
                    (!problem.empty() ? problem
                     : is_full        ? "too many clients for its --max-connections or its open files"
                                      : "listening") +
                    ")");
  }
  probed.tried = cli::join(tried, ", ");
  return probed;
}

// Returns the most serious fault that a server reports, with a leading separator, or an empty text.
std::string reported_fault(const std::vector<std::string>& endpoints) {
  std::string text;
  auto worst = lock::Cause::disk_low;
  for (const auto& [endpoint, health, problem] : health_of(endpoints, kHealthTimeout)) {
    if (!health || !health->state || health->state->cause <= worst) continue;
    worst = health->state->cause;
    text = "; " + endpoint + " reports: " + health->state->reason;
  }
  return text;
}

// Returns advice with a leading separator if the endpoints are those of a local cluster that lacks servers,
// or has a network fault.
std::string dev_up_hint(const std::vector<std::string>& endpoints) {
  const auto found = chosen_dev_cluster("");
  if (!found || !found.value() || !is_local_cluster(*found.value(), endpoints)) return "";
  const auto& local = *found.value();
  const auto running = local.running_endpoints().size();
  const auto subject = "; the local cluster in " + local.folder;
  if (local.settings.has_relay && running != 0 && !local.relay_pid())
    return subject + " has lost its relay; start it with `lockctl dev up`";
  if (local.has_active_fault()) return subject + " has network faults; see `lockctl dev status`";
  if (running == local.servers.size()) return "";
  return subject + (running == 0 ? " is stopped; start it" : " has servers that are down; start them") +
         " with `lockctl dev up`";
}

}  // namespace

std::optional<std::string> dev_cluster_conflict(const Global& global, const DevCluster& local) {
  const auto origin = global.origin_of("endpoints");
  if (global.endpoints.empty() || origin.kind == Origin::Kind::flag) return std::nullopt;
  const auto endpoints = net::normalize_client_endpoints(global.endpoints);
  if (endpoints && is_local_cluster(local, endpoints.value())) return std::nullopt;
  if (origin.kind == Origin::Kind::variable) {
    return origin.name + " sends commands to " + global.endpoints + " instead of the cluster in " +
           local.folder + "; unset it to use that cluster";
  }
  return origin.name + ": this names one cluster, and `lockctl dev up` has started another in " +
         local.folder +
         "; choose with --endpoints or LOCKD_ENDPOINTS, or set LOCKCTL_CONFIG=none to use the local one";
}

base::Status check_no_foreign_server(const DevCluster& local) {
  const bool has_relay = local.relay_pid().has_value();
  for (const auto& server : local.servers) {
    const auto& address = has_relay ? server.direct.endpoint : server.endpoint;
    const auto is_down = [&] { return local.is_database_in_use(server) == false; };
    // The server may be starting meanwhile, but it replies only after it has opened its database.
    if (!is_down() || !probe({address}).any_listens || !health_of({address}, kHealthTimeout).front().health ||
        !is_down())
      continue;
    return base::Error{"another lockd is using " + address + ", the address of server " +
                       std::to_string(server.node) + " in " + local.folder +
                       "; stop it and run `lockctl dev up`, or delete one of the two clusters with `lockctl "
                       "dev down`"};
  }
  return base::Done{};
}

base::Result<std::vector<std::string>> find_endpoints(const Global& global) {
  reports_incompatible = !global.quiet && global.timeout > kShortTimeout;
  const auto local = find_dev_cluster();
  const auto origin = global.origin_of("endpoints");
  const bool is_explicit = !global.endpoints.empty() && origin.kind != Origin::Kind::file;
  // Another user's private cluster does not conflict with a file.
  if (!local && !is_explicit && (global.endpoints.empty() || local.failure().code != base::ErrorCode::system))
    return local.failure();
  const auto* dev = local && local.value() ? &*local.value() : nullptr;
  if (global.endpoints.empty()) {
    if (!dev) return no_cluster(global);
    if (auto opened = open_local_security(global, *dev); !opened) return opened.failure();
    if (auto alone = check_no_foreign_server(*dev); !alone) return alone.failure();
    chosen_local = *dev;
    return dev->endpoints();
  }
  auto endpoints = net::normalize_client_endpoints(global.endpoints);
  if (!endpoints) return base::Error{origin.name + ": " + endpoints.error()};
  if (const auto conflict = dev && !is_explicit ? dev_cluster_conflict(global, *dev) : std::nullopt)
    return base::Error{*conflict};
  const auto opened = dev && is_local_cluster(*dev, endpoints.value())
                          ? open_local_security(global, *dev)
                          : open_security(global, endpoints.value());
  if (!opened) return opened.failure();
  return endpoints;
}

base::Status confirm_local_cluster() {
  return chosen_local ? check_no_foreign_server(*chosen_local) : base::Done{};
}

void report_incompatible(const std::string& endpoint, const std::string& why) {
  print_notice(!std::exchange(reports_incompatible, false),
               "cannot use " + endpoint + " (" + why + "); still trying");
}

std::optional<std::string> confirm_certificate_refusal(const std::vector<std::string>& endpoints) {
  for (int left = kRefusalProbes;;) {
    std::this_thread::sleep_for(kRefusalProbeInterval);
    const auto probed = probe(endpoints);
    if (!probed.is_refusal()) return std::nullopt;
    if (--left == 0) return probed.refusal();
  }
}

std::string why_not_reached(const std::vector<std::string>& endpoints, base::Duration tried_for) {
  const auto probed = probe(endpoints);
  if (probed.is_refusal()) return probed.refusal();
  return std::string(probed.any_listens ? "the cluster did not reply" : "no server was reached") +
         " within " + base::format_duration(tried_for) + ": tried " + probed.tried +
         (probed.any_listens ? reported_fault(endpoints) + "; see `lockctl health`" : "") +
         dev_up_hint(endpoints);
}

}  // namespace lockctl
