#include "core/base/bytes.hpp"

#include <new>

namespace base {

Bytes::Bytes(std::string_view content) {
  if (content.empty()) return;
  block_ = ::new (::operator new(sizeof(Block) + content.size())) Block{1, content.size()};
  content.copy(reinterpret_cast<char*>(block_ + 1), content.size());
}

void Bytes::release() noexcept {
  if (block_->references.fetch_sub(1, std::memory_order_acq_rel) == 1) ::operator delete(block_);
}

void Encoder::u32_fixed(std::uint32_t v) {
  for (int shift = 0; shift < 32; shift += 8) u8(static_cast<std::uint8_t>(v >> shift));
}

void Encoder::u64_fixed(std::uint64_t v) {
  for (int shift = 0; shift < 64; shift += 8) u8(static_cast<std::uint8_t>(v >> shift));
}

void Encoder::varint(std::uint64_t v) {
  for (; v >= 0x80; v >>= 7) u8(static_cast<std::uint8_t>(v | 0x80));
  u8(static_cast<std::uint8_t>(v));
}

void Encoder::svarint(std::int64_t v) {
  varint((static_cast<std::uint64_t>(v) << 1) ^ static_cast<std::uint64_t>(v >> 63));
}

void Encoder::text(std::string_view v) {
  varint(v.size());
  if (!v.empty()) out_.append(v);
}

std::string_view Decoder::take(std::size_t n) {
  if (!ok_ || n > in_.size()) {
    ok_ = false;
    in_ = {};
    return {};
  }
  const auto taken = in_.substr(0, n);
  in_.remove_prefix(n);
  return taken;
}

std::uint32_t Decoder::u32_fixed() {
  const auto taken = take(4);
  if (taken.empty()) return 0;
  const auto byte = [&](std::size_t i) { return std::uint32_t{static_cast<std::uint8_t>(taken[i])}; };
  return byte(0) | byte(1) << 8 | byte(2) << 16 | byte(3) << 24;
}

std::uint64_t Decoder::u64_fixed() {
  std::uint64_t v = 0;
  for (int shift = 0; shift < 64; shift += 8) v |= std::uint64_t{u8()} << shift;
  return v;
}

std::uint64_t Decoder::long_varint() {
  std::uint64_t v = 0;
  // Ten bytes hold 64 bits, so the tenth is at most 1.
  for (std::size_t i = 0; ok_ && i < in_.size() && i < 10; ++i) {
    const auto byte = static_cast<std::uint8_t>(in_[i]);
    v |= std::uint64_t{byte & 0x7Fu} << (7 * i);
    if (byte >= 0x80) continue;
    if (i > 0 && (byte == 0 || (i == 9 && byte > 1))) break;
    in_.remove_prefix(i + 1);
    return v;
  }
  fail();
  in_ = {};
  return 0;
}

std::int64_t Decoder::svarint() {
  const auto v = varint();
  return static_cast<std::int64_t>((v >> 1) ^ (~(v & 1) + 1));
}

std::string_view Decoder::text() {
  const auto n = varint();
  return n <= in_.size() ? take(static_cast<std::size_t>(n)) : (fail(), std::string_view());
}

std::uint64_t Decoder::count() {
  const auto n = varint();
  if (n > in_.size()) fail();
  return ok_ ? n : 0;
}

}  // namespace base
