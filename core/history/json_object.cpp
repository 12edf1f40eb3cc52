#include "core/history/json_object.hpp"

namespace client {

JsonObject& JsonObject::text(std::string_view key, std::string_view value) {
  begin(key);
  quote(value);
  return *this;
}

JsonObject& JsonObject::texts(std::string_view key, const std::vector<std::string>& values) {
  begin(key);
  out_ += '[';
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i > 0) out_ += ", ";
    quote(values[i]);
  }
  out_ += ']';
  return *this;
}

JsonObject& JsonObject::raw(std::string_view key, std::string_view json) {
  begin(key);
  out_ += json;
  return *this;
}

void JsonObject::begin(std::string_view key) {
  if (out_.size() > 1) out_ += ", ";
  quote(key);
  out_ += ": ";
}

// RFC 8259, section 7. What is not ASCII stays as it is: UTF-8.
void JsonObject::quote(std::string& out, std::string_view value) {
  static constexpr char kHex[] = "0123456789abcdef";
  out += '"';
  for (std::size_t i = 0; i < value.size(); ++i) {
    const char c = value[i];
    auto byte = static_cast<unsigned char>(c);
    const auto next = i + 1 < value.size() ? static_cast<unsigned char>(value[i + 1]) : 0;
    // U+0080 to U+009F, which terminals obey.
    const bool is_control = byte == 0xC2 && next >= 0x80 && next < 0xA0;
    if (is_control) byte = next, ++i;
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (c == '\n') {
      out += "\\n";
    } else if (byte < 0x20 || byte == 0x7f || is_control) {
      out += "\\u00";
      out += kHex[byte >> 4];
      out += kHex[byte & 15];
    } else {
      out += c;
    }
  }
  out += '"';
}

}  // namespace client
