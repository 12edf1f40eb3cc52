// All requests and replies. A Command goes through the log, a Query is answered from the applied state, and
// an Admin request is an operator's. The headers of the subjects define them.
#pragma once

#include <vector>

#include "core/api/cluster.hpp"
#include "core/api/group_map.hpp"
#include "core/api/groups.hpp"
#include "core/api/records.hpp"

namespace lock {

using Operation =
    base::Variant<Acquire, Release, Renew, Cancel, SetStatus, ClearStatus, Leave, Downgrade, Break, Once,
                  FinishOnce, Transaction, ChangePool, RemoveJob, ReportRun, PauseJob>;
// A session may have this many waiting requests in addition to Limits::replies_per_session, if it passes
// them.
inline constexpr std::size_t kPassedWaitersMax = 1'024;
struct SequenceRange {
  Sequence first;
  Sequence last;
  bool operator==(const SequenceRange&) const = default;
  FIELDS(first, last);
};
// A selective acknowledgment, by which later requests pass those that wait for a lock. The client has the
// final replies up to `through`, except to the `waiting` requests. Each of those has been reported as Queued.
// If one has left its queue without a reply, a repetition is refused with too_many_replies.
struct Passed {
  Sequence through;
  std::vector<SequenceRange> waiting;  // in ascending order
  bool operator==(const Passed&) const = default;
  FIELDS(through, waiting);
};
// An operation that is executed at most once: a retry gets the first reply. The client has the replies up to
// `acknowledged` and will not repeat those requests.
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
  std::optional<Passed> passed = {};
  bool operator==(const Sequenced&) const = default;
  static constexpr base::Tag kTag{4, "sequenced"};
  FIELDS(session, sequence, acknowledged, operation, IGNORABLE_SINCE(2, by),
         IGNORABLE_SINCE(3, refuse_if_apart), SINCE(4, nonce), IGNORABLE_SINCE(5, passed));
};

// A client sends Configure, ChangePolicy, AddGroup, MoveNames, ChangeMap and EndGracePeriod not as commands,
// but as an operator's requests (admin.hpp).
using Command = base::Variant<OpenSession, KeepAlive, CloseSession, Sequenced, Recover, Configure,
                              ChangePolicy, FullDisks, AddGroup, MoveNames, RegisterSession, ReceiveMessages,
                              AcknowledgeMessages, ChangeMap, WithdrawWaiter, ContinueMove, RaiseAuditFloor,
                              SetUsageElsewhere, EndGracePeriod, CountQuotas, SetWallClock>;
// The commands of one log entry, wherever they are stored.
using CommandRefs = std::vector<const Command*>;
inline CommandRefs refs_to(const std::vector<Command>& commands) {
  CommandRefs refs;
  refs.reserve(commands.size());
  for (const Command& command : commands) refs.push_back(&command);
  return refs;
}
// Replaces the caller that a command states. Commands between groups have none.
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

using Query = base::Variant<GetStatus, WaitStatus, List, CheckHold, GetHealth, GetAudit, GetSettings, Watch,
                            GetPolicy, GetBackup, GetKeys, GetGroups, GetEntries>;
// The guarantee for a Query. Other requests ignore it.
enum class Consistency : std::uint8_t {
  linearizable = 1,  // A majority has confirmed the leader since the query arrived.
  lease = 2,         // It has done so recently enough that, within the bound on drift, no other server leads.
  stale = 3,         // The reply shows what this server has applied.
};
constexpr Consistency max_value(Consistency) {
  return Consistency::stale;
}

using Admin = base::Variant<AddMember, ChangeMembers, TransferLeadership, TakeSnapshot, GetMembers,
                            GetMetrics, Configure, RaiseLevel, ChangePolicy, AddGroup, MoveNames, ChangeMap,
                            EndGracePeriod, AskRedisPort>;

using Request = base::Variant<Command, Query, Admin>;

// A Sequenced has the traits of its operation, and is of a session.
Traits traits_of(const Operation& operation);
Traits traits_of(const Command& command);
Traits traits_of(const Query& query);
Traits traits_of(const Request& request);

// Returns null if the request is of another type.
template <class T>
const T* command_in(const Request& request) {
  return base::get_if<T>(base::get_if<Command>(&request));
}
template <class T>
const T* query_in(const Request& request) {
  return base::get_if<T>(base::get_if<Query>(&request));
}
template <class T>
const T* admin_in(const Request& request) {
  return base::get_if<T>(base::get_if<Admin>(&request));
}
// Returns the session of a command, or the parent of a session that it opens, or 0.
SessionId session_in(const Request& request);
// Returns true for the requests of an operator that move names or the leadership of another group.
bool is_group_operation(const Request& request);

// This server is not the leader and has not proposed the request.
struct NotLeader {
  std::string leader;  // its address; empty: unknown
  bool operator==(const NotLeader&) const = default;
  static constexpr base::Tag kTag{22, "not_leader"};
  FIELDS(leader);
};
// The request was not proposed. The client repeats it after `again`.
struct Busy {
  Millis again{0};
  Refused why;
  bool operator==(const Busy&) const = default;
  static constexpr base::Tag kTag{43, "busy", base::kLevelSecond};
  FIELDS(again, why);
};
// The server lost its leadership while the request was open. The request may or may not take effect.
struct LeadershipLost {
  bool operator==(const LeadershipLost&) const = default;
  static constexpr base::Tag kTag{23, "leadership_lost"};
};

using Reply =
    base::Variant<SessionOpened, KeptAlive, SessionClosed, SessionExpired, Granted, Queued, Held, Released,
                  Renewed, NotHeld, Cancelled, StatusSet, StatusCleared, RevisionMismatch, StaleToken,
                  Refused, StaleSequence, NameView, Listing, HoldStands, Health, NotLeader, LeadershipLost,
                  MemberAdded, MembersChanged, Transferred, SnapshotTaken, Members, Metrics, Superseded,
                  Deadlock, Downgraded, Broken, OnceEnded, OnceFinished, AuditTrail, Settings, Changes, Reset,
                  LevelRaised, PolicyView, PolicyChanged, Busy, BackupPiece, Committed, Conflict, Keys,
                  GroupAdded, NamesMoved, Elsewhere, SessionRegistered, MessagesReceived, Groups, MapChanged,
                  Updated, RedisPortState, EntryList>;
// Returns whether another reply to the same request follows.
inline bool is_interim(const Reply& reply) {
  return base::holds_alternative<Queued>(reply) || base::holds_alternative<Changes>(reply) ||
         base::holds_alternative<Reset>(reply);
}

const char* name_of(const Operation& operation);
const char* name_of(const Reply& reply);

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
extern template struct base::VariantOperations<lock::Admin>;
extern template struct base::VariantOperations<lock::Reply>;
