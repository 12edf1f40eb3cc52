// What only the system's own resolver knows: names by multicast DNS, of the machine itself, of directories
// (nsswitch.conf(5)).
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>

#include "net/dns/name_query.hpp"

namespace net {

// getaddrinfo(3) can't be cancelled. It runs on a thread of its own, which nobody waits for: neither other
// names nor the end of the process.
class SystemLookup {
 public:
  // None where there are none. Once; never from within.
  using Done = std::function<void(const Addresses&)>;

  SystemLookup(boost::asio::io_context& io, const std::string& name, Done done);
  // Nothing is called back any more. `io` outlives this object, not the thread.
  ~SystemLookup();
  SystemLookup(const SystemLookup&) = delete;
  SystemLookup& operator=(const SystemLookup&) = delete;

  // Whether hosts are looked up elsewhere than in the hosts file and DNS.
  static bool knows_more();

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
};

}  // namespace net
