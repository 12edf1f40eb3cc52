// Out-of-line storage for fields that most operations leave at their default or share with others.
#pragma once

#include <memory>
#include <optional>
#include <utility>

namespace check {

// A heap-allocated value with value semantics.
template <class T>
class Boxed {
 public:
  Boxed() = default;
  Boxed(T value) : value_(value == standard() ? nullptr : std::make_unique<T>(std::move(value))) {}
  Boxed(const Boxed& other) : value_(other.value_ ? std::make_unique<T>(*other.value_) : nullptr) {}
  Boxed(Boxed&&) noexcept = default;
  Boxed& operator=(Boxed other) noexcept {
    value_ = std::move(other.value_);
    return *this;
  }
  ~Boxed() = default;

  const T& operator*() const { return value_ ? *value_ : standard(); }
  T& operator*() {
    if (!value_) value_ = std::make_unique<T>();
    return *value_;
  }
  friend bool operator==(const Boxed& a, const Boxed& b) { return *a == *b; }

 private:
  static const T& standard() {
    static const T value{};
    return value;
  }

  std::unique_ptr<T> value_;  // nullptr represents T{}
};

// An optional immutable value that copies share.
template <class T>
class Shared {
 public:
  Shared() = default;
  Shared(std::nullopt_t) {}
  Shared(T value) : value_(std::make_shared<const T>(std::move(value))) {}
  Shared(const std::optional<T>& value) {
    if (value) *this = Shared(*value);
  }

  bool has_value() const { return value_ != nullptr; }
  explicit operator bool() const { return has_value(); }
  const T& operator*() const { return *value_; }
  const T* operator->() const { return value_.get(); }
  friend bool operator==(const Shared& a, const Shared& b) {
    return a.value_ == b.value_ || (a && b && *a == *b);
  }

 private:
  std::shared_ptr<const T> value_;
};

}  // namespace check
