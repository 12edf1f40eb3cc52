#include "net/server/credential_watch.hpp"

#include <algorithm>
#include <utility>

#include "net/render/metric_rows.hpp"

namespace net {

namespace {

constexpr std::chrono::seconds kLookEvery{1};

std::chrono::seconds left(const Expiry& expiry) {
  // Of those that outlive a century, as some authorities do, that is all that is told.
  constexpr std::chrono::seconds kLeftMax = std::chrono::hours(24 * 36'500);
  return std::clamp(expiry.ends - pki::wall_now(), std::chrono::seconds(0), kLeftMax);
}

}  // namespace

CredentialWatch::CredentialWatch(boost::asio::io_context& io, const Log& log,
                                 std::shared_ptr<CredentialSource> source)
    : log_(log), source_(std::move(source)), timer_(io) {
  tell_warning();
  look_later();
}

void CredentialWatch::tell_warning() const {
  const auto current = source_->current();
  if (const auto& warning = current->warning(); !warning.empty()) log_.error(warning);
}

void CredentialWatch::look_later() {
  timer_.start(kLookEvery, [this] {
    look();
    look_later();
  });
}

void CredentialWatch::look() {
  const auto changed = source_->refresh();
  if (!changed) return;
  if (!*changed) return log_.error("the former certificate stays in use: " + changed->error());
  log_.event("new certificates are in use for new connections");
  tell_warning();
}

std::vector<lock::CertificateExpiry> CredentialWatch::expiries() const {
  std::vector<lock::CertificateExpiry> all;
  const auto current = source_->current();
  for (const auto& expiry : current->expiries())
    all.push_back({expiry.is_authority, expiry.name, left(expiry)});
  return all;
}

std::vector<lock::Metric> CredentialWatch::metrics() const {
  std::optional<std::uint64_t> certificate, authority;
  const auto current = source_->current();
  for (const auto& expiry : current->expiries()) {
    auto& soonest = expiry.is_authority ? authority : certificate;
    const auto seconds = static_cast<std::uint64_t>(left(expiry).count());
    soonest = std::min(soonest.value_or(seconds), seconds);
  }
  return {
      gauge("lockd_certificate_expiry_seconds", "Until this server's certificate ends",
            certificate.value_or(0)),
      gauge("lockd_authority_expiry_seconds", "Until the first of the authorities ends that it trusts",
            authority.value_or(0)),
  };
}

}  // namespace net
