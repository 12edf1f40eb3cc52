#include "sim/check/history/gzip.hpp"

#include <algorithm>
#include <array>

#define ZLIB_CONST
#include <zlib.h>

namespace check {

bool is_gzip(std::string_view bytes) {
  return bytes.starts_with("\x1F\x8B");
}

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

}  // namespace check
