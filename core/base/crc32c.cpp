#include <array>
#include <cstddef>
#include <cstring>
#include <utility>

#include "core/base/bytes.hpp"

namespace base {

namespace {

// Sixteen bytes at a time (Kounavis and Berry 2005), where Boost's takes one: table k tells what a byte does that
// k others follow.
constexpr std::size_t kStride = 16;
using Tables = std::array<std::array<std::uint32_t, 256>, kStride>;

constexpr Tables make_tables() {
  constexpr std::uint32_t kPolynomial = 0x82F63B78;  // 0x1EDC6F41, its lowest bit first
  Tables tables{};
  for (std::uint32_t byte = 0; byte < 256; ++byte) {
    auto sum = byte;
    for (int bit = 0; bit < 8; ++bit) sum = (sum >> 1) ^ (sum & 1 ? kPolynomial : 0);
    tables[0][byte] = sum;
  }
  for (std::size_t k = 1; k < kStride; ++k) {
    for (std::size_t byte = 0; byte < 256; ++byte) {
      const auto before = tables[k - 1][byte];
      tables[k][byte] = (before >> 8) ^ tables[0][before & 0xFF];
    }
  }
  return tables;
}
constexpr Tables kTables = make_tables();

#ifdef __x86_64__
// The instruction also keeps the 16 KiB of tables out of the processor's cache.
[[gnu::target("sse4.2")]] std::uint32_t crc32c_by_instruction(std::string_view bytes) {
  std::uint64_t wide = 0xFFFFFFFF;
  for (std::uint64_t word = 0; bytes.size() >= sizeof word; bytes.remove_prefix(sizeof word)) {
    std::memcpy(&word, bytes.data(), sizeof word);
    wide = __builtin_ia32_crc32di(wide, word);
  }
  auto sum = static_cast<std::uint32_t>(wide);
  for (const char byte : bytes) sum = __builtin_ia32_crc32qi(sum, static_cast<std::uint8_t>(byte));
  return ~sum;
}
#endif

}  // namespace

std::uint32_t crc32c(std::string_view bytes) {
#ifdef __x86_64__
  if (__builtin_cpu_supports("sse4.2")) return crc32c_by_instruction(bytes);
#endif
  std::uint32_t sum = 0xFFFFFFFF;
  const auto part = [&](std::size_t i) {
    const auto of_sum = i < 4 ? sum >> (8 * i) : 0;
    return kTables[kStride - 1 - i][(of_sum ^ static_cast<std::uint8_t>(bytes[i])) & 0xFF];
  };
  const auto sum_of = [&]<std::size_t... i>(std::index_sequence<i...>) {
    return (part(i) ^ ...);
  };
  for (; bytes.size() >= kStride; bytes.remove_prefix(kStride))
    sum = sum_of(std::make_index_sequence<kStride>());
  for (const char byte : bytes) sum = (sum >> 8) ^ kTables[0][(sum ^ static_cast<std::uint8_t>(byte)) & 0xFF];
  return ~sum;
}

}  // namespace base
