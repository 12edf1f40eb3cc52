// An immutable string whose copies share one allocation. It converts to and from std::string.
#pragma once

#include <compare>
#include <concepts>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace base {

class SharedString {
 public:
  SharedString() = default;
  SharedString(std::string text) : text_(std::make_shared<const std::string>(std::move(text))) {}
  SharedString(const char* text) : SharedString(std::string(text)) {}

  const std::string& str() const { return text_ ? *text_ : kEmpty; }
  operator const std::string&() const { return str(); }
  operator std::string_view() const { return str(); }

  bool operator==(const std::convertible_to<std::string_view> auto& other) const {
    return std::string_view(str()) == std::string_view(other);
  }
  std::strong_ordering operator<=>(const std::convertible_to<std::string_view> auto& other) const {
    return std::string_view(str()).compare(std::string_view(other)) <=> 0;
  }

 private:
  static inline const std::string kEmpty;
  std::shared_ptr<const std::string> text_;
};

}  // namespace base
