#include "net/http/public_url.hpp"

#include <boost/asio/ip/address.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/url.hpp>
#include <optional>

#include "core/base/parse_integer.hpp"
#include "net/http/routes.hpp"

namespace net::http {

namespace {

std::string_view first_segment(std::string_view path) {
  return path.substr(0, path.find('/', 1));
}

// A proxy may or may not remove the prefix, so a path must show whether it still has one.
bool collides_with_a_route(std::string_view prefix) {
  for (const auto& routes : all_routes()) {
    for (const auto& route : routes) {
      if (first_segment(route.path) == first_segment(prefix)) return true;
    }
  }
  return false;
}

// Returns nullopt for a host name.
std::optional<boost::asio::ip::address> ip_address_of(const std::string& host) {
  boost::system::error_code is_name;
  const auto address = boost::asio::ip::make_address(host == "localhost" ? "127.0.0.1" : host, is_name);
  return is_name ? std::nullopt : std::optional(address);
}

}  // namespace

base::Result<PublicUrl> parse_public_url(std::string_view text) {
  namespace urls = boost::urls;
  const auto invalid = [&](const std::string& why) {
    return base::Error{"invalid URL '" + std::string(text) + "': " + why};
  };
  const auto parsed = urls::parse_uri(text);
  const bool is_tls = parsed && parsed->scheme_id() == urls::scheme::https;
  if (!parsed || (!is_tls && parsed->scheme_id() != urls::scheme::http) || parsed->encoded_host().empty() ||
      (parsed->has_port() &&
       base::parse_integer<std::uint16_t>(std::string(parsed->port())).value_or(0) == 0))
    return invalid("expected http[s]://HOST[:PORT][/PREFIX], such as https://ops.example/lockd");
  // The text is not quoted, because it may contain a password.
  if (parsed->has_userinfo() || parsed->has_query() || parsed->has_fragment())
    return base::Error{"the URL must not have a user name, a query or a fragment"};
  urls::url url(*parsed);
  url.normalize();
  PublicUrl result{.origin = (is_tls ? "https://" : "http://") + url.host(),
                   .host = url.host_address(),
                   .prefix = url.path()};
  if (url.has_port() && url.port_number() != (is_tls ? 443 : 80))
    result.origin += ":" + std::to_string(url.port_number());
  while (result.prefix.ends_with('/')) result.prefix.pop_back();
  if (collides_with_a_route(result.prefix))
    return invalid("the API itself uses the path " + std::string(first_segment(result.prefix)) +
                   "; choose another prefix");
  return result;
}

std::string console_url(const PublicUrl& public_url, Endpoint listen, const std::string& member_host,
                        bool is_tls) {
  if (!public_url.origin.empty()) return public_url.origin + public_url.prefix;
  const auto bound = ip_address_of(listen.host), member = ip_address_of(member_host);
  if (bound && bound->is_loopback() && !(member && member->is_loopback())) return {};
  if (bound && bound->is_unspecified()) {
    // check_origin() refuses a browser that uses a host name without TLS.
    if (!member && !is_tls) return {};
    listen.host = member_host;
  }
  return (is_tls ? "https://" : "http://") + to_string(listen);
}

}  // namespace net::http
