#include "core/base/encoding.hpp"

#include <algorithm>
#include <rapidjson/encodedstream.h>
#include <rapidjson/encodings.h>
#include <string_view>

namespace base {
namespace {

// RapidJSON determines the names of the members of these streams. Its own MemoryStream detects nothing in
// fewer than four bytes, and cannot tell a truncated character from the end.
struct EncodedBytes {
  using Ch = char;

  explicit EncodedBytes(std::string_view all) : bytes(all) { bytes.copy(head, sizeof head); }
  const char* Peek4() const { return head; }
  char Take() { return ++taken <= bytes.size() ? bytes[taken - 1] : '\0'; }

  std::string_view bytes;
  char head[4] = {' ', ' ', ' ', ' '};
  std::size_t taken = 0;  // This also counts the reads beyond the end.
};

struct DecodedText {
  using Ch = char;

  void Put(char c) { text.push_back(c); }

  std::string text;
};

}  // namespace

Result<std::string> to_utf8(std::string bytes) {
  EncodedBytes source(bytes);
  // The stream skips the mark, and always reads one code unit ahead.
  rapidjson::AutoUTFInputStream<unsigned, EncodedBytes> input(source);
  const auto type = input.GetType();
  if (type == rapidjson::kUTF8) {
    bytes.erase(0, source.taken - 1);
    return bytes;
  }
  using Transcoder = rapidjson::Transcoder<rapidjson::AutoUTF<unsigned>, rapidjson::UTF8<>>;
  DecodedText output;
  output.text.reserve(bytes.size() / 2);
  bool is_valid = (type == rapidjson::kUTF16LE || type == rapidjson::kUTF16BE) && bytes.size() % 2 == 0;
  while (is_valid && source.taken <= bytes.size())
    is_valid = input.Peek() != 0 && Transcoder::Transcode(input, output);
  if (!is_valid) return Error{"is not valid UTF-8 or UTF-16; save it as UTF-8"};
  return std::move(output.text);
}

void convert_lone_returns(std::string& text) {
  if (text.find('\n') == std::string::npos) std::ranges::replace(text, '\r', '\n');
}

}  // namespace base
