// What Raft groups of one cluster write to each other (placement.hpp).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/api/placement.hpp"
#include "core/api/policy.hpp"
#include "core/base/fields.hpp"
#include "core/base/variant.hpp"
#include "core/state/types/lock_state.hpp"
#include "core/state/types/session.hpp"

namespace lock {

// All there is of some names, and the sessions that have to do with them. Times are by the sender's clock.
struct ExportedState {
  LogTime stamp;
  // The last that the sender has given out: of these names none was higher.
  Token token;
  Revision revision;
  std::map<SessionId, Session> sessions;
  std::map<Token, Hold> holds;
  std::map<Token, Block> blocks;
  std::map<std::string, RecordState> records;
  std::map<std::string, KeyState> keys;
  std::uint64_t audit = 0;  // the sender's last audit number: the receiver goes on above it
  FIELDS(stamp, token, revision, sessions, holds, blocks, records, keys, audit);
};

// These names are the receiver's from now on. None: a session comes that is about to ask for something there.
struct RangeExported {
  std::vector<KeyRange> names;
  ExportedState part;
  std::uint64_t moves = 0;  // the sender's count
  static constexpr base::Tag kTag{1, "range_exported"};
  FIELDS(names, part, moves);
};
// To the first group, for its directory.
struct RangeImported {
  std::vector<KeyRange> names;
  GroupId at;
  std::uint64_t moves = 0;
  static constexpr base::Tag kTag{5, "range_imported"};
  FIELDS(names, at, moves);
};
// A session that has come there is over.
struct RemoteSessionEnded {
  SessionId session;
  bool expired = false;
  static constexpr base::Tag kTag{2, "remote_session_ended"};
  FIELDS(session, expired);
};
// To the home of a session, which has gone on from the sender to that group.
struct RemoteSessionMoved {
  SessionId session;
  GroupId to;
  static constexpr base::Tag kTag{3, "remote_session_moved"};
  FIELDS(session, to);
};
// The bounds and the rules of the cluster, as the first group has them.
struct RulesChanged {
  LogTime stamp;  // by which the access keys end
  std::vector<Setting> settings;
  Policy::State policy;
  GroupId last;  // that was made
  static constexpr base::Tag kTag{4, "rules_changed"};
  FIELDS(stamp, settings, policy, last);
};

struct GroupMessage {
  base::Variant<RangeExported, RemoteSessionEnded, RemoteSessionMoved, RulesChanged, RangeImported> what;
  FIELDS(what);
};

}  // namespace lock
