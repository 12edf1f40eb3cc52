#include "net/server/credential_watch.hpp"

#include <algorithm>
#include <utility>

#include "net/render/metric_rows.hpp"
#include "net/tls/expiring_clients.hpp"

namespace net {

namespace {

constexpr std::chrono::seconds kRefreshInterval{1};

std::chrono::seconds time_left(const Expiry& expiry) {
  // The reported time is capped at a century, which some CA certificates exceed.
  constexpr std::chrono::seconds kTimeLeftMax = std::chrono::hours(24 * 36'500);
  return std::clamp(expiry.ends - pki::wall_now(), std::chrono::seconds(0), kTimeLeftMax);
}

}  // namespace

CredentialWatch::CredentialWatch(boost::asio::io_context& io, const Log& log,
                                 std::shared_ptr<CredentialSource> source)
    : log_(log), source_(std::move(source)), timer_(io) {
  log_warning();
  schedule_refresh();
}

void CredentialWatch::log_warning() const {
  const auto current = source_->current();
  for (const auto& warning : current->warnings()) log_.error(warning);
}

void CredentialWatch::schedule_refresh() {
  timer_.start(kRefreshInterval, [this] {
    refresh();
    for (const auto& client : ExpiringClients::of_process().update(pki::wall_now()))
      log_.event("the certificate of the client " + client.name + " expires at " +
                 pki::timestamp_of(client.ends));
    schedule_refresh();
  });
}

void CredentialWatch::refresh() {
  const auto changed = source_->refresh();
  if (!changed) return;
  if (!*changed)
    return log_.error("cannot reload the certificates, keeping the previous ones: " + changed->error());
  log_.event("reloaded the certificates");
  log_warning();
}

std::vector<lock::CertificateExpiry> CredentialWatch::expiries() const {
  std::vector<lock::CertificateExpiry> all;
  const auto current = source_->current();
  for (const auto& expiry : current->expiries())
    all.push_back({expiry.is_authority, expiry.name, time_left(expiry)});
  return all;
}

std::vector<lock::Metric> CredentialWatch::metrics() const {
  std::optional<std::uint64_t> certificate, ca;
  const auto current = source_->current();
  for (const auto& expiry : current->expiries()) {
    auto& soonest = expiry.is_authority ? ca : certificate;
    const auto seconds = static_cast<std::uint64_t>(time_left(expiry).count());
    soonest = std::min(soonest.value_or(seconds), seconds);
  }
  const auto client = ExpiringClients::of_process().first_end();
  const std::chrono::seconds client_left = client ? time_left({false, {}, *client}) : kExpiryNotice;
  return {
      gauge("lockd_client_certificate_expiry_seconds",
            "Seconds until the first client certificate of the last day expires; at most 30 days",
            static_cast<std::uint64_t>(client_left.count())),
      gauge("lockd_certificate_expiry_seconds", "Seconds until this server's certificate expires",
            certificate.value_or(0)),
      gauge("lockd_authority_expiry_seconds", "Seconds until the first trusted CA certificate expires",
            ca.value_or(0)),
  };
}

}  // namespace net
