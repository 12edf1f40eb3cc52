// The folder in which an authority and what it has issued lie.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/verb.hpp"
#include "net/pki/certificate_authority.hpp"

namespace lockctl {

struct CertFolder {
  std::string path;  // empty: the present one

  void declare(Flags& flags);
  std::string file(const std::string& name) const;
  // ` --dir DIR`, for a command to copy.
  std::string flag() const;
  std::string authority_certificate() const { return file("ca.crt"); }
  std::string authority_key() const { return file("ca.key"); }
  // With its key, whether or not it is over.
  base::Result<pki::Authority> open_authority() const;
  // Whose certificates are trusted today.
  base::Result<pki::Authority> valid_authority() const;
  // Every certificate but its own, in order.
  std::vector<std::string> issued() const;
};

// --days
struct LifetimeFlag {
  std::optional<std::uint32_t> given;

  void declare(Flags& flags, const char* about);
  // Throws UsageError.
  pki::days read(int otherwise) const;
};
constexpr int kAuthorityDays = 3650;
constexpr int kIssuedDays = 365;

bool file_exists(const std::string& path);

}  // namespace lockctl
