#include "net/http/target.hpp"

#include <algorithm>
#include <boost/url/grammar/ci_string.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/rfc/pchars.hpp>

namespace net::http {

namespace {

// Removes and returns the text before the first `separator`, and removes that too.
std::string_view take_until(std::string_view& rest, char separator) {
  const auto taken = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(taken.size() + 1, rest.size()));
  return taken;
}

// Requires valid escapes.
std::string decoded(std::string_view text, bool is_plus_a_space) {
  return boost::urls::pct_string_view(text).decode(boost::urls::encoding_opts(is_plus_a_space));
}

}  // namespace

// Only the escapes are checked, because clients such as curl send quotes, brackets and UTF-8 unescaped.
base::Result<Target> parse_target(std::string_view text, std::string_view prefix) {
  auto rest = take_until(text, '#');
  if (!boost::urls::make_pct_string_view(rest))
    return base::Error{"invalid URL: '%' must be followed by two hexadecimal digits"};
  Target target{decoded(take_until(rest, '?'), false), {}};
  if (!target.path.starts_with('/')) return base::Error{"invalid URL: the path must begin with '/'"};
  if (target.path == prefix) target.path += '/';
  if (target.path.starts_with(prefix) && target.path[prefix.size()] == '/')
    target.path.erase(0, prefix.size());
  while (!rest.empty()) {
    auto parameter = take_until(rest, '&');
    if (parameter.empty()) continue;
    const auto name = decoded(take_until(parameter, '='), true);
    if (!target.query.emplace(name, decoded(parameter, true)).second)
      return base::Error{"duplicate query parameter '" + name + "'"};
  }
  return target;
}

std::optional<AbsoluteTarget> split_absolute_target(std::string_view text) {
  for (const std::string_view scheme : {"http://", "https://"}) {
    if (!boost::urls::grammar::ci_is_equal(text.substr(0, scheme.size()), scheme)) continue;
    text.remove_prefix(scheme.size());
    const auto end = std::min(text.find_first_of("/?#"), text.size());
    const std::string rest(text.substr(end));
    return AbsoluteTarget{std::string(text.substr(0, end)), rest.starts_with('/') ? rest : "/" + rest};
  }
  return std::nullopt;
}

// The parts are not checked, because clients send forms beyond the grammar, such as a zone in an address.
bool is_valid_host(std::string_view text) {
  constexpr auto kAllowed = boost::urls::pchars + boost::urls::grammar::lut_chars("[]%") - '@';
  return std::ranges::all_of(text, kAllowed);
}

}  // namespace net::http
