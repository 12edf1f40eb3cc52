// Access rights, and the name patterns to which they apply.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "core/api/refusal.hpp"

namespace lock {

// Any right on a name includes seeing it. An administrator of names may do everything with them and may grant
// rights on them. An administrator of all names administers the cluster.
enum class Right : std::uint8_t { see = 1, lock = 2, write = 3, break_holds = 4, administer = 5 };
inline constexpr std::uint8_t kRightMax = 5;
// The names are see, lock, write, break and administer.
const char* name_of(Right right);
std::optional<Right> right_of(std::string_view word);

// A set of rights.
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
  // Unlike has(), this includes implied rights.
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
// Returns a text such as "lock, write".
std::string to_string(Rights rights);

// A pattern is a name, or a prefix followed by `*`. A lone `*` matches every name.
Checked<> check_pattern(std::string_view pattern);
bool covers(std::string_view pattern, std::string_view name);
// Returns whether `pattern` covers every name that `other` covers.
bool covers_all(std::string_view pattern, std::string_view other);

}  // namespace lock
