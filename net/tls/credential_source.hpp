// Keeps credentials up to date with the files that they are loaded from.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "net/tls/credentials.hpp"

namespace net {

// All methods are thread-safe.
class CredentialSource : public std::enable_shared_from_this<CredentialSource> {
 public:
  // Reads no file before load().
  CredentialSource(CredentialFiles files, Credentials::Role role) : files_(std::move(files)), role_(role) {}
  // Returns a source after its first load(). If that fails while the files are being replaced, it waits
  // briefly for the rest of them.
  static base::Result<std::shared_ptr<CredentialSource>> open(const CredentialFiles& files,
                                                              Credentials::Role role);

  // Loads the files, changed or not. After an error of Credentials::load(), the previous credentials stay in
  // use, but obey the CRLs in the new CA file.
  base::Status load();
  // Loads the files unless they are in use already. Returns nullopt if they are, or if an update may be
  // incomplete. Returns each error once, although every call tries again.
  std::optional<base::Status> refresh();
  // From now on, files that `check` refuses are unusable.
  using Check = std::function<base::Status(const Credentials&)>;
  void require(Check check);
  // The new files take effect at the next load() or refresh().
  void follow(CredentialFiles files);
  // Makes the next refresh() load the files, changed or not, and report the result.
  void request_reload();
  // See Credentials::usable_from().
  std::optional<pki::Time> usable_from();

  // Requires that a load() has succeeded.
  std::shared_ptr<const Credentials> current() const;
  // The same, but a client's source refreshes itself first. A server refreshes its source, and logs the
  // result.
  std::shared_ptr<const Credentials> latest();

 private:
  // The inode, size, and modification and change times in nanoseconds of each file.
  using Stamp = std::array<std::array<std::int64_t, 4>, 3>;
  struct Failure {
    Stamp stamp;
    std::string why;
    bool is_reported = false;
  };

  Stamp stamp() const;
  CredentialFiles readable_files();
  base::Status load(const Stamp& found);
  void publish(const std::shared_ptr<Credentials>& credentials);

  std::mutex loading_;  // guards all members down to `failure_`
  CredentialFiles files_;
  const Credentials::Role role_;
  Check check_;
  std::map<std::string, std::string> piped_;     // the text of each file that can be read only once
  std::shared_ptr<const Credentials> accepted_;  // from the last files that were usable
  std::optional<Stamp> loaded_;                  // of the files, if they are in use
  std::optional<Failure> failure_;               // of the last attempt

  mutable std::mutex mutex_;  // guards `current_`
  std::shared_ptr<const Credentials> current_;
};

}  // namespace net
