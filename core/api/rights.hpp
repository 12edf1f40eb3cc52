// What may be allowed, and for which names.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "core/api/refusal.hpp"

namespace lock {

// Whoever has any of them for a name sees it. Who administers names may do everything with them, and give
// rights on them away; who administers all of them administers the cluster.
enum class Right : std::uint8_t { see = 1, lock = 2, write = 3, break_holds = 4, administer = 5 };
inline constexpr std::uint8_t kRightMax = 5;
// see, lock, write, break, administer
const char* name_of(Right right);
std::optional<Right> right_of(std::string_view word);

// A set of them.
class Rights {
 public:
  constexpr Rights() = default;
  constexpr explicit Rights(std::uint8_t bits) : bits_(bits) {}
  constexpr Rights(std::initializer_list<Right> rights) {
    for (const Right right : rights) add(right);
  }

  constexpr void add(Right right) { bits_ = static_cast<std::uint8_t>(bits_ | bit_of(right)); }
  constexpr void add(Rights rights) { bits_ = static_cast<std::uint8_t>(bits_ | rights.bits_); }
  constexpr void remove(Rights rights) { bits_ = static_cast<std::uint8_t>(bits_ & ~rights.bits_); }
  constexpr bool has(Right right) const { return (bits_ & bit_of(right)) != 0; }
  constexpr bool empty() const { return bits_ == 0; }
  constexpr std::uint8_t bits() const { return bits_; }
  // With what follows from them.
  constexpr bool allow(Right right) const {
    return has(Right::administer) || has(right) || (right == Right::see && !empty());
  }
  bool operator==(const Rights&) const = default;

 private:
  static constexpr std::uint8_t bit_of(Right right) {
    return static_cast<std::uint8_t>(1u << (static_cast<std::uint8_t>(right) - 1));
  }
  std::uint8_t bits_ = 0;
};
// "lock, write"
std::string to_string(Rights rights);

// A name, or with a `*` behind it every name that begins so; `*`: every name.
Checked<> check_pattern(std::string_view pattern);
bool covers(std::string_view pattern, std::string_view name);
// Every name that the other covers, too.
bool covers_all(std::string_view pattern, std::string_view other);

}  // namespace lock
