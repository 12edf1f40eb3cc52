// Formats a certificate as text or JSON.
#pragma once

#include <string>

#include "net/pki/certificate.hpp"

namespace lockctl {

// Returns `authority`, `server`, `client` or `other`.
std::string use_of(const pki::Description& certificate);
// Returns the certificate's account, else its hosts, else its name.
std::string subject_of(const pki::Description& certificate);
// Returns whether it is valid but has less than a third of its lifetime and less than a month left.
bool ends_soon(const pki::Description& certificate, pki::Time now);
// `key_file` is empty if it is unknown.
std::string json_of(const pki::Description& certificate, const std::string& file, const std::string& key_file,
                    pki::Time now);

}  // namespace lockctl
