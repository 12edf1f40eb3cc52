// Reloads the settings of a running server on SIGHUP.
#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "cli/lockd/options.hpp"
#include "core/base/variant.hpp"
#include "net/log/log.hpp"
#include "net/tls/credential_source.hpp"

namespace lockd {

// What a reload does with a setting that has changed.
enum class OnReload {
  applied,
  applied_if_tls,  // if the server uses TLS both before and after; otherwise it needs a restart
  needs_restart,
  first_start_only,  // matters only while the data directory is empty
};
// `setting` is a long flag without the dashes.
OnReload on_reload(std::string_view setting);

class Reload {
 public:
  using Read = std::function<base::Variant<Options, Answer, UsageError>()>;

  // `in_force` is what `read` returned at start-up. `log` must outlive this object. `credentials` is null
  // without TLS.
  Reload(Read read, const Options& in_force, net::Log& log,
         std::shared_ptr<net::CredentialSource> credentials);

  // Reads the settings again and logs any warnings and the result. After any error all settings stay
  // unchanged. Returns the new --members list if it has changed.
  std::optional<std::vector<std::string>> operator()();

 private:
  bool apply(const std::string& name, const Options& wanted);

  Read read_;
  std::map<std::string, std::string> in_force_;
  bool has_members_;
  net::Log& log_;
  std::shared_ptr<net::CredentialSource> credentials_;
};

}  // namespace lockd
