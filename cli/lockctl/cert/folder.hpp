// The folder that holds a CA and the certificates that it has issued.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/verb.hpp"
#include "net/pki/certificate_authority.hpp"

namespace lockctl {

struct CertFolder {
  std::string path;  // empty for the current folder

  void declare(Flags& flags);
  std::string file(const std::string& name) const;
  // Returns ` --dir DIR` for use in a suggested command.
  std::string flag() const;
  std::string ca_certificate() const { return file("ca.crt"); }
  std::string ca_key() const { return file("ca.key"); }
  // Opens the CA with its key, even if it has expired.
  base::Result<pki::CertificateAuthority> open_ca() const;
  // Opens the CA, and fails unless it is valid now.
  base::Result<pki::CertificateAuthority> valid_ca() const;
  // Returns the sorted paths of all certificates except the CA's.
  std::vector<std::string> issued() const;
};

// The flag --days.
struct LifetimeFlag {
  std::optional<std::uint32_t> given;

  void declare(Flags& flags, const char* about);
  // Throws UsageError.
  pki::days read(int otherwise) const;
};
constexpr int kCaDays = 3650;
constexpr int kIssuedDays = 365;

bool file_exists(const std::string& path);

}  // namespace lockctl
