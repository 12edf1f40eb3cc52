// Support for verbs that address one specific server.
#pragma once

#include <string>

#include "cli/lockctl/args/verb.hpp"
#include "core/base/result.hpp"

namespace lockctl {

struct ServerFlags {
  std::string server;

  void declare(Flags& flags);
  // Returns an endpoint, or "" for the first server that replies. Throws UsageError.
  std::string read() const;
};

// Returns the given server, or the first endpoint that replies. The health probe detects a dead server at
// once, whereas the request itself, such as a snapshot, may have a long timeout.
base::Result<std::string> pick_server(const Global& global, const std::string& server);

}  // namespace lockctl
