#include "net/dns/endpoint.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <optional>
#include <sys/un.h>

#include "core/base/parse_integer.hpp"

namespace net {

namespace {

constexpr std::size_t kNameBytesMax = 253;  // RFC 1035 §2.3.4, without the length octets

std::optional<std::uint16_t> parse_port(std::string_view text) {
  const auto port = base::parse_integer<std::uint16_t>(text);
  return port == 0 ? std::nullopt : port;
}

// Whatever the case; `words` are in lower case.
bool is_one_of(std::string_view text, std::initializer_list<std::string_view> words) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
  return std::ranges::any_of(
      words, [&](std::string_view word) { return std::ranges::equal(text, word, {}, lower); });
}

bool is_name(std::string_view text) {
  if (text.empty() || text.size() > kNameBytesMax || text.front() == '-' || text.front() == '.') return false;
  return std::ranges::all_of(text, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_';
  });
}

std::optional<std::string> normalised_host(std::string_view text, bool bracketed) {
  boost::system::error_code failed;
  const auto address = boost::asio::ip::make_address(std::string(text), failed);
  if (!failed && address.is_v6() == bracketed) return address.to_string();
  if (!failed || bracketed) return std::nullopt;
  std::string name(text);
  std::ranges::transform(name, name.begin(),
                         [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  // 127.0.0.1.2 or 300.1.1.1 is a mistyped address, not a name.
  const bool numeric = name.find_first_not_of("0123456789.") == std::string::npos;
  if (numeric || !is_name(name)) return std::nullopt;
  return name;
}

// Quotes and every kind of blank as spaces: docker's --env-file keeps quotes, Windows adds carriage returns.
std::string with_plain_blanks(std::string_view text) {
  // No-break space, zero-width space, byte-order mark.
  constexpr std::string_view kUnicodeBlanks[] = {"\u00a0", "\u200b", "\ufeff"};
  std::string plain;
  for (const char c : text) {
    plain += c;
    for (const auto blank : kUnicodeBlanks) {
      if (plain.ends_with(blank)) plain.replace(plain.size() - blank.size(), blank.size(), " ");
    }
  }
  std::ranges::replace_if(
      plain, [](char c) { return std::string_view("\t\n\v\f\r\"'").find(c) != std::string_view::npos; }, ' ');
  return plain;
}

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

// What stands between the brackets of `["a:1", "b:2"]`, a list as JSON and YAML have it. `[::1]` is none: it
// is an address.
std::string_view without_array(std::string_view text) {
  if (!text.starts_with('[') || text.find_first_of(" ,") == std::string_view::npos) return text;
  std::size_t at = 0, depth = 0;
  do {
    if (text[at] == '[') ++depth;
    if (text[at] == ']') --depth;
  } while (depth > 0 && ++at < text.size());
  return at + 1 == text.size() ? text.substr(1, at - 1) : text;
}

base::Error wrong(std::string_view text, const std::string& what) {
  // A URL may have a password before its host.
  const auto at = text.rfind('@');
  const auto shown =
      at == std::string_view::npos ? std::string(text) : "[hidden]" + std::string(text.substr(at));
  return {"'" + shown + "' " + what +
          "; use HOST:PORT, such as 127.0.0.1:7101, [::1]:7101 or lock1.example:7101"};
}

std::string unsupported_scheme(std::string_view scheme) {
  const auto begins = "begins with " + std::string(scheme) + "://";
  if (is_one_of(scheme, {"redis", "rediss"}))
    return begins + ", but the port of --listen is needed, not of --redis";
  if (is_one_of(scheme, {"https", "tls"})) return begins + ", but TLS is turned on with --ca";
  return begins + ", which is not supported";
}

// `::1` is an address, but `::1:7101` could also be `::1` with a port.
bool is_ipv6_without_port(std::string_view text) {
  const auto colon = text.rfind(':');
  return normalised_host(text, true) &&
         !(normalised_host(text.substr(0, colon), true) && parse_port(text.substr(colon + 1)));
}

// A key or password that was put into the wrong variable must not be sent to a name server.
bool may_be_secret(std::string_view host) {
  const auto has = [&](char first, char last) {
    return std::ranges::any_of(host, [&](char c) { return c >= first && c <= last; });
  };
  return host.size() >= 24 && host.find('.') == std::string_view::npos && has('a', 'z') && has('A', 'Z');
}

// `place` is `text` without its scheme.
base::Result<Endpoint> parse_host_and_port(std::string_view text, std::string_view place,
                                           std::optional<std::uint16_t> default_port) {
  if (default_port && is_ipv6_without_port(place))
    return Endpoint{*normalised_host(place, true), *default_port};
  const bool bracketed = place.starts_with('[');
  const auto bracket = place.find(']');
  if (bracketed && bracket == std::string_view::npos) return wrong(text, "has no closing ]");
  const auto host = bracketed ? place.substr(1, bracket - 1) : place.substr(0, place.rfind(':'));
  const auto rest = bracketed ? place.substr(bracket + 1) : place.substr(std::min(place.size(), host.size()));
  if (!bracketed && host.find(':') != std::string_view::npos) {
    const bool is_v6 = host.find_first_not_of("0123456789abcdefABCDEF:.") == std::string_view::npos;
    return wrong(text, is_v6 ? "looks like an IPv6 address, which needs brackets" : "has more than one ':'");
  }
  const bool uses_default = default_port && rest.empty() && !may_be_secret(host);
  if (!uses_default && !rest.starts_with(':')) return wrong(text, "has no port");
  const auto normalised = normalised_host(host, bracketed);
  if (!normalised) return wrong(text, host.empty() ? "has no host" : "has no valid host");
  const auto port = uses_default ? default_port : parse_port(rest.substr(1));
  if (!port) return wrong(text, "has no port from 1 to 65535");
  return Endpoint{*normalised, *port};
}

}  // namespace

base::Result<Endpoint> parse_endpoint(std::string_view given, std::optional<std::uint16_t> default_port) {
  const auto plain = with_plain_blanks(given);
  const auto text = trimmed(plain);
  auto place = text;
  if (const auto scheme = text.find("://"); scheme != std::string_view::npos) {
    if (!is_one_of(text.substr(0, scheme), {"http", "tcp"}))
      return wrong(text, unsupported_scheme(text.substr(0, scheme)));
    place.remove_prefix(scheme + 3);
    if (place.ends_with('/')) place.remove_suffix(1);
  }
  if (place.find(';') != std::string_view::npos) return wrong(text, "has a ';' instead of a comma");
  if (place.find('/') != std::string_view::npos) return wrong(text, "has a path");
  return parse_host_and_port(text, place, default_port);
}

base::Status check_socket_path(std::string_view path) {
  constexpr std::size_t kBytesMax = sizeof(sockaddr_un::sun_path) - 1;
  const auto quoted = "'" + std::string(path) + "' ";
  if (!path.starts_with('/'))
    return base::Error{quoted + "is not an absolute path; a socket path must begin with /"};
  if (path.size() > kBytesMax)
    return base::Error{quoted + "is too long for a socket path; the limit is " + std::to_string(kBytesMax) +
                       " bytes"};
  return base::Done{};
}

base::Result<Endpoint> parse_client_endpoint(std::string_view given) {
  const auto plain = with_plain_blanks(given);
  auto path = trimmed(plain);
  if (!path.starts_with("unix:")) return parse_endpoint(given, kDefaultPort);
  path.remove_prefix(path.starts_with("unix:///") ? 7 : 5);
  if (auto usable = check_socket_path(path); !usable) return usable.failure();
  return Endpoint{std::string(path), 0};
}

namespace {

template <class ParseOne>
base::Result<std::vector<Endpoint>> parse_list(std::string_view given, ParseOne parse_one) {
  const auto plain = with_plain_blanks(given);
  const auto text = trimmed(plain);
  std::vector<Endpoint> endpoints;
  for (auto rest = without_array(text); !trimmed(rest).empty();) {
    const auto comma = std::min(rest.find(','), rest.size());
    auto words = trimmed(rest.substr(0, comma));
    // An unset variable of a script, more likely than a wish. Behind the last comma nothing is missing.
    if (words.empty()) return wrong(text, "has an empty entry before a comma");
    while (!words.empty()) {
      const auto blank = std::min(words.find(' '), words.size());
      auto endpoint = parse_one(words.substr(0, blank));
      if (!endpoint) return endpoint.failure();
      endpoints.push_back(std::move(endpoint).value());
      words = trimmed(words.substr(blank));
    }
    rest.remove_prefix(std::min(comma + 1, rest.size()));
  }
  if (endpoints.empty()) return wrong(text, "names no server");
  return endpoints;
}

}  // namespace

base::Result<std::vector<Endpoint>> parse_endpoints(std::string_view text,
                                                    std::optional<std::uint16_t> default_port) {
  return parse_list(text, [&](std::string_view one) { return parse_endpoint(one, default_port); });
}

base::Result<std::vector<Endpoint>> parse_client_endpoints(std::string_view text) {
  return parse_list(text, parse_client_endpoint);
}

base::Result<std::vector<std::string>> normalize_client_endpoints(std::string_view text) {
  const auto parsed = parse_client_endpoints(text);
  if (!parsed) return parsed.failure();
  std::vector<std::string> endpoints;
  for (const auto& endpoint : parsed.value()) endpoints.push_back(to_string(endpoint));
  return endpoints;
}

std::string to_string(const Endpoint& endpoint) {
  if (endpoint.is_path()) return "unix:" + endpoint.host;
  const bool v6 = endpoint.host.find(':') != std::string::npos;
  return (v6 ? "[" + endpoint.host + "]" : endpoint.host) + ":" + std::to_string(endpoint.port);
}

}  // namespace net
