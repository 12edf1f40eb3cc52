// A hold with its entries, and the block that can follow it.
//
// Invariant: a stored hold has at least one entry. It has a lease of its own exactly if one of them
// has_lease().
#pragma once

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <optional>
#include <string>
#include <vector>

#include "core/api/request.hpp"
#include "core/base/bytes.hpp"
#include "core/base/fields.hpp"

namespace lock {

// Tokens are below this, so that every JSON reader keeps them exact.
inline constexpr Token kTokenEnd{std::uint64_t{1} << 53};
// A recovery starts its tokens at most here, so that enough remain.
inline constexpr Token kEpochMax{kTokenEnd.value / 2};
// The epoch has been above this since 2024, and no cluster counts that far from 1.
inline constexpr Token kClockTokensMin{std::uint64_t{1} << 48};

// The two marks of a Release. 0.3.0 ended the newest entry, and 0.4.0 the one that its client had inferred.
enum class ReleaseMark : std::uint8_t { newest = 1, inferred = 2 };
constexpr ReleaseMark max_value(ReleaseMark) {
  return ReleaseMark::inferred;
}

// One granted Acquire of a hold. Unless it is detached, it ends with its session.
struct HoldEntry {
  SessionId session;
  Sequence acquire;
  bool detached = false;
  // The requested names, sorted. It is empty if the entry has all names of the hold, as always at level 1.
  std::vector<Wanted> locks = {};
  std::optional<LogTime> max_end = {};   // Only a further entry has a limit of its own.
  bool is_provisional = false;           // It is detached, but ends if its session expires.
  std::optional<ReleaseMark> mark = {};  // The entry ends when it gets the other one.
  bool is_endless = false;               // It is detached, and the hold's lease does not apply to it.
  EntryTerms terms = {};
  bool operator==(const HoldEntry&) const = default;
  FIELDS(session, acquire, detached, SINCE(2, locks, max_end),
         IGNORABLE_SINCE(4, is_provisional, terms.origin),
         IGNORABLE_SINCE(5, mark, terms.owner, terms.is_pinned), SPARSE_SINCE(6, is_endless), terms);

  bool has_lease() const { return detached && !is_endless; }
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

// Each holder of a counted name has a slot, which is a number below the limit that no other holder has.
inline constexpr std::uint32_t kNoSlot = ~std::uint32_t{0};

// One grant of one or more names under one token.
struct Hold {
  SessionId owner;
  SessionId acquirer;  // The session of the first entry, which may have ended.
  base::Bytes who;     // of the acquirer
  std::string note;
  LogTime since;
  std::vector<Wanted> locks;            // sorted by name
  HoldEntries entries;                  // the oldest first
  std::optional<LogTime> detached_end;  // The entries with a lease share this one.
  std::optional<LogTime> max_end;
  Millis lock_delay{0};
  bool once = false;  // The hold is the run of a Once, with one exclusive name and one entry.
  // An entry has ended uncleanly, so the names stay blocked until then, however the hold ends.
  std::optional<LogTime> owed_until = {};
  std::optional<LogTime> entry_end = {};  // the earliest `max_end` of the entries, which is not stored
  // One for each name, and kNoSlot for an uncounted one. It is empty without a counted name, and at level 1.
  std::vector<std::uint32_t> slots = {};
  base::Bytes by = {};                 // The acquirer's account. No other account can use the token.
  bool is_run_without_record = false;  // like `once`, but only the job's row knows the run
  std::vector<EndedEntry> ended = {};  // the oldest first
  base::Bytes kept_for = {};           // See Renew. It is cleared when an entry ends.
  std::int64_t wall_since = 0;         // See Header::wall_time().
  FIELDS(owner, acquirer, who, note, since, locks, entries, detached_end, max_end, lock_delay, once,
         SINCE(2, owed_until, slots, by), SINCE(4, is_run_without_record), IGNORABLE_SINCE(4, ended),
         IGNORABLE_SINCE(5, kept_for), IGNORABLE_SINCE(7, wall_since));

  bool is_run() const { return once || is_run_without_record; }
  bool is_detached() const { return std::ranges::any_of(entries, &HoldEntry::detached); }
  // Returns true if only a release or a break ends the hold.
  bool is_endless() const {
    return !max_end &&
           std::ranges::any_of(entries, [](const HoldEntry& one) { return one.is_endless && !one.max_end; });
  }
  // Returns the end of a detached entry's lease, as a reply at `now` states it.
  LogTime lease_end(const HoldEntry& entry, LogTime now) const {
    return entry.is_endless ? now + kNoExpiry : *detached_end;
  }
};

// Keeps the names of a hold that has ended from being granted.
struct Block {
  LogTime until;
  std::vector<std::string> names;  // sorted
  bool confirmable = false;        // The hold was broken, so the block ends early if all entries release it.
  // The entries of a broken hold that have not released it. At level 1 there are none, and any Release of the
  // token ends the block.
  HoldEntries entries = {};
  // The mode of each name. Without modes, as at level 1, the names are blocked for all requests.
  std::vector<Mode> modes = {};
  std::vector<std::uint32_t> slots = {};  // as in the hold
  // The block of a broken hold lasts this much longer if an entry does not release it in time.
  Millis lock_delay{0};
  std::optional<LogTime> owed_until = {};  // as in the hold
  base::Bytes by = {};                     // likewise
  std::vector<EndedEntry> ended = {};      // likewise, while the block has entries
  // While an entry without expiry keeps the block, this is the `until` of the other entries.
  std::optional<LogTime> leases_end = {};
  FIELDS(until, names, confirmable, SINCE(2, entries, modes, lock_delay, owed_until, slots, by),
         IGNORABLE_SINCE(4, ended), SPARSE_SINCE(6, leases_end));
};

}  // namespace lock
