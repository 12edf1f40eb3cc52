// A 16-byte string for histories, which hold millions of them. Short strings need no allocation.
#pragma once

#include <array>
#include <compare>
#include <concepts>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace check {

class Text;
template <class T>
concept PlainText = std::convertible_to<const T&, std::string_view> && !std::same_as<T, Text>;

class Text {
 public:
  Text() = default;
  Text(std::string_view text) {
    char* to = near_.data();
    if (text.size() > near_.size()) {
      to = new char[text.size()];
      set_far(to, text.size());
    } else {
      size_ = static_cast<std::uint8_t>(text.size());
    }
    if (!text.empty()) std::memcpy(to, text.data(), text.size());
  }
  template <PlainText T>
  Text(const T& text) : Text(std::string_view(text)) {}
  // A long string is not copied and must outlive the result. Copies of the result own their characters.
  static Text borrowed(std::string_view text) {
    if (text.size() <= kNear) return text;
    Text borrower;
    borrower.set_far(text.data(), text.size());
    borrower.size_ = kBorrowed;
    return borrower;
  }
  Text(const Text& other) {
    if (other.is_far()) {
      *this = Text(other.view());
    } else {
      near_ = other.near_, size_ = other.size_;
    }
  }
  Text(Text&& other) noexcept : near_(other.near_), size_(std::exchange(other.size_, 0)) {}
  Text& operator=(Text other) noexcept {
    std::swap(near_, other.near_);
    std::swap(size_, other.size_);
    return *this;
  }
  ~Text() {
    if (size_ == kFar) delete[] far().data();
  }

  // Does not read the characters, which for a long string may not be in the CPU cache.
  std::string_view view() const { return is_far() ? far() : std::string_view(near_.data(), size_); }
  std::size_t size() const { return view().size(); }
  bool empty() const { return size_ == 0; }

  operator std::string_view() const { return view(); }
  operator std::string() const { return std::string(view()); }

  friend bool operator==(const Text& a, const Text& b) { return a.view() == b.view(); }
  template <PlainText T>
  friend bool operator==(const Text& a, const T& b) {
    return a.view() == std::string_view(b);
  }
  friend std::string operator+(std::string a, const Text& b) { return std::move(a.append(b.view())); }
  friend std::string operator+(const Text& a, std::string_view b) { return std::string(a).append(b); }

 private:
  friend class Value;
  static constexpr std::size_t kNear = 15;
  static constexpr std::uint8_t kFar = 0xFF;
  static constexpr std::uint8_t kBorrowed = 0xFE;
  static constexpr std::uint8_t kNil = 0xFD;

  bool is_far() const { return size_ >= kBorrowed; }

  // A long string is stored as a pointer followed by a six-byte size.
  std::string_view far() const {
    const char* at = nullptr;
    std::uint32_t size = 0;
    std::uint16_t size_above = 0;
    std::memcpy(&at, near_.data(), sizeof at);
    std::memcpy(&size, near_.data() + sizeof at, sizeof size);
    std::memcpy(&size_above, near_.data() + sizeof at + sizeof size, sizeof size_above);
    return {at, size | std::size_t{size_above} << 32};
  }
  void set_far(const char* at, std::size_t whole_size) {
    const auto size = static_cast<std::uint32_t>(whole_size);
    const auto size_above = static_cast<std::uint16_t>(whole_size >> 32);
    std::memcpy(near_.data(), &at, sizeof at);
    std::memcpy(near_.data() + sizeof at, &size, sizeof size);
    std::memcpy(near_.data() + sizeof at + sizeof size, &size_above, sizeof size_above);
    size_ = kFar;
  }

  alignas(char*) std::array<char, kNear> near_ = {};
  std::uint8_t size_ = 0;  // kFar, kBorrowed: stored out of line; kNil: a nil Value
};

// The content of a register: a string or nil.
class Value {
 public:
  Value() { text_.size_ = Text::kNil; }
  Value(std::nullopt_t) : Value() {}
  Value(Text text) : text_(std::move(text)) {}
  template <PlainText T>
  Value(const T& text) : text_(text) {}

  bool has_value() const { return text_.size_ != Text::kNil; }
  explicit operator bool() const { return has_value(); }
  std::string_view operator*() const { return text_; }
  std::string_view value_or(std::string_view other) const { return has_value() ? **this : other; }

  friend bool operator==(const Value& a, const Value& b) { return (a <=> b) == 0; }
  friend std::strong_ordering operator<=>(const Value& a, const Value& b) {
    if (!a || !b) return a.has_value() <=> b.has_value();
    return *a <=> *b;
  }

 private:
  Text text_;
};
static_assert(sizeof(Text) == 16 && sizeof(Value) == 16);

}  // namespace check
