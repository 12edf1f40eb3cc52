#include "net/http/target.hpp"

#include <algorithm>
#include <boost/url/encode.hpp>
#include <boost/url/grammar/ci_string.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/rfc/pchars.hpp>

namespace net::http {

base::Result<Target> parse_target(std::string_view text, std::string_view prefix) {
  namespace urls = boost::urls;
  // With a slash in front, only a bad escape can fail to parse, and the target's own slash may be escaped.
  std::string escaped = "/";
  // Clients such as curl send quotes, brackets and UTF-8 unescaped, which the strict parser would refuse.
  constexpr auto kUnescaped = urls::pchars + urls::grammar::lut_chars("/?");
  for (const char c : text.substr(0, text.find('#'))) {
    c == '%' || kUnescaped(c) ? escaped += c : escaped += urls::encode({&c, 1}, kUnescaped);
  }
  const auto url = urls::parse_origin_form(escaped);
  if (!url) return base::Error{"invalid URL: '%' must be followed by two hexadecimal digits"};
  Target target{url->path().substr(1), {}};
  if (!target.path.starts_with('/')) return base::Error{"invalid URL: the path must begin with '/'"};
  if (target.path == prefix) target.path += '/';
  if (target.path.starts_with(prefix) && target.path[prefix.size()] == '/')
    target.path.erase(0, prefix.size());
  for (const auto& parameter : url->params(urls::encoding_opts(/*space_as_plus=*/true))) {
    if (parameter.key.empty() && !parameter.has_value) continue;
    if (!target.query.emplace(parameter.key, parameter.value).second)
      return base::Error{"duplicate query parameter '" + parameter.key + "'"};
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
