// Dials the listed address of a member that was found elsewhere, to learn whether the address is vacant.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>

#include "core/base/time.hpp"
#include "core/peers/move_detector.hpp"
#include "net/dns/endpoint.hpp"
#include "net/os/timer.hpp"
#include "net/transport/dial.hpp"

namespace net {

class AddressProbe {
 public:
  // Calls `moved` each time that no server has listened at `address` for `vacant_for`, but never from the
  // constructor. The callback may destroy this object.
  AddressProbe(boost::asio::io_context& io, Endpoint address, base::Duration vacant_for,
               std::function<void()> moved);

 private:
  void probe();

  boost::asio::io_context& io_;
  Endpoint address_;
  peers::MoveDetector detector_;
  std::function<void()> moved_;
  std::optional<Dial> dial_;
  Timer next_probe_;
};

}  // namespace net
