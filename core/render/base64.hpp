// Base64 (RFC 4648, section 4), in which JSON carries bytes that are not text.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace render {

std::string to_base64(std::string_view bytes);
// Returns nullopt unless the text is padded base64.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace render
