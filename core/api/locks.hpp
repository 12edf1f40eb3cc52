// The requests that acquire, renew and release locks, and their replies.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/jobs.hpp"
#include "core/api/pools.hpp"
#include "core/api/sessions.hpp"
#include "core/base/variant.hpp"

namespace lock {

// The following choose a request's place among the waiters for a name.
struct Fifo {
  bool operator==(const Fifo&) const = default;
  static constexpr base::Tag kTag{1, "fifo"};
};
// Overtakes the waiters if no holder conflicts with it, and its owner is not waiting already. Otherwise it
// waits as with Fifo.
struct Barge {
  bool operator==(const Barge&) const = default;
  static constexpr base::Tag kTag{2, "barge"};
};
// Takes the place of the earlier Newest requests for the same names, which get Superseded.
struct Newest {
  // The request goes to the head of its queues, and replaces every waiter that needs one of its names. This
  // has an effect only for a request without `any` whose account may break the holds of all its names. The
  // request is refused if one of those waiters has a further name that the account may not break.
  bool replaces_all = false;
  bool operator==(const Newest&) const = default;
  static constexpr base::Tag kTag{3, "newest"};
  FIELDS(IGNORABLE_SINCE(6, replaces_all));
};
// Waits before all requests of a lower level, and behind those of its own. The other kinds have level 0.
struct Priority {
  std::int32_t level = 0;
  bool operator==(const Priority&) const = default;
  static constexpr base::Tag kTag{4, "priority"};
  FIELDS(level);
};
using Queueing = base::Variant<Fifo, Barge, Newest, Priority>;

// Which grants of a detached Acquire are provisional. Such a grant also ends if its session expires before
// the client has confirmed it, by a CloseSession or by a Renew that names its entry.
enum class Provisional : std::uint8_t { always = 1, after_wait = 2 };
constexpr Provisional max_value(Provisional) {
  return Provisional::after_wait;
}

// Identifies an entry of a hold by its Acquire. The session may have ended.
struct DetachedEntry {
  SessionId session;
  Sequence acquire;
  bool operator==(const DetachedEntry&) const = default;
  FIELDS(session, acquire);
};
inline constexpr std::size_t kOriginBytesMax = 256;
inline constexpr std::size_t kOwnerBytesMax = 256;

// As the lease of an Acquire or a Renew, this asks for the longest that the cluster allows: `ttl_max` if that
// is below its default, and otherwise no expiry. Replies state about this much time for an entry without
// expiry, and for the block after its break.
inline constexpr Millis kNoExpiry = std::chrono::days(50 * 365);
// Returns whether the time left in a reply means that there is no expiry. Every real limit is far lower.
constexpr bool is_endless(Millis left) {
  return left > kNoExpiry / 2;
}

struct Wanted {
  std::string name;
  Mode mode = Exclusive{};
  bool operator==(const Wanted&) const = default;
  FIELDS(name, mode);
};
// Returns the description of a holder with its owner, unless that is empty or is named already.
std::string with_owner(std::string who, std::string_view owner);
// The options of an Acquire that its entry keeps as they are.
struct EntryTerms {
  base::Bytes origin = {};  // Describes the requesting process in the client's own format; see GetEntries.
  base::Bytes owner = {};
  // The detached entry belongs to its lease renewer: a request by token alone never selects it.
  bool is_pinned = false;
  bool operator==(const EntryTerms&) const = default;
  // Waiters and entries store this list last. The members above have released positions in those rows.
  FIELDS();
};
// Requests all names in one grant with one token. It waits for every conflicting holder and every conflicting
// earlier waiter of each name, so no request starves.
//
// If its session or an ancestor holds all names by one grant, in modes that are at least as strong, the hold
// gets a further entry and the reply has the same token. It is refused if they hold only some names or hold
// them by several grants, or if a counted name is in use with another limit. The reply is Deadlock if they
// hold a name shared that it wants exclusively, or if waiting would close a cycle. A request that waits for a
// holder also waits for that holder's descendants.
//
// From level 6, a counted name, or an exclusive one of a request with `any`, is lent to one nested caller at
// a time. While another has it, the request competes like that of any client, or gets it when it is returned.
//
// A hold has the mode of its strongest entry, and every name that one of its entries has requested.
//
// With `any`, it wants that many of the names: the first that are available, in the order of the list. It
// waits in the queue of every name, ahead of later requests, until it has enough. If its session or an
// ancestor holds enough of them, it joins that hold.
//
// With `members`, `locks` is the name of a pool (pools.hpp) in exclusive mode, and `any` is at least 1. The
// request chooses among the matching members that are not drained and that its account may lock.
//
// With `owner`, which requires `detached`, the entry has that name. If the account has an entry of this owner
// already, or gets one while the request waits, the request confirms that entry, extends its lease and adds
// none. A confirmed entry of an owner cannot be undone: a Leave, or a Release that names it without a
// `record`, is refused, because another request may have been granted the same entry. From level 6, a request
// that waits for an owner's entry also waits for the requests of that owner.
struct Acquire {
  std::vector<Wanted> locks;       // at least one, each name once
  bool wait = true;                // Otherwise the reply is Held.
  std::optional<Millis> detached;  // The entry has this lease, or kNoExpiry, and outlives the session.
  std::string note;
  // The hold ends this long after its grant, despite renewals. For a further entry, only that entry ends.
  std::optional<Millis> max_hold = {};
  Millis lock_delay{0};  // After an unclean end of any entry, the names stay blocked for this long.
  Queueing queueing = Fifo{};
  std::uint32_t any = 0;  // less than the number of names; 0: all
  std::optional<MemberChoice> members = {};
  std::optional<Provisional> provisional = {};  // has no effect without `detached`
  EntryTerms terms = {};
  bool operator==(const Acquire&) const = default;
  using Replies =
      OneOf<struct Granted, struct Queued, struct Held, struct Cancelled, struct Superseded, struct Deadlock>;
  static constexpr Traits kTraits{.needs_leader = true, .may_grant = true};
  static constexpr base::Tag kTag{1, "acquire"};
  FIELDS(locks, wait, detached, note, max_hold, lock_delay, queueing, SINCE(2, any), SINCE(3, members),
         IGNORABLE_SINCE(4, provisional, terms.origin), SINCE(5, terms.owner),
         IGNORABLE_SINCE(5, terms.is_pinned));
};
struct Granted {
  Token token;
  // That of a detached hold, or else that of the session. After a wait, `stamp` is that of the granting
  // entry, so the client can measure only a detached hold by it, and only if it has not waited.
  Lease lease;
  bool waited = false;
  std::optional<LogTime> ends_by = {};  // the end of the maximum hold time, which limits `lease`
  std::uint32_t entries = 1;            // more than 1 after a re-acquisition
  std::uint32_t attempt = 0;            // of a Once
  std::vector<std::string> names = {};  // those chosen from a pool
  // For each counted name, a number below its limit that no other holder has.
  std::map<std::string, std::uint32_t> slots = {};
  bool is_provisional = false;            // The client must confirm the grant (Provisional).
  std::optional<PeriodSpan> period = {};  // of a Once with a claim: the period to run
  bool is_pool_name = false;              // The request named a pool as an ordinary lock.
  // Of a Once: less than half of the lease is left, so the client renews before it starts the job. If the
  // session expires first, the run has used no attempt.
  bool is_late = false;
  std::optional<DetachedEntry> existing = {};  // The owner had this entry, and the request has added none.
  bool operator==(const Granted&) const = default;
  static constexpr base::Tag kTag{5, "granted"};
  FIELDS(token, lease, waited, ends_by, entries, attempt, IGNORABLE_SINCE(2, names, slots),
         IGNORABLE_SINCE(4, is_provisional, period, is_pool_name, is_late), IGNORABLE_SINCE(5, existing));
};
// The request waits, and another reply follows.
struct Queued {
  std::string holder;
  Millis held_for{0};
  std::uint64_t ahead = 0;  // waiters before this one
  static constexpr base::Reserved reserved{};
  bool operator==(const Queued&) const = default;
  static constexpr base::Tag kTag{6, "queued"};
  FIELDS(holder, held_for, ahead, IGNORABLE_SINCE(5, reserved));
};
// The lock is taken and the request does not wait.
struct Held {
  std::string holder;
  Millis held_for{0};
  bool operator==(const Held&) const = default;
  static constexpr base::Tag kTag{7, "held"};
  FIELDS(holder, held_for);
};
// A newer request took its place in the queue.
struct Superseded {
  std::string by;
  bool operator==(const Superseded&) const = default;
  static constexpr base::Tag kTag{30, "superseded"};
  FIELDS(by);
};
// The request would wait for itself. Each link waits for a name that the next one holds or requested earlier.
// The last waits for the first, which is the caller.
struct Deadlock {
  struct Link {
    std::string who;
    std::string waits_for;
    bool operator==(const Link&) const = default;
    FIELDS(who, waits_for);
  };
  std::vector<Link> cycle;
  bool operator==(const Deadlock&) const = default;
  static constexpr base::Tag kTag{31, "deadlock"};
  FIELDS(cycle);
};
// Keeps the first links and the last of a long cycle, so that the reply fits a frame.
Deadlock shortened(Deadlock deadlock, std::size_t links_max);

// Withdraws an Acquire or a Once of the same session. If that no longer waits, the reply is its own.
struct Cancel {
  Sequence acquire;
  std::string name = {};  // One of its names. A cluster with several groups requires it.
  bool operator==(const Cancel&) const = default;
  using Replies = OneOf<struct Cancelled, struct Granted, struct Held, struct Superseded, struct Deadlock,
                        struct OnceEnded>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{4, "cancel"};
  FIELDS(acquire, IGNORABLE_SINCE(2, name));
};
struct Cancelled {
  bool operator==(const Cancelled&) const = default;
  static constexpr base::Tag kTag{11, "cancelled"};
};
// Removes an Acquire or a Once from its wait queues because its client has disconnected. The leader writes
// it into the log. It replies Cancelled, or NotHeld if it has no effect. It never ends a hold.
// A client that returns repeats its request, which then goes to the end of the queue.
struct WithdrawWaiter {
  SessionId session;
  Sequence sequence;
  bool operator==(const WithdrawWaiter&) const = default;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{17, "withdraw_waiter", base::kLevelThird};
  FIELDS(session, sequence);
};

enum class EntryEnd : std::uint8_t {
  lapsed = 1,    // It has expired, or its lease renewer has released it.
  released = 2,  // The script that acquired it has released it.
  exchanged = 3  // Another client has released it, so the script may release another entry instead.
};
constexpr EntryEnd max_value(EntryEnd) {
  return EntryEnd::exchanged;
}
// A hold remembers its latest ended entries that had an origin, so that a late release can be recognized.
struct EndedEntry {
  std::string origin;
  EntryEnd how = EntryEnd::lapsed;
  static constexpr std::size_t kPerHoldMax = 64;
  bool operator==(const EndedEntry&) const = default;
  FIELDS(origin, how);
};

// Releases the entries that the caller's session has in the hold; otherwise one detached entry with the name;
// otherwise the entry of the nearest ancestor. The hold ends with its last entry. If there is no such entry,
// the request is refused, because only a Break ends another client's attached hold. At level 1 it ends the
// whole hold.
//
// From level 4, `entry` may also name the entry of an ancestor.
//
// From level 5, a request for another session's entry sets two marks, unless it names an entry without
// `sets_marks`. One goes to the entry that the rule above selects among those without that mark. The other
// goes to `entry`, or else is placed in the same way. An entry ends when it has both.
struct Release {
  std::string name;
  Token token;
  // Only this entry ends. If it is gone, the reply is NotHeld.
  std::optional<DetachedEntry> entry = {};
  bool has_failed = false;   // as in a Leave
  bool reports_end = false;  // See Released.
  // The request is refused with `entry_not_named` if the hold has several entries or remembers an ended one.
  bool refuses_nested = false;
  // The hold remembers this. By default, a named entry counts as lapsed and any other as exchanged.
  std::optional<EndedEntry> record = {};
  bool sets_marks = false;
  bool is_surplus = false;   // The caller's own entry has ended, so the request sets only the first mark.
  bool was_stopped = false;  // as in a Leave; it counts only for an `entry` without `sets_marks`
  bool operator==(const Release&) const = default;
  using Replies = OneOf<struct Released, struct NotHeld>;
  static constexpr Traits kTraits{.needs_leader = true, .is_urgent = true};
  static constexpr base::Tag kTag{2, "release"};
  FIELDS(name, token, SINCE(2, entry), IGNORABLE_SINCE(4, has_failed, reports_end, refuses_nested, record),
         IGNORABLE_SINCE(5, sets_marks), SINCE(5, is_surplus), IGNORABLE_SINCE(7, was_stopped));
};
// Releases the entry that this Acquire or Once of the same session was granted. The hold ends with its last
// entry.
struct Leave {
  Sequence acquire;
  std::string name = {};             // as in a Cancel
  bool has_failed = false;           // The work under this entry has not succeeded.
  std::optional<RunStop> stop = {};  // has an effect only on the run of a Once
  // Without `stop`, these explain why such a run has no result. See FinishOnce.
  std::string warning = {};
  std::string error_output = {};
  bool was_stopped = false;  // The work was canceled or stopped, so the lock delay follows.
  bool operator==(const Leave&) const = default;
  using Replies = OneOf<struct Released, struct NotHeld>;
  static constexpr Traits kTraits{.needs_leader = true, .is_urgent = true};
  static constexpr base::Tag kTag{7, "leave"};
  FIELDS(acquire, IGNORABLE_SINCE(2, name), IGNORABLE_SINCE(4, has_failed, stop),
         IGNORABLE_SINCE(5, warning, error_output), IGNORABLE_SINCE(7, was_stopped));
};
// Returns the request that releases a grant under which no work has begun.
inline Leave leave_unused(Sequence acquire, const std::string& name, const Granted& granted) {
  return {acquire, name, false,
          granted.attempt > 0 ? std::optional(RunStop{StopReason::skipped}) : std::nullopt};
}
struct Released {
  bool has_ended = false;    // The hold had no other entry. It is set only for a Release with `reports_end`.
  bool is_deferred = false;  // The request has set marks, and has ended no entry.
  bool has_marks = false;    // An entry of the hold still waits for its second mark.
  bool operator==(const Released&) const = default;
  static constexpr base::Tag kTag{8, "released"};
  FIELDS(IGNORABLE_SINCE(4, has_ended), IGNORABLE_SINCE(5, is_deferred, has_marks));
};
// No hold of the name has the token.
struct NotHeld {
  bool operator==(const NotHeld&) const = default;
  static constexpr base::Tag kTag{10, "not_held"};
};

// Makes the entry that a Release would end shared, permanently. It may be shared already.
struct Downgrade {
  std::string name;
  Token token;
  std::optional<DetachedEntry> entry = {};  // as in a Release
  bool refuses_nested = false;              // likewise
  bool operator==(const Downgrade&) const = default;
  using Replies = OneOf<struct Downgraded, struct NotHeld>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{8, "downgrade"};
  FIELDS(name, token, IGNORABLE_SINCE(4, entry, refuses_nested));
};
struct Downgraded {
  bool operator==(const Downgraded&) const = default;
  static constexpr base::Tag kTag{32, "downgraded"};
};

// Ends another client's hold, and records that in the audit trail. The names stay blocked until the lease
// would have ended or the holder confirms with a Release. With `now` they are free at once, although the
// holder may still be working. All names of the hold end, so the caller needs the permission on each.
struct Break {
  std::string name;
  Token token;
  std::string reason;  // not empty
  bool now = false;
  bool operator==(const Break&) const = default;
  using Replies = OneOf<struct Broken, struct NotHeld>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{9, "break"};
  FIELDS(name, token, reason, now);
};
struct Broken {
  Millis blocked_for{0};  // The names are free after this time, unless the holder reports work.
  bool operator==(const Broken&) const = default;
  static constexpr base::Tag kTag{33, "broken"};
  FIELDS(blocked_for);
};

// Extends a detached hold to the entry's stamp plus `ttl`. It never shortens the lease.
struct Renew {
  std::string name;
  Token token;
  Millis ttl;
  // Confirms this entry if it is provisional. The reply is NotHeld if the hold no longer has it.
  std::optional<DetachedEntry> entry = {};
  std::string kept_for = {};  // The script is done with the hold, which is renewed for these processes.
  // The hold was broken, and its work has not ended. This extends its block, and never a hold.
  bool is_stopping = false;
  // `entry` has been released, and lasts only for its remaining work. It loses its owner, and gets this
  // lease.
  bool is_released = false;
  bool operator==(const Renew&) const = default;
  using Replies = OneOf<struct Renewed, struct NotHeld>;
  static constexpr Traits kTraits{.needs_leader = true, .is_urgent = true};
  static constexpr base::Tag kTag{3, "renew"};
  FIELDS(name, token, ttl, IGNORABLE_SINCE(4, entry), IGNORABLE_SINCE(5, kept_for),
         SPARSE_SINCE(7, is_stopping), IGNORABLE_SINCE(7, is_released));
};
struct Renewed {
  Lease lease;
  bool operator==(const Renewed&) const = default;
  static constexpr base::Tag kTag{9, "renewed"};
  FIELDS(lease);
};

struct CheckHold {
  std::string name;
  Token token;
  bool operator==(const CheckHold&) const = default;
  using Replies = OneOf<struct HoldStands, struct NotHeld>;
  static constexpr Traits kTraits{.has_small_reply = true};
  static constexpr base::Tag kTag{4, "check_hold"};
  FIELDS(name, token);
};
struct HoldStands {
  Millis left;
  bool operator==(const HoldStands&) const = default;
  static constexpr base::Tag kTag{20, "hold_stands"};
  FIELDS(left);
};

// Lists the entries of a hold, also of a broken one, so that the client can name its own in a Release. Like a
// Release, it needs only the token and the holder's account. A pinned entry, and one that a client has
// named in a Release, is left out. If only another account has an entry of `owner`, and the caller may see
// the name, the request is refused with `foreign_token`.
struct GetEntries {
  std::string name;
  Token token;
  std::string owner = {};  // Replaces `token`. The list then has one entry: that of this owner and account.
  bool operator==(const GetEntries&) const = default;
  using Replies = OneOf<struct EntryList, struct NotHeld>;
  static constexpr Traits kTraits{};
  static constexpr base::Tag kTag{14, "get_entries", base::kLevelFourth};
  FIELDS(name, token, SINCE(5, owner));
};
struct ListedEntry {
  SessionId session;
  Sequence acquire;
  bool is_detached = false;
  bool is_provisional = false;
  std::string origin = {};
  bool operator==(const ListedEntry&) const = default;
  FIELDS(session, acquire, is_detached, is_provisional, origin);
};
struct EntryList {
  std::vector<ListedEntry> entries = {};  // those with the name, in the order of their grants
  std::vector<EndedEntry> ended = {};     // of all names of the hold
  Token token = {};                       // if the request had an owner
  bool operator==(const EntryList&) const = default;
  static constexpr base::Tag kTag{58, "entry_list", base::kLevelFourth};
  FIELDS(entries, ended, IGNORABLE_SINCE(5, token));
};
// Returns the request that ends the entry of an owner. `found` is the reply to a GetEntries with that owner.
inline Release release_of_owner(const std::string& name, const EntryList& found) {
  const ListedEntry& entry = found.entries.at(0);
  return {.name = name,
          .token = found.token,
          .entry = DetachedEntry{entry.session, entry.acquire},
          .reports_end = true,
          .record = EndedEntry{entry.origin, EntryEnd::released}};
}

}  // namespace lock
