// The request target: the path and the query in a request's first line.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "core/base/result.hpp"

namespace net::http {

struct Target {
  std::string path;                          // decoded; begins with '/'
  std::map<std::string, std::string> query;  // decoded; a name alone has an empty value
  bool operator==(const Target&) const = default;
};

// Decodes escapes (RFC 3986 §2.1), and `+` as a space in the query. Fails on a bad escape, a path that does
// not begin with a slash, or a repeated parameter.
base::Result<Target> parse_target(std::string_view text);

}  // namespace net::http
