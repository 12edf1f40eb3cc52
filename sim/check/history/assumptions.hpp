// The questions that a history can leave open, and the assumptions that answer them.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <vector>

#include "core/base/result.hpp"

namespace check {

// A history is first read without any of these.
enum class Assumption : std::uint8_t {
  nil_is_any,         // A read of nil may have read any value.
  spurious_refusals,  // A refused acquisition or release says nothing about the lock.
  any_owner,          // A call that names no owner may be that of any owner.
  unknown_outcomes,   // A call whose result is not understood may have failed.
  any_holder,         // A lock of a detected model has no owners and no tokens.
  valid_tokens,       // The fencing tokens that are missing were in order.
  zero_at_first,      // The registers of a detected model are 0 at first.
  time_order,         // The events happened in the order of their times, not of their lines.
  unused_arguments,   // The arguments of lock calls name no locks, owners or tokens.
  is_counter,         // An object to which integers are added, and whose reads all give nil, is not a set.
  unread_times,       // The times of an unknown form agree with the order of the lines.
  concurrent_ties,    // In the order of times, calls that touch are concurrent even within a process.
  earlier_state,      // The cluster had holds, records or keys before the first call.
};

class Assumptions {
 public:
  constexpr Assumptions() = default;
  constexpr Assumptions(std::initializer_list<Assumption> all) {
    for (const auto one : all) bits_ |= 1U << static_cast<unsigned>(one);
  }

  constexpr bool empty() const { return bits_ == 0; }
  constexpr bool has(Assumption one) const { return !(*this & Assumptions{one}).empty(); }
  constexpr void add(Assumption one) { *this = *this | Assumptions{one}; }
  std::vector<Assumption> list() const;

  constexpr Assumptions operator|(Assumptions other) const { return of(bits_ | other.bits_); }
  constexpr Assumptions operator&(Assumptions other) const { return of(bits_ & other.bits_); }
  constexpr Assumptions operator^(Assumptions other) const { return of(bits_ ^ other.bits_); }
  auto operator<=>(const Assumptions&) const = default;

 private:
  static constexpr Assumptions of(int bits) {
    Assumptions all;
    all.bits_ = static_cast<std::uint16_t>(bits);
    return all;
  }

  std::uint16_t bits_ = 0;
};

// Each of these can only turn a violation into a pass. The others can also do the opposite.
inline constexpr Assumptions kLenient = {Assumption::nil_is_any,       Assumption::spurious_refusals,
                                         Assumption::any_owner,        Assumption::unknown_outcomes,
                                         Assumption::any_holder,       Assumption::valid_tokens,
                                         Assumption::unused_arguments, Assumption::is_counter,
                                         Assumption::unread_times,     Assumption::concurrent_ties};

// What the user has decided.
struct Decisions {
  Assumptions accepted = {};
  Assumptions rejected = {};
};

// Parses the values of `--assume`.
base::Result<Decisions> decisions_named(const std::vector<std::string>& names);
// Returns the end of a sentence such as "the verdict depends on whether ...".
const char* question_of(Assumption assumption);
// Returns the values of `--assume` that decide the question, as options; empty if `--model` decides it.
std::string options_deciding(Assumption assumption);

}  // namespace check
