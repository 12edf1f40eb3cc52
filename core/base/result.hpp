// A value, or one line for a person that says what is wrong, where, and what would be right.
#pragma once

#include <string>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/variant.hpp"

namespace base {

struct Error {
  std::string message;
};

template <class T>
class [[nodiscard]] Result {
 public:
  Result(T value) : state_(std::move(value)) {}
  Result(Error error) : state_(std::move(error)) {}

  bool ok() const { return state_.index() == 0; }
  explicit operator bool() const { return ok(); }

  // Only where ok().
  T& value() & { return base::get<T>(state_); }
  const T& value() const& { return base::get<T>(state_); }
  T&& value() && { return base::get<T>(std::move(state_)); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  // Only where not ok().
  const std::string& error() const { return base::get<Error>(state_).message; }
  Error failure() const { return Error{error()}; }

 private:
  base::Variant<T, Error> state_;
};

struct Done {};
using Status = Result<Done>;

}  // namespace base
