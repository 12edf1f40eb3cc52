#include "cli/lockctl/cert/server_host.hpp"

#include <algorithm>

#include "net/pki/names.hpp"

namespace lockctl {
namespace {

constexpr std::size_t kLabelBytesMax = 63;  // RFC 1035 §2.3.4

base::Error no_host(std::string_view text, const std::string& why) {
  return {"'" + std::string(text) + "' " + why +
          ": give a host as the others know it, such as lock1.example or 10.0.0.1"};
}

bool is_label(std::string_view label) {
  return !label.empty() && label.size() <= kLabelBytesMax && label.front() != '-' && label.back() != '-';
}

bool has_labels_only(std::string_view name) {
  for (;;) {
    const auto dot = std::min(name.find('.'), name.size());
    if (!is_label(name.substr(0, dot))) return false;
    if (dot == name.size()) return true;
    name.remove_prefix(dot + 1);
  }
}

// Also accepts hosts without a port, such as `10.0.0.1`, `[::1]` and `::1`.
base::Result<net::Endpoint> parse_place(const std::string& text) {
  if (auto endpoint = net::parse_endpoint(text)) return endpoint;
  for (const auto& completed : {text + ":1", "[" + text + "]:1"}) {
    if (const auto endpoint = net::parse_endpoint(completed)) return net::Endpoint{endpoint->host, 0};
  }
  return base::Error{"no host"};
}

}  // namespace

base::Result<net::Endpoint> parse_server_host(std::string_view text) {
  if (std::ranges::any_of(text, [](char c) { return static_cast<unsigned char>(c) >= 0x80; })) {
    return no_host(text,
                   "has letters beyond ASCII, which a certificate has in the form that DNS knows, xn--…");
  }
  const bool wildcard = text.starts_with("*.");
  auto place = parse_place(std::string(wildcard ? text.substr(2) : text));
  if (!place) return no_host(text, "is no host");
  auto& host = place->host;
  if (host == "0.0.0.0" || host == "::")
    return no_host(text, "is every address of a machine, and none that others call");
  if (pki::is_address(host)) return wildcard ? no_host(text, "has a wildcard before an address") : place;
  if (host.ends_with('.')) host.pop_back();
  if (!has_labels_only(host)) return no_host(text, "is no name that DNS can have");
  if (!wildcard) return place;
  if (host.find('.') == std::string::npos)
    return no_host(text, "would be every name below " + host + ", which no client accepts");
  host = "*." + host;
  return place;
}

}  // namespace lockctl
