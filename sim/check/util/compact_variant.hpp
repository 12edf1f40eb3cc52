// A variant that is only as large as its small alternatives. A large alternative is stored on the heap, or
// not at all if it has its default value. get_if(), get(), holds_alternative() and visit() below give access.
#pragma once

#include <concepts>
#include <cstddef>
#include <type_traits>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/variant.hpp"
#include "sim/check/util/boxed.hpp"

namespace check {

template <class... Ts>
class CompactVariant {
  static constexpr std::size_t kInline = 16;
  template <class T>
  using Stored = std::conditional_t<(sizeof(T) > kInline), Boxed<T>, T>;

 public:
  template <class T>
  static constexpr bool has = (std::same_as<T, Ts> || ...);
  static constexpr std::size_t size = sizeof...(Ts);

  CompactVariant() = default;
  template <class T>
  requires has<T> CompactVariant(T value) : value_(Stored<T>(std::move(value))) {}

  std::size_t index() const { return value_.index(); }
  friend bool operator==(const CompactVariant&, const CompactVariant&) = default;

  template <class T>
  bool holds() const {
    return base::holds_alternative<Stored<T>>(value_);
  }
  // Returns nullptr if the variant holds another alternative.
  template <class T>
  const T* find() const {
    return value_of(base::get_if<Stored<T>>(&value_));
  }
  template <class T>
  T* find() {
    return value_of(base::get_if<Stored<T>>(&value_));
  }
  template <class Visitor>
  decltype(auto) accept(Visitor&& visitor) const {
    return base::visit([&](const auto& stored) -> decltype(auto) { return visitor(*value_of(&stored)); },
                       value_);
  }

 private:
  // `stored` is nullptr if the variant holds another alternative.
  template <class S>
  static auto value_of(S* stored) -> decltype(&**stored) requires(!has<std::remove_const_t<S>>) {
    return stored ? &**stored : nullptr;
  }
  template <class S>
  static S* value_of(S* stored) requires has<std::remove_const_t<S>> {
    return stored;
  }

  base::Variant<Stored<Ts>...> value_;
};

template <class T, class... Ts>
bool holds_alternative(const CompactVariant<Ts...>& variant) {
  return variant.template holds<T>();
}
template <class T, class... Ts>
const T* get_if(const CompactVariant<Ts...>* variant) {
  return variant->template find<T>();
}
template <class T, class... Ts>
T* get_if(CompactVariant<Ts...>* variant) {
  return variant->template find<T>();
}
template <class T, class... Ts>
const T& get(const CompactVariant<Ts...>& variant) {
  const T* found = variant.template find<T>();
  CHECK(found);
  return *found;
}
template <class Visitor, class... Ts>
decltype(auto) visit(Visitor&& visitor, const CompactVariant<Ts...>& variant) {
  return variant.accept(std::forward<Visitor>(visitor));
}

}  // namespace check
