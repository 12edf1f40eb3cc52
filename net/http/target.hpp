// The request target: the path and the query in a request's first line.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.hpp"
#include "core/http/message.hpp"

namespace net::http {

using ::http::Target;

// Decodes escapes (RFC 3986 §2.1), and `+` as a space in the query. Fails on a bad escape, a path that does
// not begin with a slash, or a repeated parameter. Removes `prefix` from a path that begins with it.
base::Result<Target> parse_target(std::string_view text, std::string_view prefix = {});

struct AbsoluteTarget {
  std::string authority;
  std::string path_and_query;  // begins with a slash
};
// Returns nullopt unless the target begins with http:// or https://.
std::optional<AbsoluteTarget> split_absolute_target(std::string_view text);

// Returns true for HOST, HOST:PORT and an empty text (RFC 9110 §7.2).
bool is_valid_host(std::string_view text);

}  // namespace net::http
