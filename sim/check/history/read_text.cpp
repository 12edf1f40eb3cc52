#include "sim/check/history/read_text.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#define ZLIB_CONST
#include <zlib.h>

#include "sim/check/history/history_file.hpp"

namespace check {

namespace {

bool is_gzip(std::string_view bytes) {
  return bytes.starts_with("\x1F\x8B");
}

// Concatenated files are decompressed as one. Returns nullopt if the data is truncated or corrupt.
std::optional<std::string> gunzip(std::string_view bytes) {
  constexpr int kGzipHeader = 16;
  z_stream stream = {};
  int status = inflateInit2(&stream, kGzipHeader + MAX_WBITS);
  std::string plain;
  for (std::array<char, 1 << 16> block; status == Z_OK;) {
    const auto offered = static_cast<uInt>(std::min(bytes.size(), block.size()));
    stream.next_in = reinterpret_cast<const Bytef*>(bytes.data());
    stream.avail_in = offered;
    stream.next_out = reinterpret_cast<Bytef*>(block.data());
    stream.avail_out = block.size();
    status = inflate(&stream, Z_NO_FLUSH);
    bytes.remove_prefix(offered - stream.avail_in);
    plain.append(block.data(), block.size() - stream.avail_out);
    if (status == Z_STREAM_END && !bytes.empty()) status = inflateReset(&stream);
  }
  inflateEnd(&stream);
  return status == Z_STREAM_END ? std::optional(std::move(plain)) : std::nullopt;
}

// Nothing: a character is broken.
std::optional<std::string> from_utf16(std::string_view bytes, bool little) {
  if (bytes.size() % 2 != 0) return std::nullopt;
  const auto unit = [&](std::size_t at) {
    const auto low = static_cast<unsigned char>(bytes[at + (little ? 0 : 1)]);
    const auto high = static_cast<unsigned char>(bytes[at + (little ? 1 : 0)]);
    return static_cast<char32_t>(high << 8 | low);
  };
  std::string text;
  text.reserve(bytes.size() / 2);
  for (std::size_t at = 0; at < bytes.size(); at += 2) {
    auto c = unit(at);
    if (c >= 0xD800 && c < 0xE000) {
      const auto next = at + 2 < bytes.size() ? unit(at + 2) : 0;
      if (c >= 0xDC00 || next < 0xDC00 || next >= 0xE000) return std::nullopt;
      c = 0x10000 + ((c - 0xD800) << 10) + (next - 0xDC00);
      at += 2;
    }
    append_utf8(text, c);
  }
  return text;
}

// Where a file begins with an ASCII character, as all of ours do, UTF-16 shows without a mark, too.
std::optional<bool> is_little_utf16(std::string_view bytes) {
  if (bytes.starts_with("\xFF\xFE")) return true;
  if (bytes.starts_with("\xFE\xFF")) return false;
  if (bytes.size() < 2 || (bytes[0] == '\0') == (bytes[1] == '\0')) return std::nullopt;
  return bytes[1] == '\0';
}

}  // namespace

void append_utf8(std::string& text, char32_t c) {
  const auto add = [&](char32_t bits) { text.push_back(static_cast<char>(bits)); };
  if (c < 0x80) return add(c);
  if (c < 0x800) return add(0xC0 | c >> 6), add(0x80 | (c & 0x3F));
  if (c < 0x10000) {
    add(0xE0 | c >> 12);
  } else {
    add(0xF0 | c >> 18);
    add(0x80 | (c >> 12 & 0x3F));
  }
  add(0x80 | (c >> 6 & 0x3F));
  add(0x80 | (c & 0x3F));
}

base::Result<std::string> plain_text(std::string bytes) {
  constexpr std::string_view kMark = "\xEF\xBB\xBF";
  if (is_binary(bytes)) return bytes;
  if (const auto little = is_little_utf16(bytes)) {
    const auto text = from_utf16(bytes, *little);
    if (!text || text->find('\0') != std::string::npos)
      return base::Error{"is not valid UTF-8 or UTF-16; save it as UTF-8"};
    bytes = *text;
  }
  if (bytes.starts_with(kMark)) bytes.erase(0, kMark.size());
  // As old Macs and some tools end lines.
  if (bytes.find('\n') == std::string::npos) std::ranges::replace(bytes, '\r', '\n');
  return bytes;
}

base::Result<std::string> read_text(const std::string& path, const std::string& what, Compression allowed) {
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored))
    return base::Error{path + ": is a directory; expected " + what};
  std::ifstream file(path, std::ios::binary);
  if (!file) return base::Error{"cannot read " + path + ": " + std::strerror(errno) + "; expected " + what};
  std::string bytes;
  const auto size = std::filesystem::file_size(path, ignored);
  // Of a pipe it can't be told, and /proc tells 0.
  if (!ignored) bytes.reserve(size);
  for (std::array<char, 1 << 16> block; file;) {
    file.read(block.data(), block.size());
    bytes.append(block.data(), static_cast<std::size_t>(file.gcount()));
  }
  if (file.bad()) return base::Error{"cannot read " + path + ": " + std::strerror(errno)};
  if (allowed == Compression::gzip && is_gzip(bytes)) {
    auto plain = gunzip(bytes);
    if (!plain) return base::Error{path + ": the gzip data is truncated or corrupt; copy the file again"};
    bytes = *std::move(plain);
  }
  if (bytes.empty()) return base::Error{path + ": is empty; expected " + what};
  auto text = plain_text(std::move(bytes));
  if (!text.ok()) return base::Error{path + ": " + text.error()};
  return text;
}

}  // namespace check
