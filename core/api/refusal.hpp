// A refusal is a code with arguments. Programs decide by the code or its kind; the text is for people only.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/refusal_codes.hpp"
#include "core/base/fields.hpp"
#include "core/base/id.hpp"
#include "core/base/level.hpp"
#include "core/base/result.hpp"

namespace lock {

enum class Code : std::uint16_t {
#define LOCKD_ENUMERATOR(name, kind) name,
  LOCKD_REFUSAL_CODES(LOCKD_ENUMERATOR)
#undef LOCKD_ENUMERATOR
};
#define LOCKD_ONE(name, kind) 1,
inline constexpr std::size_t kCodeCount = std::initializer_list<int>{LOCKD_REFUSAL_CODES(LOCKD_ONE)}.size();
#undef LOCKD_ONE
inline constexpr Code kLastCodeOfThirdLevel = Code::too_many_pool_members;

enum class RefusalKind : std::uint8_t {
  invalid,          // The request is malformed or exceeds a limit on its size.
  conflict,         // The request does not fit the current state.
  unauthenticated,  // The client has no valid identity.
  forbidden,        // The account lacks a right.
  quota,            // A quota of the names is used up.
  rate,             // A quota of requests per second is used up.
  capacity,         // A limit of the whole cluster is reached.
  recovering,       // The grace period after a recovery has not ended.
  session_full,     // The session has too many unacknowledged replies.
  unavailable,      // The obstacle is temporary.
  unsupported,      // A server, the cluster's level or the client is too old.
  interrupted,      // The request lost its place in a wait queue, or grants are suspended.
};

// The reply to a request that was not applied.
struct Refused {
  Code code = Code::other;
  std::vector<std::string> arguments = {};  // Numbers are decimal, and durations are milliseconds.

  RefusalKind kind() const;
  // Returns one line for a person, in the current wording.
  std::string text() const;
  bool operator==(const Refused&) const = default;
  static constexpr base::Tag kTag{16, "refused"};
};

// The result of a validation whose failure is sent to the client.
template <class T = base::Done>
using Checked = base::Result<T, Refused>;

const char* name_of(Code code);

inline std::string to_argument(std::string_view text) {
  return std::string(text);
}
std::string to_argument(std::integral auto number) {
  return std::to_string(number);
}
inline std::string to_argument(std::chrono::milliseconds duration) {
  return std::to_string(duration.count());
}
template <class Kind>
std::string to_argument(base::Id<Kind> id) {
  return std::to_string(id.value);
}

// Takes the arguments in the order of the placeholders in the code's sentence.
Refused refusal(Code code, const auto&... arguments) {
  return {code, {to_argument(arguments)...}};
}

// Returns the sentence that stands for a refusal at levels 1 and 2. A code that those levels do not have gets
// its current wording.
std::string released_text(const Refused& refused);
// Reverses released_text(). Returns Code::other, with the text as its argument, if no released sentence
// matches. released_text() of the result is always `text`.
Refused from_released_text(std::string_view text);
// Call this before a refusal enters replicated state. Below level 3 it gives the refusal the form in which a
// snapshot would return it, so that all replicas hash the same code and arguments once the level rises.
void normalize(Refused& refused, base::Level level);

}  // namespace lock
