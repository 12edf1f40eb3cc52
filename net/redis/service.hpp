// Redis' protocol at a port of its own, on a thread of its own: the server's loop sees clients like any
// others.
#pragma once

#include <memory>

#include "core/base/result.hpp"
#include "net/dns/endpoint.hpp"
#include "net/log/log.hpp"
#include "net/tls/security.hpp"

namespace net::redis {

class Service {
 public:
  // As http::Service::open.
  static base::Result<std::unique_ptr<Service>> open(const Log& log, const Endpoint& endpoint,
                                                     const Security& security, Admission admission,
                                                     std::size_t connections_max);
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
