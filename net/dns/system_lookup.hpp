// Resolves names that only the system resolver knows: multicast DNS, the machine's own name and directory
// services (nsswitch.conf(5)).
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>

#include "net/dns/name_query.hpp"

namespace net {

// getaddrinfo(3) cannot be cancelled. It runs on a detached thread, so it delays neither other lookups nor
// the exit of the process.
class SystemLookup {
 public:
  // Called once, never from the constructor. The list is empty if the name has no addresses.
  using Done = std::function<void(const Addresses&)>;

  SystemLookup(boost::asio::io_context& io, const std::string& name, Done done);
  // Cancels the callback. `io` must outlive this object, but not the thread.
  ~SystemLookup();
  SystemLookup(const SystemLookup&) = delete;
  SystemLookup& operator=(const SystemLookup&) = delete;

  // Returns whether the system has sources of host names besides the hosts file and DNS.
  static bool has_other_sources();

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
};

}  // namespace net
