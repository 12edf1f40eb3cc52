// What the servers answer.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/admin.hpp"
#include "core/api/command.hpp"
#include "core/api/group_map.hpp"
#include "core/api/service.hpp"
#include "core/api/types.hpp"
#include "core/base/bytes.hpp"
#include "core/base/fields.hpp"
#include "core/base/variant.hpp"

namespace lock {

// A lease as a reply tells it: `stamp` of the entry that carried the request, `end` by the same clock. Its
// length from the client's point of view is end - stamp, counted from before the first send of the request.
struct Lease {
  LogTime stamp;
  LogTime end;
  bool operator==(const Lease&) const = default;
  FIELDS(stamp, end);
};

struct SessionOpened {
  SessionId session;
  Lease lease;
  bool has_nonce = false;  // See OpenSession for these two.
  bool is_temporary = false;
  bool operator==(const SessionOpened&) const = default;
  static constexpr base::Tag kTag{1, "session_opened"};
  FIELDS(session, lease, IGNORABLE_SINCE(4, has_nonce, is_temporary));
};
// A hold of the session that somebody or its own time has ended: broken, released by its token, over its
// maximum. Told with every renewal until the session releases it or ends.
struct Taken {
  Token token;
  std::string why;
  bool operator==(const Taken&) const = default;
  FIELDS(token, why);
};
struct KeptAlive {
  Lease lease;
  std::vector<Taken> taken = {};
  // Other groups that know the session: an end that was told may be counted by the clock of one of them.
  std::vector<base::GroupId> visited = {};
  Sequence acknowledged = {};  // for those groups, where there are any
  bool is_adopted = false;  // Between servers: the first group has taken the session over from a removed one.
  bool operator==(const KeptAlive&) const = default;
  static constexpr base::Tag kTag{2, "kept_alive"};
  FIELDS(lease, taken, IGNORABLE_SINCE(2, visited, acknowledged), IGNORABLE_SINCE(3, is_adopted));
};
struct SessionClosed {
  // The last request whose provisional grant was confirmed in the session's own group, or 0. Another group
  // may end a grant before it learns of the close.
  Sequence confirmed = {};
  bool operator==(const SessionClosed&) const = default;
  static constexpr base::Tag kTag{3, "session_closed"};
  FIELDS(IGNORABLE_SINCE(4, confirmed));
};
// The session is not there: expired, closed, or never minted. It is never re-created.
struct SessionExpired {
  bool operator==(const SessionExpired&) const = default;
  static constexpr base::Tag kTag{4, "session_expired"};
};

struct Granted {
  Token token;
  // Of a detached hold its own lease, of any other the session's. After waiting, `stamp` is that of the entry
  // that made the grant, so only a detached hold may be measured by it, and only from a request that entry
  // answered at once.
  Lease lease;
  bool waited = false;
  std::optional<LogTime> ends_by = {};  // the end of its maximum hold; `lease` does not reach beyond
  std::uint32_t entries = 1;            // above 1: re-entered
  std::uint32_t attempt = 0;            // of a Once
  std::vector<std::string> names = {};  // of a pool, which of them; else none
  // For each counted name a number below its limit that no other holder has.
  std::map<std::string, std::uint32_t> slots = {};
  bool is_provisional = false;            // The client must confirm the grant (Provisional).
  std::optional<PeriodSpan> period = {};  // of a Once with a claim: the period to run
  bool is_pool_name = false;              // The request named a pool as an ordinary lock.
  // Of a Once: less than half of the lease is left, so the client renews before it starts the job. If the
  // session expires first, the run has used no attempt.
  bool is_late = false;
  bool operator==(const Granted&) const = default;
  static constexpr base::Tag kTag{5, "granted"};
  FIELDS(token, lease, waited, ends_by, entries, attempt, IGNORABLE_SINCE(2, names, slots),
         IGNORABLE_SINCE(4, is_provisional, period, is_pool_name, is_late));
};
// Returns the request that releases a grant under which no work has begun.
inline Leave leave_unused(Sequence acquire, const std::string& name, const Granted& granted) {
  return {acquire, name, false,
          granted.attempt > 0 ? std::optional(RunStop{StopReason::skipped}) : std::nullopt};
}
// Not final: the request stands in the queue; an answer follows.
struct Queued {
  std::string holder;  // who
  Millis held_for{0};
  std::uint64_t ahead = 0;  // waiters before this one
  bool operator==(const Queued&) const = default;
  static constexpr base::Tag kTag{6, "queued"};
  FIELDS(holder, held_for, ahead);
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
// It would wait for itself: each of these waits for the name it tells, which the next one holds or stands
// before him in line for; the last of them waits for the first, who is the one that asked.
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
// As it is told: of a long cycle the first links and the last, so that it fits every frame.
Deadlock shortened(Deadlock deadlock, std::size_t links_max);
struct Downgraded {
  bool operator==(const Downgraded&) const = default;
  static constexpr base::Tag kTag{32, "downgraded"};
};
struct Broken {
  Millis blocked_for{0};  // at most so long until others may get the names
  bool operator==(const Broken&) const = default;
  static constexpr base::Tag kTag{33, "broken"};
  FIELDS(blocked_for);
};
// The outcome of a Once, to whoever did not run it.
struct OnceEnded {
  std::string state;  // done, failed, lost
  std::int64_t code = 0;
  base::Bytes output;
  bool cut = false;  // the output is not whole, or is gone
  std::uint32_t attempt = 0;
  std::string runner;
  Revision revision;  // 0 if only the job's row has the result
  base::Bytes warning = {};
  bool operator==(const OnceEnded&) const = default;
  static constexpr base::Tag kTag{34, "once_ended"};
  FIELDS(state, code, output, cut, attempt, runner, revision, IGNORABLE_SINCE(5, warning));
};
struct OnceFinished {
  std::string state;         // done, failed, or pending: the next caller runs
  Revision revision;         // 0 if the record belongs to a later period
  bool is_unlisted = false;  // The run had a period, but a limit has kept it out of the list of jobs.
  bool operator==(const OnceFinished&) const = default;
  static constexpr base::Tag kTag{35, "once_finished"};
  FIELDS(state, revision, IGNORABLE_SINCE(3, is_unlisted));
};
// The number of pool members, jobs or grace periods that a request has changed.
struct Updated {
  std::uint32_t count = 0;
  bool operator==(const Updated&) const = default;
  static constexpr base::Tag kTag{56, "updated", base::kLevelThird};
  FIELDS(count);
};
struct Released {
  bool has_ended = false;  // The hold had no other entry. It is set only for a Release with `reports_end`.
  bool operator==(const Released&) const = default;
  static constexpr base::Tag kTag{8, "released"};
  FIELDS(IGNORABLE_SINCE(4, has_ended));
};
struct Renewed {
  Lease lease;
  bool operator==(const Renewed&) const = default;
  static constexpr base::Tag kTag{9, "renewed"};
  FIELDS(lease);
};
// No hold of that name has that token (any more).
struct NotHeld {
  bool operator==(const NotHeld&) const = default;
  static constexpr base::Tag kTag{10, "not_held"};
};
struct Cancelled {
  bool operator==(const Cancelled&) const = default;
  static constexpr base::Tag kTag{11, "cancelled"};
};
struct StatusSet {
  Revision revision;
  bool operator==(const StatusSet&) const = default;
  static constexpr base::Tag kTag{12, "status_set"};
  FIELDS(revision);
};
// ClearStatus: whether there was a record.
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
// At or below the acknowledged mark: dropped, not executed.
struct StaleSequence {
  bool operator==(const StaleSequence&) const = default;
  static constexpr base::Tag kTag{17, "stale_sequence"};
};

// What a record that a Once made has beside.
struct OnceView {
  std::uint32_t attempts = 0;  // at most
  OnFail on_fail = OnFail::replay;
  std::string input;
  std::optional<Period> period = {};
  std::optional<Millis> begun = {};  // how long ago its last run began
  bool operator==(const OnceView&) const = default;
  FIELDS(attempts, on_fail, input, IGNORABLE_SINCE(2, period, begun));
};
// A result that came when its run was not its own any more.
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
  std::uint64_t attempt = 0;  // how many tokens have written to it; of a Once how often it was run
  Revision revision;
  Millis age{0};
  std::optional<Millis> left;  // nothing: while it runs it does not expire
  bool cut = false;            // the value is not whole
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
  std::string by = {};  // the account; empty: nobody has vouched for it
  std::string kept_for = {};  // See Renew.
  bool operator==(const Holder&) const = default;
  FIELDS(token, who, note, mode, detached, entries, held_for, left, with, IGNORABLE_SINCE(2, slot, by),
         IGNORABLE_SINCE(5, kept_for));
};
// Who stands in line.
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
  std::vector<Holder> holders;  // by token, the first of them where they are many
  std::uint64_t holder_count = 0;
  std::uint64_t waiters = 0;
  std::optional<Millis> blocked_for;  // by a lock delay, a break or a forced recovery: nobody gets it before
  std::optional<Record> record;
  std::optional<std::uint64_t> ahead = {};  // waiters before the one that GetStatus names
  std::vector<Waiter> line = {};            // the first of those who wait
  // These are the causes of `blocked_for`.
  std::vector<BlockView> blocks = {};       // by token; only the first ones if there are many
  std::optional<Millis> grace_period = {};  // the time left
  std::optional<Job> job = {};
  std::optional<PoolMember> member = {};
  std::uint64_t pool_waiters =
      0;  // of a pool or a member: the requests that wait for the pool, with any labels
  // A listing has neither of these.
  std::vector<Waiter> pool_line = {};    // the first of those requests
  std::optional<PoolSummary> pool = {};  // if the name is that of a pool
  bool operator==(const NameView&) const = default;
  static constexpr base::Tag kTag{18, "name_view"};
  FIELDS(name, holders, holder_count, waiters, blocked_for, record, IGNORABLE_SINCE(2, ahead, line),
         IGNORABLE_SINCE(3, blocks, grace_period, job, member, pool_waiters),
         IGNORABLE_SINCE(4, pool_line, pool));
};
struct Listing {
  std::vector<NameView> names;
  bool more = false;
  // Between servers, of one group among several: which of the names that were asked for live there.
  std::vector<KeyRange> covers = {};
  std::vector<base::GroupId> missing = {};  // These groups are unavailable, and their names are omitted.
  bool operator==(const Listing&) const = default;
  static constexpr base::Tag kTag{19, "listing"};
  FIELDS(names, more, IGNORABLE_SINCE(2, covers), IGNORABLE_SINCE(3, missing));
};
struct AuditEntry {
  std::uint64_t number = 0;  // over all names, rising
  // granted, re-entered, downgraded, released, closed, expired, over-max, broken, superseded, refused,
  // policy, limits, created, erased, groups, pool, job
  std::string what;
  Token token;
  std::string who;
  std::string why;  // a reason and who gave it; a note
  Millis age{0};
  std::string name = {};  // empty: it is about the cluster
  std::string by = {};    // the account whose request did it; empty: time did, or nobody has vouched for it
  bool operator==(const AuditEntry&) const = default;
  FIELDS(number, what, token, who, why, age, IGNORABLE_SINCE(2, name, by));
};
struct AuditTrail {
  std::vector<AuditEntry> entries;  // newest first
  bool more = false;
  Positions positions = {};  // of several groups, with GetAudit::after: the last of these entries of each
  std::vector<base::GroupId> missing = {};  // as in a Listing
  // Between servers, from level 3: all later entries of the group have higher numbers.
  std::optional<std::uint64_t> floor = {};
  bool operator==(const AuditTrail&) const = default;
  static constexpr base::Tag kTag{36, "audit_trail"};
  FIELDS(entries, more, IGNORABLE_SINCE(2, positions), IGNORABLE_SINCE(3, missing, floor));
};
struct Settings {
  std::vector<Setting> settings;
  bool operator==(const Settings&) const = default;
  static constexpr base::Tag kTag{37, "settings"};
  FIELDS(settings);
};
// As far as the asker may know it.
struct PolicyView {
  struct Key {
    std::uint64_t number = 0;
    std::string account;
    std::string note;
    Millis age{0};
    std::optional<Millis> left;
    bool operator==(const Key&) const = default;
    FIELDS(number, account, note, age, left);
  };
  struct Used {
    Quota quota;
    Usage usage;
    bool operator==(const Used&) const = default;
    FIELDS(quota, usage);
  };
  std::string account;   // who asks; empty: nobody has vouched for him
  bool is_open = false;  // there is no rule: everything is allowed to everybody
  bool is_whole = false;
  std::map<std::string, std::map<std::string, Rights>> rules;  // by who, then by names
  std::map<std::string, std::vector<std::string>> groups;
  std::vector<Key> keys;
  std::map<std::string, Used> quotas;
  std::vector<base::GroupId> missing = {};  // These groups are unavailable, and their usage is omitted.
  bool operator==(const PolicyView&) const = default;
  static constexpr base::Tag kTag{41, "policy_view", base::kLevelSecond};
  FIELDS(account, is_open, is_whole, rules, groups, keys, quotas, IGNORABLE_SINCE(3, missing));
};
struct PolicyChanged {
  std::uint64_t last_key = 0;  // the number of the access key that was made last
  bool operator==(const PolicyChanged&) const = default;
  static constexpr base::Tag kTag{42, "policy_changed", base::kLevelSecond};
  FIELDS(last_key);
};
// One thing that happened to a name.
struct Change {
  std::uint64_t index = 0;  // of the log entry that made it
  std::string name;
  // As in AuditEntry; status: its record was written; cleared: it went. Of a key: written, erased, expired.
  std::string what;
  Token token;  // 0: none
  std::string who;
  std::string detail;  // of a record its state, of an end its reason, of a key its value
  std::optional<std::int64_t> code;
  Revision revision;        // of a record or a key
  std::string events = {};  // as in PutKey
  bool operator==(const Change&) const = default;
  FIELDS(index, name, what, token, who, detail, code, revision, IGNORABLE_SINCE(3, events));
};
// Every change of the watched names up to log index `through` and behind the last message's.
struct Changes {
  std::uint64_t through = 0;
  std::vector<Change> changes;
  Positions positions = {};  // of a watch in several groups: how far the one that tells these has come
  bool operator==(const Changes&) const = default;
  static constexpr base::Tag kTag{38, "changes"};
  FIELDS(through, changes, IGNORABLE_SINCE(2, positions));
};
// What came before is not told: the names as they are at `through`.
struct Reset {
  std::uint64_t through = 0;
  std::vector<NameView> names;
  bool more = false;                  // there are more names than fit; List tells them
  std::vector<KeyView> keys = {};     // in their place, of a watch of keys
  std::vector<KeyRange> covers = {};  // as of a Listing
  Positions positions = {};           // of a watch in several groups: of each of them
  bool operator==(const Reset&) const = default;
  static constexpr base::Tag kTag{39, "reset"};
  FIELDS(through, names, more, IGNORABLE_SINCE(2, keys, covers, positions));
};
// What a backup is of.
struct BackupSource {
  std::uint64_t cluster = 0;
  std::uint64_t index = 0;  // everything up to this log entry
  std::uint64_t term = 0;   // of that entry
  std::vector<std::string> members;
  std::string version;  // of the lockd that told it
  bool operator==(const BackupSource&) const = default;
  FIELDS(cluster, index, term, members, version);
};
struct BackupPiece {
  BackupSource source;
  base::Bytes bytes;  // of a machine's image
  std::string next;   // where the following piece begins; empty: this is the last
  // With the first piece of one group among several: the names that live in it, and from the first group
  // the others.
  std::vector<KeyRange> covers = {};
  std::vector<base::GroupId> others = {};
  bool operator==(const BackupPiece&) const = default;
  static constexpr base::Tag kTag{44, "backup_piece", base::kLevelSecond};
  FIELDS(source, bytes, next, covers, others);
};
struct HoldStands {
  Millis left;
  bool operator==(const HoldStands&) const = default;
  static constexpr base::Tag kTag{20, "hold_stands"};
  FIELDS(left);
};

// When a certificate that a server uses ends.
struct CertificateExpiry {
  bool is_authority = false;  // that vouches for others; else the server's own
  std::string name;
  Millis left;
  bool operator==(const CertificateExpiry&) const = default;
  FIELDS(is_authority, name, left);
};

struct Health {
  std::uint64_t node = 0;
  std::uint64_t cluster = 0;
  std::string version;
  std::string role;  // leader, follower, candidate, waiting
  std::uint64_t term = 0;
  std::uint64_t leader = 0;  // 0: unknown
  std::uint64_t commit = 0;
  std::uint64_t last_index = 0;
  std::vector<std::string> members;  // addresses, in the order of node ids
  base::Level level;                 // the cluster's as this server has applied it; 0: it is of 83c91c0
  std::vector<CertificateExpiry> certificates = {};  // none: it speaks no TLS
  std::uint32_t other_groups = 0;                    // beside the first, which the fields above describe
  std::string redis_address = {};                    // empty: the server has no Redis port
  // Addresses of the members that this server knows to have run with a data directory.
  std::vector<std::string> started = {};
  std::optional<EmptyServer> empty = {};  // of a server whose role is `waiting`
  std::optional<bool> caught_up = {};     // nullopt: the server is older than level 3
  std::string waiting_for = {};           // why it is not caught up, for people
  Millis grace_left{0};                   // of the grace period after a restore or recovery
  // Only the leader reports these three.
  std::vector<base::NodeId> voters = {};
  bool changing = false;                       // A membership change is in progress.
  std::optional<std::uint32_t> can_lose = {};  // Every group keeps a majority if so many more servers fail.
  std::uint64_t process = 0;                   // See wire::ServerHello.
  std::string cluster_name = {};               // The cluster has stored this name. It may be empty.
  std::vector<std::string> list_differences = {};  // between --members and the cluster, for people
  std::optional<ServiceState> state = {};          // nullopt: the server is older than level 4
  bool operator==(const Health&) const = default;
  static constexpr base::Tag kTag{21, "health"};
  FIELDS(node, cluster, version, role, term, leader, commit, last_index, members,
         IGNORABLE_SINCE(2, level, certificates, other_groups),
         IGNORABLE_SINCE(3, redis_address, started, empty, caught_up, waiting_for, grace_left, voters,
                         changing, can_lose),
         IGNORABLE_SINCE(4, process, cluster_name, list_differences, state));
};

// This server does not lead and has not proposed the request: nothing has happened, ask there.
struct NotLeader {
  std::string leader;  // its address; empty: unknown
  bool operator==(const NotLeader&) const = default;
  static constexpr base::Tag kTag{22, "not_leader"};
  FIELDS(leader);
};
// Over its quota of requests, and not proposed: ask again after that time.
struct Busy {
  Millis again{0};
  Refused why;
  bool operator==(const Busy&) const = default;
  static constexpr base::Tag kTag{43, "busy", base::kLevelSecond};
  FIELDS(again, why);
};
// The server lost leadership while the request was under way: it may have happened, may still happen, or not.
struct LeadershipLost {
  bool operator==(const LeadershipLost&) const = default;
  static constexpr base::Tag kTag{23, "leadership_lost"};
};

struct GroupView {
  base::GroupId id;
  std::string leader;                // its address; empty: none is known
  std::vector<KeyRange> names;       // in their order
  std::uint64_t sessions = 0;        // that live there
  std::uint64_t locks = 0;           // names that are held or waited for
  std::uint64_t records = 0;         // and keys
  std::vector<NodeId> servers = {};  // that vote in it, rising
  bool operator==(const GroupView&) const = default;
  FIELDS(id, leader, names, sessions, locks, records, servers);
};
struct MoveView {
  std::uint64_t id = 0;
  KeyRange names;
  std::optional<base::GroupId> from;  // nullopt: the move is waiting for an earlier one
  base::GroupId to;
  std::string phase;           // waiting, copying, switching, cleaning or aborting
  std::uint64_t copied = 0;    // the records and keys that `from` has sent
  std::uint64_t progress = 0;  // changes with every step, in any phase
  bool operator==(const MoveView&) const = default;
  FIELDS(id, names, from, to, phase, copied, IGNORABLE_SINCE(4, progress));
};
struct Groups {
  std::vector<GroupView> groups;
  // Of the map.
  std::uint64_t version = 0;
  PlacementPolicy placement_policy = {};
  std::map<base::GroupId, std::vector<NodeId>> moving = {};  // groups that are on their way to these servers
  std::vector<MoveView> moves = {};
  bool operator==(const Groups&) const = default;
  static constexpr base::Tag kTag{53, "groups", base::kLevelSecond};
  FIELDS(groups, version, placement_policy, moving, IGNORABLE_SINCE(3, moves));
};
// Returns the reply to GetGroups::only_leaders.
inline Groups leaders_of(const Groups& all) {
  Groups part;
  for (const auto& group : all.groups)
    part.groups.push_back({.id = group.id, .leader = group.leader, .names = {}, .servers = group.servers});
  return part;
}
// Told to servers alone: nothing has happened, and that group knows more of the name. The group that was
// asked itself: it doesn't know the session, whose home has to send it.
struct Elsewhere {
  base::GroupId group;
  std::string name = {};
  bool operator==(const Elsewhere&) const = default;
  static constexpr base::Tag kTag{50, "elsewhere", base::kLevelSecond};
  FIELDS(group, name);
};
struct RequestFound {
  std::string name;                    // empty: that group doesn't know it
  std::vector<base::GroupId> visited;  // other groups that know the session
  bool is_in_transit = false;          // something of the session may be on its way to one of them
  bool operator==(const RequestFound&) const = default;
  static constexpr base::Tag kTag{55, "request_found", base::kLevelSecond};
  FIELDS(name, visited, is_in_transit);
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
  bool operator==(const EntryList&) const = default;
  static constexpr base::Tag kTag{58, "entry_list", base::kLevelFourth};
  FIELDS(entries, ended);
};
struct SessionRegistered {
  bool operator==(const SessionRegistered&) const = default;
  static constexpr base::Tag kTag{51, "visit_begun", base::kLevelSecond};
};
struct MessagesReceived {
  std::uint64_t through = 0;
  bool operator==(const MessagesReceived&) const = default;
  static constexpr base::Tag kTag{52, "letters_taken", base::kLevelSecond};
  FIELDS(through);
};

using Reply =
    base::Variant<SessionOpened, KeptAlive, SessionClosed, SessionExpired, Granted, Queued, Held, Released,
                  Renewed, NotHeld, Cancelled, StatusSet, StatusCleared, RevisionMismatch, StaleToken,
                  Refused, StaleSequence, NameView, Listing, HoldStands, Health, NotLeader, LeadershipLost,
                  MemberAdded, MembersChanged, Transferred, SnapshotTaken, Members, Metrics, Superseded,
                  Deadlock, Downgraded, Broken, OnceEnded, OnceFinished, AuditTrail, Settings, Changes, Reset,
                  LevelRaised, PolicyView, PolicyChanged, Busy, BackupPiece, Committed, Conflict, Keys,
                  GroupAdded, NamesMoved, Elsewhere, SessionRegistered, MessagesReceived, Groups, MapChanged,
                  RequestFound, Updated, RedisPortState, EntryList>;

// Whether another answer to the same request follows.
inline bool is_interim(const Reply& reply) {
  return base::holds_alternative<Queued>(reply) || base::holds_alternative<Changes>(reply) ||
         base::holds_alternative<Reset>(reply);
}
const char* name_of(const Reply& reply);

}  // namespace lock

extern template struct base::VariantOperations<lock::Reply>;
