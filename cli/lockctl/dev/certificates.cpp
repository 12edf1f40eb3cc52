#include "cli/lockctl/dev/certificates.hpp"

#include <filesystem>

#include "cli/lockctl/cert/directory.hpp"

namespace lockctl {

base::Status create_dev_certificates(const DevCluster& cluster) {
  const auto directory = cluster.tls_file("");
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) return base::Error{"cannot create directory " + directory + ": " + error.message()};
  const pki::days lifetime(kCaDays);
  const auto now = pki::wall_now();
  const auto ca = pki::make_ca(now, lifetime);
  const auto authority = pki::CertificateAuthority::open({"ca.crt", ca.certificate}, {"ca.key", ca.key}, now);
  if (!authority) return authority.failure();
  std::vector<NewFile> files;
  const auto add = [&](const std::string& name, const pki::Credentials& credentials) {
    files.push_back({cluster.tls_file(name + ".key"), credentials.key, Access::owner});
    files.push_back({cluster.tls_file(name + ".crt"), credentials.certificate});
  };
  add("ca", ca);
  add("server", authority->issue_server({"127.0.0.1", "localhost"}, lifetime));
  add("client", authority->issue_client("dev", lifetime));
  return write_files(files, true);
}

}  // namespace lockctl
