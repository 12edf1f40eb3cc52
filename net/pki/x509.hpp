// Accessors for a certificate that OpenSSL has parsed, used by net/pki and by connections.
#pragma once

#include <memory>
#include <openssl/types.h>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "net/pki/period.hpp"

namespace pki {

// Returns UTF-8.
std::string text_of(const ASN1_STRING* string);
// The common name if a single one stands for the subject, else the whole distinguished name.
std::string shown_name(const X509_NAME* name);
// The DNS names and IP addresses among the subject alternative names.
std::vector<std::string> hosts_of(const X509& certificate);
// Returns lower-case digits.
std::string hex_of(const unsigned char* bytes, std::size_t size);

Period period_of(const X509& certificate);

// Whether both are certificates of one holder, as an original and its renewal are.
bool have_same_name_and_key(const X509& a, const X509& b);
// Returns the one of `cas` that has signed `certificate`, or nullptr. It checks signatures only if several
// fit.
X509* find_issuer(X509& certificate, const std::vector<std::shared_ptr<X509>>& cas);

// The account that the certificate names: its common name, or the whole subject if no single common name
// stands for it. Without a common name it is the first DNS name, e-mail address or URI, else the first IP
// address. Fails if there is no name, or if it is unprintable, too long or reserved for local users.
base::Result<std::string> name_of(const X509& certificate);

// Return whether the extended key usage allows servers, or clients (RFC 5280 §4.2.1.12). A certificate
// without that extension is valid for clients only, so that a CA's omission does not create a server.
bool is_for_servers(const X509& certificate);
bool is_for_clients(const X509& certificate);
// Makes is_for_servers() false for this object, whose chain or key usage does not allow servers.
void deny_servers(X509& certificate);

// Whether it is for servers and names no client account. Many CAs put both usages into every certificate, so
// one with both counts only if its name is one of its own hosts.
bool is_server_certificate(const X509& certificate);

// `host` is a DNS name or an IP address. The common name is ignored (RFC 9525 §2), and so are case and a
// trailing dot.
bool is_valid_for(const X509& certificate, const std::string& host);
// Makes a verification with these parameters require the same.
void expect_host(X509_VERIFY_PARAM& parameters, const std::string& host);

}  // namespace pki
