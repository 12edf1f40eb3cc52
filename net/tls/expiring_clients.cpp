#include "net/tls/expiring_clients.hpp"

namespace net {

ExpiringClients& ExpiringClients::of_process() {
  static ExpiringClients clients;
  return clients;
}

void ExpiringClients::note_use(const Expiry& certificate, pki::Time now) {
  const std::lock_guard lock(mutex_);
  uses_[{certificate.ends, certificate.name}].last = now;
  if (uses_.size() > kCertificatesMax) uses_.erase(std::prev(uses_.end()));
}

std::vector<Expiry> ExpiringClients::update(pki::Time now) {
  const std::lock_guard lock(mutex_);
  std::erase_if(uses_, [&](const auto& entry) { return entry.second.last + pki::days(1) < now; });
  std::vector<Expiry> added;
  for (auto& [certificate, use] : uses_) {
    if (!std::exchange(use.is_reported, true))
      added.push_back({false, certificate.second, certificate.first});
  }
  return added;
}

std::optional<pki::Time> ExpiringClients::first_end() const {
  const std::lock_guard lock(mutex_);
  return uses_.empty() ? std::nullopt : std::optional(uses_.begin()->first.first);
}

}  // namespace net
