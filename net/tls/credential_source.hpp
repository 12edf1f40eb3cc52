// Keeps credentials up to date with the files that they are loaded from.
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
  // Fails with the error of Credentials::load().
  static base::Result<std::shared_ptr<CredentialSource>> open(CredentialFiles files, Credentials::Role role);

  // A connection keeps the credentials that it started with. This is the only thread-safe method.
  std::shared_ptr<const Credentials> current() const;
  // Reloads changed files. Returns nullopt if no file has changed or an update may be incomplete. Returns an
  // error, once, if the files are unusable; the previous credentials then stay in use.
  std::optional<base::Status> refresh();
  // The new files take effect at the next refresh().
  void follow(CredentialFiles files);

 private:
  // The inode, size and modification time in nanoseconds of each file.
  using Stamp = std::array<std::array<std::int64_t, 3>, 3>;

  CredentialSource(CredentialFiles files, Credentials::Role role) : files_(std::move(files)), role_(role) {}
  Stamp stamp() const;

  CredentialFiles files_;
  Credentials::Role role_;
  mutable std::mutex mutex_;  // guards `current_`
  std::shared_ptr<const Credentials> current_;
  std::optional<Stamp> loaded_;    // of the files that were last loaded or rejected
  std::optional<Stamp> unusable_;  // of files that failed once and may be half-written
};

}  // namespace net
