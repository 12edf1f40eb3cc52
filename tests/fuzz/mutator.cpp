#include "tests/fuzz/mutator.hpp"

#include <algorithm>
#include <utility>

#include "core/base/bytes.hpp"

namespace fuzz {
namespace {

constexpr std::size_t kKeptMax = 512;
constexpr std::size_t kKeptBytesMax = 4'096;

// Values at the edges of the number types, as text and as varints, and odd characters.
const Inputs& edge_values() {
  static const Inputs values = split(
      "0 1 -1 -0 255 256 65535 65536 2147483647 2147483648 -2147483648 -2147483649 4294967295 4294967296 "
      "4503599627370496 9007199254740992 9223372036854775807 9223372036854775808 -9223372036854775807 "
      "-9223372036854775808 18446744073709551615 18446744073709551616 0.5 1e308 -1e308 1e-320 1e999 inf -inf "
      "nan 36500d 1ns null true [] {} \"\" \\u0000 \\ud800 %00 %ff % \r\n \xC2\xA0 \xEF\xBB\xBF \xED\xA0\x80 "
      "\xC3 \xC3\xA9 \\n \x7F \x80\x01 \xFF\xFF\xFF\xFF \xFF\xFF\xFF\xFF\x0F "
      "\xFF\xFF\xFF\xFF\xFF\xFF\xFF\xFF\x7F "
      "\xFE\xFF\xFF\xFF\xFF\xFF\xFF\xFF\xFF\x01 \xFF\xFF\xFF\xFF\xFF\xFF\xFF\xFF\xFF\x01",
      ' ');
  return values;
}

bool is_token_byte(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c == '-';
}

}  // namespace

std::string Growth::with_repeats(std::size_t times) const {
  auto input = head;
  if (is_counted) base::Encoder(input).varint(times);
  return input + repeat(slice, times) + tail;
}

std::string Growth::up_to(std::size_t bytes) const {
  constexpr std::size_t kCountBytes = 4;
  const auto fixed = head.size() + tail.size() + (is_counted ? kCountBytes : 0);
  return with_repeats(bytes > fixed ? (bytes - fixed) / slice.size() : 1);
}

Mutator::Mutator(Inputs corpus, base::Random random) : corpus_(std::move(corpus)), random_(random) {
  CHECK(!corpus_.empty());
}

Mutator::Slice Mutator::any_slice(const std::string& input) {
  const auto at = below(input.size() + 1);
  const std::size_t most = std::size_t{2} << below(7);
  return {at, std::min(1 + below(most), input.size() - at)};
}

Mutator::Slice Mutator::any_token(const std::string& input) {
  if (input.empty()) return {};
  auto begin = below(input.size());
  auto end = begin + 1;
  if (!is_token_byte(input[begin])) return {begin, 1};
  while (begin > 0 && is_token_byte(input[begin - 1])) --begin;
  while (end < input.size() && is_token_byte(input[end])) ++end;
  return {begin, end - begin};
}

// Each statement draws at most one random number, because compilers evaluate arguments in different orders.
void Mutator::edit(std::string& input) {
  const auto& other = any_of(corpus_);
  const auto slice = any_slice(input);
  const auto token = any_token(input);
  const auto other_slice = any_slice(other);
  const auto other_token = any_token(other);
  const auto byte = static_cast<char>(below(256));
  const char old = input.empty() ? '\0' : input[token.at];
  switch (below(14)) {
    case 0:
      input.replace(slice.at, 1, 1, byte);
      break;
    case 1:
      input.replace(token.at, 1, 1, static_cast<char>(old ^ (1 << below(8))));
      break;
    case 2:
      // In a binary format this raises a count and supplies the elements.
      input.replace(token.at, 1, 1, static_cast<char>(old + 1));
      input.insert(token.at + 1, below(8), static_cast<char>(byte & 1));
      break;
    case 3:
      input.insert(slice.at, 1, byte);
      break;
    case 4:
      input.erase(slice.at, slice.size);
      break;
    case 5:
      input.resize(slice.at);
      break;
    case 6:
      input.insert(slice.at, repeat(input.substr(slice.at, slice.size), 1 + below(8)));
      break;
    case 7:
      input.insert(slice.at, other, other_slice.at, other_slice.size);
      break;
    case 8:
      input.replace(slice.at, input.npos, other, other_slice.at);
      break;
    case 9:
      input.insert(slice.at, any_of(edge_values()));
      break;
    case 10:
    case 11:
      input.replace(token.at, token.size, any_of(edge_values()));
      break;
    default:
      input.replace(token.at, token.size, other, other_token.at, other_token.size);
  }
}

std::string Mutator::mutated() {
  auto input = any_of(kept_.empty() || below(2) == 0 ? corpus_ : kept_);
  const auto edits = below(2) == 0 ? 1 : 1 + below(4);
  for (std::size_t i = 0; i < edits; ++i) edit(input);
  return input;
}

Growth Mutator::any_growth() {
  const auto& input = any_of(corpus_);
  const auto [at, size] = below(2) == 0 ? any_slice(input) : any_token(input);
  const bool is_counted = at > 0 && input[at - 1] == '\1';
  return {input.substr(0, is_counted ? at - 1 : at),
          size == 0 ? any_of(edge_values()) : input.substr(at, size), input.substr(at + size), is_counted};
}

void Mutator::keep(const std::string& input) {
  if (input.size() > kKeptBytesMax) return;
  if (kept_.size() < kKeptMax) return kept_.push_back(input);
  kept_[below(kKeptMax)] = input;
}

}  // namespace fuzz
