// What clients ask. A Command goes through the log; a Query is answered by a leader from its applied state.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/api/admin.hpp"
#include "core/api/identity.hpp"
#include "core/api/jobs.hpp"
#include "core/api/limits.hpp"
#include "core/api/pools.hpp"
#include "core/api/positions.hpp"
#include "core/api/transaction.hpp"
#include "core/api/types.hpp"
#include "core/base/bytes.hpp"
#include "core/base/fields.hpp"
#include "core/base/variant.hpp"

namespace lock {

struct OpenSession {
  Millis ttl;
  std::string who;  // shown to people: host, process, command
  // The session of the process that this one runs under; 0: none. It enters what that one holds, and never
  // waits for it.
  SessionId parent = {};
  // All that it runs under, also those that are over, in any order; none: its parent and those of its parent.
  //
  // The first level knows the parent alone, and there all sessions below one act for one owner: siblings
  // enter one another's holds.
  std::vector<SessionId> ancestors = {};
  // Tokens of detached holds that it runs under, or was given: it enters those too.
  std::vector<Token> shown = {};
  // Of this and every other command: who asks, as the server says that has taken it in. The session is his
  // from now on, and to anybody else as if it weren't there.
  Identity by = {};
  // A name that it is about to ask for: where a cluster has several groups, the session is that group's.
  std::string near = {};
  // The client wants to renew or release a lock, so it may use the sessions that are kept in reserve for
  // that.
  bool is_for_release = false;
  // A random number by which a Sequenced can name the session before the reply has arrived. A repetition gets
  // the same session. The session does not get the nonce if an earlier one may have had it, which is so if
  // any session later than `after` has ended.
  std::uint64_t nonce = 0;
  SessionId after = {};  // ServerHello::last_session
  // The client will abandon the session. While its end can affect nothing, no entry is written for its
  // expiry.
  bool is_temporary = false;
  bool operator==(const OpenSession&) const = default;
  static constexpr base::Tag kTag{1, "open_session"};
  FIELDS(ttl, who, parent, IGNORABLE_SINCE(2, ancestors, shown, by, near), IGNORABLE_SINCE(3, is_for_release),
         SINCE(4, nonce, after), IGNORABLE_SINCE(4, is_temporary));
};
// Identifies the content of the request that will have this number.
struct Fingerprint {
  Sequence sequence;
  std::uint64_t hash = 0;
  bool operator==(const Fingerprint&) const = default;
  FIELDS(sequence, hash);
};
// Extends the session, and with it every hold bound to it, to the entry's stamp plus its ttl.
struct KeepAlive {
  SessionId session;
  Identity by = {};
  Sequence acknowledged = {};  // as of a Sequenced
  // The session keeps the first fingerprint of each number, and the renewal is refused if this one differs.
  // It travels here because the group of the session sees every renewal, but not every request.
  std::optional<Fingerprint> announced = {};
  bool operator==(const KeepAlive&) const = default;
  static constexpr base::Tag kTag{2, "keep_alive"};
  FIELDS(session, IGNORABLE_SINCE(2, by, acknowledged), IGNORABLE_SINCE(4, announced));
};
// A clean end: its holds are released, its waiters leave. It confirms the session's provisional grants.
struct CloseSession {
  SessionId session;
  Identity by = {};
  bool operator==(const CloseSession&) const = default;
  static constexpr base::Tag kTag{3, "close_session"};
  FIELDS(session, IGNORABLE_SINCE(2, by));
};

// Where a request stands among those that wait for the same name.
struct Fifo {
  bool operator==(const Fifo&) const = default;
  static constexpr base::Tag kTag{1, "fifo"};
};
// Granted at once where no holder is in the way, whoever waits already; else as Fifo.
struct Barge {
  bool operator==(const Barge&) const = default;
  static constexpr base::Tag kTag{2, "barge"};
};
// Takes the place of every earlier Newest request for the same names: those are answered Superseded.
struct Newest {
  bool operator==(const Newest&) const = default;
  static constexpr base::Tag kTag{3, "newest"};
};
// Before every request of a lower level, behind its equals. Fifo, Barge and Newest wait at level 0.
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

struct Wanted {
  std::string name;
  Mode mode = Exclusive{};
  bool operator==(const Wanted&) const = default;
  FIELDS(name, mode);
};
// All names or none, in one grant with one token. A request waits for every incompatible holder and every
// incompatible earlier waiter of each of its names, so that nobody starves.
//
// Where its session, or one that it runs under, holds all the names by one grant already, in modes at least
// as strong, it re-enters: Granted with the same token and one more entry. Where they hold some of them, or
// all by several grants: Refused. Shared held, exclusive wanted: Deadlock. A request whose waiting would
// close a cycle of sessions that wait for one another: Deadlock; who waits for a holder waits for all that
// run under it. Another limit for a counted name in use: Refused.
//
// A hold is as strong as its strongest entry, and has the names that some entry asked for.
//
// With `any` the names are a pool, and so many of them are wanted: the first that can be had, in the order in
// which they are asked for. It waits in the line of every name, before all that come later, and leaves the
// others when it has enough. Where its session, or one that it runs under, holds enough of them, it enters
// those.
//
// With `members`, `locks` is the name of a pool (pools.hpp) in exclusive mode, and `any` is at least 1. The
// request chooses among the matching members that are not drained and that its account may lock.
struct Acquire {
  std::vector<Wanted> locks;       // at least one, each name once
  bool wait = true;                // false: granted at once or answered Held
  std::optional<Millis> detached;  // the entry gets a lease of its own and outlives the session
  std::string note;
  // The hold ends so long after its grant, whatever is renewed; where it is entered again only that entry.
  std::optional<Millis> max_hold = {};
  // After an end that was not clean, of any entry, nobody gets the names for so long.
  Millis lock_delay{0};
  Queueing queueing = Fifo{};
  std::uint32_t any = 0;  // less than there are names; 0: all of them
  std::optional<MemberChoice> members = {};
  std::optional<Provisional> provisional = {};  // has no effect without `detached`
  // Describes the requesting process in the client's own format. It is stored with the entry; see GetEntries.
  std::string origin = {};
  bool operator==(const Acquire&) const = default;
  using Replies =
      OneOf<struct Granted, struct Queued, struct Held, struct Cancelled, struct Superseded, struct Deadlock>;
  static constexpr base::Tag kTag{1, "acquire"};
  FIELDS(locks, wait, detached, note, max_hold, lock_delay, queueing, SINCE(2, any), SINCE(3, members),
         IGNORABLE_SINCE(4, provisional, origin));
};
// Which detached entry of a hold: that of this Acquire, of a session that may be over.
struct DetachedEntry {
  SessionId session;
  Sequence acquire;
  bool operator==(const DetachedEntry&) const = default;
  FIELDS(session, acquire);
};
inline constexpr std::size_t kOriginBytesMax = 256;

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
// Gives back what the caller's session has of the hold with this token; else one detached entry of it that
// asked for the name; else the entry of the nearest session that the caller runs under. The hold ends with
// its last entry. Who means none of them is refused: somebody's running hold is ended by a Break. At the
// first level he ends it.
//
// From level 4, `entry` may also name the entry of a session that the caller runs under.
struct Release {
  std::string name;
  Token token;
  std::optional<DetachedEntry> entry = {};  // that very one; NotHeld where it was given back
  bool has_failed = false;                  // as that of a Leave
  bool reports_end = false;                 // See Released.
  // The request is refused with `entry_not_named` if the hold has several entries or remembers an ended one.
  bool refuses_nested = false;
  // The hold remembers this. By default, a named entry counts as lapsed and any other as exchanged.
  std::optional<EndedEntry> record = {};
  bool operator==(const Release&) const = default;
  using Replies = OneOf<struct Released, struct NotHeld>;
  static constexpr base::Tag kTag{2, "release"};
  FIELDS(name, token, SINCE(2, entry), IGNORABLE_SINCE(4, has_failed, reports_end, refuses_nested, record));
};
// Gives back the one entry that this Acquire of the same session was granted; the hold ends with its last
// entry. Answered Released or NotHeld.
struct Leave {
  Sequence acquire;
  std::string name = {};             // as that of a Cancel
  bool has_failed = false;           // The work under this entry has not succeeded.
  std::optional<RunStop> stop = {};  // has an effect only on the run of a Once
  // Without `stop`, these explain why such a run has no result. See FinishOnce.
  std::string warning = {};
  std::string error_output = {};
  bool operator==(const Leave&) const = default;
  using Replies = OneOf<struct Released, struct NotHeld>;
  static constexpr base::Tag kTag{7, "leave"};
  FIELDS(acquire, IGNORABLE_SINCE(2, name), IGNORABLE_SINCE(4, has_failed, stop),
         IGNORABLE_SINCE(5, warning, error_output));
};
// What a Release would give back, from exclusive to shared, for good. Answered Downgraded, also
// where it is shared already; NotHeld.
struct Downgrade {
  std::string name;
  Token token;
  std::optional<DetachedEntry> entry = {};  // as in a Release
  bool refuses_nested = false;              // likewise
  bool operator==(const Downgrade&) const = default;
  using Replies = OneOf<struct Downgraded, struct NotHeld>;
  static constexpr base::Tag kTag{8, "downgrade"};
  FIELDS(name, token, IGNORABLE_SINCE(4, entry, refuses_nested));
};
// Ends somebody's hold, on the record. Nobody gets its names before its lease would have ended or its holder
// has confirmed the end by a Release of the token; `now`: at once, while the holder may still act. Answered
// Broken or NotHeld.
struct Break {
  std::string name;
  Token token;
  std::string reason;  // not empty
  bool now = false;
  bool operator==(const Break&) const = default;
  using Replies = OneOf<struct Broken, struct NotHeld>;
  static constexpr base::Tag kTag{9, "break"};
  FIELDS(name, token, reason, now);
};
// Extends a detached hold to the entry's stamp plus ttl; never shortens it.
struct Renew {
  std::string name;
  Token token;
  Millis ttl;
  // Confirms this entry if it is provisional. The reply is NotHeld if the hold no longer has it.
  std::optional<DetachedEntry> entry = {};
  std::string kept_for = {};  // The script has ended, and the hold is renewed for these processes.
  bool operator==(const Renew&) const = default;
  using Replies = OneOf<struct Renewed, struct NotHeld>;
  static constexpr base::Tag kTag{3, "renew"};
  FIELDS(name, token, ttl, IGNORABLE_SINCE(4, entry), IGNORABLE_SINCE(5, kept_for));
};
// Gives up an Acquire or a Once of the same session that may still wait: answered Cancelled, or what it was
// answered where it was too late.
struct Cancel {
  Sequence acquire;
  std::string name = {};  // one that it asked for; empty: its client doesn't say, as 83c91c0's
  bool operator==(const Cancel&) const = default;
  using Replies = OneOf<struct Cancelled, struct Granted, struct Held, struct Superseded, struct Deadlock,
                        struct OnceEnded>;
  static constexpr base::Tag kTag{4, "cancel"};
  FIELDS(acquire, IGNORABLE_SINCE(2, name));
};
struct SetStatus {
  std::string name;
  std::string state;  // pending running done failed lost, or the user's own word
  std::optional<std::int64_t> code;
  std::string value;
  std::optional<Token> token;           // refused unless this hold of the same name is live
  std::optional<Revision> if_revision;  // refused unless the record has it; 0: unless there is no record
  Millis ttl{24 * 3600 * 1000};
  std::string warning = {};  // as in a FinishOnce
  bool operator==(const SetStatus&) const = default;
  using Replies = OneOf<struct StatusSet, struct RevisionMismatch, struct StaleToken>;
  static constexpr base::Tag kTag{5, "set_status"};
  FIELDS(name, state, code, value, token, if_revision, ttl, IGNORABLE_SINCE(5, warning));
};
struct ClearStatus {
  std::string name;
  std::optional<Revision> if_revision;
  bool operator==(const ClearStatus&) const = default;
  using Replies = OneOf<struct StatusCleared, struct RevisionMismatch>;
  static constexpr base::Tag kTag{6, "clear_status"};
  FIELDS(name, if_revision);
};
// A lock and its record in one: the first caller gets Granted (attempt 1) and runs; the others are Queued
// until the outcome is there, then told OnceEnded. Where a runner's hold ends without a FinishOnce, the next
// in line is Granted with attempt + 1; once all attempts are used up the outcome is `lost`. With nobody in
// line the record stays pending and the next caller runs. keep, attempts, on_fail and input of the first
// caller bind the record: who differs is Refused, as is who finds a record there that no Once made.
//
// With a period the record is that of one period, and binds its callers alone: who asks for a later one runs
// anew, who asks for an earlier one is told the newest outcome.
struct Once {
  std::string name;
  Millis keep{24 * 3600 * 1000};  // how long the outcome is kept
  std::uint32_t attempts = 4;     // runs at most, the first included
  OnFail on_fail = OnFail::replay;
  std::string input;  // a hash of what the job works on; empty: not looked at
  bool wait = true;   // false: Held where it would wait
  std::string note;
  std::optional<Period> period = {};
  // An outcome counts whose run began at most so long ago; 0: any that is kept.
  Millis fresh{0};
  std::int64_t called_at = 0;             // by the clock of `period`, for the job's history; 0: unknown
  std::optional<PeriodClaim> claim = {};  // Requires `period`. The job's row then chooses the period.
  std::optional<Millis> max_hold = {};    // as in an Acquire
  bool operator==(const Once&) const = default;
  using Replies = OneOf<struct Granted, struct Queued, struct Held, struct Cancelled, struct Superseded,
                        struct Deadlock, struct OnceEnded>;
  static constexpr base::Tag kTag{10, "once"};
  FIELDS(name, keep, attempts, on_fail, input, wait, note, SINCE(2, period), IGNORABLE_SINCE(2, fresh),
         IGNORABLE_SINCE(3, called_at), SINCE(4, claim, max_hold));
};
// The outcome, by whoever was granted the run; its hold ends with it. Answered OnceFinished, or StaleToken
// where the run was not its own any more: the late result is kept beside the record as evidence.
struct FinishOnce {
  std::string name;
  Token token;
  std::int64_t code = 0;  // 0: done
  base::Bytes output;
  bool cut = false;               // the output is not whole
  std::string error_output = {};  // The job keeps its end if the run has failed.
  std::string warning = {};       // Every reader of the result gets it.
  bool operator==(const FinishOnce&) const = default;
  using Replies = OneOf<struct OnceFinished, struct StaleToken>;
  static constexpr base::Tag kTag{11, "finish_once"};
  FIELDS(name, token, code, output, cut, IGNORABLE_SINCE(4, error_output), IGNORABLE_SINCE(5, warning));
};
using Operation =
    base::Variant<Acquire, Release, Renew, Cancel, SetStatus, ClearStatus, Leave, Downgrade, Break, Once,
                  FinishOnce, Transaction, ChangePool, RemoveJob, ReportRun, PauseJob>;

// Executed at most once: a retry gets the first answer. Everything up to `acknowledged` has been answered and
// will never be asked again.
struct Sequenced {
  SessionId session;
  Sequence sequence;
  Sequence acknowledged;
  Operation operation;
  Identity by = {};
  // Set by a server that cannot bring the names or keys of the request into one group. The refusal has to
  // come from the log, because another copy of the request may still be carried out.
  bool refuse_if_apart = false;
  std::uint64_t nonce = 0;  // If this is not 0, it replaces `session`: see OpenSession.
  bool operator==(const Sequenced&) const = default;
  static constexpr base::Tag kTag{4, "sequenced"};
  FIELDS(session, sequence, acknowledged, operation, IGNORABLE_SINCE(2, by),
         IGNORABLE_SINCE(3, refuse_if_apart), SINCE(4, nonce));
};

// An operator forced a cluster to go on from a log that may lack its end. Never asked by a client: whoever
// forces the recovery writes it into the log itself.
struct Recover {
  std::uint64_t epoch_floor = 0;  // every later token is above this: no token of the old cluster comes again
  Millis no_grants_for{0};        // until whoever may hold what this log has forgotten has let go
  std::string note;               // the value of the record lockd/recovered
  bool operator==(const Recover&) const = default;
  static constexpr base::Tag kTag{5, "recover"};
  FIELDS(epoch_floor, no_grants_for, note);
};

// The disks of these members have no room for a larger state; of none: all have. Until then what makes it
// larger is refused. Never asked by a client: the leader writes it into the log.
struct FullDisks {
  std::vector<base::NodeId> members;
  bool operator==(const FullDisks&) const = default;
  static constexpr base::Tag kTag{10, "full_disks", base::kLevelSecond};
  FIELDS(members);
};

// Removes an Acquire or a Once from its wait queues because its client has disconnected. The leader writes
// it into the log. It replies Cancelled, or NotHeld if it has no effect. It never ends a hold.
// A client that returns repeats its request, which then goes to the end of the queue.
struct WithdrawWaiter {
  SessionId session;
  Sequence sequence;
  bool operator==(const WithdrawWaiter&) const = default;
  static constexpr base::Tag kTag{17, "withdraw_waiter", base::kLevelThird};
  FIELDS(session, sequence);
};

// Between Raft groups (placement.hpp), whose servers ask it of one another.
//
// To the home of a session: it is about to ask for something there. Answered SessionRegistered once it is
// known there, or SessionExpired.
struct RegisterSession {
  SessionId session;
  base::GroupId to;
  bool operator==(const RegisterSession&) const = default;
  static constexpr base::Tag kTag{13, "register_session", base::kLevelSecond};
  FIELDS(session, to);
};
struct GroupMessage;
// Those that were taken in before are passed over. Answered MessagesReceived.
struct ReceiveMessages {
  base::GroupId from;
  std::uint64_t first = 0;  // the number of the first of them; the others follow without a gap
  std::vector<std::shared_ptr<const GroupMessage>> messages;
  bool operator==(const ReceiveMessages&) const = default;
  static constexpr base::Tag kTag{14, "receive_messages", base::kLevelSecond};
  FIELDS(from, first, messages);
};
// They have arrived.
struct AcknowledgeMessages {
  base::GroupId to;
  std::uint64_t through = 0;
  bool operator==(const AcknowledgeMessages&) const = default;
  static constexpr base::Tag kTag{15, "acknowledge_messages", base::kLevelSecond};
  FIELDS(to, through);
};

// Takes the next step of a recorded move or of kRemovalOfGroups, if one is due. The group's leader proposes
// it.
struct ContinueMove {
  std::uint64_t move = 0;
  std::optional<Refused> failure = {};  // ends the move instead
  bool operator==(const ContinueMove&) const = default;
  static constexpr base::Tag kTag{18, "continue_move", base::kLevelThird};
  FIELDS(move, failure);
};
// Counts the next names that a new quota covers. The group's leader proposes it.
struct CountQuotas {
  bool operator==(const CountQuotas&) const = default;
  static constexpr base::Tag kTag{22, "count_quotas", base::kLevelFourth};
};
// Makes the numbers of all later audit entries of the group higher than this.
struct RaiseAuditFloor {
  std::uint64_t floor = 0;
  bool operator==(const RaiseAuditFloor&) const = default;
  static constexpr base::Tag kTag{19, "raise_audit_floor", base::kLevelThird};
  FIELDS(floor);
};
// What the other groups together use of each cluster-wide quota, by its pattern.
struct SetUsageElsewhere {
  std::map<std::string, Usage> usage;
  bool operator==(const SetUsageElsewhere&) const = default;
  static constexpr base::Tag kTag{20, "set_usage_elsewhere", base::kLevelThird};
  FIELDS(usage);
};

// A client sends Configure, ChangePolicy, AddGroup, MoveNames, ChangeMap and EndGracePeriod not as commands,
// but as an operator's requests (admin.hpp).
using Command = base::Variant<OpenSession, KeepAlive, CloseSession, Sequenced, Recover, Configure,
                              ChangePolicy, FullDisks, AddGroup, MoveNames, RegisterSession, ReceiveMessages,
                              AcknowledgeMessages, ChangeMap, WithdrawWaiter, ContinueMove, RaiseAuditFloor,
                              SetUsageElsewhere, EndGracePeriod, CountQuotas>;

// The commands of one log entry, wherever they are stored.
using CommandRefs = std::vector<const Command*>;
inline CommandRefs refs_to(const std::vector<Command>& commands) {
  CommandRefs refs;
  refs.reserve(commands.size());
  for (const Command& command : commands) refs.push_back(&command);
  return refs;
}

// Who asks, whatever he has written there himself. What groups ask of each other says nothing.
inline void sign(Command& command, const Identity& by) {
  base::visit(
      [&](auto& its) {
        if constexpr (requires { its.by; }) {
          its.by = by;
          its.by.is_server = false;  // The log does not have this field.
        }
      },
      command);
}

// Who holds and waits, and the record.
struct GetStatus {
  std::string name;
  // A session that waits for it, perhaps among other names: the one that is in its way is shown, and its
  // place there.
  SessionId waiter = {};
  bool lists_many_waiters = false;  // The reply lists up to kManyWaiters instead of the first few.
  static constexpr std::size_t kManyWaiters = 1'024;
  bool operator==(const GetStatus&) const = default;
  using Replies = OneOf<struct NameView>;
  static constexpr base::Tag kTag{1, "get_status"};
  FIELDS(name, IGNORABLE_SINCE(2, waiter), IGNORABLE_SINCE(4, lists_many_waiters));
};
// Answered when the name has a record that is finished (done, failed, lost), or whose revision is above
// `after` where that is given, or went back below `after` in a restore or a recovery.
struct WaitStatus {
  std::string name;
  std::optional<Revision> after;
  bool operator==(const WaitStatus&) const = default;
  using Replies = OneOf<struct NameView>;
  static constexpr base::Tag kTag{2, "wait_status"};
  FIELDS(name, after);
};
// `locks` are the names that are held, waited for or blocked. Only a listing of `jobs` or of `members` has
// those that are otherwise unused.
enum class NameKind : std::uint8_t { locks = 1, jobs = 2, members = 3 };
constexpr NameKind max_value(NameKind) {
  return NameKind::members;
}
// Names with a hold, a waiter or a record, in order.
struct List {
  std::string prefix;
  std::string after;          // continue behind this name
  bool accepts_part = false;  // The reply may omit groups that are unavailable, and then lists them.
  std::optional<NameKind> only = {};
  std::string pool = {};  // With `members`: only those of this pool.
  bool operator==(const List&) const = default;
  using Replies = OneOf<struct Listing>;
  static constexpr base::Tag kTag{3, "list"};
  FIELDS(prefix, after, IGNORABLE_SINCE(3, accepts_part), SINCE(3, only, pool));
};
struct CheckHold {
  std::string name;
  Token token;
  bool operator==(const CheckHold&) const = default;
  using Replies = OneOf<struct HoldStands, struct NotHeld>;
  static constexpr base::Tag kTag{4, "check_hold"};
  FIELDS(name, token);
};
// Answered by any server about itself, at once.
struct GetHealth {
  bool operator==(const GetHealth&) const = default;
  using Replies = OneOf<struct Health>;
  static constexpr base::Tag kTag{5, "get_health"};
};
// What happened to a name, newest first: AuditTrail.
struct GetAudit {
  std::string name;          // empty: all that is kept, of the cluster too
  std::uint64_t before = 0;  // only entries with smaller numbers; 0: from the newest on
  // Instead: only entries with larger numbers, the oldest first.
  std::optional<std::uint64_t> after = {};
  Positions positions = {};   // in place of `after`, for the groups that it has: as AuditTrail has told them
  bool accepts_part = false;  // as in a List
  bool operator==(const GetAudit&) const = default;
  using Replies = OneOf<struct AuditTrail>;
  static constexpr base::Tag kTag{6, "get_audit"};
  FIELDS(name, before, SINCE(2, after), IGNORABLE_SINCE(2, positions), IGNORABLE_SINCE(3, accepts_part));
};
// Answered Settings.
struct GetSettings {
  bool operator==(const GetSettings&) const = default;
  using Replies = OneOf<struct Settings>;
  static constexpr base::Tag kTag{7, "get_settings"};
};
// Stands until it is given up. What happens to the names is told as it is applied: Changes, any number of
// them. Where `since` lies further back than the asked server remembers, or is not given, it is told Reset
// first.
struct Watch {
  std::string name;                    // ends in '/': every name that begins so; empty: every name
  std::optional<std::uint64_t> since;  // a `through` that was told before
  Positions positions = {};            // in its place, where Reset and Changes have told them
  // Set by a server that merges the replies of several groups: a group may own only a part of the keys.
  bool accepts_part = false;
  // Of keys: the only values in the replies are those of messages, and a backlog arrives in parts.
  bool for_pub_sub = false;
  bool operator==(const Watch&) const = default;
  using Replies = OneOf<struct Changes, struct Reset>;
  static constexpr base::Tag kTag{8, "watch"};
  FIELDS(name, since, IGNORABLE_SINCE(2, positions), IGNORABLE_SINCE(3, accepts_part, for_pub_sub));
};
// Returns the watch without a position, so that it begins with a Reset.
inline Watch from_start(const Watch& watch) {
  return {.name = watch.name, .since = {}, .for_pub_sub = watch.for_pub_sub};
}
// Who asks, and what the rules say; of others only to whoever administers the cluster. Answered PolicyView.
struct GetPolicy {
  bool operator==(const GetPolicy&) const = default;
  using Replies = OneOf<struct PolicyView>;
  static constexpr base::Tag kTag{9, "get_policy", base::kLevelSecond};
};
// The whole state, a piece at a time: BackupPiece. The first question freezes it, and the asked server keeps
// that for the next ones until nobody has asked for a while.
struct GetBackup {
  std::uint64_t index = 0;  // that the piece before told; 0: of everything that is applied now
  std::string cursor;       // the `next` of the piece before
  base::GroupId group = {};
  bool reads_level_3 = false;  // The client can read a snapshot of level 3.
  bool reads_level_4 = false;
  bool reads_level_5 = false;
  bool operator==(const GetBackup&) const = default;
  using Replies = OneOf<struct BackupPiece>;
  static constexpr base::Tag kTag{10, "get_backup", base::kLevelSecond};
  FIELDS(index, cursor, group, IGNORABLE_SINCE(3, reads_level_3), IGNORABLE_SINCE(4, reads_level_4),
         IGNORABLE_SINCE(5, reads_level_5));
};
// The Raft groups of the cluster, as the asked server sees them: Groups.
struct GetGroups {
  bool only_leaders = false;  // The reply has only ids, servers and leaders, and needs no permission.
  bool operator==(const GetGroups&) const = default;
  using Replies = OneOf<struct Groups>;
  static constexpr base::Tag kTag{12, "get_groups", base::kLevelSecond};
  FIELDS(IGNORABLE_SINCE(4, only_leaders));
};
// Which name a request of a session was about: servers ask it for a client that doesn't say, as 83c91c0's.
// Answered RequestFound.
struct FindRequest {
  SessionId session;
  Sequence sequence;
  bool operator==(const FindRequest&) const = default;
  using Replies = OneOf<struct RequestFound>;
  static constexpr base::Tag kTag{13, "find_request", base::kLevelSecond};
  FIELDS(session, sequence);
};
// Lists the entries of a hold, also of a broken one, so that the client can name its own in a Release. Like a
// Release, it needs only the token and the holder's account.
struct GetEntries {
  std::string name;
  Token token;
  bool operator==(const GetEntries&) const = default;
  using Replies = OneOf<struct EntryList, struct NotHeld>;
  static constexpr base::Tag kTag{14, "get_entries", base::kLevelFourth};
  FIELDS(name, token);
};
using Query = base::Variant<GetStatus, WaitStatus, List, CheckHold, GetHealth, GetAudit, GetSettings, Watch,
                            GetPolicy, GetBackup, GetKeys, GetGroups, FindRequest, GetEntries>;
// Whether it may be answered whenever something happens.
inline bool stands(const Query& query) {
  return base::holds_alternative<WaitStatus>(query) || base::holds_alternative<Watch>(query);
}

using Request = base::Variant<Command, Query, Admin>;

// What an answer to a Query may rest on; other requests take no notice of it.
enum class Consistency : std::uint8_t {
  linearizable = 1,  // a majority has confirmed the leader since the query was asked
  lease = 2,         // … or so recently that, within the bound on clock drift, nobody else can lead
  stale = 3,         // whatever the asked server has applied
};
constexpr Consistency max_value(Consistency) {
  return Consistency::stale;
}

const char* name_of(const Operation& operation);

}  // namespace lock

template <>
inline constexpr base::Tag base::kTagOf<lock::Command>{1, "command"};
template <>
inline constexpr base::Tag base::kTagOf<lock::Query>{2, "query"};
template <>
inline constexpr base::Tag base::kTagOf<lock::Admin>{3, "admin"};

extern template struct base::VariantOperations<lock::Operation>;
extern template struct base::VariantOperations<lock::Command>;
extern template struct base::VariantOperations<lock::Query>;
extern template struct base::VariantOperations<lock::Request>;
