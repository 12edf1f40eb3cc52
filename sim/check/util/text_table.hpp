// Assigns consecutive numbers to strings in order of first appearance. The strings must outlive the table.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <utility>

#include "sim/check/util/large_array.hpp"

namespace check {

class TextTable {
 public:
  static constexpr std::uint32_t none = ~std::uint32_t{0};

  TextTable() = default;
  // Reserves capacity for `count` strings.
  explicit TextTable(std::size_t count) : slots_(std::bit_ceil(2 * count + 2)) { entries_.reserve(count); }

  // Returns the string's number and whether it is new.
  std::pair<std::uint32_t, bool> add(std::string_view text) {
    if ((entries_.size() + 1) * 2 > slots_.size()) grow();
    const Entry entry(text);
    const auto code = entry.hash();
    auto& slot = slots_[find_slot(entry, code)];
    if (slot.number != none) return {slot.number, false};
    slot = {size(), static_cast<std::uint32_t>(code)};
    entries_.push_back(entry);
    return {slot.number, true};
  }
  std::uint32_t find(std::string_view text) const {
    if (slots_.empty()) return none;
    const Entry entry(text);
    return slots_[find_slot(entry, entry.hash())].number;
  }
  // `likely` is a guess of the number, which is tried first.
  std::uint32_t find(std::string_view text, std::uint32_t likely) const {
    return likely < size() && entries_[likely] == Entry(text) ? likely : find(text);
  }
  std::string_view text(std::uint32_t number) const { return entries_[number].text; }
  std::uint32_t size() const { return static_cast<std::uint32_t>(entries_.size()); }

 private:
  // Caches the first and last characters. They cover a short string completely, which avoids a cache miss.
  struct Entry {
    std::string_view text;
    std::uint64_t first;
    std::uint64_t last;

    explicit Entry(std::string_view its_text)
        : text(its_text),
          first(first_word(text)),
          last(text.size() > 8 ? load<std::uint64_t>(text.data() + text.size() - 8) : 0) {}

    std::uint64_t hash() const {
      std::uint64_t value = 0x9E3779B97F4A7C15u ^ text.size();
      const auto mix = [&](std::uint64_t word) {
        value = (value ^ word) * 0xD6E8FEB86659FD93u;
        value ^= value >> 32;
      };
      mix(first);
      for (std::size_t at = 8; at + 8 < text.size(); at += 8) mix(load<std::uint64_t>(text.data() + at));
      if (text.size() > 8) mix(last);
      return value;
    }
    friend bool operator==(const Entry& a, const Entry& b) {
      return a.text.size() == b.text.size() && a.first == b.first && a.last == b.last &&
             (a.text.size() <= 16 || a.text == b.text);
    }
  };

  template <class Word>
  static std::uint64_t load(const char* from) {
    Word word = 0;
    std::memcpy(&word, from, sizeof word);
    return word;
  }
  // Packs all characters of a string shorter than 8, some of them twice, so that no load stalls on
  // single-byte stores.
  static std::uint64_t first_word(std::string_view text) {
    const char* const end = text.data() + text.size();
    if (text.size() >= 8) return load<std::uint64_t>(text.data());
    if (text.size() >= 4) return load<std::uint32_t>(text.data()) | load<std::uint32_t>(end - 4) << 32;
    if (text.size() >= 2) return load<std::uint16_t>(text.data()) | load<std::uint16_t>(end - 2) << 16;
    return text.empty() ? 0 : load<std::uint8_t>(text.data());
  }

  struct Slot {
    std::uint32_t number = none;
    // The low half of the hash, which rejects most other strings without reading them.
    std::uint32_t code = 0;
  };

  // Uses the highest bits, because only they depend on the last characters of a string.
  std::size_t first_slot(std::uint64_t code) const { return code >> (64 - std::countr_zero(slots_.size())); }
  std::size_t find_slot(const Entry& entry, std::uint64_t code) const {
    auto at = first_slot(code);
    while (slots_[at].number != none &&
           (slots_[at].code != static_cast<std::uint32_t>(code) || entries_[slots_[at].number] != entry))
      at = (at + 1) & (slots_.size() - 1);
    return at;
  }
  void grow() {
    slots_.assign(slots_.empty() ? 64 : slots_.size() * 4, {});
    for (std::uint32_t i = 0; i < size(); ++i) {
      const auto code = entries_[i].hash();
      auto at = first_slot(code);
      while (slots_[at].number != none) at = (at + 1) & (slots_.size() - 1);
      slots_[at] = {i, static_cast<std::uint32_t>(code)};
    }
  }

  LargeArray<Entry> entries_;
  LargeArray<Slot> slots_;
};

}  // namespace check
