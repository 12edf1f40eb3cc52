#include "core/peers/address_probe.hpp"

#include <chrono>
#include <utility>

namespace peers {

namespace {
constexpr base::Duration kProbeInterval = std::chrono::seconds(1);
}  // namespace

AddressProbe::AddressProbe(Transport& transport, std::string address, base::Duration vacant_for,
                           std::function<void()> moved)
    : transport_(transport),
      address_(std::move(address)),
      detector_(vacant_for),
      moved_(std::move(moved)),
      next_probe_(transport.loop().make_timer()) {
  probe();
}

void AddressProbe::probe() {
  attempt_ = transport_.probe_address(address_, kProbeInterval, [this](bool is_occupied) {
    next_probe_->start(kProbeInterval, [this] { probe(); });
    if (is_occupied) return detector_.on_occupied();
    if (!detector_.on_vacant(transport_.loop().now())) return;
    const auto moved = moved_;
    moved();
  });
}

}  // namespace peers
