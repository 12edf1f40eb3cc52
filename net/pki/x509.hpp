// What a certificate says that OpenSSL has read: to the sources of this folder, and to connections.
#pragma once

#include <openssl/types.h>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "net/pki/period.hpp"

namespace pki {

// In UTF-8.
std::string text_of(const ASN1_STRING* string);
// The common name if a single one stands for the subject, else the whole distinguished name.
std::string shown_name(const X509_NAME* name);
// The DNS names and IP addresses among the subject alternative names.
std::vector<std::string> hosts_of(const X509& certificate);
// In lower case.
std::string hex_of(const unsigned char* bytes, std::size_t size);

Period period_of(const X509& certificate);

// The account that the certificate names: its common name, or the whole subject if no single common name
// stands for it. Without a common name it is the first DNS name, e-mail address or URI, else the first IP
// address. Fails if there is no name, or if it is unprintable, too long or reserved for local users.
base::Result<std::string> name_of(const X509& certificate);

// Whether it says itself that it is for servers, or for clients (RFC 5280 §4.2.1.12). One without such a word
// passes for a client's alone, so that nobody becomes a server by an authority's omission.
bool is_for_servers(const X509& certificate);
bool is_for_clients(const X509& certificate);

// Whether it is for servers and names no client account. Many CAs put both usages into every certificate, so
// one with both counts only if its name is one of its own hosts.
bool is_server_certificate(const X509& certificate);

// `host`: a name or an address. A common name doesn't count (RFC 9525 §2).
bool is_valid_for(const X509& certificate, const std::string& host);

}  // namespace pki
