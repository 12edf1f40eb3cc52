#include "net/pki/names.hpp"

#include <openssl/asn1.h>
#include <openssl/x509v3.h>

namespace pki {

bool is_address(const std::string& host) {
  ASN1_OCTET_STRING* address = a2i_IPADDRESS(host.c_str());
  ASN1_OCTET_STRING_free(address);
  return address != nullptr;
}

std::string without_zone(const std::string& host) {
  return host.substr(0, host.find('%'));
}

std::string bare_host(const std::string& host) {
  auto bare = without_zone(host);
  if (bare.ends_with('.')) bare.pop_back();
  return bare;
}

base::Status check_client_name(std::string_view name) {
  const auto invalid = [&](const std::string& why) {
    return base::Error{"invalid client name '" + std::string(name) + "': " + why};
  };
  if (name.empty()) return invalid("it is empty; use a name such as ci or alice");
  if (name.size() > kCommonNameMax) {
    return invalid("it has " + std::to_string(name.size()) + " bytes; a common name (CN) can have at most " +
                   std::to_string(kCommonNameMax));
  }
  if (name.find(':') != std::string_view::npos)
    return invalid("':' is reserved for the local users of a server, such as unix:alice");
  if (name.front() == '@' || name.front() == '*' || name == "everybody")
    return invalid("'everybody' and names that start with '@' or '*' are reserved in access rules");
  if (name.front() == ' ' || name.back() == ' ') return invalid("it starts or ends with a space");
  for (auto rest = name; !rest.empty();) {
    unsigned long character = 0;
    const auto length = UTF8_getc(reinterpret_cast<const unsigned char*>(rest.data()),
                                  static_cast<int>(rest.size()), &character);
    if (length <= 0) return invalid("it is not valid UTF-8");
    if (character < 0x20 || (character >= 0x7F && character < 0xA0))
      return invalid("it contains a control character");
    rest.remove_prefix(static_cast<std::size_t>(length));
  }
  return base::Done{};
}

}  // namespace pki
