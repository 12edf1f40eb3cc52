// The requests that open, renew and close a session, and their replies.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/api/identity.hpp"
#include "core/api/traits.hpp"
#include "core/api/types.hpp"
#include "core/base/fields.hpp"

namespace lock {

// `stamp` is that of the entry with the request, and `end` is by the same clock. A client counts their
// difference from before it first sent the request.
struct Lease {
  LogTime stamp;
  LogTime end;
  bool operator==(const Lease&) const = default;
  FIELDS(stamp, end);
};

struct OpenSession {
  Millis ttl;
  std::string who;  // for people: the host, the process and the command
  // The session of the process under which this one runs, or 0. This session joins its holds instead of
  // waiting.
  SessionId parent = {};
  // All sessions under which it runs, also ended ones, in any order. If this is empty, they are the parent
  // and its ancestors. Level 1 knows only the parent, and lets siblings join the holds of each other.
  std::vector<SessionId> ancestors = {};
  std::vector<Token> shown = {};  // It also joins the detached holds with these tokens.
  // In every command, the server that receives it sets this to the caller. To any other account, the
  // session seems absent.
  Identity by = {};
  std::string near = {};  // The session opens in the group that owns this name.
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
  static constexpr Traits kTraits{.needs_leader = true, .is_of_session = true};
  static constexpr base::Tag kTag{1, "open_session"};
  FIELDS(ttl, who, parent, IGNORABLE_SINCE(2, ancestors, shown, by, near), IGNORABLE_SINCE(3, is_for_release),
         SINCE(4, nonce, after), IGNORABLE_SINCE(4, is_temporary));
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

// Identifies the content of the request that will have this number.
struct Fingerprint {
  Sequence sequence;
  std::uint64_t hash = 0;
  bool operator==(const Fingerprint&) const = default;
  FIELDS(sequence, hash);
};
// Extends the session and its attached holds to the entry's stamp plus the time to live.
struct KeepAlive {
  SessionId session;
  Identity by = {};
  Sequence acknowledged = {};  // as in a Sequenced
  // The session keeps the first fingerprint of each number, and the renewal is refused if this one differs.
  // It travels here because the group of the session sees every renewal, but not every request.
  std::optional<Fingerprint> announced = {};
  bool operator==(const KeepAlive&) const = default;
  static constexpr Traits kTraits{.needs_leader = true, .is_urgent = true, .is_of_session = true};
  static constexpr base::Tag kTag{2, "keep_alive"};
  FIELDS(session, IGNORABLE_SINCE(2, by, acknowledged), IGNORABLE_SINCE(4, announced));
};
// A hold that the session has lost: by a break, a release with its token, or its maximum time. Every renewal
// reports it until the session releases it or ends, or newer notices displace it (Tuning::lost_holds).
struct Taken {
  Token token;
  std::string why;
  bool operator==(const Taken&) const = default;
  FIELDS(token, why);
};
struct KeptAlive {
  Lease lease;
  std::vector<Taken> taken = {};
  // The other groups that know the session. A reported end may be by one of their clocks.
  std::vector<base::GroupId> visited = {};
  Sequence acknowledged = {};  // for those groups
  bool is_adopted = false;  // Between servers: the first group has taken the session over from a removed one.
  bool operator==(const KeptAlive&) const = default;
  static constexpr base::Tag kTag{2, "kept_alive"};
  FIELDS(lease, taken, IGNORABLE_SINCE(2, visited, acknowledged), IGNORABLE_SINCE(3, is_adopted));
};

// Ends the session cleanly: releases its holds, withdraws its waiters and confirms its provisional grants.
struct CloseSession {
  SessionId session;
  Identity by = {};
  bool operator==(const CloseSession&) const = default;
  static constexpr Traits kTraits{.needs_leader = true, .is_urgent = true, .is_of_session = true};
  static constexpr base::Tag kTag{3, "close_session"};
  FIELDS(session, IGNORABLE_SINCE(2, by));
};
struct SessionClosed {
  // The last request whose provisional grant was confirmed in the session's own group, or 0. Another group
  // may end a grant before it learns of the close.
  Sequence confirmed = {};
  bool operator==(const SessionClosed&) const = default;
  static constexpr base::Tag kTag{3, "session_closed"};
  FIELDS(IGNORABLE_SINCE(4, confirmed));
};

// The session has expired, is closed or never existed. Its id is never used again.
struct SessionExpired {
  bool operator==(const SessionExpired&) const = default;
  static constexpr base::Tag kTag{4, "session_expired"};
};
// The request was acknowledged before, and is not executed.
struct StaleSequence {
  bool operator==(const StaleSequence&) const = default;
  static constexpr base::Tag kTag{17, "stale_sequence"};
};

}  // namespace lock
