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

#include "core/base/encoding.hpp"
#include "sim/check/history/history_file.hpp"

namespace check {

namespace {

bool is_gzip(std::string_view bytes) {
  return bytes.starts_with("\x1F\x8B");
}

// Concatenated files are decompressed as one. Returns nullopt if the data is truncated or corrupt.
// Stops when the result exceeds `bytes_max`.
std::optional<std::string> gunzip(std::string_view bytes, std::uint64_t bytes_max) {
  constexpr int kGzipHeader = 16;
  z_stream stream = {};
  int status = inflateInit2(&stream, kGzipHeader + MAX_WBITS);
  std::string plain;
  for (std::array<char, 1 << 16> block; status == Z_OK && plain.size() <= bytes_max;) {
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
  return status == Z_STREAM_END || plain.size() > bytes_max ? std::optional(std::move(plain)) : std::nullopt;
}

}  // namespace

base::Result<std::string> plain_text(std::string bytes) {
  if (is_binary(bytes)) return bytes;
  auto text = base::to_utf8(std::move(bytes));
  if (text) base::convert_lone_returns(text.value());
  return text;
}

base::Result<std::string> read_text(const std::string& path, const std::string& what, SizeLimit limit,
                                    Compression allowed) {
  const base::Error too_large{path + ": exceeds " + std::to_string(limit.bytes >> 20) +
                              " MiB, the limit for " + what + "; " + limit.advice};
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored))
    return base::Error{path + ": is a directory; expected " + what};
  std::ifstream file(path, std::ios::binary);
  if (!file) return base::Error{"cannot read " + path + ": " + std::strerror(errno) + "; expected " + what};
  std::string bytes;
  const auto size = std::filesystem::file_size(path, ignored);
  // Of a pipe it can't be told, and /proc tells 0.
  if (!ignored && size > limit.bytes) return too_large;
  if (!ignored) bytes.reserve(size);
  for (std::array<char, 1 << 16> block; file;) {
    file.read(block.data(), block.size());
    const auto count = static_cast<std::size_t>(file.gcount());
    if (bytes.size() + count > limit.bytes) return too_large;
    bytes.append(block.data(), count);
  }
  if (file.bad()) return base::Error{"cannot read " + path + ": " + std::strerror(errno)};
  if (allowed == Compression::gzip && is_gzip(bytes)) {
    auto plain = gunzip(bytes, limit.bytes);
    if (!plain) return base::Error{path + ": the gzip data is truncated or corrupt; copy the file again"};
    if (plain->size() > limit.bytes) return too_large;
    bytes = *std::move(plain);
  }
  if (bytes.empty()) return base::Error{path + ": is empty; expected " + what};
  auto text = plain_text(std::move(bytes));
  if (!text.ok()) return base::Error{path + ": " + text.error()};
  return text;
}

}  // namespace check
