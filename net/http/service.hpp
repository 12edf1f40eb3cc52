// HTTP at a port of its own, on a thread of its own: the server's loop sees clients like any others.
#pragma once

#include <memory>

#include "core/base/result.hpp"
#include "net/dns/endpoint.hpp"
#include "net/http/connection.hpp"
#include "net/log/log.hpp"
#include "net/tls/security.hpp"

namespace net::http {

struct ServiceLimits {
  ConnectionLimits connection = {};
  // Beyond them the one that has been idle for the longest makes room, else the new one is told so.
  std::size_t connections_max = 1'000;
};

class Service {
 public:
  // Listens where lockd's own port might: at loopback, or with credentials or plain_too anywhere. `security`
  // is that of the server itself, and whoever is let in by it asks as himself, through `admission`. Both of
  // them and the log outlive this object.
  static base::Result<std::unique_ptr<Service>> open(const Log& log, const Endpoint& endpoint,
                                                     const Security& security, Admission admission,
                                                     ServiceLimits limits = {});
  // Ends every connection, and waits for its thread.
  ~Service();
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;

 private:
  struct Impl;
  explicit Service(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace net::http
