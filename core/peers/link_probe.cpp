#include "core/peers/link_probe.hpp"

#include <chrono>
#include <utility>

namespace peers {
namespace {

// This is more than a jumbo frame, and a link of 64 kbit/s carries it in half the timeout.
constexpr std::size_t kLinkProbeBytes = 10'000;
constexpr base::Duration kLinkProbeTimeout = std::chrono::seconds(3);

}  // namespace

LinkProbe::LinkProbe(Transport& transport) : transport_(transport), timer_(transport.loop().make_timer()) {}

void LinkProbe::start(const std::vector<VersionProbe::Target>& targets, Done done) {
  waiters_.push_back(std::move(done));
  if (waiters_.size() > 1) return;
  if (targets.empty()) return finish();
  for (const auto& target : targets) connect(target);
  timer_->start(kLinkProbeTimeout, [this] { finish(); });
}

void LinkProbe::connect(const VersionProbe::Target& target) {
  const auto send = [this, address = target.address](const wire::ServerHello&) {
    Link& link = pending_.at(address);
    link.has_hello = true;
    const lock::GetHealth request{.padding = std::string(kLinkProbeBytes, ' ')};
    link.connection->send({.call = 1, .request = lock::Query(request)});
  };
  // Erasing the link destroys this function.
  const auto end = [this, address = target.address](const auto&) {
    LinkProbe& self = *this;
    self.pending_.erase(self.pending_.find(address));
    if (self.pending_.empty()) self.finish();
  };
  pending_[target.address].connection = transport_.connect_as_client(
      target.address, target.is_plaintext, kLinkProbeTimeout, {.hello = send, .reply = end, .closed = end});
}

// A peer that has sent no hello is not reachable at all, which other checks report.
void LinkProbe::finish() {
  timer_->cancel();
  std::vector<std::string> addresses;
  for (const auto& [address, link] : std::exchange(pending_, {})) {
    if (link.has_hello) addresses.push_back(address);
  }
  for (const auto& done : std::exchange(waiters_, {})) done(addresses);
}

}  // namespace peers
