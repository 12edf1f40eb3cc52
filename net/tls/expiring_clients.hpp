// Keeps track of the client certificates that expire soon.
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "net/tls/credentials.hpp"

namespace net {

// A client is warned for this long before its certificate expires.
inline constexpr pki::days kExpiryNotice{30};

// The certificates within kExpiryNotice of their end that were used in the last day. It is thread-safe.
class ExpiringClients {
 public:
  static constexpr std::size_t kCertificatesMax = 1'000;  // Those that expire first are kept.

  // All ports of a server share this one.
  static ExpiringClients& of_process();

  void note_use(const Expiry& certificate, pki::Time now);
  // Forgets the certificates that are no longer used, and returns those that are new since the last call.
  std::vector<Expiry> update(pki::Time now);
  std::optional<pki::Time> first_end() const;

 private:
  struct Use {
    pki::Time last;
    bool is_reported = false;
  };

  mutable std::mutex mutex_;
  std::map<std::pair<pki::Time, std::string>, Use> uses_;  // by end and name
};

}  // namespace net
