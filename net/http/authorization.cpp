#include "net/http/authorization.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <optional>

#include "core/render/base64.hpp"

namespace net::http {

namespace {

bool equals_ignoring_case(std::string_view a, std::string_view b) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
  return std::ranges::equal(a, b, {}, lower, lower);
}

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

// Removes the port, and the brackets of an IPv6 address.
std::string_view host_of(std::string_view authority) {
  if (authority.starts_with('['))
    return authority.substr(1, std::min(authority.find(']'), authority.size()) - 1);
  return authority.substr(0, authority.rfind(':'));
}

// Another site cannot make an address or localhost resolve to a server of its choice.
bool is_own_host(std::string_view host, const Site& site) {
  for (const std::string_view own : {std::string_view("localhost"), std::string_view(site.listen_host),
                                     std::string_view(site.public_url.host)}) {
    if (equals_ignoring_case(host, own)) return true;
  }
  boost::system::error_code is_name;
  boost::asio::ip::make_address(std::string(host), is_name);
  return !is_name;
}

// A same-origin GET has no Origin, and no Sec-Fetch headers over plaintext. A page cannot remove
// Accept-Language or Connection from it. Node's fetch() sends both too, but adds Sec-Fetch-Mode.
bool is_from_a_browser(const ::http::Request& request) {
  return !request.header("origin").empty() ||
         (request.headers.contains("accept-language") && !request.headers.contains("sec-fetch-mode") &&
          equals_ignoring_case(request.header("connection"), "keep-alive"));
}

}  // namespace

base::Result<std::string> access_key_of(std::string_view authorization) {
  if (authorization.empty()) return std::string();
  const auto space = std::min(authorization.find(' '), authorization.size());
  const auto scheme = authorization.substr(0, space);
  const auto rest = trimmed(authorization.substr(space));
  if (equals_ignoring_case(scheme, "bearer") && !rest.empty()) return std::string(rest);
  if (equals_ignoring_case(scheme, "basic")) {
    const auto pair = render::from_base64(rest);
    const auto colon = pair ? pair->find(':') : std::string::npos;
    if (colon != std::string::npos && colon + 1 < pair->size()) return pair->substr(colon + 1);
  }
  return base::Error{"invalid Authorization header; send the access key as 'Authorization: Bearer KEY'"};
}

base::Status check_origin(const ::http::Request& request, bool is_tls, const Site& site) {
  constexpr const char* kAdvice = "; if this is the server's own URL, set lockd --http-public-url";
  const std::string_view origin = request.header("origin");
  const auto& host = request.header("host");
  const auto& fetch_site = request.header("sec-fetch-site");
  if (!origin.empty()) {
    // A proxy may have replaced the host.
    if (equals_ignoring_case(origin, site.public_url.origin)) return base::Done{};
    const auto scheme = origin.find("://");
    if (scheme == std::string_view::npos || !equals_ignoring_case(origin.substr(scheme + 3), host))
      return base::Error{"cross-origin request from " + std::string(origin) + " is not allowed" + kAdvice};
  }
  // An image or a script is requested without Origin. A link that the user follows is allowed.
  if ((fetch_site == "cross-site" || fetch_site == "same-site") &&
      request.header("sec-fetch-dest") != "document")
    return base::Error{"cross-origin request is not allowed"};
  // Browsers send Sec-Fetch-Site only to localhost and over TLS, where a certificate has proved the name.
  const bool is_name_proved = is_tls || !fetch_site.empty();
  if (!is_name_proved && is_from_a_browser(request) && !is_own_host(host_of(host), site))
    return base::Error{"browsers may not use the host name " + host + " without TLS" + kAdvice};
  return base::Done{};
}

}  // namespace net::http
