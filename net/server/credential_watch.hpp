// Reloads changed credentials while a server runs, and reports when they expire.
#pragma once

#include <boost/asio/io_context.hpp>
#include <memory>
#include <vector>

#include "core/api/admin.hpp"
#include "core/api/request.hpp"
#include "net/log/log.hpp"
#include "net/os/timer.hpp"
#include "net/tls/credential_source.hpp"

namespace net {

class CredentialWatch {
 public:
  CredentialWatch(boost::asio::io_context& io, const Log& log, std::shared_ptr<CredentialSource> source);

  std::vector<lock::CertificateExpiry> expiries() const;
  std::vector<lock::Metric> metrics() const;

 private:
  void schedule_refresh();
  void refresh();
  void log_warning() const;

  const Log& log_;
  std::shared_ptr<CredentialSource> source_;
  Timer timer_;
};

}  // namespace net
