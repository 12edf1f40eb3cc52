// An optional number that is no larger than the number. std::optional would double the size.
#pragma once

#include <compare>
#include <concepts>
#include <optional>

namespace check {

// `kNone` represents a missing number. Assigning that value stores `kNeighbour` instead.
template <class T, T kNone, T kNeighbour>
class OptionalNumber {
 public:
  OptionalNumber() = default;
  OptionalNumber(std::nullopt_t) {}
  template <std::integral Number>
  OptionalNumber(Number number)
      : number_(static_cast<T>(number) == kNone ? kNeighbour : static_cast<T>(number)) {}
  OptionalNumber(const std::optional<T>& number) {
    if (number) *this = *number;
  }

  bool has_value() const { return number_ != kNone; }
  explicit operator bool() const { return has_value(); }
  T operator*() const { return number_; }
  T value_or(T other) const { return has_value() ? number_ : other; }

  friend bool operator==(const OptionalNumber&, const OptionalNumber&) = default;

 private:
  T number_ = kNone;
};

}  // namespace check
