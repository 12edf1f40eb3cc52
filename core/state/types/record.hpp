// Status records and keys, as they are stored.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/api/request.hpp"
#include "core/base/boxed_optional.hpp"
#include "core/base/bytes.hpp"
#include "core/base/fields.hpp"

namespace lock {

inline constexpr std::size_t kStateBytes = 32;
// Returns true for 1 to kStateBytes characters of a-z, 0-9, _ and -.
bool is_state(std::string_view state);

// A recovery overwrites this record, so no Once may use its name.
inline constexpr const char* kRecoveryRecord = "lockd/recovered";

// The options that bind every caller of a Once.
struct OnceTerms {
  Millis keep{0};
  std::uint32_t attempts = 0;
  OnFail on_fail = OnFail::replay;
  std::string input;
  std::optional<Period> period = {};
  bool operator==(const OnceTerms&) const = default;
  FIELDS(keep, attempts, on_fail, input, SINCE(2, period));
};

// A result that arrived after its run had lost the lock.
struct LateState {
  Token token;
  std::int64_t code = 0;
  base::Bytes who;
  LogTime at;
  std::int64_t wall_at = 0;  // See Header::wall_time().
  FIELDS(token, code, who, at, IGNORABLE_SINCE(7, wall_at));
};

struct RecordState {
  std::string state;
  std::optional<std::int64_t> code;
  base::Bytes value;
  base::Bytes writer;
  std::optional<Token> token;  // of the last write
  Token attempt_token;         // the last token that any write named, or 0
  std::uint64_t attempt = 0;
  Revision revision;
  LogTime written;
  std::optional<LogTime> end;  // The record of a Once has none while it runs or has waiters.
  bool cut = false;
  base::BoxedOptional<OnceTerms> once;
  std::vector<LateState> late;        // the last few
  std::uint64_t touched = 0;          // orders the records by their last use
  std::optional<LogTime> begun = {};  // the start of a Once's last run, from level 2
  // This is set once the writer of `running` has failed. It is the newest token that the name had then.
  Token orphaned_at = {};
  base::Bytes warning = {};
  std::int64_t wall_written = 0;  // See Header::wall_time().
  FIELDS(state, code, value, writer, token, attempt_token, attempt, revision, written, end, cut, once, late,
         touched, SINCE(2, begun), IGNORABLE_SINCE(4, orphaned_at), IGNORABLE_SINCE(5, warning),
         IGNORABLE_SINCE(7, wall_written));
};

struct KeyState {
  base::Bytes value;
  Revision revision;
  Revision created;
  std::uint64_t writes = 0;    // since it was created
  std::optional<LogTime> end;  // its own expiry
  SessionId session;           // The key ends with this session, unless that is 0.
  FIELDS(value, revision, created, writes, end, session);
};

}  // namespace lock
