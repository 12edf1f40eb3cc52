#include "net/peers/address_probe.hpp"

#include <chrono>
#include <utility>

#include "net/os/clock.hpp"

namespace net {

namespace {

constexpr base::Duration kKnocksEvery = std::chrono::seconds(1);
constexpr Dial::Patience kDialPatience{.lookup = kKnocksEvery, .address = kKnocksEvery};

}  // namespace

AddressProbe::AddressProbe(boost::asio::io_context& io, Endpoint place, base::Duration within,
                           std::function<void()> vacant)
    : io_(io),
      place_(std::move(place)),
      within_(within),
      vacant_(std::move(vacant)),
      silent_since_(now()),
      again_(io) {
  knock();
}

void AddressProbe::knock() {
  dial_.emplace(io_, place_, kDialPatience, [this](const base::Result<Socket>& answered) {
    dial_.reset();
    if (answered) silent_since_ = now();
    again_.start(kKnocksEvery, [this] { knock(); });
    if (now() - silent_since_ < within_) return;
    silent_since_ = now();
    const auto vacant = vacant_;
    vacant();
  });
}

}  // namespace net
