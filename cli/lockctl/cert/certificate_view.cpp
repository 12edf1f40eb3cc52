#include "cli/lockctl/cert/certificate_view.hpp"

#include "cli/common/join.hpp"
#include "cli/lockctl/output/json.hpp"

namespace lockctl {
std::string use_of(const pki::Description& certificate) {
  return certificate.is_authority  ? "authority"
         : certificate.is_server   ? "server"
         : certificate.for_clients ? "client"
                                   : "other";
}

std::string subject_of(const pki::Description& certificate) {
  if (!certificate.account.empty()) return certificate.account;
  return certificate.hosts.empty() ? certificate.name : cli::join(certificate.hosts, ", ");
}

bool ends_soon(const pki::Description& certificate, pki::Time now) {
  const auto [from, until] = certificate.period;
  const auto left = until - now;
  return left > left.zero() && left < pki::days(30) && left < (until - from) / 3;
}

std::string json_of(const pki::Description& certificate, const std::string& file, const std::string& key_file,
                    pki::Time now) {
  const std::chrono::milliseconds left = certificate.period.not_after - now;
  std::map<std::string, Field> fields = {{"file", file},
                                         {"use", use_of(certificate)},
                                         {"name", certificate.name},
                                         {"issuer", certificate.issuer},
                                         {"not_before", pki::timestamp_of(certificate.period.not_before)},
                                         {"not_after", pki::timestamp_of(certificate.period.not_after)},
                                         {"left_ms", std::int64_t{left.count()}},
                                         {"serial", certificate.serial},
                                         {"sha256", certificate.sha256}};
  if (!key_file.empty()) fields["key"] = key_file;
  return json_object(fields, certificate.hosts, {});
}

}  // namespace lockctl
