// The words of the client protocol: what goes into a client, and what comes out of it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/request.hpp"
#include "core/base/id.hpp"
#include "core/base/time.hpp"
#include "core/base/variant.hpp"

namespace client {

using base::Duration;
using base::Instant;

struct CallKind;
// Chosen by the user of the client, never reused.
using CallId = base::Id<CallKind>;
struct LinkKind;
// One connection attempt and the connection it became; chosen by the client, never reused.
using LinkId = base::Id<LinkKind>;

// What a process runs under: it enters these holds.
struct Ancestry {
  std::vector<lock::SessionId> sessions;  // the outermost first
  std::vector<lock::Token> tokens = {};   // of detached holds
  bool operator==(const Ancestry&) const = default;
};

// A session that another client has opened. What it was answered there may be asked again by others, under the
// same numbers: so this client acknowledges nothing.
struct Resumed {
  lock::SessionId session;
  lock::Sequence first;  // the number of this client's first operation
  // If this is set, the operations are refused if an earlier client gave `first` another fingerprint.
  std::optional<std::uint64_t> fingerprint = {};
};

// The sizes and thresholds of a client. Programs use the defaults; the simulator also draws tiny values.
struct Tuning {
  // At most this many operations are unacknowledged, which is what the servers keep by default. Half of them
  // are for the user's operations, so that the other half can always undo those.
  std::uint64_t window = 64;
  // A reply may be overtaken by this many renewals and still be measured exactly.
  std::size_t renewals_known = 4;
  // A full range cache is cleared. Servers soon report the ranges that are in use again.
  std::size_t cached_ranges = 4'096;
  std::size_t direct_connections = 32;
  // A direct connection is opened after this many forwarded requests.
  std::uint32_t forwarded_before_direct = 4;
  // Forwarded requests further apart are not counted together. A direct connection that is idle this long is
  // closed.
  Duration direct_idle = std::chrono::seconds(10);
  // The servers keep a blocking request until the link or the leader is lost, so a repeat is a last resort.
  Duration repeat_blocking_after = std::chrono::hours(1);
};

struct Config {
  std::vector<std::string> endpoints;  // at least one; tried in turn from a random place
  std::string leader = {};             // tried before them: it has led lately; empty: nothing is known
  // What an earlier client of these endpoints has learnt of the map.
  std::vector<lock::Location> locations = {};
  lock::Millis session_ttl{15'000};
  std::string who;
  // That it spoke to before, through another client of the same endpoints; 0: none.
  base::ClusterId cluster = {};
  // What it runs under in each cluster; that of 0 in whatever cluster is asked, below the others.
  std::map<base::ClusterId, Ancestry> under = {};
  // The tokens of `under` whose holds are renewed at `endpoints`. They are also shown to a cluster that has
  // replaced theirs (cluster_family.hpp).
  std::map<base::ClusterId, std::vector<lock::Token>> renewed_here = {};
  std::optional<Resumed> resumed = {};
  // A request that is granted while it is being canceled ends as Granted and is not released, because another
  // client may have taken over the hold. A resumed session always behaves like this.
  bool keeps_late_grants = false;
  bool is_temporary = false;  // See lock::OpenSession.
  // The client makes few calls, so its start counts. Its first query travels with the hello, a query can be
  // the read that precedes an early request, and a small transaction can be that request.
  bool is_short_lived = false;
  std::uint64_t seed = 0;
  // The bound on a clock's rate error, rho of the lease rule, in parts per million.
  std::uint32_t clock_error_ppm = 500;
  Duration connect_timeout = std::chrono::milliseconds(500);
  // No answer to a request for so long: the link is given up and another server asked. At first soon, since the leader
  // may have died; each time twice as long, since it may have much to do.
  Duration first_reply_timeout = std::chrono::milliseconds(400);
  Duration reply_timeout = std::chrono::milliseconds(1500);
  Duration cancel_grace = std::chrono::milliseconds(2000);
  Duration backoff_min = std::chrono::milliseconds(10);
  Duration backoff_max = std::chrono::milliseconds(400);
  Duration full_backoff_max = std::chrono::milliseconds(8000);  // where every server is full of clients
  Tuning tuning = {};
};

// Ends the session, and with it every hold bound to it. Begin it when the session's operations have finished:
// those that are unanswered end with SessionExpired where that is true, else Unknown. Answered SessionClosed,
// also where there is no session. After its end, however it ended, the client keeps the session alive no
// longer and believes in it no longer; an Operation that was begun meanwhile opens the next one. It is not
// sent while a provisional Acquire is being canceled.
struct CloseSession {};
// Extends the session by its lease, and opens one where there is none: then it is answered SessionOpened, else
// KeptAlive, or SessionExpired. The session outlives this client.
struct RenewSession {};
// What a call asks. An Operation opens the session first, where there is none yet.
// An Admin request is asked again on every link, since what is so already is no error to it; where its time
// is over, it was sent and it changes something, it ends Unknown.
using Question = base::Variant<lock::Operation, lock::Query, CloseSession, lock::Admin, RenewSession>;

struct Begin {
  CallId call;
  Question question;
  // After this long the call ends with what is known then; nothing: it never ends by itself. An Acquire or
  // Once that still waits is cancelled first, and its outcome is what the servers say to that, or Unknown
  // when they can't be reached within Config::cancel_grace; what it may have been granted is then given back
  // behind the call's back, while the session lives. What was granted is given back by a Leave: a hold that
  // it re-entered goes on.
  std::optional<Duration> within;
  // Of a Query: what its answer may rest on.
  lock::Consistency consistency = lock::Consistency::linearizable;
};
// As if `within` had passed now.
struct GiveUp {
  CallId call;
};
struct Connected {
  LinkId link;
  base::ClusterId cluster = {};  // 0: the server doesn't tell
  bool is_full = false;          // of clients: the server answers what is asked in passing
  std::optional<lock::SessionId> last_session = {};  // See wire::ServerHello.
  Duration round_trip{0};                            // of the hello, if the driver has measured it
};
// Also: the attempt failed.
struct Disconnected {
  LinkId link;
};
struct Received {
  LinkId link;
  std::uint64_t call;  // as sent
  lock::Reply reply;
  std::optional<lock::Location> location = {};  // as wire::ServerReply has it
};
// What was to be sent didn't leave: the server's program is older than such a request.
struct Unsayable {
  LinkId link;
  std::uint64_t call;  // as it was to be sent
  base::Level needed;
  base::Level known;  // the highest that the server knows
};
struct TimerFired {};
using Input = base::Variant<Begin, GiveUp, Connected, Disconnected, Received, Unsayable, TimerFired>;

// The time was over, and it certainly was not and will not be carried out: it never left, or every server
// that got it refused it unread, or it was cancelled, or what it was granted has been given back. A query has
// no effect, so it ends only so.
struct TimedOut {
  std::optional<lock::Refused> why = {};  // where a server has put it off
};
// It was sent, and nobody knows what became of it.
struct Unknown {};
// A server's final answer. For an Acquire: Granted, Held, Superseded, Deadlock, Cancelled (= timed out),
// SessionExpired, Refused; for a Once also OnceEnded. SessionExpired says that the operation has and will
// have no effect; a hold bound to the session may have begun, and has ended with it.
using Outcome = base::Variant<lock::Reply, TimedOut, Unknown>;

struct Connect {
  LinkId link;
  std::string endpoint;
  bool is_direct = false;  // the client knows its cluster, and sees to it that the server is of that one
  // Unless this is 0, a linearizable GetSettings with this call number follows the hello at once. It is
  // encoded at level 1, so that a server that is too old keeps the connection until its hello has arrived.
  std::uint64_t first_read = 0;
  // Replaces that GetSettings on a client's first link, and is encoded at the baseline level.
  std::optional<lock::Query> first_query = {};
  bool pass_on = false;  // of that query, as in a Send

  lock::Query read() const { return first_query.value_or(lock::GetSettings{}); }
  base::Level level_of_read() const { return first_query ? base::kLevelBaseline : base::kLevelFirst; }
};
struct Close {
  LinkId link;
};
struct Send {
  LinkId link;
  std::uint64_t call;  // of the wire
  lock::Request request;
  lock::Consistency consistency = lock::Consistency::linearizable;
  bool pass_on = false;  // as wire::ClientRequest has it
};
// A hold that nobody wanted any more when it was granted, and that is over: for histories.
struct Undone {
  lock::Token token;
  Instant granted;                      // when the client learnt of the grant
  std::vector<std::string> names = {};  // as lock::Granted tells them
  std::uint32_t entries = 1;            // above 1: the grant re-acquired a hold
};
struct Finished {
  CallId call;
  Outcome outcome;
  // For a Granted detached hold or a Renewed one: until when the client may believe in it. For a hold bound
  // to the session that moves, see Client::hold_deadline.
  std::optional<Instant> holds_until;
  std::optional<Undone> undone;  // with TimedOut or SessionExpired
  // Of an Operation that was given one: what a Leave of it names, in the same session.
  // It is 0 if the client has not learned that session's id.
  lock::Sequence sequence = {};
  lock::SessionId session = {};  // that was open when the call ended, or 0
};
struct Progress {
  CallId call;
  lock::Queued queued;
};
// What a Watch is told, Reset or Changes, in the order of the log. One that is asked again, at another
// server, goes on from the last of these.
struct Noticed {
  CallId call;
  lock::Reply reply;
};
// A hold of the session was ended by somebody else or by its own time, before its deadline: told
// with every renewal until it is released, perhaps also before the grant.
struct Lost {
  lock::Token token;
  std::string why;
};

struct Effects {
  std::vector<Connect> connects;
  std::vector<Close> closes;
  std::vector<Send> sends;
  std::vector<Finished> finished;
  std::vector<Progress> progress;
  std::vector<Noticed> noticed;
  std::vector<Lost> lost;
  std::optional<Instant>
      wake_at;  // step with TimerFired then, at the latest; nothing: not before the next input
};

}  // namespace client
