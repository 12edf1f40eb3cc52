// A server from its start to its end, on the calling thread: what the program lockd is around its command
// line.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/variant.hpp"
#include "core/node/node.hpp"
#include "core/store/store.hpp"
#include "net/dns/endpoint.hpp"
#include "net/log/log.hpp"
#include "net/tls/security.hpp"

namespace net {

// Begins what serves beside the server, on a thread of its own and with at most so many connections, and asks
// it through the admission. It ends with what is answered. The error: it can't listen.
using Beside =
    std::function<base::Result<std::shared_ptr<void>>(const Log&, Admission, std::size_t connections)>;

struct ServeOptions {
  std::optional<Endpoint> listen;  // nothing: no port, only the socket
  Endpoint reached_at;             // by other servers, as far as they don't know it elsewhere
  std::string socket = {};         // the path of a Unix socket to serve clients at, too; empty: none
  Security security = {};          // without any, only a loopback address is allowed
  raft::Tuning tuning;
  node::SnapshotPolicy snapshots;
  bool holds_level = false;           // see node::Config
  std::string data;                   // where the store is, for the log
  std::function<void()> reload = {};  // at each HUP, on the event loop
  Beside beside = {};
  std::size_t loops = 1;  // see ServerProcess::Config
};

// TERM or INT came, and everything begun has been finished.
struct Stopped {};
// The cluster has let this server go: nothing is left for it to do.
struct Removed {};
// The port can't be listened on; nothing has been served.
struct CannotListen {
  std::string message;
};
using End = base::Variant<Stopped, Removed, CannotListen, store::Failure>;

// Refuses any but a loopback address unless `everywhere`: without certificates nothing on the wire is
// encrypted or authenticated. A host that resolves to nothing is left to whoever listens.
base::Status check_allowed(const Endpoint& endpoint, bool everywhere);

// Whether run_server could listen there now: to be asked before anything is made that would have to be
// undone.
base::Status check_listen(const Endpoint& endpoint, bool everywhere);

End run_server(const Log& log, std::unique_ptr<store::Store> store, const ServeOptions& options);

}  // namespace net
