// Serves the Redis protocol on its own port and thread. The server's event loop sees ordinary clients.
#pragma once

#include <memory>
#include <optional>

#include "core/base/result.hpp"
#include "core/base/time.hpp"
#include "net/dns/endpoint.hpp"
#include "net/log/log.hpp"
#include "net/server/gate.hpp"
#include "net/tls/security.hpp"

namespace net::redis {

class Service {
 public:
  struct Config {
    Endpoint listen;
    // Where clients reach the port. The default is `listen`, with the member's host in place of a wildcard.
    std::optional<Endpoint> advertise;
    Endpoint member_address;
    base::Duration election_max;  // the longest election timeout
  };

  // The contract is that of http::Service::open.
  static base::Result<std::unique_ptr<Service>> open(const Log& log, const Config& config,
                                                     const Security& security, const ServerAccess& server,
                                                     GateLimits limits);
  // Ends every connection, and waits for its thread.
  ~Service();
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;

 private:
  struct Impl;
  explicit Service(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace net::redis
