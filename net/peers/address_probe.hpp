// Tells that nobody has listened at a place for a while.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>

#include "core/base/time.hpp"
#include "net/dns/endpoint.hpp"
#include "net/os/timer.hpp"
#include "net/transport/dial.hpp"

namespace net {

class AddressProbe {
 public:
  // `vacant` is called each time that nobody has listened there for so long, never from within. It may
  // destroy this object.
  AddressProbe(boost::asio::io_context& io, Endpoint place, base::Duration within,
               std::function<void()> vacant);

 private:
  void knock();

  boost::asio::io_context& io_;
  Endpoint place_;
  base::Duration within_;
  std::function<void()> vacant_;
  base::Instant silent_since_;
  std::optional<Dial> dial_;
  Timer again_;
};

}  // namespace net
