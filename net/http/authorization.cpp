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

bool is_name_of_loopback(std::string_view host) {
  if (equals_ignoring_case(host, "localhost")) return true;
  boost::system::error_code is_name;
  const auto address = boost::asio::ip::make_address(std::string(host), is_name);
  return !is_name && address.is_loopback();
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

base::Status check_origin(std::string_view origin, std::string_view host, bool is_loopback) {
  if (!origin.empty()) {
    const auto scheme = origin.find("://");
    const auto origin_host = scheme == std::string_view::npos ? origin : origin.substr(scheme + 3);
    if (!equals_ignoring_case(origin_host, host))
      return base::Error{"cross-origin request from " + std::string(origin) + " is not allowed"};
  }
  if (is_loopback && !host.empty() && !is_name_of_loopback(host_of(host)))
    return base::Error{"host " + std::string(host) +
                       " is not allowed on a loopback port; use 127.0.0.1 or localhost"};
  return base::Done{};
}

}  // namespace net::http
