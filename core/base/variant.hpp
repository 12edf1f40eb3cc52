// A tagged union with the interface of std::variant, for types with dozens of alternatives.
//
// libstdc++ stores a variant in recursive unions, so reaching the n-th alternative instantiates a chain of
// functions whose names list all the alternatives. That was half of the time it took to compile this project.
// Variant stores its value in a byte array and instantiates one function per alternative and operation.
//
// Differences from std::variant:
// * There is always a value. Moves are noexcept, and a copy is complete before the old value is destroyed.
// * `get` of an alternative that is not held fails a CHECK.
// * An arithmetic alternative accepts only its own type, so no conversion can narrow.
// * A Variant is not a literal type, and is never trivially copyable.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <new>
#include <type_traits>
#include <utility>

#include "core/base/check.hpp"

namespace base {

template <class... Ts>
class Variant;

namespace variant_detail {

// Returns sizeof...(Ts) if T is not among Ts.
template <class T, class... Ts>
consteval std::size_t index_of() {
  std::size_t index = 0;
  for (const bool same : {__is_same(T, Ts)...}) {
    if (same) break;
    ++index;
  }
  return index;
}

template <class... Ts>
consteval std::size_t largest_size() {
  std::size_t largest = 0;
  for (const std::size_t size : {sizeof(Ts)...}) largest = size > largest ? size : largest;
  return largest;
}

// Overload resolution among these selects the alternative to which a value converts.
template <class T>
struct Candidate {
  struct Never {};
  static T convert(std::conditional_t<std::is_arithmetic_v<T>, Never, T>);
};
template <class... Ts>
struct Candidates : Candidate<Ts>... {
  using Candidate<Ts>::convert...;
};

template <class T>
T& as(void* storage) {
  return *std::launder(static_cast<T*>(storage));
}

// `Reference` is the alternative with the constness and value category of the visited variant.
template <class Result, class Visitor, class Reference>
Result call(Visitor& visitor, void* storage) {
  auto& value = as<std::remove_reference_t<Reference>>(storage);
  static_assert(__is_same(decltype(visitor(static_cast<Reference>(value))), Result),
                "a visitor must return the same type for every alternative");
  return visitor(static_cast<Reference>(value));
}

template <class First, class... Rest>
struct Dispatch {
  template <class Visitor>
  static decltype(auto) run(Visitor& visitor, std::size_t index, void* storage) {
    using Result = decltype(visitor(std::declval<First>()));
    static constexpr Result (*kCalls[])(Visitor&, void*) = {call<Result, Visitor, First>,
                                                            call<Result, Visitor, Rest>...};
    return kCalls[index](visitor, storage);
  }
};

}  // namespace variant_detail

// The operations whose code grows with the number of alternatives. To compile them only once, follow a large
// variant with `extern template struct base::VariantOperations<V>;` and instantiate that in one source.
template <class V>
struct VariantOperations;

template <class... Ts>
struct VariantOperations<Variant<Ts...>> {
  // `index` is the alternative that the storage holds. `to` holds none.
  static void copy(std::size_t index, void* from, void* to);
  static void move(std::size_t index, void* from, void* to) noexcept;
  static void destroy(std::size_t index, void* storage) noexcept;
  static bool equal(std::size_t index, void* a, void* b);
};

template <class... Ts>
class Variant {
  using Operations = VariantOperations<Variant>;
  template <class First, class...>
  static First first_of();

 public:
  static constexpr std::size_t kSize = sizeof...(Ts);
  static_assert(kSize <= 255);
  template <class T>
  static constexpr std::size_t kIndexOf = variant_detail::index_of<T, Ts...>();

  Variant() : index_(0) { ::new (storage()) decltype(first_of<Ts...>())(); }

  template <class U, class T = std::remove_cvref_t<U>>
  requires(kIndexOf<T> < kSize) Variant(U&& value) : index_(kIndexOf<T>) {
    ::new (storage()) T(static_cast<U&&>(value));
  }

  template <class U, class Plain = std::remove_cvref_t<U>>
  requires(!__is_same(Plain, Variant) && kIndexOf<Plain> == kSize &&
           requires { variant_detail::Candidates<Ts...>::convert(std::declval<U>()); }) Variant(U&& value) {
    using T = decltype(variant_detail::Candidates<Ts...>::convert(std::declval<U>()));
    index_ = kIndexOf<T>;
    ::new (storage()) T(static_cast<U&&>(value));
  }

  Variant(const Variant& other) : index_(other.index_) {
    Operations::copy(index_, other.storage(), storage());
  }
  Variant(Variant&& other) noexcept : index_(other.index_) {
    Operations::move(index_, other.storage(), storage());
  }
  // NOLINTNEXTLINE(bugprone-unhandled-self-assignment): the copy is made first.
  Variant& operator=(const Variant& other) { return *this = Variant(other); }
  // `other` must not be a part of the present value.
  Variant& operator=(Variant&& other) noexcept {
    if (this == &other) return *this;
    Operations::destroy(index_, storage());
    index_ = other.index_;
    Operations::move(index_, other.storage(), storage());
    return *this;
  }
  ~Variant() { Operations::destroy(index_, storage()); }

  // Replaces the value with a value-initialized T.
  template <class T>
  T& emplace() noexcept {
    static_assert(kIndexOf<T> < kSize, "not an alternative of this variant");
    Operations::destroy(index_, storage());
    index_ = kIndexOf<T>;
    return *::new (storage()) T();
  }

  std::size_t index() const { return index_; }

  bool operator==(const Variant& other) const {
    return index_ == other.index_ && Operations::equal(index_, storage(), other.storage());
  }

  // For the functions below, which restore constness.
  void* storage() const { return const_cast<std::byte*>(storage_); }

 private:
  alignas(Ts...) std::byte storage_[variant_detail::largest_size<Ts...>()];
  std::uint8_t index_;
};

template <class... Ts>
void VariantOperations<Variant<Ts...>>::copy(std::size_t index, void* from, void* to) {
  std::size_t next = 0;
  (void)((index == next++ && ::new (to) Ts(variant_detail::as<const Ts>(from))) || ...);
}

template <class... Ts>
void VariantOperations<Variant<Ts...>>::move(std::size_t index, void* from, void* to) noexcept {
  std::size_t next = 0;
  (void)((index == next++ && ::new (to) Ts(static_cast<Ts&&>(variant_detail::as<Ts>(from)))) || ...);
}

template <class... Ts>
void VariantOperations<Variant<Ts...>>::destroy(std::size_t index, void* storage) noexcept {
  std::size_t next = 0;
  (void)((index == next++ && (variant_detail::as<Ts>(storage).~Ts(), true)) || ...);
}

template <class... Ts>
bool VariantOperations<Variant<Ts...>>::equal(std::size_t index, void* a, void* b) {
  std::size_t next = 0;
  return ((index == next++ && variant_detail::as<const Ts>(a) == variant_detail::as<const Ts>(b)) || ...);
}

template <class T, class V>
bool holds_alternative(const V& variant) {
  static_assert(V::template kIndexOf<T> < V::kSize, "not an alternative of this variant");
  return variant.index() == V::template kIndexOf<T>;
}

// Returns null if `variant` is null or holds another alternative.
template <class T, class V>
auto* get_if(V* variant) {
  using Held = std::conditional_t<std::is_const_v<V>, const T, T>;
  return variant && base::holds_alternative<T>(*variant) ? &variant_detail::as<Held>(variant->storage())
                                                         : nullptr;
}

template <class T, class... Ts>
T& get(Variant<Ts...>& variant) {
  CHECK(base::holds_alternative<T>(variant));
  return variant_detail::as<T>(variant.storage());
}
template <class T, class... Ts>
const T& get(const Variant<Ts...>& variant) {
  CHECK(base::holds_alternative<T>(variant));
  return variant_detail::as<const T>(variant.storage());
}
template <class T, class... Ts>
T&& get(Variant<Ts...>&& variant) {
  return static_cast<T&&>(base::get<T>(variant));
}

template <class Visitor, class... Ts>
decltype(auto) visit(Visitor&& visitor, Variant<Ts...>& variant) {
  return variant_detail::Dispatch<Ts&...>::run(visitor, variant.index(), variant.storage());
}
template <class Visitor, class... Ts>
decltype(auto) visit(Visitor&& visitor, const Variant<Ts...>& variant) {
  return variant_detail::Dispatch<const Ts&...>::run(visitor, variant.index(), variant.storage());
}
template <class Visitor, class... Ts>
decltype(auto) visit(Visitor&& visitor, Variant<Ts...>&& variant) {
  return variant_detail::Dispatch<Ts&&...>::run(visitor, variant.index(), variant.storage());
}

}  // namespace base
