// Bytes as JSON carries them where they are no text (RFC 4648, section 4).
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace net {

std::string to_base64(std::string_view bytes);
// Nothing: it is no base64, with its padding.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace net
