#include "net/peers/address_probe.hpp"

#include <chrono>
#include <utility>

#include "net/os/clock.hpp"

namespace net {

namespace {

constexpr base::Duration kProbeInterval = std::chrono::seconds(1);
constexpr Dial::Timeouts kProbeTimeouts{.lookup = kProbeInterval, .address = kProbeInterval};

}  // namespace

AddressProbe::AddressProbe(boost::asio::io_context& io, Endpoint address, base::Duration vacant_for,
                           std::function<void()> moved)
    : io_(io),
      address_(std::move(address)),
      detector_(vacant_for),
      moved_(std::move(moved)),
      next_probe_(io) {
  probe();
}

void AddressProbe::probe() {
  dial_.emplace(io_, address_, kProbeTimeouts, [this](const base::Result<Socket>& connected) {
    dial_.reset();
    next_probe_.start(kProbeInterval, [this] { probe(); });
    if (connected) return detector_.on_occupied();
    if (!detector_.on_vacant(now())) return;
    const auto moved = moved_;
    moved();
  });
}

}  // namespace net
