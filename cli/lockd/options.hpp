// The command line of lockd, its environment and its file, as one value.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockd/origins.hpp"
#include "core/base/variant.hpp"
#include "core/node/step/types.hpp"
#include "net/dns/endpoint.hpp"
#include "net/http/console_settings.hpp"
#include "net/http/public_url.hpp"
#include "net/log/log_format.hpp"
#include "net/tls/credentials.hpp"

namespace lockd {

// A cluster that is there.
struct Join {
  std::vector<net::Endpoint> cluster;  // some of its servers
  net::Endpoint address;               // at which they will reach this one
  bool learner = false;                // for good: is never promoted by itself
  std::uint8_t priority = 1;
  base::Duration within{};  // how long to ask for
};

// The list of --members or its other name, --bootstrap (core/startup).
struct Members {
  std::vector<net::Endpoint> listed;
  net::Endpoint self;  // need not be listed
  std::string cluster;
  std::string setting;  // This is "members" or "bootstrap", whichever supplied the list.

  std::vector<std::string> addresses() const;
};

struct Options {
  std::string data;
  std::optional<net::Endpoint> listen;              // else the server's own address
  std::optional<net::Endpoint> advertise;           // of a server that has moved
  std::string socket;                               // the path of a Unix socket beside it; empty: none
  std::optional<net::Endpoint> http;                // nothing: no HTTP
  net::http::PublicUrl http_public_url;             // empty without a reverse proxy
  net::http::ConsoleSettings console;
  std::optional<net::Endpoint> redis;               // nothing: no Redis protocol
  std::optional<net::Endpoint> redis_advertise;     // where Redis clients reach it, if not at `redis`
  bool no_port = false;                             // and nothing but that
  std::optional<net::CredentialFiles> credentials;  // nothing: no TLS
  std::optional<Join> join;
  std::optional<Members> members;  // At most one of these two is set.
  std::string cluster_name;        // See node::Config.
  bool clock_tokens = true;
  std::string administrator;  // of a new cluster; empty: it has no access rules
  std::string founded_file;   // see founded_file.hpp; may be empty
  unsigned socket_mode = 0666;
  bool insecure = false;     // plainly at any address, and beside TLS
  raft::Tuning tuning;
  node::SnapshotPolicy snapshots;
  bool holds_level = false;
  std::size_t loops = 1;
  std::optional<std::size_t> connections_max;  // of each port
  net::Verbosity verbosity = net::Verbosity::events;
  std::optional<net::LogFormat> log_format;  // else what suits whoever reads standard error
  // What each long flag stands at, wherever it was set: to tell what a reload changes.
  std::map<std::string, std::string> settings;
  Origins origins;
  std::vector<std::string> warnings;  // about values that are valid but probably not intended

  // Else at loopback addresses only.
  bool serves_everywhere() const { return insecure || credentials; }
  // Returns the setting that supplies the address to listen on, or "" if only the store does.
  std::string listen_setting() const {
    if (listen) return "listen";
    if (join || (members && advertise == members->self)) return "advertise";
    return members ? members->setting : "";
  }
};

// Print this and leave with exit code 0.
struct Answer {
  std::string text;
};
// One line, and exit code 64.
struct UsageError {
  std::string message;
};

std::string help_text();

// Flags win over the environment, the environment over the file.
base::Variant<Options, Answer, UsageError> parse_options(int argc, char** argv);
// Does the same as `lockd --config FILE`.
base::Variant<Options, Answer, UsageError> parse_config_file(const std::string& file);

}  // namespace lockd
