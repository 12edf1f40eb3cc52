// Runs a server from start to exit on the calling thread. This is lockd without its command line.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "core/node/step/types.hpp"
#include "core/startup/settings.hpp"
#include "core/store/store.hpp"
#include "net/dns/endpoint.hpp"
#include "net/log/log.hpp"
#include "net/server/connection_budget.hpp"
#include "net/tls/security.hpp"

namespace net {

// The services that run next to the server on their own threads, such as HTTP, until this is destroyed.
class Services {
 public:
  virtual ~Services() = default;
  // Ends their clients' requests while the server still works. `done` may run on any thread.
  virtual void drain(std::function<void()> done) = 0;
};

// Starts the services, each within `limits`. They reach the server through ServerAccess. An error means that
// one of them cannot listen.
using StartServices = std::function<base::Result<std::shared_ptr<Services>>(const Log&, const ServerAccess&,
                                                                            GateLimits limits)>;

struct ServeOptions {
  std::optional<Endpoint> listen;  // nullopt if only the socket is served
  Endpoint reached_at;             // used by servers that know no other address
  std::string socket = {};         // the path of a Unix socket for clients, or empty
  unsigned socket_mode = 0666;
  Security security = {};  // if empty, only a loopback address is allowed
  raft::Tuning tuning;
  node::SnapshotPolicy snapshots;
  bool holds_level = false;  // see node::Config
  std::string data;          // where the store is, for the log
  // This is called on the event loop for each SIGHUP. It returns the new --members list, if that has changed.
  std::function<std::optional<std::vector<std::string>>()> reload = {};
  StartServices services = {};
  std::size_t loops = 1;                            // see ServerProcess::Config
  std::string cluster_name = {};                    // likewise
  std::string console = {};                         // likewise
  std::optional<startup::Settings> list = {};       // likewise
  std::optional<std::size_t> connections_max = {};  // of each port; see budget_for()
};

// SIGTERM or SIGINT arrived, and all work in progress has finished.
struct Stopped {};
// The cluster has removed this server.
struct Removed {};
// The store is outdated, and is now marked as such (core/store/outdated.hpp).
struct Outdated {};
// The server cannot open one of its listeners, and has served nothing.
struct CannotListen {
  enum class On { port, socket, service };
  On on = On::port;
  std::string message;
};
using End = base::Variant<Stopped, Removed, Outdated, CannotListen, store::Failure>;

// Refuses every address but loopback unless `everywhere` is set, because without certificates nothing on the
// wire is encrypted or authenticated. A host that does not resolve passes here and fails in listen().
base::Status check_allowed(const Endpoint& endpoint, bool everywhere);

// Fails if the host is not this machine. It leaves the port alone, so a server may be listening there.
base::Status check_own_address(const Endpoint& endpoint);

// Checks that run_server could listen there now. Call it before creating anything that would have to be
// undone.
base::Status check_listen(const Endpoint& endpoint, bool everywhere);

// Sets the signal dispositions and the limit of open files that a server needs, and divides that limit.
ConnectionBudget prepare_process(const ServeOptions& options);

End run_server(const Log& log, std::unique_ptr<store::Store> store, const ServeOptions& options);

}  // namespace net
