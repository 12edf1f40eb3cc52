// The credentials that some files hold now.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "net/tls/credentials.hpp"

namespace net {

class CredentialSource {
 public:
  // The error is that of Credentials::load.
  static base::Result<std::shared_ptr<CredentialSource>> open(CredentialFiles files, Credentials::Role role);

  // Connections keep those that they began with. From any thread, and nothing else here.
  std::shared_ptr<const Credentials> current() const;
  // Takes over what has changed. Nothing: no file has, or not all of them yet. An error: they hold nothing
  // that could be used, and the former credentials stay; said once.
  std::optional<base::Status> refresh();
  // From the next refresh on.
  void follow(CredentialFiles files);

 private:
  // Of each file: inode, size, time of change in nanoseconds.
  using Stamp = std::array<std::array<std::int64_t, 3>, 3>;

  CredentialSource(CredentialFiles files, Credentials::Role role) : files_(std::move(files)), role_(role) {}
  Stamp stamp() const;

  CredentialFiles files_;
  Credentials::Role role_;
  mutable std::mutex mutex_;  // of the next
  std::shared_ptr<const Credentials> current_;
  std::optional<Stamp> taken_;     // what was judged last
  std::optional<Stamp> unusable_;  // seen once, and perhaps half-written
};

}  // namespace net
