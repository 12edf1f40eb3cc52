// What a running server takes over of its settings when HUP asks for it.
#pragma once

#include <functional>
#include <memory>

#include "cli/lockd/options.hpp"
#include "core/base/variant.hpp"
#include "net/log/log.hpp"
#include "net/tls/credential_source.hpp"

namespace lockd {

class Reload {
 public:
  using Read = std::function<base::Variant<Options, Answer, UsageError>()>;

  // `in_force` is what `read` answered when the server was started. `log` outlives this object. `credentials`
  // may be null: no TLS.
  Reload(Read read, const Options& in_force, net::Log& log,
         std::shared_ptr<net::CredentialSource> credentials);

  // Reads again. Whatever is wrong leaves all as it is. One line tells what has come of it.
  void operator()();

 private:
  bool take_over(const std::string& name, const Options& wanted);

  Read read_;
  std::map<std::string, std::string> in_force_;
  net::Log& log_;
  std::shared_ptr<net::CredentialSource> credentials_;
};

}  // namespace lockd
