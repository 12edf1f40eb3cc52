// The request target: the path and the query in a request's first line.
#pragma once

#include <string_view>

#include "core/base/result.hpp"
#include "core/http/message.hpp"

namespace net::http {

using ::http::Target;

// Decodes escapes (RFC 3986 §2.1), and `+` as a space in the query. Fails on a bad escape, a path that does
// not begin with a slash, or a repeated parameter.
base::Result<Target> parse_target(std::string_view text);

}  // namespace net::http
