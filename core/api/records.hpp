// The requests that write status records and run jobs, the queries about names, and their replies.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/api/keys.hpp"
#include "core/api/locks.hpp"
#include "core/api/positions.hpp"
#include "core/base/bytes.hpp"

namespace lock {

struct SetStatus {
  std::string name;
  std::string state;  // pending, running, done, failed, lost, or the user's own word
  std::optional<std::int64_t> code;
  std::string value;
  std::optional<Token> token;           // This hold of the name must exist.
  std::optional<Revision> if_revision;  // The record must have this revision; 0: no record.
  Millis ttl{24 * 3600 * 1000};
  std::string warning = {};  // as in a FinishOnce
  bool operator==(const SetStatus&) const = default;
  using Replies = OneOf<struct StatusSet, struct RevisionMismatch, struct StaleToken>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{5, "set_status"};
  FIELDS(name, state, code, value, token, if_revision, ttl, IGNORABLE_SINCE(5, warning));
};
struct StatusSet {
  Revision revision;
  bool operator==(const StatusSet&) const = default;
  static constexpr base::Tag kTag{12, "status_set"};
  FIELDS(revision);
};
struct ClearStatus {
  std::string name;
  std::optional<Revision> if_revision;
  bool operator==(const ClearStatus&) const = default;
  using Replies = OneOf<struct StatusCleared, struct RevisionMismatch>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{6, "clear_status"};
  FIELDS(name, if_revision);
};
struct StatusCleared {
  bool existed = false;
  bool operator==(const StatusCleared&) const = default;
  static constexpr base::Tag kTag{13, "status_cleared"};
  FIELDS(existed);
};
struct RevisionMismatch {
  Revision actual;  // 0: no record
  bool operator==(const RevisionMismatch&) const = default;
  static constexpr base::Tag kTag{14, "revision_mismatch"};
  FIELDS(actual);
};
struct StaleToken {
  bool operator==(const StaleToken&) const = default;
  static constexpr base::Tag kTag{15, "stale_token"};
};

// A lock combined with a record. The first caller gets Granted and runs the job. The others get Queued, and
// OnceEnded when there is a result. If a run ends without a FinishOnce, the next waiter gets the next
// attempt; after the last attempt the result is `lost`. Without a waiter, the record stays pending for the
// next caller. A caller is refused if its keep, attempts, on_fail or input differ from those of the first, or
// if the record was not made by a Once.
//
// With a period, the record belongs to that period and binds only its callers. A caller of a later period
// runs the job again, and one of an earlier period gets the newest result.
struct Once {
  std::string name;
  Millis keep{24 * 3600 * 1000};  // how long the result is kept
  std::uint32_t attempts = 4;     // including the first run
  OnFail on_fail = OnFail::replay;
  std::string input;  // a hash of the job's input; empty: any
  bool wait = true;   // Otherwise the reply is Held.
  std::string note;
  std::optional<Period> period = {};
  Millis fresh{0};             // A result counts only if its run began at most this long ago; 0: any result.
  std::int64_t called_at = 0;  // by the clock of `period`, for the job's history; 0: unknown
  std::optional<PeriodClaim> claim = {};  // Requires `period`. The job's row then chooses the period.
  std::optional<Millis> max_hold = {};    // as in an Acquire. A run that reaches it fails with kOverlongCode.
  Millis retry_delay{0};  // If the run leaves the job to another attempt, the name is blocked for this long.
  bool operator==(const Once&) const = default;
  using Replies = OneOf<struct Granted, struct Queued, struct Held, struct Cancelled, struct Superseded,
                        struct Deadlock, struct OnceEnded>;
  static constexpr Traits kTraits{.needs_leader = true, .may_grant = true};
  static constexpr base::Tag kTag{10, "once"};
  FIELDS(name, keep, attempts, on_fail, input, wait, note, SINCE(2, period), IGNORABLE_SINCE(2, fresh),
         IGNORABLE_SINCE(3, called_at), SINCE(4, claim, max_hold), SINCE(6, retry_delay));
};
// The result of a Once, for a caller that has not run it.
struct OnceEnded {
  std::string state;  // done, failed, lost
  std::int64_t code = 0;
  base::Bytes output;
  bool cut = false;  // The output is truncated or gone.
  std::uint32_t attempt = 0;
  std::string runner;
  Revision revision;  // 0 if only the job's row has the result
  base::Bytes warning = {};
  bool operator==(const OnceEnded&) const = default;
  static constexpr base::Tag kTag{34, "once_ended"};
  FIELDS(state, code, output, cut, attempt, runner, revision, IGNORABLE_SINCE(5, warning));
};
// Stores the result of a run and ends its hold. If the hold has ended before, the reply is StaleToken, and
// the record lists the late result.
struct FinishOnce {
  std::string name;
  Token token;
  std::int64_t code = 0;  // 0: done
  base::Bytes output;
  bool cut = false;               // The output is truncated.
  std::string error_output = {};  // The job keeps its end if the run has failed.
  std::string warning = {};       // Every reader of the result gets it.
  bool operator==(const FinishOnce&) const = default;
  using Replies = OneOf<struct OnceFinished, struct StaleToken>;
  static constexpr Traits kTraits{.needs_leader = true, .is_urgent = true};
  static constexpr base::Tag kTag{11, "finish_once"};
  FIELDS(name, token, code, output, cut, IGNORABLE_SINCE(4, error_output), IGNORABLE_SINCE(5, warning));
};
struct OnceFinished {
  std::string state;         // done, failed, or pending: the next caller runs
  Revision revision;         // 0 if the record belongs to a later period
  bool is_unlisted = false;  // The run had a period, but a limit has kept it out of the list of jobs.
  bool operator==(const OnceFinished&) const = default;
  static constexpr base::Tag kTag{35, "once_finished"};
  FIELDS(state, revision, IGNORABLE_SINCE(3, is_unlisted));
};

// Removes a job and its history. The status record stays, so the current period does not run again.
struct RemoveJob {
  std::string name;
  std::string former_schedule = {};  // Only this is removed, so that the job can change back to it.
  bool operator==(const RemoveJob&) const = default;
  using Replies = OneOf<struct Updated>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{14, "remove_job", base::kLevelThird};
  FIELDS(name, SPARSE_SINCE(7, former_schedule));
};
// Adds a run of an earlier period to the history of a job, if the job exists. The status record belongs to
// the newest period, so a caller without a PeriodClaim holds the name as a plain lock for such a run. Its
// duration is the age of that hold.
struct ReportRun {
  std::string name;
  Token token;
  Period period;
  std::int64_t started = 0;
  std::int64_t code = 0;
  bool operator==(const ReportRun&) const = default;
  using Replies = OneOf<struct Updated, struct StaleToken>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{15, "report_run", base::kLevelThird};
  FIELDS(name, token, period, started, code);
};
// Pauses a job, or resumes it if `pause` is absent. No period starts during a pause, except as a rerun.
struct PauseJob {
  std::string name;
  std::optional<JobPause> pause;  // The servers fill in `who` and `by`.
  // The beginning of the first period after the pause, if it has an end.
  std::optional<std::int64_t> resumes;
  std::optional<std::int64_t> overdue = {};  // as in a Job
  bool operator==(const PauseJob&) const = default;
  using Replies = OneOf<struct Updated>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{16, "pause_job", base::kLevelFourth};
  FIELDS(name, pause, resumes, IGNORABLE_SINCE(5, overdue));
};
// The number of pool members, jobs or grace periods that a request has changed.
struct Updated {
  std::uint32_t count = 0;
  bool operator==(const Updated&) const = default;
  static constexpr base::Tag kTag{56, "updated", base::kLevelThird};
  FIELDS(count);
};

// Returns the holders, the waiters and the record of a name.
struct GetStatus {
  std::string name;
  // The reply then shows the name that keeps this session waiting, and the session's place in its queue.
  SessionId waiter = {};
  bool lists_many_waiters = false;  // The reply lists up to kManyWaiters instead of the first few.
  static constexpr std::size_t kManyWaiters = 1'024;
  bool operator==(const GetStatus&) const = default;
  using Replies = OneOf<struct NameView>;
  static constexpr Traits kTraits{};
  static constexpr base::Tag kTag{1, "get_status"};
  FIELDS(name, IGNORABLE_SINCE(2, waiter), IGNORABLE_SINCE(4, lists_many_waiters));
};
// Waits for a record that is done, failed or lost. With `after`, it also ends at a revision above that, or
// at one that a restore or a recovery has set back. A result does not count while its job is being rerun.
struct WaitStatus {
  std::string name;
  std::optional<Revision> after;
  bool operator==(const WaitStatus&) const = default;
  using Replies = OneOf<struct NameView>;
  static constexpr Traits kTraits{.is_standing = true};
  static constexpr base::Tag kTag{2, "wait_status"};
  FIELDS(name, after);
};
// The further fields of a record that a Once has made.
struct OnceView {
  std::uint32_t attempts = 0;  // the maximum
  OnFail on_fail = OnFail::replay;
  std::string input;
  std::optional<Period> period = {};
  std::optional<Millis> begun = {};  // how long ago its last run began
  bool operator==(const OnceView&) const = default;
  FIELDS(attempts, on_fail, input, IGNORABLE_SINCE(2, period, begun));
};
// A result that arrived after its run had lost the hold.
struct LateResult {
  Token token;
  std::int64_t code = 0;
  std::string who;
  Millis age{0};
  bool operator==(const LateResult&) const = default;
  FIELDS(token, code, who, age);
};
struct Record {
  std::string state;
  std::optional<std::int64_t> code;
  base::Bytes value;
  std::string writer;
  std::optional<Token> token;
  std::uint64_t attempt = 0;  // how many tokens have written it, or how often its Once has run
  Revision revision;
  Millis age{0};
  std::optional<Millis> left;  // nullopt: it does not expire during its run
  bool cut = false;            // The value is truncated.
  std::optional<OnceView> once;
  std::vector<LateResult> late;
  std::string warning = {};
  bool operator==(const Record&) const = default;
  FIELDS(state, code, value, writer, token, attempt, revision, age, left, cut, once, late,
         IGNORABLE_SINCE(5, warning));
};
struct Holder {
  Token token;
  std::string who;
  std::string note;
  Mode mode;
  bool detached = false;
  std::uint32_t entries = 1;
  Millis held_for{0};
  Millis left{0};
  std::vector<std::string> with;  // the other names of the same grant
  std::optional<std::uint32_t> slot = {};
  std::string by = {};               // the account; empty: anonymous
  std::string kept_for = {};         // See Renew.
  std::string owner = {};            // of the first entry that has one; see Acquire
  std::uint32_t marked_entries = 0;  // They wait for a second mark; see Release.
  bool operator==(const Holder&) const = default;
  FIELDS(token, who, note, mode, detached, entries, held_for, left, with, IGNORABLE_SINCE(2, slot, by),
         IGNORABLE_SINCE(5, kept_for, owner, marked_entries));
};
struct Waiter {
  std::string who;
  std::string note;
  Mode mode;
  std::vector<std::string> with = {};  // some other names of its request; set for the first waiter only
  bool operator==(const Waiter&) const = default;
  FIELDS(who, note, mode, IGNORABLE_SINCE(3, with));
};
// A hold that has ended and still keeps a name from being granted.
struct BlockView {
  Token token;
  Millis left{0};
  bool broken = false;  // true: a Break with `now` ends the block; false: it is a lock delay
  bool operator==(const BlockView&) const = default;
  FIELDS(token, left, broken);
};
// A drained member that is still in use counts as held, and not as drained.
struct PoolSummary {
  std::uint32_t members = 0;
  std::uint32_t held = 0;
  std::uint32_t drained = 0;
  bool operator==(const PoolSummary&) const = default;
  FIELDS(members, held, drained);
};
struct NameView {
  std::string name;
  std::vector<Holder> holders;  // by token; only the first ones if there are many
  std::uint64_t holder_count = 0;
  std::uint64_t waiters = 0;
  std::optional<Millis> blocked_for;  // by a lock delay, a break or a grace period
  std::optional<Record> record;
  std::optional<std::uint64_t> ahead = {};  // waiters before the one that GetStatus names
  std::vector<Waiter> line = {};            // the first waiters
  // These are the causes of `blocked_for`.
  std::vector<BlockView> blocks = {};       // by token; only the first ones if there are many
  std::optional<Millis> grace_period = {};  // the time left
  std::optional<Job> job = {};
  std::optional<PoolMember> member = {};
  // Of a pool or a member: the requests that wait for the pool, with any labels.
  std::uint64_t pool_waiters = 0;
  // A listing has neither of these.
  std::vector<Waiter> pool_line = {};    // the first of those requests
  std::optional<PoolSummary> pool = {};  // if the name is that of a pool
  bool operator==(const NameView&) const = default;
  static constexpr base::Tag kTag{18, "name_view"};
  FIELDS(name, holders, holder_count, waiters, blocked_for, record, IGNORABLE_SINCE(2, ahead, line),
         IGNORABLE_SINCE(3, blocks, grace_period, job, member, pool_waiters),
         IGNORABLE_SINCE(4, pool_line, pool));
};

// `locks` are the names that are held, waited for or blocked. Only a listing of `jobs` or of `members` has
// those that are otherwise unused.
enum class NameKind : std::uint8_t { locks = 1, jobs = 2, members = 3 };
constexpr NameKind max_value(NameKind) {
  return NameKind::members;
}
// Lists the names that have a hold, a waiter or a record, in order.
struct List {
  std::string prefix;
  std::string after;          // The listing continues after this name.
  bool accepts_part = false;  // The reply may omit groups that are unavailable, and then lists them.
  std::optional<NameKind> only = {};
  std::string pool = {};  // With `members`: only those of this pool.
  // Only the names of the holds, also broken ones, with an entry of this owner, of any account. A server
  // below level 7 lists the other names too.
  std::string owner = {};
  bool operator==(const List&) const = default;
  using Replies = OneOf<struct Listing>;
  static constexpr Traits kTraits{};
  static constexpr base::Tag kTag{3, "list"};
  FIELDS(prefix, after, IGNORABLE_SINCE(3, accepts_part), SINCE(3, only, pool), IGNORABLE_SINCE(7, owner));
};
struct Listing {
  std::vector<NameView> names;
  bool more = false;
  std::vector<KeyRange> covers = {};        // Between servers: the requested names that this group owns.
  std::vector<base::GroupId> missing = {};  // These groups are unavailable, and their names are omitted.
  bool operator==(const Listing&) const = default;
  static constexpr base::Tag kTag{19, "listing"};
  FIELDS(names, more, IGNORABLE_SINCE(2, covers), IGNORABLE_SINCE(3, missing));
};

// Reports each change of the names in a Changes reply, until it is cancelled. It begins with a Reset if
// `since` is absent or older than the server remembers.
struct Watch {
  std::string name;                    // a prefix if it ends with '/'; empty: all names
  std::optional<std::uint64_t> since;  // the `through` of an earlier reply
  Positions positions = {};            // These replace `since` if the replies had them.
  // Set by a server that merges the replies of several groups: a group may own only a part of the keys.
  bool accepts_part = false;
  // Of keys: the only values in the replies are those of messages, and a backlog arrives in parts.
  bool for_pub_sub = false;
  bool operator==(const Watch&) const = default;
  using Replies = OneOf<struct Changes, struct Reset>;
  static constexpr Traits kTraits{.is_standing = true};
  static constexpr base::Tag kTag{8, "watch"};
  FIELDS(name, since, IGNORABLE_SINCE(2, positions), IGNORABLE_SINCE(3, accepts_part, for_pub_sub));
};
// Returns the watch without a position, so that it begins with a Reset.
inline Watch from_start(const Watch& watch) {
  return {.name = watch.name, .since = {}, .for_pub_sub = watch.for_pub_sub};
}
// One change of a watched name.
struct Change {
  std::uint64_t index = 0;  // of its log entry
  std::string name;
  // As in AuditEntry, or `status` or `cleared` for a record. For a key: written, erased or expired.
  std::string what;
  Token token;  // 0: none
  std::string who;
  std::string detail;  // a record's state, the reason for an end, or a key's value
  std::optional<std::int64_t> code;
  Revision revision;  // of a record or a key
  // For a key, as in PutKey. For a grant, this is the hold's note.
  std::string events = {};
  bool operator==(const Change&) const = default;
  FIELDS(index, name, what, token, who, detail, code, revision, IGNORABLE_SINCE(3, events));

  std::string_view note() const { return what == "granted" ? std::string_view(events) : ""; }
};
// All changes of the watched names since the previous reply, up to the log index `through`.
struct Changes {
  std::uint64_t through = 0;
  std::vector<Change> changes;
  Positions positions = {};  // with several groups: the position in the reporting one
  bool operator==(const Changes&) const = default;
  static constexpr base::Tag kTag{38, "changes"};
  FIELDS(through, changes, IGNORABLE_SINCE(2, positions));
};
// The state of the watched names at `through`. Earlier changes are not reported.
struct Reset {
  std::uint64_t through = 0;
  std::vector<NameView> names;
  bool more = false;                  // Not all names fit; a List returns them.
  std::vector<KeyView> keys = {};     // instead, for a watch of keys
  std::vector<KeyRange> covers = {};  // as in a Listing
  Positions positions = {};           // with several groups: one for each
  bool operator==(const Reset&) const = default;
  static constexpr base::Tag kTag{39, "reset"};
  FIELDS(through, names, more, IGNORABLE_SINCE(2, keys, covers, positions));
};

}  // namespace lock
