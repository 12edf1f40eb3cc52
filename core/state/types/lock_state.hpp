// Names, holds and status records as the state machine keeps them.
#pragma once

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <optional>
#include <string>
#include <vector>

#include "core/api/request.hpp"
#include "core/api/types.hpp"
#include "core/base/boxed_optional.hpp"
#include "core/base/bytes.hpp"
#include "core/base/fields.hpp"
#include "core/state/types/wait_queue.hpp"

namespace lock {

// Every token is below. A JSON reader keeps every integer below this whole.
inline constexpr Token kTokenEnd{std::uint64_t{1} << 53};
// Of a recovery: far from the end, so that grants remain to be made.
inline constexpr Token kEpochMax{kTokenEnd.value / 2};

// The two marks of a Release. 0.3.0 ended the newest entry, and 0.4.0 the one that its client had inferred.
enum class ReleaseMark : std::uint8_t { newest = 1, inferred = 2 };
constexpr ReleaseMark max_value(ReleaseMark) {
  return ReleaseMark::inferred;
}

// One Acquire that was granted a hold, the first or a re-entry. A bound one ends with its session.
struct HoldEntry {
  SessionId session;
  Sequence acquire;
  bool detached = false;
  // What it asked for, by name; none: all that was granted, in its modes. At the first level always none.
  std::vector<Wanted> locks = {};
  std::optional<LogTime> max_end = {};   // its own, of one that entered again
  bool is_provisional = false;           // It is detached, but ends if its session expires.
  bool is_pinned = false;                // See Acquire.
  std::optional<ReleaseMark> mark = {};  // The entry ends when it gets the other one.
  base::Bytes origin = {};               // that of the Acquire
  base::Bytes owner = {};                // likewise
  bool operator==(const HoldEntry&) const = default;
  FIELDS(session, acquire, detached, SINCE(2, locks, max_end), IGNORABLE_SINCE(4, is_provisional, origin),
         IGNORABLE_SINCE(5, mark, owner, is_pinned));

  bool has_name(const std::string& name) const {
    return locks.empty() || std::ranges::find(locks, name, &Wanted::name) != locks.end();
  }
};
// Nearly every hold has one entry, and nearly every name one holder, so the first needs no allocation.
template <class T>
using UsuallyOne = boost::container::small_vector<T, 1>;
template <class T>
void erase_if(UsuallyOne<T>& items, auto matches) {
  items.erase(std::remove_if(items.begin(), items.end(), matches), items.end());
}
using HoldEntries = UsuallyOne<HoldEntry>;

// Returns the entry of this owner that has the name, or null.
const HoldEntry* find_owned(const HoldEntries& entries, std::string_view owner, const std::string& name);

// Adds an entry to the list of a hold or a block, unless it has no origin.
void remember(std::vector<EndedEntry>& ended, EndedEntry entry);

// One grant: all its names under one token. It lives while any of its entries does.
struct Hold {
  SessionId owner;
  SessionId acquirer;  // the session it was granted to first, which may have ended
  base::Bytes who;     // that of the acquirer
  std::string note;
  LogTime since;
  std::vector<Wanted> locks;            // by name
  HoldEntries entries;                  // in the order of their coming
  std::optional<LogTime> detached_end;  // of all its detached entries together
  std::optional<LogTime> max_end;
  Millis lock_delay{0};
  bool once = false;  // the run of a Once: one name, exclusive, one entry
  // Until then an entry's unclean end keeps the names from others, however the hold ends.
  std::optional<LogTime> owed_until = {};
  std::optional<LogTime> entry_end = {};  // the first max_end of its entries: follows from them
  // Of each name its slot, kNoSlot where it isn't counted; none: it has no counted name, or was granted at
  // the first level.
  std::vector<std::uint32_t> slots = {};
  base::Bytes by = {};                 // the account of its acquirer: its token is of use to no other
  bool is_run_without_record = false;  // like `once`, but only the job's row knows the run
  std::vector<EndedEntry> ended = {};  // the oldest first
  base::Bytes kept_for = {};           // See Renew. It is cleared when an entry ends.
  FIELDS(owner, acquirer, who, note, since, locks, entries, detached_end, max_end, lock_delay, once,
         SINCE(2, owed_until, slots, by), SINCE(4, is_run_without_record), IGNORABLE_SINCE(4, ended),
         IGNORABLE_SINCE(5, kept_for));

  bool is_run() const { return once || is_run_without_record; }
};

// Of the holders of a counted name each has a number below the limit to itself.
inline constexpr std::uint32_t kNoSlot = ~std::uint32_t{0};

// A hold as one of its names knows it.
struct Holding {
  Token token;
  SessionId owner;
  Mode mode;
  std::uint32_t slot = kNoSlot;
};
// A hold that has ended and keeps a name from others still, as if it held it so.
struct Blocked {
  Token token;
  std::optional<Mode> mode;  // nothing: from everybody
  std::uint32_t slot = kNoSlot;
};
// Held, waited for, or blocked. A name of several may be waited for while nobody holds it.
struct LockState {
  UsuallyOne<Holding> holders;  // by token; all of them go together
  WaitQueue queue;
  std::vector<Blocked> blocked_by;  // by token

  bool idle() const { return holders.empty() && queue.empty() && blocked_by.empty(); }
  // Nothing: it isn't counted at present.
  std::optional<std::uint32_t> limit() const;
  const Holding* holding_of(SessionId owner) const;
  const Holding* find(Token token) const;
  const Blocked* find_block(Token token) const;
  // Whether who wants it so can't have it, with these before him in line.
  bool is_in_the_way_of(const Mode& mode, const WaitQueue::Counts& earlier) const;
  std::uint32_t free_slot() const;  // the least
};

// Nobody gets the names of a hold that has ended before that.
struct Block {
  LogTime until;
  std::vector<std::string> names;  // rising
  bool confirmable = false;        // was broken: it is over, too, once every entry has let go
  // Of a broken hold, those that have not yet. None where it was broken at the first level: any Release of
  // the token will do.
  HoldEntries entries = {};
  // Of each name, how it was held; none: nobody gets any of them, as at the first level.
  std::vector<Mode> modes = {};
  std::vector<std::uint32_t> slots = {};  // as those of the hold
  // Of a broken hold: so long more where an entry has not let go in time, and until then in any case.
  Millis lock_delay{0};
  std::optional<LogTime> owed_until = {};
  base::Bytes by = {};                 // as that of the hold
  std::vector<EndedEntry> ended = {};  // likewise, for as long as it has entries
  FIELDS(until, names, confirmable, SINCE(2, entries, modes, lock_delay, owed_until, slots, by),
         IGNORABLE_SINCE(4, ended));
};

// A word of a-z 0-9 _ -, of 1 to 32 bytes.
inline constexpr std::size_t kStateBytes = 32;
bool is_state(std::string_view state);

// What binds every caller of a Once.
struct OnceTerms {
  Millis keep{0};
  std::uint32_t attempts = 0;
  OnFail on_fail = OnFail::replay;
  std::string input;
  std::optional<Period> period = {};
  bool operator==(const OnceTerms&) const = default;
  FIELDS(keep, attempts, on_fail, input, SINCE(2, period));
};
// An Acquire or a Once, and once it waits its place in the queues of all its names.
struct Waiting {
  std::vector<Wanted> locks;  // by name; of a pool in the order in which they were asked for
  WaitQueue::Place place;
  std::optional<Millis> detached;
  std::string note;
  std::optional<Millis> max_hold;
  Millis lock_delay{0};
  bool newest = false;
  bool once = false;
  std::optional<OnceTerms> terms = {};  // of a once, unless it came at the first level
  std::uint32_t any = 0;                // of a pool: how many of them; 0: all
  // Set for a pool with members. `locks` are then the members that it could get now, by name, and may be
  // none.
  std::string pool = {};
  MemberChoice choice = {};
  std::int64_t called_at = 0;                   // of a once
  std::optional<Provisional> provisional = {};  // only with `detached`
  // A Once with a claim has `terms` but not `once`, because it needs no record while it waits.
  std::optional<PeriodClaim> claim = {};
  std::optional<LogTime> arrived = {};  // of a Once with a period, when its caller's clock showed `called_at`
  base::Bytes origin = {};
  base::Bytes owner = {};
  bool is_pinned = false;
  FIELDS(locks, place, detached, note, max_hold, lock_delay, newest, once, SINCE(2, terms, any),
         SINCE(3, pool, choice), IGNORABLE_SINCE(3, called_at), IGNORABLE_SINCE(4, provisional),
         SINCE(4, claim), IGNORABLE_SINCE(4, arrived, origin), IGNORABLE_SINCE(5, owner, is_pinned));

  // Returns the name whose owner has the request.
  const std::string& first_name() const { return pool.empty() ? locks.front().name : pool; }
};
struct LateState {
  Token token;
  std::int64_t code = 0;
  base::Bytes who;
  LogTime at;
  FIELDS(token, code, who, at);
};
struct RecordState {
  std::string state;
  std::optional<std::int64_t> code;
  base::Bytes value;
  base::Bytes writer;
  std::optional<Token> token;  // of the last write
  Token attempt_token;         // the last one that any write named; 0: none did
  std::uint64_t attempt = 0;
  Revision revision;
  LogTime written;
  std::optional<LogTime> end;  // nothing: of a Once that runs or is waited for
  bool cut = false;
  base::BoxedOptional<OnceTerms> once;
  std::vector<LateState> late;        // the last few
  std::uint64_t touched = 0;          // by which touch of all records
  std::optional<LogTime> begun = {};  // of a Once: its last run. The first level doesn't keep it
  // This is set once the writer of `running` has failed. It is the newest token that the name had then.
  Token orphaned_at = {};
  base::Bytes warning = {};
  FIELDS(state, code, value, writer, token, attempt_token, attempt, revision, written, end, cut, once, late,
         touched, SINCE(2, begun), IGNORABLE_SINCE(4, orphaned_at), IGNORABLE_SINCE(5, warning));
};

struct KeyState {
  base::Bytes value;
  Revision revision;
  Revision created;
  std::uint64_t writes = 0;    // since it was created
  std::optional<LogTime> end;  // nothing: none of its own
  SessionId session;           // that it goes with; 0: none
  FIELDS(value, revision, created, writes, end, session);
};

// Written by a recovery, whatever is there: so never the record of a Once.
inline constexpr const char* kRecoveryRecord = "lockd/recovered";

// After a forced recovery: until then nothing is granted, for fear of holders whom the recovered log forgot.
struct Rest {
  LogTime since;
  LogTime until;
  FIELDS(since, until);
};

// `to - from`, or nothing where it is not after it.
inline Millis time_between(LogTime from, LogTime to) {
  return to > from ? to - from : Millis(0);
}

}  // namespace lock
