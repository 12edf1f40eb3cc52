// Writes newly issued certificates to their files and reports them.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/cert/directory.hpp"

namespace lockctl {

struct IssuedFiles {
  std::string certificate_path;
  std::string key_path;
  pki::Credentials credentials;
};

// Returns the file name for a host or a client, without characters that are special in a path or to `scp`.
std::string file_stem(const std::string& name);

// Returns a command that copies files to the home directory on `host`, or to the path `as` below it.
std::string copy_line(const std::vector<std::string>& files, const std::string& host,
                      const std::string& as = "");

// Writes all files or none. Unless `force` is set, it refuses to overwrite a file and says what would be
// lost. A certificate that is replaced by one with the same name is revoked in the directory's ca.crt.
base::Status write_issued(const Global& global, const CertDirectory& directory,
                          const pki::CertificateAuthority& ca, const std::vector<IssuedFiles>& issued,
                          bool force);

// Prints one notice per certificate, and a warning if the CA's expiry shortens their lifetime.
void print_notices(const Global& global, const pki::CertificateAuthority& ca,
                   const std::vector<IssuedFiles>& issued, pki::days lifetime);

// Prints one JSON line per certificate, or in text mode `next`, the commands that use them.
void print_issued(const Global& global, const std::vector<IssuedFiles>& issued, const std::string& next);

}  // namespace lockctl
