// A value, or one line for a person that says what is wrong, where, and what would be right.
#pragma once

#include <string>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/variant.hpp"

namespace base {

enum class ErrorCode : unsigned char {
  invalid,  // The input is malformed, damaged or out of range.
  too_new,  // The input comes from a newer version of the program.
  too_old,  // The input comes from a version of the program that is no longer supported.
  system,   // A call to the operating system failed.
};

struct Error {
  std::string message;
  ErrorCode code = ErrorCode::invalid;

  const std::string& text() const { return message; }
};

template <class T, class E = Error>
class [[nodiscard]] Result {
 public:
  Result(T value) : state_(std::move(value)) {}
  Result(E error) : state_(std::move(error)) {}

  bool ok() const { return state_.index() == 0; }
  explicit operator bool() const { return ok(); }

  // Only where ok().
  T& value() & { return base::get<T>(state_); }
  const T& value() const& { return base::get<T>(state_); }
  T&& value() && { return base::get<T>(std::move(state_)); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  // Only where not ok().
  decltype(auto) error() const { return base::get<E>(state_).text(); }
  E failure() const { return base::get<E>(state_); }

 private:
  base::Variant<T, E> state_;
};

struct Done {};
using Status = Result<Done>;

}  // namespace base
