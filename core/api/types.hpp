// The words of the lock service, shared by servers, clients and checkers.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/api/refusal.hpp"
#include "core/base/fields.hpp"
#include "core/base/id.hpp"
#include "core/base/result.hpp"
#include "core/base/time.hpp"
#include "core/base/variant.hpp"

namespace lock {

using base::LogTime;
using Millis = std::chrono::milliseconds;

struct SessionKind;
// Minted by the servers; never reused.
using SessionId = base::Id<SessionKind>;
struct SequenceKind;
// Numbers a session's requests from 1.
using Sequence = base::Id<SequenceKind>;
struct TokenKind;
// A fencing token: one more for every grant, below 2^53 so that every JSON reader keeps it whole.
using Token = base::Id<TokenKind>;
struct RevisionKind;
// Counts the writes of status records in the whole cluster; the version of a record is that of its last
// write.
using Revision = base::Id<RevisionKind>;

// The servers keep this much of a client's warning about a result, or of its list of processes.
inline constexpr std::size_t kRemarkBytes = 256;

// A request's `Replies`: those that can answer it, apart from the ones that answer any request of its kind.
template <class... Replies>
struct OneOf {};

// How a name is held. Several share one that is held shared; a counted one (a semaphore) has at most `limit`
// holders, the same number for everybody who uses it; nothing else goes together.
struct Exclusive {
  bool operator==(const Exclusive&) const = default;
  static constexpr base::Tag kTag{1, "exclusive"};
};
struct Shared {
  bool operator==(const Shared&) const = default;
  static constexpr base::Tag kTag{2, "shared"};
};
struct Counted {
  std::uint32_t limit = 1;  // at least 1
  bool operator==(const Counted&) const = default;
  static constexpr base::Tag kTag{3, "counted"};
  FIELDS(limit);
};
using Mode = base::Variant<Exclusive, Shared, Counted>;

// One period of a schedule, as its caller's wall clock and time zone tell it. Times are in milliseconds since
// 1970, UTC: servers only compare them.
struct Period {
  std::int64_t begins = 0;  // by this it is known
  std::int64_t ends = 0;    // where the next one begins
  std::int64_t latest = 0;  // whoever has told of a later one has a clock that is wrong
  std::string schedule;     // in words, with its zone
  bool operator==(const Period&) const = default;
  FIELDS(begins, ends, latest, schedule);
};
struct PeriodSpan {
  std::int64_t begins = 0;
  std::int64_t ends = 0;
  bool operator==(const PeriodSpan&) const = default;
  FIELDS(begins, ends);
};
inline PeriodSpan span_of(const Period& period) {
  return {period.begins, period.ends};
}
// A client can send any number as a time. Sums and differences of a few limited ones do not overflow.
inline std::int64_t limited_time(std::int64_t time) {
  const std::int64_t limit = std::int64_t{1} << 59;
  return time < -limit ? -limit : time > limit ? limit : time;
}

// `/`-separated printable UTF-8 of at most 256 bytes, without spaces and `,` `=` `:`, not beginning with `-`
// or `/`, not ending in `/`, no empty part. Says in one line what is wrong and what would be right.
Checked<> check_name(std::string_view name);

// Returns true for the states of a record that are outcomes: done, failed and lost.
bool is_finished(std::string_view state);

}  // namespace lock
